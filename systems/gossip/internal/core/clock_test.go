package core

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// TestClockOfAMemberThatStartsAlone: what it writes before it knows of any other clock is stamped again
// once it does, by when it was written: it loses to what was written later elsewhere, and wins over what
// was written earlier.
func TestClockOfAMemberThatStartsAlone(t *testing.T) {
	for _, off := range []int64{3_600_000, -3_600_000, 5000, 0} {
		for _, again := range []bool{false, true} {
			w := newWorld(1, usual())
			w.calm = true
			alone := w.hosts[1]
			other := w.hosts[0]
			for _, h := range w.hosts { // the member serves once it has asked in vain
				w.cut[[2]int{1, h.i}] = true
				w.cut[[2]int{h.i, 1}] = true
			}
			w.run(time.Second)
			w.crash(alone)
			alone.offset = off
			w.restart(alone, false)
			w.run(3 * time.Second)
			for _, o := range []struct {
				by         *host
				key, value string
			}{{other, "k0", "first"}, {alone, "k1", "first"}, {alone, "k0", "later"}, {other, "k1", "later"}, {alone, "k2", "only"}, {alone, "k3", ""}} {
				w.write(o.by, o.key, o.value)
				require.NoError(t, o.by.node.Ready())
				w.run(2 * time.Second)
			}
			if again {
				w.crash(alone)
				w.restart(alone, false)
			}
			clear(w.cut)
			w.run(3 * time.Second)
			for _, h := range w.hosts {
				for key, want := range map[string]string{"k0": "later", "k1": "later", "k2": "only", "k3": ""} {
					if again && off != 0 && key != "k2" {
						continue // when it wrote them is not known any more
					}
					if got := w.value(h, key); got != want {
						t.Errorf("clock off by %d ms, started again %v: %s has %q of %s, want %q", off, again, h.name, got, key, want)
					}
				}
			}
			w.settled(t)
			noted := strings.Contains(strings.Join(alone.notes, "\n"), "stamped again")
			if noted != (off != 0 && (!again || off > 0)) {
				t.Errorf("clock off by %d ms, started again %v: noted %q", off, again, alone.notes)
			}
			w.crash(alone) // its log has the stamps that were put right
			w.restart(alone, false)
			w.settled(t)
			if got := alone.node.clock.Last(); got > stampOf(w.time(other).Wall+1000) {
				t.Errorf("clock off by %d ms, started again %v: after a restart it is at %v", off, again, got)
			}
		}
	}
}

// TestClockJumps: a member whose clock jumps by an hour, either way, goes by the others' clocks, also
// after a restart: what it writes is everywhere at once, and is replaced by what is written later.
func TestClockJumps(t *testing.T) {
	for _, by := range []int64{3_600_000, -3_600_000} {
		for _, restart := range []bool{false, true} {
			w := calmWorld(3)
			w.write(w.hosts[0], "k0", "before")
			w.run(time.Second)
			w.hosts[1].offset += by
			if restart {
				w.crash(w.hosts[1])
				w.restart(w.hosts[1], false)
				w.run(time.Second)
			}
			for i, value := range []string{"by the wrong clock", "later"} {
				w.write(w.hosts[1-i], "k0", value)
				w.run(time.Second)
				for _, h := range w.hosts {
					if got := w.value(h, "k0"); got != value {
						t.Errorf("clock off by %d ms, restarted %v: %s has %q, want %q", by, restart, h.name, got, value)
					}
				}
			}
		}
	}
}

// TestPausedMember: greetings that waited while a member was paused show old times. The member says that
// it was paused, and nobody calls a clock wrong.
func TestPausedMember(t *testing.T) {
	w := calmWorld(3)
	w.run(time.Second)
	w.pause(w.hosts[1], 100*time.Second)
	w.run(5 * time.Second)
	for i, h := range w.hosts {
		notes := strings.Join(h.notes, "\n")
		wantPauses := 0
		if i == 1 {
			wantPauses = 1
		}
		if strings.Contains(notes, "clock") || strings.Count(notes, "paused for 1m40") != wantPauses {
			t.Errorf("%s noted %q", h.name, h.notes)
		}
	}
}

// TestClockBehind: a clock is called behind only by an answer, of which it is known since when it can have been
// under way.
func TestClockBehind(t *testing.T) {
	for _, c := range []struct {
		asked time.Duration // ago; 0: the greeting answers nothing
		off   int64
		noted string
	}{
		{10 * time.Millisecond, -10_000, "10s behind"},
		{20 * time.Second, -10_000, ""},
		{0, -10_000, ""},
		{0, 10_000, "10s ahead"},
	} {
		w := calmWorld(2)
		w.run(30 * time.Second)
		n := w.hosts[0].node
		asked := time.Duration(-1)
		if c.asked > 0 {
			asked = n.now.Mono - c.asked
		}
		n.compareClocks(w.hosts[1].node.ID(), stampOf(uint64(int64(n.now.Wall)+c.off)), asked)
		notes := strings.Join(n.takeEffects().Notes, "")
		assert.Contains(t, notes, c.noted, "asked %v ago, off by %d ms", c.asked, c.off)
		assert.False(t, c.noted == "" && notes != "",
			"asked %v ago, off by %d ms: noted %q, want %q", c.asked, c.off, notes, c.noted)
	}
}
