package preview_test

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/preview"
)

// readInput plans a run with the file as the flag's value. It returns the plan's notes, flags and warnings, or its
// error in place of all.
func readInput(t *testing.T, flag, content string, more plan.Flags) (reading, warnings string) {
	t.Helper()
	path := filepath.Join(t.TempDir(), "page")
	if err := os.WriteFile(path, []byte(content), 0o666); err != nil {
		t.Fatal(err)
	}
	w := plan.Words{System: "etcd", Topology: "simple", Workload: "uniform", Fault: "none"}
	flags := plan.Flags{flag: {path}}
	switch flag {
	case "wan-matrix":
		w.Topology, flags["number-nodes"] = "wan", []string{"2"}
	case "disk-distribution":
		w.Fault = "slow-disk"
	case "fault-trace", "fault-distribution":
		w.Fault, flags["fault-target"] = "shape", []string{"n2"}
	case "faults":
		w.Fault, flags[flag] = "timeline", []string{"slow-disk disk-distribution=" + path}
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

func TestTextThatContradictsTheReadingOfATableIsQuoted(t *testing.T) {
	const wan, disk, delays, trace = "wan-matrix", "disk-distribution", "link-distribution", "fault-trace"
	const roundTrips, oneWay, micro = "round trips of 90 to", "delays of 90 to", "round trips of 0.09 to"
	const elsewhere = "\n## Notes\n\nAll numbers are microseconds.\n"
	header := func(table, old, cell string) string { return strings.Replace(table, old, cell, 1) }
	for _, tc := range []struct{ flag, content, reading, warning string }{
		{wan, sitesTable + "\nAll delays are one-way.\n", oneWay, "read as one-way"},
		{wan, "# Network\n\nAll delays on this page are one-way.\n\n## Production\n\n" + sitesTable, oneWay, "read as one-way"},
		{wan, sitesTable + "\n*One-way delay between our sites*\n", oneWay, "read as one-way"},
		{wan, sitesTable + "\nRound trips between the racks, in microseconds.\n", micro, "read as us"},
		{wan, sitesTable + "\nRound\u00a0trips\u00a0between\u00a0racks,\u00a0in\u00a0µs.\n", micro, "read as us"},
		{disk, fsyncsTable + "\nMeasured with fio. Times are in microseconds.\n", "median of 90µs", "read as us"},

		// A nearer caption wins over a remark.
		{wan, "RTT in ms\n\n" + sitesTable + "\nRound trips between the racks, in µs.\n", roundTrips, "line 8 says"},
		{wan, "One-way\n\n" + sitesTable + "\nRound trips between the sites.\n", oneWay, "read as one-way delays"},
		{wan, "# N\nAll times on this page are in µs.\n## Links\n" + sitesTable, roundTrips, `"rtt (us)"`},

		{wan, sitesTable + elsewhere, roundTrips, `page: line 8 says "All numbers are microseconds.", but`},
		{wan, sitesTable + "\nWe took these in *seconds*.\n", roundTrips, `"rtt (s)" or "rtt (ms)"`},
		{wan, sitesTable + "\nWe took these in nanoseconds.\n", roundTrips, "as in 90ns or 90ms"},
		{wan, sitesTable + "\nWe took these in\u00a0us.\n", roundTrips, `"rtt (us)"`},
		{wan, "<!-- in us -->\n" + sitesTable, roundTrips, "line 1 says"},
		{wan, sitesTable + "\nOne-way delay is about half of this.\n", roundTrips, "read as round trips; write"},
		{wan, "In µs:\n\n" + sitesTable + "\nOur dashboards show ms.\n", micro, "read as us"},
		{wan, pairsTable + elsewhere, roundTrips, "read as ms"},
		{wan, pairsTable + "\nEach is one way only.\n", roundTrips, "read as round trips"},
		{wan, "# one-way delays\n,a,b\na,,90\nb,90,\n", roundTrips, `line 1 says "one-way delays"`},
		{wan, ",a,b\na,,90\nb,90,\nAll in seconds\n", roundTrips, `line 4 says "All in seconds"`},
		{disk, fsyncsTable + elsewhere, "median of 90ms", `"fsync (us)" or "fsync (ms)"`},
		{"faults", fsyncsTable + elsewhere, "median of 90ms", "--faults, entry 1: "},
		{delays, delaysTable + elsewhere, "median of 90ms", `"one-way (us)" or "one-way (ms)"`},
		{delays, "Round trips to Oslo\n\n" + delaysTable, "median of 90ms", `call the column "rtt"`},
		{"fault-distribution", delaysTable + elsewhere, "median of 90ms", "read as ms"},
		{trace, traceTable + elsewhere, "0,90;4,30", `"latency (us)" or "latency (ms)"`},
		{trace, traceTable + "\nFrom our RTT log.\n", "0,90;4,30", "halve them"},

		// What the table itself states is certain.
		{wan, header(sitesTable, "| |", "| rtt (ms) |") + elsewhere + "One-way.", roundTrips, ""},
		{wan, strings.ReplaceAll(sitesTable, "90", "90 ms") + elsewhere, roundTrips, ""},
		{wan, header(sitesTable, "| a | 0", "| | ms | ms |\n| a | 0") + elsewhere, roundTrips, ""},
		{wan, header(pairsTable, "| |", "| one-way (ms) |") + elsewhere + "RTT.", oneWay, ""},
		{disk, header(fsyncsTable, "fsync", "fsync (ms)") + elsewhere, "median of 90ms", ""},
		{disk, "90ms\n# in µs\n90ms\n", "median of 90ms", ""},
		{delays, header(delaysTable, "delay", "one-way (ms)") + elsewhere + "RTT.", "median of 90ms", ""},
		{delays, header(delaysTable, "delay", "rtt (ms)") + "\nNot one-way.", "median of 45ms", ""},
		{delays, strings.ReplaceAll(delaysTable, "90", "90ms") + elsewhere, "median of 90ms", ""},
		{trace, header(traceTable, "latency", "latency (ms)") + elsewhere, "0,90ms", ""},

		// Amounts, places and other quantities name no unit of the table.
		{wan, sitesTable + "\nWe pinged for 60 seconds, from sites in us and eu. Ask us.\n", roundTrips, ""},
		{wan, sitesTable + "\nThe ping, in ms, ran hourly.\n\nThe timeout is in seconds.\n", roundTrips, ""},
		{trace, traceTable + "\nWe logged the time in seconds, and the latency in ms.\n", "0,90;4,30", ""},
	} {
		reading, warnings := readInput(t, tc.flag, tc.content, nil)
		if !strings.Contains(reading, tc.reading) || !strings.Contains(warnings, tc.warning) ||
			(tc.warning == "" && warnings != "") {
			t.Errorf("--%s %q: got %s with the warnings %q, want %q and %q",
				tc.flag, tc.content, reading, warnings, tc.reading, tc.warning)
		}
	}
}

func TestWanUnitSettlesTheDirection(t *testing.T) {
	for _, unit := range []string{"rtt", "one-way"} {
		_, got := readInput(t, "wan-matrix", sitesTable+"\nNot one-way.\n", plan.Flags{"wan-unit": {unit}})
		if got != "" {
			t.Errorf("--wan-unit %s: got %q, want no warning", unit, got)
		}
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
			if !strings.Contains(reading, tc.reading) || !strings.Contains(warnings, "spreadsheet error "+cell) {
				t.Errorf("--%s %q: got %s and %q, want %q and the cell",
					tc.flag, content, reading, warnings, tc.reading)
			}
		}
	}
	if _, got := readInput(t, "disk-distribution", "#N/A means none\n#1, of two\n3\n", nil); got != "" {
		t.Errorf("comments: got %q, want no warning", got)
	}
}

func TestAFaultTakesATotalLossInEitherSyntax(t *testing.T) {
	planned := func(flags plan.Flags) (string, error) {
		flags["fault-target"], flags["seed"] = []string{"n2"}, []string{"1"}
		p, err := planOfFault("shape", flags)
		if err != nil {
			return "", err
		}
		return fmt.Sprint(preview.Of(p)), nil
	}
	want, err := planned(plan.Flags{"fault-loss": {"100"}})
	if err != nil || !strings.Contains(want, "✗") {
		t.Fatalf("--fault-loss 100: got %s, %v, want a cut", want, err)
	}
	for _, line := range []string{"loss 100%", "delay 5ms loss 100%", "tc qdisc add dev eth0 root netem loss 100"} {
		if got, err := planned(plan.Flags{"fault-netem": {line}}); got != want || err != nil {
			t.Errorf("%s: got %s, %v, want %s", line, got, err, want)
		}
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
