package outage

import (
	"testing"
	"time"
)

// The outage begins at 100, and the floor is 10. So faults from 95 to 105 are near.
func TestCauseFollowsTheOrderOfRules(t *testing.T) {
	lasting := func(acted time.Duration) Fault { return Fault{Acted: acted, Healed: Never} }
	healed := func(acted, at time.Duration) Fault { return Fault{Acted: acted, Healed: at} }
	hit := func(acted time.Duration) Fault { return Fault{Acted: acted, Healed: Never, Impaired: true} }
	exit := func(at time.Duration) Fault { return Fault{Acted: 50, Healed: Never, Felled: at} }
	mild := Fault{Acted: 99, Healed: Never, Mild: true}
	for _, tc := range []struct {
		name   string
		faults []Fault
		want   Cause
	}{
		{"a fault at the margin", []Fault{lasting(105)}, Cause{0, false, 105}},
		{"a fault beyond the margin", []Fault{lasting(106)}, Cause{-1, false, 100}},
		{"a fault one floor before", []Fault{lasting(90)}, Cause{0, false, 90}},
		{"an earlier fault", []Fault{lasting(89)}, Cause{0, false, 100}},
		{"a redundant fault", []Fault{{Acted: 99, Healed: Never, Redundant: true}}, Cause{-1, false, 100}},

		{"a mild fault alone", []Fault{mild}, Cause{0, false, 99}},
		{"a mild fault and a near one", []Fault{mild, lasting(105)}, Cause{1, false, 105}},
		{"a mild fault and a later one", []Fault{mild, lasting(106)}, Cause{0, false, 99}},
		{"a mild fault and a near heal", []Fault{healed(50, 95), mild}, Cause{0, true, 95}},
		{"a mild fault and an earlier heal", []Fault{healed(50, 94), mild}, Cause{1, false, 99}},

		{"a lost leader before an exit", []Fault{exit(100), {Acted: 103, Leader: true}}, Cause{1, false, 103}},
		{"a near exit before a hit leader", []Fault{exit(105), hit(99)}, Cause{0, false, 100}},
		{"a later exit", []Fault{exit(106), lasting(99)}, Cause{1, false, 99}},
		{"a hit leader before another fault", []Fault{lasting(99), hit(103)}, Cause{1, false, 103}},
		{"a leader that was hit long ago", []Fault{hit(50), lasting(99)}, Cause{1, false, 99}},
		{"the last hit before the outage", []Fault{hit(97), hit(100), hit(102)}, Cause{1, false, 100}},
		{"the first hit after its start", []Fault{hit(101), hit(102)}, Cause{0, false, 101}},

		{"the last fault before", []Fault{lasting(97), lasting(100), lasting(101)}, Cause{1, false, 100}},
		{"an active fault before a healed one", []Fault{lasting(97), healed(98, 100)}, Cause{0, false, 97}},
		{"the last of two healed faults", []Fault{healed(96, 100), healed(98, 99)}, Cause{1, false, 98}},
		{"the first fault after", []Fault{lasting(101), lasting(102)}, Cause{0, false, 101}},

		{"a fault that outlasts the margin", []Fault{healed(50, 106)}, Cause{0, false, 100}},
		{"a heal at the margin", []Fault{healed(50, 105)}, Cause{0, true, 105}},
		{"the last heal", []Fault{healed(40, 93), healed(50, 92)}, Cause{0, true, 93}},
		{"two heals at once", []Fault{healed(40, 93), healed(50, 93)}, Cause{1, true, 93}},
	} {
		if got := CauseOf(100, tc.faults, 10); got != tc.want {
			t.Errorf("%s: got %+v, want %+v", tc.name, got, tc.want)
		}
	}
}

// The load pauses from 80 to 100.
func TestOutageBeginsWithAFaultInThePause(t *testing.T) {
	for _, tc := range []struct {
		fault Fault
		want  time.Duration
	}{
		{Fault{Acted: 81, Healed: 101, Majority: true}, 81},
		{Fault{Acted: 80, Healed: 101, Majority: true}, 100},
		{Fault{Acted: 81, Healed: 100, Majority: true}, 100},
		{Fault{Acted: 81, Healed: 101}, 100},
	} {
		if got := Began(100, 20, []Fault{tc.fault}); got != tc.want {
			t.Errorf("%+v: got %d, want %d", tc.fault, got, tc.want)
		}
	}
}
