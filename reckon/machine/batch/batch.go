// Package batch runs reckon's commands one after another in child processes that stay alive. Starting a process takes
// as long as simulating a short run. A process ends with the first command that fails, so the exit status and a crash
// are reported as for a process of its own.
package batch

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"sync"

	"github.com/reckon-bench/reckon/reckon/machine/proc"
)

// Role is the name under which reckon calls Serve.
const Role = "reckon-batch"

// endMark follows the output of a command that succeeded.
const endMark = "\x00done\n"

// Serve calls run with the arguments of each command on standard input. It returns the first exit status that is not 0,
// or 0 at the end of the input.
func Serve(run func(args []string) int) int {
	for commands := json.NewDecoder(os.Stdin); ; {
		var args []string
		if commands.Decode(&args) != nil {
			return 0
		}
		if status := run(args); status != 0 {
			return status
		}
		fmt.Print(endMark)
	}
}

// A Pool holds the processes that wait for a command. It is safe for concurrent use.
type Pool struct {
	mu   sync.Mutex
	idle []*process
}

type process struct {
	*os.Process
	commands io.WriteCloser
	output   *bufio.Reader // ends with the process
	ended    chan error    // gets the error of exec.Cmd.Wait
}

// A Watcher is called while a command runs. It must return once ended is closed, and report whether it sent a signal.
type Watcher func(p *os.Process, ended <-chan struct{}) (signalled bool)

// Run runs the command in an idle process, or in a new one, and copies what it prints to out. It returns the same
// errors as exec.Cmd.Run.
func (p *Pool) Run(args []string, out io.Writer, watch Watcher) error {
	c, err := p.take()
	if err != nil {
		return err
	}
	ended := make(chan struct{})
	signalled := make(chan bool)
	go func() { signalled <- watch(c.Process, ended) }()
	_ = json.NewEncoder(c.commands).Encode(args) // if the process has ended, so does its output
	succeeded := c.copyOutput(out)
	close(ended)
	switch wasSignalled := <-signalled; {
	case !succeeded:
		return c.close()
	case wasSignalled:
		_ = c.close() // the signal came too late for the command
	default:
		p.mu.Lock()
		defer p.mu.Unlock()
		p.idle = append(p.idle, c)
	}
	return nil
}

// Close ends the idle processes.
func (p *Pool) Close() {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, c := range p.idle {
		_ = c.close() // its commands have succeeded
	}
	p.idle = nil
}

func (p *Pool) take() (*process, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	last := len(p.idle) - 1
	if last < 0 {
		return start()
	}
	c := p.idle[last]
	p.idle = p.idle[:last]
	return c, nil
}

func start() (*process, error) {
	cmd := proc.Command(Role)
	commands, err := cmd.StdinPipe()
	if err != nil {
		return nil, err
	}
	output, input := io.Pipe()
	cmd.Stdout = input
	cmd.Stderr = input
	c := &process{commands: commands, output: bufio.NewReader(output), ended: make(chan error, 1)}
	started := make(chan struct{})
	go func() {
		c.ended <- proc.Run(cmd, func(<-chan struct{}) { close(started) })
		input.Close()
	}()
	select {
	case <-started:
		c.Process = cmd.Process
		return c, nil
	case err := <-c.ended:
		return nil, errors.Join(errors.New("the process ended before its first command"), err)
	}
}

// copyOutput copies the output of one command, and reports whether that succeeded.
func (p *process) copyOutput(out io.Writer) bool {
	for {
		line, err := p.output.ReadString('\n')
		line, isEnd := strings.CutSuffix(line, endMark)
		_, _ = io.WriteString(out, line) // a full log must not block the process
		if isEnd || err != nil {
			return isEnd
		}
	}
}

// close waits for the process to end.
func (p *process) close() error {
	p.commands.Close()
	_, _ = io.Copy(io.Discard, p.output)
	return <-p.ended
}
