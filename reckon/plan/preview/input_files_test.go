package preview_test

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/plan/preview"
)

// readInput plans a run with the file as the flag's value. It returns the plan's notes, flags and warnings, or its
// error in place of all.
func readInput(t *testing.T, flag, content string, more plan.Flags) (reading, warnings string) {
	t.Helper()
	path := filepath.Join(t.TempDir(), "page")
	require.NoError(t, os.WriteFile(path, []byte(content), 0o666))
	w := plan.Args{System: "etcd", Topology: "simple", Workload: "uniform", Fault: "none"}
	flags := plan.Flags{flag: {path}}
	switch flag {
	case "wan-matrix":
		w.Topology = "wan"
		flags["number-nodes"] = []string{"2"}
	case "disk-distribution":
		w.Fault = "slow-disk"
	case "fault-trace", "fault-distribution":
		w.Fault = "shape"
		flags["fault-target"] = []string{"n2"}
	case "faults":
		w.Fault = "timeline"
		flags[flag] = []string{"slow-disk disk-distribution=" + path}
	}
	maps.Copy(flags, more)
	p, err := plan.New(w, flags)
	if err != nil {
		return err.Error(), err.Error()
	}
	return fmt.Sprint(preview.Notes(p), p.Flags["fault-trace"]), strings.Join(preview.FlagWarnings(p), "\n")
}

const (
	sitesTable  = "| | a | b |\n|---|---|---|\n| a | 0 | 90 |\n| b | 90 | 0 |\n"
	fsyncsTable = "| percentile | fsync |\n|---|---|\n| 50 | 90 |\n| 99 | 220 |\n"
	delaysTable = "| delay |\n|---|\n| 90 |\n| 90 |\n"
	pairsTable  = "| from | to | |\n|---|---|---|\n| a | b | 90 |\n| b | a | 90 |\n"
	traceTable  = "| time | latency |\n|---|---|\n| 0 | 90 |\n| 4 | 30 |\n"
)

func TestOnlyATableItselfStatesItsUnitAndDirection(t *testing.T) {
	const wan, disk, delays, trace = "wan-matrix", "disk-distribution", "link-distribution", "fault-trace"
	const roundTrips, oneWay = "round trips of 90 to", "delays of 90 to"
	const elsewhere = "\n## Notes\n\nAll numbers are microseconds.\n"
	header := func(table, old, cell string) string { return strings.Replace(table, old, cell, 1) }
	for _, tc := range []struct{ flag, content, want string }{
		// A line that contradicts a default is quoted in the refusal.
		{wan, "The backup link is one-way.\n\n" + sitesTable, `line 1 says "The backup link is one-way.", but`},
		{wan, sitesTable + "\n*One way delay between our sites*\n", "or add --wan-unit"},
		{wan, sitesTable + elsewhere, `line 8 says "All numbers are microseconds.", but`},
		{wan, sitesTable + "\nRound\u00a0trips,\u00a0in\u00a0µs.\n", `"rtt (ms)" or "rtt (us)"`},
		{wan, sitesTable + "\nWe took these in *seconds*.\n", `"rtt (ms)" or "rtt (s)"`},
		{wan, sitesTable + "\nWe took these in nanoseconds.\n", `"rtt (ms)" or "rtt (ns)"`},
		{wan, "<!-- in us -->\n" + sitesTable, "line 1 says"},
		{wan, header(sitesTable, "| |", "| rtt, microseconds each |"), "line 1 says"},
		{wan, pairsTable + elsewhere, "line 8 says"},
		{wan, pairsTable + "\nEach is one way only.\n", "line 6 says"},
		{wan, "# one-way delays\n,a,b\na,,90\nb,90,\n", `line 1 says "one-way delays"`},
		{wan, "3 sites, in seconds\n,a,b\na,,9\nb,9,\n", `line 1 says "3 sites, in seconds"`},
		{wan, ",a,b\na,,90\nb,90,\nAll in seconds\n", `line 4 says "All in seconds"`},
		{disk, fsyncsTable + elsewhere, `"fsync (ms)" or "fsync (us)"`},
		{"faults", fsyncsTable + elsewhere, "line 8 says"},
		{delays, delaysTable + elsewhere, `"one-way (ms)" or "one-way (us)"`},
		{delays, "Round trips to Oslo\n\n" + delaysTable, `call the column "rtt"`},
		{"fault-distribution", delaysTable + elsewhere, "line 8 says"},
		{trace, traceTable + elsewhere, `"time (s)" or "time (us)"`},
		{trace, header(traceTable, "time", "t_s") + elsewhere, `"latency (ms)" or "latency (us)"`},
		{trace, traceTable + "\nFrom our RTT log.\n", "halve any round trips"},

		// What the table itself states is certain.
		{wan, header(sitesTable, "| |", "| rtt (ms) |") + elsewhere + "One-way.", roundTrips},
		{wan, header(sitesTable, "| |", "| rtt (us) |") + "\nIn ms.", "round trips of 0.09 to"},
		{wan, strings.ReplaceAll(sitesTable, "90", "90 ms") + elsewhere, roundTrips},
		{wan, header(sitesTable, "| a | 0", "| | ms | ms |\n| a | 0") + elsewhere, roundTrips},
		{wan, header(pairsTable, "| |", "| one-way (ms) |") + elsewhere + "RTT.", oneWay},
		{disk, header(fsyncsTable, "fsync", "fsync (ms)") + elsewhere, "median of 90ms"},
		{disk, "fsync (ns)\n90000\n", "median of 90µs"},
		{disk, "90ms\n# in µs\n90ms\n", "median of 90ms"},
		{delays, header(delaysTable, "delay", "one-way (ms)") + elsewhere + "RTT.", "median of 90ms"},
		{delays, header(delaysTable, "delay", "rtt (ms)") + "\nNot one-way.", "median of 45ms"},
		{delays, strings.ReplaceAll(delaysTable, "90", "90ms") + elsewhere, "median of 90ms"},
		{trace, header(traceTable, "time | latency", "time (s) | one-way (ms)") + elsewhere + "RTT.", "0s,90ms"},

		// Amounts, the defaults themselves and harmless extras change nothing.
		{wan, sitesTable + "\nWe pinged for 60 seconds, from sites in the US. Ask us.\n", roundTrips},
		{wan, "# Round trips in ms\n" + sitesTable, roundTrips},
		{wan, strings.ReplaceAll(sitesTable, "| 0 |", "| <1 |"), roundTrips},
		{wan, "rtt,a,b\na,< 1 ms,90\nb,90,≤1\n", roundTrips},
		{wan, "rtt,a,b\na,,<1\nb,90,\n", `"<1" from a to b`},
		{wan, "| site | racks |\n|---|---|\n| a | 4 |\n\n" + sitesTable, roundTrips},
	} {
		if got, _ := readInput(t, tc.flag, tc.content, nil); !strings.Contains(got, tc.want) {
			t.Errorf("--%s %q: got %s, want %q", tc.flag, tc.content, got, tc.want)
		}
	}
}

