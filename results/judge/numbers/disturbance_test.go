package numbers

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
)

type values = map[string]float64

// A step is a number of equal samples, each of so many milliseconds.
type step struct {
	n, millis int
	values    values
}

var (
	quiet    = values{busy: 25, cpuPressure: 15, diskPressure: 3, otherCPU: 0}
	cpuBurst = with(quiet, values{busy: 100, cpuPressure: 100, otherCPU: 85})
	ownCPU   = with(cpuBurst, values{otherCPU: 3})
	niced    = with(ownCPU, values{nicedCPU: 85})
	busyDisk = with(quiet, values{diskPressure: 100})
)

func with(base, changes values) values {
	all := maps.Clone(base)
	maps.Copy(all, changes)
	return all
}

func writes(own, other float64) values {
	return with(busyDisk, values{ownWrites: own, otherWrites: other})
}

// samples returns a quiet second, the steps, and another quiet second.
func samples(steps ...step) []history.Event {
	events := []history.Event{history.NewNoise(quiet)}
	second := []step{{4, 250, quiet}}
	for _, s := range slices.Concat(second, steps, second) {
		for range s.n {
			at := events[len(events)-1].At + time.Duration(s.millis)*time.Millisecond
			events = append(events, history.NewNoise(s.values).When(at))
		}
	}
	return events
}

func brief(all []results.Disturbance) string {
	var items []string
	for _, d := range all {
		item := fmt.Sprintf("%s %g-%g", d.Cause, d.Span[0], d.Span[1])
		if !d.Excuses {
			item += "?"
		}
		items = append(items, item)
	}
	return strings.Join(items, ", ")
}

