package cluster

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/runner/clusterstate"
)

// Whatever overlaps heals in any order: a node is dead, or paused, while anyone holds it so.
func TestHoldsHealInAnyOrder(t *testing.T) {
	const running, stopped, gone = "S", "T", ""
	for _, c := range []struct {
		name string
		do   string // D and P hold dead and paused, d and p release the oldest such hold
		want []string
	}{
		{"one", "DdPp", []string{gone, running, stopped, running}},
		{"dead twice", "DDdd", []string{gone, gone, gone, running}},
		{"paused twice", "PPpp", []string{stopped, stopped, stopped, running}},
		{"a paused one is killed and started again: it is still paused", "PDdp", []string{stopped, gone, stopped, running}},
		{"a paused one is killed, and resumed while dead", "PDpd", []string{stopped, gone, gone, running}},
		{"paused while it is dead", "DPdp", []string{gone, gone, stopped, running}},
		{"paused while it is dead, and let go of", "DPpd", []string{gone, gone, gone, running}},
		{"paused twice while it is dead", "DPPpdp", []string{gone, gone, gone, gone, stopped, running}},
		{"paused and killed twice", "PDDdpd", []string{stopped, gone, gone, gone, gone, running}},
	} {
		t.Run(c.name, func(t *testing.T) {
			b := newBed(t, "n1")
			held := map[rune][]func(){}
			for i, step := range c.do {
				switch step {
				case 'D':
					held['d'] = append(held['d'], b.hold(t, i, reckon.Dead))
				case 'P':
					held['p'] = append(held['p'], b.hold(t, i, reckon.Paused))
				default:
					held[step][0]()
					held[step] = held[step][1:]
				}
				if got := b.settledState(t, c.want[i]); got != c.want[i] {
					t.Fatalf("after %q: state %q, want %q", c.do[:i+1], got, c.want[i])
				}
			}
		})
	}
}

func TestReleaseTwiceIsOnce(t *testing.T) {
	b := newBed(t, "n1")
	first := b.hold(t, 0, reckon.Dead)
	second := b.hold(t, 1, reckon.Dead)
	first()
	first()
	if got := b.state(t, "n1"); got != "" {
		t.Errorf("one holder let go twice, and the node runs (%s)", got)
	}
	second()
	if got := b.settledState(t, "S"); got != "S" {
		t.Errorf("nobody holds it, and its state is %q", got)
	}
}

// scripts is a System whose members are started by a script, which ends before they do.
type scripts struct{ sleepers }

func (scripts) Command(reckon.Member, []reckon.Member) reckon.Command {
	return reckon.Command{Path: "/bin/sh", Args: []string{"sh", "-c", "sleep 1000 >/dev/null 2>&1 & echo $! >pid"}}
}

// What a script started is killed before the script runs again: two servers would want one port.
func TestNothingIsLeftAtARestart(t *testing.T) {
	b := newBed(t, "n1")
	n1 := b.find("n1")
	n1.system = scripts{}
	require.NoError(t, errors.Join(n1.Stop(), n1.ensureStarted()))
	<-n1.process.Done()
	first, err := os.ReadFile(filepath.Join(n1.member.Dir, "pid"))
	require.NoError(t, err)
	require.NoError(t, n1.ensureStarted())
	if line, _ := os.ReadFile(fmt.Sprintf("/proc/%s/cmdline", strings.TrimSpace(string(first)))); len(line) > 0 {
		t.Errorf("%q still runs", line)
	}
}

// An answer that was under way when the node was killed is no sign of life.
func TestLateAnswerOfAKilledNode(t *testing.T) {
	b := newBed(t, "n1", "n2")
	n1 := b.find("n1")
	n1.recordStatus(reckon.Status{Ready: true, Leader: true, Term: 1}, nil)
	if b.Monitor.Leading().Node != "n1" {
		t.Fatalf("leader %v", b.Monitor.Leading())
	}
	b.hold(t, 0, reckon.Dead)
	n1.recordStatus(reckon.Status{Ready: true, Leader: true, Term: 1}, nil)
	assert.Empty(t, b.Monitor.Leading().Node, "a dead node leads")
	assert.False(t, b.Monitor.Node("n1").Up, "a dead node leads")
}

