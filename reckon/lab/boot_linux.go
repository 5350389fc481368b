package lab

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/lib/atomicfile"
	"github.com/reckon-bench/reckon/reckon/machine/files"
)

// A booted machine waits for a job.
type booted struct {
	state   *os.File      // for [monitor.resume]
	console []byte        // what the kernel had printed by then
	cpu     time.Duration // what booting took; 0: the state had been kept
}

// Where QEMU has the files that it is started with.
const (
	stateFile  = "/proc/self/fd/6"
	initrdFile = "/proc/self/fd/7"
)

// boot returns the state of the booted machine: the one that was kept, or a new one.
func (m Machine) boot(ctx context.Context) (b booted, err error) {
	path, err := m.statePath()
	if err != nil {
		return b, err
	}
	if b.state, err = memory("state"); err != nil {
		return b, err
	}
	if path != "" {
		if b.console, err = recall(path, b.state); err == nil {
			return b, nil
		}
	}
	if path == "" || errors.Is(err, fs.ErrNotExist) {
		fmt.Fprintln(m.Stderr, "lab: booting the machine, once for this build of reckon")
		err = m.bootAgain(ctx, &b)
	}
	if err != nil {
		b.state.Close()
		return b, err
	}
	if path != "" {
		if err := remember(path, b); err != nil { // the next run boots again
			fmt.Fprintln(m.Stderr, "lab: the booted machine cannot be kept:", err)
		}
	}
	return b, nil
}

// files returns what the machine has beside the kernel's own files.
func (m Machine) files() map[string][]byte {
	files := map[string][]byte{GuestProgram[1:]: m.Program}
	maps.Copy(files, m.Files)
	return files
}

// bootAgain boots the machine, saves its state and ends it.
func (m Machine) bootAgain(ctx context.Context, b *booted) error {
	initrd, err := memory("initrd")
	if err != nil {
		return err
	}
	defer initrd.Close()
	if _, err := initrd.Write(m.Kernel.Base); err != nil {
		return fmt.Errorf("write the machine's files: %w", err)
	}
	if err := writeArchive(initrd, m.files()); err != nil {
		return fmt.Errorf("write the machine's files: %w", err)
	}
	g, err := m.launch(ctx, []*os.File{b.state, initrd}, "-initrd", initrdFile)
	if err != nil {
		return err
	}
	defer g.Close()
	if !g.await() {
		<-g.ended
		return errors.Join(ctx.Err(), fmt.Errorf("the machine died before it was ready (%v): %s", g.err, lastLine(string(contents(g.console))+"\n"+g.said.String())))
	}
	if err := g.monitor.keep(stateFile); err != nil {
		return fmt.Errorf("save the booted machine: %w", err)
	}
	<-g.ended
	b.console, b.cpu = contents(g.console), g.cpuTime()
	return nil
}

// statePath returns where the state of the booted machine is kept: "" if it is not. All on which the
// state depends is in the name.
func (m Machine) statePath() (string, error) {
	if m.States == "" {
		return "", nil
	}
	version, err := Version()
	if err != nil {
		return "", err
	}
	h := sha256.New()
	fmt.Fprintf(h, "%s\n%s\n%q\n", version, m.Kernel.Digest, m.Arguments())
	if err := writeArchive(h, m.files()); err != nil {
		return "", err
	}
	return filepath.Join(m.States, fmt.Sprintf("%x.state", h.Sum(nil)[:12])), nil
}

func consoleOf(path string) string { return path + ".console" }

// recall copies the kept state to the file, and returns what the kernel had printed.
func recall(path string, state *os.File) (console []byte, err error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	if _, err := io.Copy(state, f); err != nil {
		return nil, err
	}
	now := time.Now()
	_ = os.Chtimes(path, now, now) // it was used: see forget
	return os.ReadFile(consoleOf(path))
}

// remember keeps the state. It is there as a whole or not at all.
func remember(path string, b booted) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return err
	}
	if err := os.WriteFile(consoleOf(path), b.console, 0o644); err != nil {
		return err
	}
	_, err := b.state.Seek(0, io.SeekStart)
	if err == nil {
		err = atomicfile.ReplaceFrom(path, b.state, 0o600)
	}
	if err != nil {
		return errors.Join(err, os.Remove(consoleOf(path)))
	}
	return forget(filepath.Dir(path))
}

// statesKept is how many states are kept, of some 200 MB each: two builds, with two kernels, can be
// compared without booting.
const statesKept = 4

// forget removes the states that were not used for longest.
func forget(dir string) error {
	names := files.Glob(dir, "*.state")
	used := func(name string) time.Time {
		info, err := os.Stat(name)
		if err != nil {
			return time.Time{}
		}
		return info.ModTime()
	}
	slices.SortFunc(names, func(a, b string) int { return cmp.Or(used(b).Compare(used(a)), cmp.Compare(a, b)) })
	for _, name := range names[min(len(names), statesKept):] {
		if err := errors.Join(os.Remove(name), os.Remove(consoleOf(name))); err != nil {
			return err
		}
	}
	return nil
}
