package compare

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/archive"
)

// A tcpSetting is the flag of a run, or "" in an earlier release, and the congestion control of its machine.
type tcpSetting struct {
	flag, machine string
	given         bool
}

func (s tcpSetting) run(t *testing.T, rate string, lossy bool) Run {
	var record archive.Record
	record.Plan = archive.Plan{
		Flags: plan.Flags{"rate": {rate}}, Given: []string{"rate"},
		Machine: map[string]string{link.CongestionMachineKey: s.machine},
	}
	if s.flag != "" {
		record.Plan.Flags[link.CongestionFlag] = []string{s.flag}
	}
	if s.given {
		record.Plan.Given = append(record.Plan.Given, link.CongestionFlag)
	}
	record.Summary.Verdict = results.StatusValid
	record.Summary.Setup = &results.Setup{LossOrRateLimit: lossy}
	r, err := FromRecord(rate, record)
	require.NoError(t, err)
	return r
}

func TestDefaultCongestionControlsWarnAndNeverRefuse(t *testing.T) {
	old := tcpSetting{"", "bbr", false}
	byDefault := tcpSetting{"cubic", "bbr", false}
	host := tcpSetting{"host", "bbr", true}
	for _, tc := range []struct {
		name           string
		a, b           tcpSetting
		lossy          bool
		warns, refuses bool // it refuses a second difference besides the rate
	}{
		{"an earlier release", old, byDefault, true, true, false},
		{"a resumed matrix", host, byDefault, true, true, false},
		{"two machines", host, tcpSetting{"host", "cubic", true}, true, true, false},
		{"two old machines", old, tcpSetting{"", "cubic", false}, true, true, false},
		{"clean links", old, byDefault, false, false, false},
		{"old and resumed", old, host, true, false, false},
		{"an old machine with cubic", tcpSetting{"", "cubic", false}, byDefault, true, false, false},
		{"the default is spelled out", byDefault, tcpSetting{"cubic", "bbr", true}, true, false, false},
		{"a choice", byDefault, tcpSetting{"bbr", "bbr", true}, true, false, true},
		{"an old run and the same by choice", old, tcpSetting{"bbr", "bbr", true}, true, false, false},
	} {
		a := tc.a.run(t, "10", tc.lossy)
		b := tc.b.run(t, "20", tc.lossy)
		c, err := Compare(Side{Runs: []Run{a}}, Side{Runs: []Run{b}}, false)
		if refused := err != nil; refused != tc.refuses {
			t.Errorf("%s: got the error %v, want one: %v", tc.name, err, tc.refuses)
		}
		if err != nil {
			continue
		}
		named := NameFiles([]Run{a, b})
		isWarning := func(note string) bool { return strings.Contains(note, "congestion control (bbr, cubic)") }
		if got := slices.ContainsFunc(c.Notes, isWarning); got != tc.warns {
			t.Errorf("%s: got the notes %q, want a warning: %v", tc.name, c.Notes, tc.warns)
		}
		if x, y := named[0].Axes["--"+link.CongestionFlag], named[1].Axes["--"+link.CongestionFlag]; x != y {
			t.Errorf("%s: a figure would be split into %q and %q", tc.name, x, y)
		}
	}
}

// Once a user has chosen one, each run shows its flag, or what it had in a release without the flag.
func TestChosenCongestionControlsAreAnAxis(t *testing.T) {
	runs := []Run{
		tcpSetting{"reno", "bbr", true}.run(t, "10", true), tcpSetting{"", "vegas", false}.run(t, "10", true),
		tcpSetting{"host", "bbr", true}.run(t, "10", true), tcpSetting{"cubic", "bbr", false}.run(t, "10", true),
		{Axes: map[string]string{}},
	}
	var got []string
	for _, r := range alignCongestionControls(runs) {
		got = append(got, r.Axes["--"+link.CongestionFlag])
	}
	if want := []string{"reno", "vegas", "host", "cubic", ""}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	if _, changed := runs[1].Axes["--"+link.CongestionFlag]; changed {
		t.Error("the caller's runs were changed")
	}
	if got := alignCongestionControls([]Run{runs[3], runs[3]})[0].Axes["--"+link.CongestionFlag]; got != "cubic" {
		t.Errorf("equal runs: got %q, want cubic", got)
	}
}