// One that someone else has stopped makes the run no result; one that an injection holds paused does
// not.
func TestStoppedByAnother(t *testing.T) {
	b := newBed(t, "n1")
	n1 := b.find("n1")
	isInconclusive := func() bool {
		n1.recordStatus(reckon.Status{}, errors.New("deadline exceeded"))
		b.mu.Lock()
		defer b.mu.Unlock()
		return strings.Contains(strings.Join(b.events, "\n"), "harness")
	}
	release := b.hold(t, 0, reckon.Paused)
	if isInconclusive() {
		t.Error("a paused node counts as stopped by another")
	}
	release()
	require.NoError(t, n1.process.Pause()) // behind the cluster's back
	if !isInconclusive() {
		t.Errorf("nobody noticed: %q", b.events)
	}
}

// A process that ends unasked makes the run no result, and says what it printed last.
func TestUnaskedEnd(t *testing.T) {
	b := newBed(t, "n1")
	require.NoError(t, b.find("n1").process.Kill()) // behind the cluster's back
	err := b.await(t.Context(), func(clusterstate.View) error { return errors.New("never") })
	assert.ErrorContains(t, err, "n1 ended by itself")
	b.mu.Lock()
	defer b.mu.Unlock()
	if assert.NotEmpty(t, b.events) {
		assert.True(t, strings.HasPrefix(b.events[0], "harness  n1 ended by itself"), "events %q", b.events)
	}
}

// One that ends by itself once all were ready is the store's doing, unless the machine, or someone
// else, ended it.
func TestEndsByItself(t *testing.T) {
	const stack = "goroutine 1 [running]:\nmain.main()\n\t/src/main.go:7 +0x1d\n"
	for _, c := range []struct {
		name    string
		signal  syscall.Signal
		printed string
		early   bool // before all were ready
		want    string
	}{
		{"a panic", syscall.SIGABRT, "up\npanic: tocommit(11) is out of range\n\n" + stack, false, "ended n1 signal: aborted, after: panic: tocommit(11) is out of range"},
		{"zap", syscall.SIGABRT, "{\"level\":\"fatal\",\"msg\":\"bad\"}\nbye\n", false, `ended n1 signal: aborted, after: {"level":"fatal","msg":"bad"}`},
		{"without a word", syscall.SIGSEGV, "", false, "ended n1 signal: segmentation fault, after: it printed nothing"},
		{"many stacks", syscall.SIGABRT, "fatal error: concurrent map writes\n" + strings.Repeat(stack, 10_000), false, "ended n1 signal: aborted, after: fatal error: concurrent map writes"},
		{"full memory, many stacks", syscall.SIGABRT, "fatal error: runtime: out of memory\n" + strings.Repeat(stack, 10_000), false, "harness  n1 ended by itself"},
		{"a full disk", syscall.SIGABRT, "panic: write wal: no space left on device\n" + stack, false, "harness  n1 ended by itself (signal: aborted); it last printed:"},
		{"a disk that takes no more", syscall.SIGABRT, "panic: open member/snap/db: read-only file system\n" + stack, false, "harness  n1 ended by itself"},
		{"no more files", syscall.SIGABRT, "panic: open wal/1.tmp: too many open files\n" + stack, false, "harness  n1 ended by itself"},
		{"no more files on the machine", syscall.SIGABRT, "panic: open wal/1.tmp: too many open files in system\n" + stack, false, "harness  n1 ended by itself"},
		{"full memory", syscall.SIGABRT, "fatal error: runtime: out of memory\n" + stack, false, "harness  n1 ended by itself"},
		{"the machine's choice when memory is full", syscall.SIGKILL, "panic: no\n", false, "harness  n1 ended by itself (signal: killed)"},
		{"someone else", syscall.SIGTERM, "", false, "harness  n1 ended by itself (signal: terminated)"},
		{"before all were ready", syscall.SIGABRT, "panic: bad flag\n", true, "harness  n1 ended by itself (signal: aborted)"},
	} {
		b := newBed(t, "n1")
		if !c.early {
			b.Monitor.Start()
		}
		n := b.find("n1")
		for part := range slices.Chunk([]byte(c.printed), max(7, len(c.printed)/1000)) {
			_, err := n.log.Write(part)
			require.NoError(t, err)
		}
		require.NoError(t, n.process.Signal(c.signal))
		_ = b.await(t.Context(), func(clusterstate.View) error { return errors.New("never") })
		b.mu.Lock()
		if assert.NotEmpty(t, b.events, c.name) {
			assert.True(t, strings.HasPrefix(b.events[0], c.want), "%s: %q, want %q", c.name, b.events, c.want)
		}
		b.mu.Unlock()
	}
}