func TestWanUnitSettlesTheDirection(t *testing.T) {
	for unit, want := range map[string]string{"rtt": "round trips of 90 to", "one-way": "delays of 90 to"} {
		got, warnings := readInput(t, "wan-matrix", sitesTable+"\nNot one-way.\n", plan.Flags{"wan-unit": {unit}})
		assert.Contains(t, got, want, "--wan-unit %s", unit)
		assert.Empty(t, warnings, "--wan-unit %s", unit)
	}
}

func TestARowThatBeginsWithASpreadsheetsErrorIsNamed(t *testing.T) {
	for _, cell := range []string{"#N/A", "#REF!", "#DIV/0!", "#NAME?", "#BEZUG!"} {
		for _, tc := range []struct{ flag, content, reading string }{
			{"wan-matrix", "rtt,a,b,c\na,,90,5\nb,90,,5\nX,5,5,\n", "round trips of 90"},
			{"wan-matrix", "rtt,a,b\na,,90\nX,90,\n", "no time from b to a"},
			{"wan-matrix", "X,a,b\na,,90\nb,90,\n", "line 1 begins with"},
			{"disk-distribution", "3\nX\n3\n", "2 fsyncs"},
			{"disk-distribution", "\"3\"\r\n\"X\"\r\n", "1 fsyncs"},
			{"disk-distribution", "percentile;fsync\n50;3\nX;9\n", "at least two percentiles"},
			{"link-distribution", "n\trtt\n1\t8\nX\t9\n", "1 delays"},
			{"link-distribution", "X\n", "no delay in it"},
			{"fault-trace", "time,latency\n0,5\nX,9\n", "0,5]"},
			{"fault-trace", "time,latency\nX,5\n4,9\n", "the first time must be 0"},
		} {
			content := strings.Replace(tc.content, "X", cell, 1)
			reading, warnings := readInput(t, tc.flag, content, nil)
			assert.Contains(t, reading, tc.reading, "--%s %q", tc.flag, content)
			assert.Contains(t, warnings, "spreadsheet error "+cell, "--%s %q", tc.flag, content)
		}
	}
	if _, got := readInput(t, "disk-distribution", "#N/A means none\n#1, of two\n3\n", nil); got != "" {
		t.Errorf("comments: got %q, want no warning", got)
	}
}

func TestAFaultTakesATotalLossInEitherSyntax(t *testing.T) {
	planned := func(flags plan.Flags) (string, error) {
		flags["fault-target"] = []string{"n2"}
		flags["seed"] = []string{"1"}
		p, err := planOfFault("shape", flags)
		if err != nil {
			return "", err
		}
		return fmt.Sprint(preview.Of(p)), nil
	}
	want, err := planned(plan.Flags{"fault-loss": {"100"}})
	require.NoError(t, err, "--fault-loss 100")
	require.Contains(t, want, "✗", "--fault-loss 100")
	for _, line := range []string{"loss 100%", "delay 5ms loss 100%", "tc qdisc add dev eth0 root netem loss 100"} {
		got, err := planned(plan.Flags{"fault-netem": {line}})
		assert.Equal(t, want, got, line)
		assert.NoError(t, err, line)
	}
	for _, refused := range []plan.Flags{
		{"netem": {"loss 100%"}}, {"fault-netem": {"corrupt 100%"}},
		{"fault-netem": {"loss 100%"}, "fault-loss": {"5"}},
	} {
		if _, err := planned(refused); err == nil {
			t.Errorf("%v: got no error", refused)
		}
	}
}
