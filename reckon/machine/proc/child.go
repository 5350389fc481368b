// Package proc runs reckon's own binary as a child process, so that a crash of the child does not
// end the parent. On Linux a child dies with its parent, however that ends.
//
// It also has this process's signals and garbage collector, a child's last output, and kernel probes of functions.
package proc

import (
	"fmt"
	"os/exec"
	"runtime"

	"github.com/moby/sys/reexec"
)

// Command returns the command that runs reckon's own binary under the name, with the arguments.
// Start it with [Run]. It has a process group of its own, so that Ctrl-C at the terminal reaches
// only its parent: a run takes a second interrupt as the order to stop at once, and checking goes
// on after the interrupt of a run.
func Command(name string, args ...string) *exec.Cmd {
	cmd := exec.Command(reexec.Self(), args...)
	cmd.Args[0] = name
	contain(cmd)
	return cmd
}

// Run starts the command, calls watch while it runs, and waits for both to end. watch must return
// once ended is closed. The error is that of [exec.Cmd.Start] or [exec.Cmd.Wait].
func Run(cmd *exec.Cmd, watch func(ended <-chan struct{})) error {
	runtime.LockOSThread() // the kernel sends the parent-death signal when the thread that forked ends
	defer runtime.UnlockOSThread()
	if err := cmd.Start(); err != nil {
		return fmt.Errorf("start %s: %w", cmd.Args[0], err)
	}
	ended := make(chan struct{})
	watched := make(chan struct{})
	go func() {
		defer close(watched)
		watch(ended)
	}()
	err := cmd.Wait()
	close(ended)
	<-watched
	return err
}