func TestFindNeedsEvidenceThatTheStoreCannotCause(t *testing.T) {
	late := step{4, 300, cpuBurst}
	idle := with(quiet, values{busy: 5})
	neighbour := with(quiet, values{busy: 58, otherCPU: 50})
	for _, tc := range []struct {
		name  string
		steps []step
		want  string
	}{
		{"a quiet machine", nil, ""},
		{"a burst", []step{late}, "cpu 1-2.2"},
		{"a burst that delays nothing", []step{{16, 255, cpuBurst}}, ""},
		{"niced work that yields", []step{{16, 250, niced}}, ""},
		{"niced work of another session", []step{{4, 250, niced}, {1, 300, niced}, {4, 250, niced}}, "cpu 1-3.3"},
		{"one late sample beside niced work", []step{{40, 250, niced}, {1, 300, niced}, {40, 250, niced}}, "cpu 9-13.3"},
		{"the store burns the CPU beside it", []step{{8, 300, with(ownCPU, values{nicedCPU: 10})}}, ""},
		{"a short burst", []step{{2, 300, cpuBurst}}, ""},
		{"one busy core of two", []step{{8, 300, with(cpuBurst, values{cpuPressure: 50, otherCPU: 50})}}, ""},
		{"the store burns the CPU", []step{{8, 300, ownCPU}}, ""},
		{"it does so around a burst", []step{{8, 300, ownCPU}, late, {8, 300, ownCPU}}, "cpu 3.4-4.6"},
		{"it does so between blips", []step{{1, 300, cpuBurst}, {2, 900, ownCPU}, {1, 300, cpuBurst}}, ""},
		{"a lull", []step{late, {2, 250, quiet}, late}, "cpu 1-3.9"},
		{"a pause", []step{late, {3, 250, quiet}, late}, "cpu 1-2.2, cpu 2.95-4.15"},
		{"two causes", []step{late, {4, 250, writes(0, 300)}}, "cpu 1-2.2, disk 2.2-3.2"},
		{"two causes at once", []step{{4, 300, with(writes(0, 300), values{otherCPU: 85, cpuPressure: 100})}}, "cpu 1-2.2"},
		{"a harmless use of the CPU by a writer", []step{
			{2, 250, writes(0, 300)}, {4, 250, with(writes(0, 300), values{otherCPU: 60, busy: 100})},
			{2, 250, writes(0, 300)},
		}, "disk 1-3"},
		{"the store's burst beside a neighbour", []step{
			{8, 250, neighbour}, {8, 300, with(cpuBurst, values{otherCPU: 52})},
		}, ""},
		{"another burst beside it", []step{{8, 250, neighbour}, late}, "cpu 3-4.2"},
		{"both begin at once", []step{{4, 250, idle}, {4, 300, with(cpuBurst, values{otherCPU: 45})}}, "cpu 2-3.2"},
		{"the kernel frees memory", []step{{8, 300, with(cpuBurst, values{memoryPressure: 95})}}, ""},
		{"it swaps", []step{{8, 250, with(writes(1, 200), values{memoryPressure: 95})}}, "disk 1-3?"},
		{"the kernel writes for the store", []step{{8, 300, with(cpuBurst, values{ownWrites: 900})}}, ""},
		{"a quota beside other work", []step{{8, 300, with(cpuBurst, values{throttled: 90, busy: 67})}}, ""},

		{"other writes", []step{{8, 250, writes(2, 300)}}, "disk 1-3"},
		{"other writes that nobody waits for", []step{{8, 250, with(writes(2, 300), values{diskPressure: 20})}}, ""},
		{"the store's writes", []step{{8, 250, writes(300, 15)}}, ""},
		{"the store's writes after other ones", []step{{4, 250, writes(2, 900)}, {8, 250, writes(90, 0)}}, "disk 1-2"},
		{"the journal of the store's syncs", []step{{8, 250, writes(20, 100)}}, ""},
		{"a slow disk and a log", []step{{8, 250, writes(0, 1)}}, ""},
		{"unknown writes", []step{{8, 250, busyDisk}}, "disk 1-3?"},
		{"mostly unknown writes", []step{{2, 250, writes(0, 300)}, {6, 250, busyDisk}}, "disk 1-3?"},

		{"a standstill", []step{{1, 2000, quiet}}, "standstill 1-3"},
		{"a stopped virtual machine", []step{{1, 2000, with(cpuBurst, values{cpuPressure: 5})}}, "standstill 1-3"},
		{"the store's writes block the sampler", []step{{1, 2000, writes(300, 0)}}, ""},
		{"the store takes the CPU from it", []step{{1, 2000, with(ownCPU, values{cpuPressure: 60})}}, ""},
		{"the store takes the memory", []step{{1, 2000, with(quiet, values{memoryPressure: 90})}}, ""},
		{"the store takes the quota", []step{{1, 2000, with(quiet, values{throttled: 90})}}, ""},
		{"detection is off", []step{{1, 2000, values{busy: 5}}, {8, 250, values{diskPressure: 100}}}, ""},
	} {
		if got := brief(DisturbanceFind(samples(tc.steps...), 0, nil)); got != tc.want {
			t.Errorf("%s: got %q, want %q", tc.name, got, tc.want)
		}
	}
}

func TestTheStartOfTheLoadIsNoBurstOfTheStore(t *testing.T) {
	neighbour := step{8, 250, with(quiet, values{busy: 85, otherCPU: 80})}
	events := samples(neighbour, step{8, 300, with(cpuBurst, values{otherCPU: 72})})
	for loadStart, want := range map[time.Duration]string{3 * time.Second: "cpu 0-2.4", 0: ""} {
		if got := brief(DisturbanceFind(events, loadStart, nil)); got != want {
			t.Errorf("a load from %v: got %q, want %q", loadStart, got, want)
		}
	}
}

