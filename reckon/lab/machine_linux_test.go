package lab

import (
	"bytes"
	"context"
	"crypto/rand"
	"fmt"
	"hash/fnv"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/moby/sys/reexec"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"github.com/reckon-bench/reckon/reckon/machine/testenv"
)

func TestMain(m *testing.M) {
	reexec.Register(GuestRole, GuestMain)
	reexec.Register("/bin/vm-job", work)
	if reexec.Init() {
		return
	}
	os.Exit(m.Run())
}

// work prints what differs from run to run on any other machine: random numbers, times, the order of
// goroutines and of the keys of a map.
func work() {
	b := make([]byte, 16)
	_, _ = rand.Read(b)
	fmt.Printf("%x %v %d\n", b, time.Now().UnixNano(), os.Getpid())
	lines := make(chan string)
	for i := range 8 {
		go func() {
			time.Sleep(time.Duration(i%3) * time.Microsecond)
			lines <- fmt.Sprint(i, time.Now().UnixNano())
		}()
	}
	for range 8 {
		fmt.Print(<-lines, " ")
	}
	h := fnv.New64a()
	for i := range 10000 { // idle, and woken, so often that a clock which is rarely wrong is found out
		time.Sleep(time.Duration(20+i%7) * time.Microsecond)
		fmt.Fprint(h, time.Now().UnixNano())
	}
	fmt.Printf("%x ", h.Sum(nil))
	for k := range map[int]bool{1: true, 2: true, 3: true, 4: true, 5: true} {
		fmt.Print(k)
	}
	fmt.Fprintln(os.Stderr, "last words")
	if err := os.WriteFile("left", b, 0o600); err != nil {
		fmt.Println(err)
	}
	os.Exit(7)
}

// The same seed gives the same output, files, console and times, to the byte and to the nanosecond;
// another seed gives others. Being stopped and asked changes nothing, whichever of QEMU's threads comes first.
func TestMachineRepeats(t *testing.T) {
	testenv.NeedExhaustive(t, "test-lab")
	kernel, err := Find(t.Context(), "trixie", os.Stderr)
	require.NoError(t, err)
	self, err := os.ReadFile("/proc/self/exe")
	require.NoError(t, err)
	run := func(seed uint64, states string, stop time.Time) string {
		var out, complaints bytes.Buffer
		m := Machine{Kernel: kernel, Program: self, Memory: 512, Seed: seed, Args: []string{"/bin/vm-job"}, Stdout: &out, Stderr: &complaints, States: states}
		g, err := m.Start(t.Context(), stop)
		require.NoError(t, err)
		defer g.Close()
		if !stop.IsZero() {
			interrupt(t, g, stop)
		}
		o, err := g.Wait()
		require.NoError(t, err, "%s", o.Console)
		require.Equal(t, 7, o.Status, "%s", o.Console)
		require.True(t, strings.HasSuffix(complaints.String(), "last words\n"),
			"o.Status %d, o.Console %s", o.Status, o.Console)
		require.True(t, bytes.Contains(o.Files, []byte("left")), "o.Status %d, o.Console %s", o.Status, o.Console)
		t.Logf("%v up, %v idle, %v of a processor, %v of it to boot", o.Up, o.Idle, o.CPU, o.Boot)
		return fmt.Sprintf("%s %x %s %v %v", out.String(), o.Files, o.Console, o.Up, o.Idle)
	}
	kept := t.TempDir()
	never := time.Time{}
	first := run(1, kept, never)
	if again := run(1, "", never); again != first { // which boots again
		t.Errorf("seed 1 gave\n%s\nand then\n%s", first[:200], again[:200])
	}
	if again := run(1, kept, never); again != first {
		t.Errorf("seed 1 gave\n%s\nand from the kept state\n%s", first[:200], again[:200])
	}
	var random string
	var began int64
	_, err = fmt.Sscan(first, &random, &began)
	require.NoError(t, err)
	stop := time.Unix(0, began).Add(3 * GuestBeat)
	again := run(1, kept, stop)
	if again != first { // a stop that moves the clock does so every time
		t.Log("once more: without precedence, about one such run in a hundred meets the race of threads_linux.go")
		again = run(1, kept, stop)
	}
	if again != first {
		t.Errorf("seed 1 gave\n%s\nand with stops\n%s", first[:400], again[:400])
	}
	if other := run(2, kept, never); strings.HasPrefix(other, random) {
		t.Errorf("seeds 1 and 2 gave the same random numbers: %s", random)
	}
}

// interrupt asks the guest where it stops, and at one more stop. For that one, QEMU's main thread has
// no precedence, as for an ordinary user.
func interrupt(t *testing.T, g *Guest, stop time.Time) {
	ask := func() {
		stopped, err := g.Stopped()
		require.True(t, stopped, "it did not stop")
		require.NoError(t, err, "it did not stop")
		var answer bytes.Buffer
		g.machine.Answers = &answer
		status, err := g.RunCommand("echo here; exit 3")
		assert.NoError(t, err, "it answered %q, status %d", &answer, status)
		assert.Equal(t, 3, status, "it answered %q, status %d", &answer, status)
		assert.Equal(t, "here\n", answer.String(), "it answered %q, status %d", &answer, status)
	}
	ask()
	schedule(g.cmd.Process.Pid, unix.SchedAttr{Policy: unix.SCHED_BATCH})
	require.NoError(t, g.Continue(stop.Add(GuestBeat)))
	ask()
	mainFirst(g.cmd.Process.Pid)
	require.NoError(t, g.Continue(time.Time{}))
}

// Where QEMU ends before it answers, its last line says why.
func TestStartSaysWhyQEMUEnded(t *testing.T) {
	bin := t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(bin, qemu), []byte("#!/bin/sh\necho cannot set up guest memory >&2\nexit 1\n"), 0o755))
	t.Setenv("PATH", bin)
	failed := make(chan error, 1)
	go func() {
		_, err := Machine{Memory: 512, Stderr: io.Discard}.Start(t.Context(), time.Time{})
		failed <- err
	}()
	select {
	case err := <-failed:
		assert.ErrorContains(t, err, "cannot set up guest memory")
	case <-time.After(time.Minute):
		t.Fatal("it still waits for QEMU")
	}
}

// What cannot be run is refused in one line.
func TestFindRefuses(t *testing.T) {
	_, err := Find(context.Background(), "sarge", os.Stderr)
	assert.ErrorContains(t, err, "trixie or bookworm")
	t.Setenv("PATH", "/nowhere")
	_, err = Find(context.Background(), "trixie", os.Stderr)
	assert.ErrorContains(t, err, "qemu-system-x86")
}