// What the end of the run finds ended has ended by itself as well, and is said once.
func TestEndsByItselfAtLast(t *testing.T) {
	b := newBed(t, "n1")
	b.Monitor.Start()
	n := b.find("n1")
	n.mu.Lock() // nobody notices
	require.NoError(t, n.process.Signal(syscall.SIGABRT))
	<-n.process.Done()
	n.shutDown()
	n.mu.Unlock()
	b.Close()
	b.mu.Lock()
	defer b.mu.Unlock()
	if assert.Len(t, b.events, 1) {
		assert.True(t, strings.HasPrefix(b.events[0], "ended n1 signal: aborted"), "events %q", b.events)
	}
}

func TestOnlyADeathBySIGKILLIsRecordedAsAKill(t *testing.T) {
	for state, want := range map[reckon.State]int{reckon.Dead: 1, reckon.Terminated: 0, reckon.Paused: 0} {
		b := newBed(t, "n1")
		b.hold(t, 0, state)
		b.mu.Lock()
		if len(b.killed) != want {
			t.Errorf("%v: got %d kills, want %d: %q", state, len(b.killed), want, b.events)
		}
		b.mu.Unlock()
	}
}

// What is claimed of a node is what was seen of its process.
func TestHoldsSayWhatIs(t *testing.T) {
	b := newBed(t, "n1")
	pid := b.find("n1").process.PID()
	first := b.hold(t, 0, reckon.Dead)
	second := b.hold(t, 1, reckon.Dead)
	for _, want := range []string{
		fmt.Sprintf("verified n1 struck: process %d of n1 is gone (signal: killed)\n", pid),
		fmt.Sprintf("verified n1 struck: process %d of n1 is gone (signal: killed), and was before: held so by fault 1", pid),
	} {
		if !b.said(want) {
			t.Errorf("nobody said %q: %q", want, b.events)
		}
	}
	_, err := b.ViewFor(clusterstate.ByHand, nil).Nodes()[0].Hold(t.Context(), reckon.Paused)
	assert.ErrorContains(t, err, "pause n1: it is dead, held so by fault 1, fault 2", "a dead node is paused by hand")
	b.hold(t, 2, reckon.Paused)()
	if want := "verified n1 struck: n1 is dead, held so by fault 1, fault 2, and is stopped as soon as it is started"; !b.said(want) {
		t.Errorf("nobody said %q: %q", want, b.events)
	}
	if got := b.find("n1").State(); got != reckon.Dead {
		t.Errorf("its state is %s", got)
	}
	first()
	if !b.said("healed: n1 is still held dead by fault 2") {
		t.Errorf("events %q", b.events)
	}
	second()
	b.find("n1").recordStatus(reckon.Status{}, nil)
	b.verifying.Wait()
	pid = b.find("n1").process.PID()
	if !b.said(fmt.Sprintf("verified n1 healed: process %d of n1 runs, and answers again after", pid)) {
		t.Errorf("events %q", b.events)
	}
	pause := b.hold(t, 3, reckon.Paused)
	if !b.said(fmt.Sprintf("struck: process %d of n1 is stopped, all of its 1 threads", pid)) {
		t.Errorf("events %q", b.events)
	}
	pause()
	b.hold(t, 4, reckon.Dead)
	b.verifying.Wait()
	if !b.said(fmt.Sprintf("healed: process %d of n1 runs, and was affected again before it was asked", pid)) {
		t.Errorf("events %q", b.events)
	}
}