func TestSteadyWorkNeedsNoLateSample(t *testing.T) {
	full := step{8, 250, cpuBurst}
	neighbour := step{4, 250, with(quiet, values{busy: 58, otherCPU: 50})}
	for _, tc := range []struct {
		name       string
		steps      []step
		want       string
		leavesTime bool // of a load of four seconds
	}{
		{"throughout", []step{full, full}, "cpu 0-4", false},
		{"nearly", []step{{2, 250, quiet}, full, full}, "cpu 0.5-4", false},
		{"a pause", []step{full, {3, 250, quiet}, full}, "cpu 0-2, cpu 2.75-4", true},
		{"one core of two", []step{{16, 250, with(cpuBurst, values{cpuPressure: 50, otherCPU: 50})}}, "", true},
		{"the store's burst", []step{neighbour, {12, 250, with(cpuBurst, values{otherCPU: 45})}}, "", true},
		{"niced work", []step{{16, 250, niced}}, "", true},
		{"swapping", []step{{16, 250, with(cpuBurst, values{memoryPressure: 95})}}, "", true},
	} {
		all := DisturbanceOfLoad(DisturbanceFindSteadyWork(samples(tc.steps...), time.Second), 4)
		got := brief(all)
		leavesTime := DisturbanceLeaveTime(all, 4)
		assert.Equal(t, tc.want, got, tc.name)
		assert.Equal(t, tc.leavesTime, leavesTime, tc.name)
	}
}

func TestWhatFillsTheMachine(t *testing.T) {
	for name, tc := range map[string]struct {
		means values
		want  bool
	}{
		"other work":      {cpuBurst, true},
		"the store":       {ownCPU, false},
		"one core of two": {with(cpuBurst, values{cpuPressure: 50, otherCPU: 50}), false},
		"swapping":        {with(cpuBurst, values{memoryPressure: 95}), false},
		"no samples":      {nil, false},
	} {
		host := map[string]results.Level{}
		for key, mean := range tc.means {
			host[key] = results.Level{Mean: mean}
		}
		if got := DisturbanceFillsMachine(host); got != tc.want {
			t.Errorf("%s: got %t, want %t", name, got, tc.want)
		}
	}
}

func TestAFaultOfADiskExplainsItsWaits(t *testing.T) {
	slowDisk := results.Injection{Acted: new(0.5), Healed: new(2.9), Impaired: []string{"n1"}}
	got := brief(DisturbanceFind(samples(step{16, 250, writes(0, 300)}), 0, []results.Injection{slowDisk}))
	if want := "disk 3-5"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestOnlyTheLoadCounts(t *testing.T) {
	for _, tc := range []struct {
		name      string
		burst     values
		loadStart time.Duration
		loadEnd   float64
		want      string
		covered   bool
	}{
		{"within it", cpuBurst, 0, 10, "cpu 1-4", false},
		{"most of it", cpuBurst, 0, 4, "cpu 1-4", true},
		{"all of it", cpuBurst, 2 * time.Second, 1, "cpu 0-1", true},
		{"before it", cpuBurst, 4 * time.Second, 1, "", false},
		{"after it", cpuBurst, 0, 1, "", false},
		{"a disk that is busy for a while", busyDisk, 0, 10, "disk 1-4?", false},
		{"a disk that is always busy", busyDisk, 0, 4, "", false},
	} {
		all := DisturbanceOfLoad(DisturbanceFind(samples(step{10, 300, tc.burst}), tc.loadStart, nil), tc.loadEnd)
		got := brief(all)
		covered := DisturbanceCover(all, history.SpanSeconds{To: tc.loadEnd})
		assert.Equal(t, tc.want, got, tc.name)
		assert.Equal(t, tc.covered, covered, tc.name)
	}
}

func TestDescribeNamesTheLongest(t *testing.T) {
	pause := step{4, 250, quiet}
	got := DisturbanceDescribe(DisturbanceFind(samples(
		step{5, 300, cpuBurst}, pause, step{1, 1000, quiet}, pause, step{8, 250, busyDisk}, pause,
		step{8, 250, writes(0, 300)},
	), 0, nil))
	want := "other work took 85 % of the CPU time from 1.0 to 2.5 s; " +
		"the store or other work kept a disk busy from 5.5 to 7.5 s; " +
		"other work kept the disk busy from 8.5 to 10.5 s; and 1 more"
	if got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
