package core

import (
	"strings"
	"testing"
	"time"

	"github.com/reckon-bench/reckon/reckon/machine/testenv"
)

// policyWorlds is how many worlds each policy gets; those with crashes are cheap, and what goes
// wrong in them is rare.
var policyWorlds = map[bool]int{false: 60, true: 150}

// TestTombstonePolicies counts, for each way to collect tombstones, the worlds of five members with
// partitions, or of two with crashes and slow disks, that end in a wrong state (members that
// differ, something lost or resurrected) and the tombstones that are left. Only the durable
// stability cut has neither. A policy that is expected to have either needs no more worlds once it
// has shown it; an exhaustive test counts them all.
func TestTombstonePolicies(t *testing.T) {
	type result struct{ wrong, left, worlds int }
	count := func(d Defect, crashes, wrong, left bool) (r result) {
		worlds := policyWorlds[crashes]
		if testing.Short() && !wrong && !left { // all of them are needed where nothing is to go wrong
			worlds /= 10
		}
		for seed := range worlds {
			if shown := (r.wrong > 0) == wrong && (r.left > 0) == left; shown && (wrong || left) && !testenv.Exhaustive() {
				break
			}
			r.worlds++
			s := usual()
			s.nodes = 5
			s.cuts = true
			s.sleepers = true
			s.deletes = 0.5
			s.length = 8 * time.Second
			s.keys = 8
			if crashes {
				s = usual()
				s.nodes = 2
				s.crashes = true
				s.slowDisk = true
				s.deletes = 0.5
				s.keys = 100
			}
			s.config.Defect = d
			w := newWorld(uint64(seed), s)
			err := w.live()
			if err == nil {
				continue
			}
			if w.agree() == nil && strings.Contains(err.Error(), "tombstones are left") {
				r.left++
				err = w.judge()
			}
			if err != nil {
				r.wrong++
			}
		}
		return r
	}
	for _, c := range []struct {
		name    string
		defect  Defect
		crashes bool
		wrong   bool
		left    bool
	}{
		{"never collected", NeverCollect, true, false, true},
		{"fixed grace", FixedGrace, false, true, false},
		{"stability cut, volatile acknowledgements", VolatileAcks, true, true, false},
		{"stability cut, durable acknowledgements", "", false, false, false},
		{"stability cut, durable acknowledgements, with crashes", "", true, false, false},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			r := count(c.defect, c.crashes, c.wrong, c.left)
			t.Logf("wrong in %d of %d worlds, tombstones left in %d", r.wrong, r.worlds, r.left)
			if (r.wrong > 0) != c.wrong {
				t.Errorf("wrong in %d worlds, want some: %v", r.wrong, c.wrong)
			}
			if (r.left > 0) != c.left {
				t.Errorf("tombstones left in %d worlds, want some: %v", r.left, c.left)
			}
		})
	}
}