// A pause that someone undid behind the cluster's back is not claimed by the next injection.
func TestAPauseIsLookedAt(t *testing.T) {
	b := newBed(t, "n1")
	b.hold(t, 0, reckon.Paused)
	require.NoError(t, b.find("n1").process.Resume())
	_, err := b.ViewFor(1, nil).Nodes()[0].Hold(t.Context(), reckon.Paused)
	assert.ErrorContains(t, err, "1 of 1 threads")
	if got := b.find("n1").holds.By(reckon.Paused); len(got) != 1 {
		t.Errorf("a hold that failed holds: %v", got)
	}
}

// A node fault that starts the process again leaves it as other injections hold it.
func TestAnImpairedNodeStaysPaused(t *testing.T) {
	b := newBed(t, "n1")
	b.NodeInjector = injectFunc(func(p Process) (func() (string, error), string, error) {
		return func() (string, error) { return "", p.Stop() }, "", p.Stop()
	})
	resume := b.hold(t, 0, reckon.Paused)
	end, err := b.ViewFor(1, nil).Nodes()[0].Inject(t.Context(), reckon.NodeFault{Kind: reckon.FaultyDisk})
	require.NoError(t, err)
	if got := b.state(t, "n1"); got != "T" {
		t.Errorf("started again by the node fault: state %q", got)
	}
	require.NoError(t, end(t.Context()))
	if got := b.state(t, "n1"); got != "T" {
		t.Errorf("started again by its end: state %q", got)
	}
	resume()
	if got := b.settledState(t, "S"); got != "S" {
		t.Errorf("resumed: state %q", got)
	}
}

// A process that had ended by itself was not killed by the injection.
func TestNobodyKillsWhatHasEnded(t *testing.T) {
	b := newBed(t, "n1")
	n := b.find("n1")
	require.NoError(t, n.process.Kill())
	_, err := b.ViewFor(0, nil).Nodes()[0].Hold(t.Context(), reckon.Dead)
	assert.ErrorIs(t, err, reckon.ErrNotReady)
	assert.ErrorContains(t, err, "its process has ended by itself")
	if left := b.Undo(t.Context(), 0); left != "" {
		t.Errorf("an injection that failed left %s", left)
	}
	b.hold(t, clusterstate.ByHand, reckon.Dead)() // people start it again so
	if got := b.settledState(t, "S"); got != "S" {
		t.Errorf("state %q", got)
	}
}

// Nodes that are held together are all held, or none is.
func TestHoldAll(t *testing.T) {
	b := newBed(t, "n1", "n2", "n3")
	v := b.ViewFor(0, nil)
	release, err := v.HoldAll(t.Context(), v.Nodes(), reckon.Dead)
	require.NoError(t, err)
	states := func() (all []string) {
		for _, n := range v.Nodes() {
			all = append(all, n.State().String())
		}
		return all
	}
	if got := states(); !slices.Equal(got, []string{"dead", "dead", "dead"}) {
		t.Errorf("held they are %v", got)
	}
	require.NoError(t, release(t.Context()))
	n2 := b.find("n2")
	n2.mu.Lock()
	n2.killed = true // its end is no event: it is to be found at the injection
	n2.mu.Unlock()
	require.NoError(t, n2.process.Kill())
	_, err = v.HoldAll(t.Context(), v.Nodes(), reckon.Dead)
	assert.ErrorContains(t, err, "kill n2: its process has ended by itself")
	if got := states(); !slices.Equal(got, []string{"running", "running", "running"}) {
		t.Errorf("after one could not be held they are %v", got)
	}
	if left := b.Undo(t.Context(), 0); left != "" {
		t.Errorf("it left %s", left)
	}
}
