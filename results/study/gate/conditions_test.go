package gate

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/archive"
)

// withTCP records the flag, unless it is empty as in earlier releases, and the machine's own congestion control.
func withTCP(flag, machine string) func(*settings) {
	return func(s *settings) {
		s.plan = func(p *archive.Plan) {
			if p.Machine[link.CongestionMachineKey] = machine; flag != "" {
				p.Flags[link.CongestionFlag] = []string{flag}
			}
			if s.simulated {
				p.Versions = map[string]string{"system": results.Simulated, "simulator": "1"}
				if flag != "" {
					p.Versions["simulator"] = "2"
				}
			}
		}
	}
}

// The target is three times slower from the upgrade on, and again three times slower five nights later.
func TestOtherConditionsStartANewBaseline(t *testing.T) {
	for _, tc := range testenv.Few(2, []struct {
		name             string
		before, after    func(*settings)
		lossy, simulated bool
		note             string // "" if the history is kept
	}{
		{"the default changes", withTCP("", "bbr"), withTCP("cubic", "bbr"), true, false, "was bbr and is now cubic"},
		{"the machine changes", withTCP("host", "bbr"), withTCP("host", "reno"), true, false, "was bbr and is now reno"},
		{"the simulator changes", withTCP("", "cubic"), withTCP("cubic", "cubic"), true, true, "was 1 and is now 2"},
		{"the machine had cubic", withTCP("", "cubic"), withTCP("cubic", "bbr"), true, false, ""},
		{"host keeps it", withTCP("", "bbr"), withTCP("host", "bbr"), true, false, ""},
		{"it was not recorded", withTCP("", ""), withTCP("cubic", "bbr"), true, false, ""},
		{"clean links", withTCP("", "bbr"), withTCP("cubic", "bbr"), false, false, ""},
		{"clean simulated links", withTCP("", "bbr"), withTCP("cubic", "bbr"), false, true, "was 1 and is now 2"},
		{"a simulation moves", withTCP("cubic", "bbr"), withTCP("cubic", "reno"), true, true, ""},
	}) {
		t.Run(tc.name, func(t *testing.T) {
			always := func(s *settings) {
				s.lossy = tc.lossy
				s.simulated = tc.simulated
				s.repeats = 5
				s.rates = "100, 200"
			}
			h := history{
				adjust: []adjustment{
					{1, 11, always}, {1, 5, tc.before}, {6, 11, tc.after},
					{6, 10, tripleTimeout}, {11, 11, func(s *settings) { s.timeout = 9 }},
				},
				fails: [][2]int{{6, 11}},
			}
			if tc.note != "" {
				h.fails = [][2]int{{11, 11}}
				h.says = map[int][]string{6: {tc.note + ": " + shortTarget + ".", "5 earlier nights. No history for 1"}}
				if tc.simulated { // all configurations begin again
					h.says = map[int][]string{6: {"New baseline, as the simulator's version " + tc.note}}
				}
			}
			w := &nightly{TB: t, seed: 1}
			h.check(w, 11)
			if says := describe(w.kept[5].Index); strings.Contains(says, "Warning") {
				t.Errorf("got a warning, want at most a note:\n%s", says)
			}
		})
	}
}

func TestOtherWatchStreamsRestartOnlyTheirMeasures(t *testing.T) {
	for _, tc := range []struct {
		clients int
		want    string
	}{{1, "2 regressions"}, {3, "1 regressions"}} {
		w := &nightly{TB: t, seed: 1}
		var says string
		for _, version := range []int{1, 1, 2} {
			says = describe(w.next(func(_ int, s *settings) {
				s.targetOnly = true
				s.repeats = 5
				s.speed = float64(version)
				s.request.Measures = []string{"p99", "watch max"}
				s.run = func(_ int, r *archive.Record) {
					r.Plan.LoadVersion = version
					r.Plan.Flags["watchers"] = []string{"6"}
					r.Summary.Outages.Clients = make([]results.Part, tc.clients)
					r.Summary.Watch = &results.Watching{Streams: 6}
					r.Summary.Watch.Late.All = &results.Quantiles{N: 100, Max: r.Summary.Latency.All.P99}
				}
			}))
		}
		hasNote := strings.Contains(says, "New baseline, as the watch streams")
		assert.Contains(t, says, tc.want,
			"%d clients: want %q, and a note on any new baseline; got\n%s", tc.clients, tc.want, says)
		assert.Equal(t, tc.clients > 1, hasNote,
			"%d clients: want %q, and a note on any new baseline; got\n%s", tc.clients, tc.want, says)
	}
}
