package report

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/study/matrix"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
)

func TestRowDescribesOneKindOfRun(t *testing.T) {
	const ofLeader, ofFollowers = "kill-n: leader (1 run) = 1.50 s", "kill-n: follower (2 runs) = none"
	for _, tc := range []struct {
		runs       string // L hit the leader, F a follower, and ? is inconclusive
		injections int    // each has three cuts
		want       []string
	}{
		{"FLF", 1, []string{ofLeader, ofFollowers}},
		{"FF", 1, []string{ofFollowers}},
		{"L", 1, []string{ofLeader}},
		{"?FLF", 1, []string{ofLeader, ofFollowers, "kill-n: not known (1 run) = -"}},
		{"FLF", 2, []string{"kill-n = 1.50 s in 1 of 3"}},
	} {
		_, x := planMatrix(t, fmt.Sprint("fault: kill-n, repeats: ", len(tc.runs)))
		for i, c := range x.Cells {
			s := healthyRun(1)
			switch tc.runs[i] {
			case 'L':
				addOutage(&s, 1500)
			case '?':
				s.Verdict = results.StatusInconclusive
			}
			c.State = index.Finished
			c.Outcome = index.Judge(c, s)
			c.Outcome.HitLeader = new(tc.runs[i] == 'L')
			c.Outcome.Injections = 3 * tc.injections
			c.Outcome.LaterCuts = 2 * tc.injections
		}
		table := NewTable(x, nil, "")
		var got []string
		for i, e := range table.ColumnOf(measure.Outage).Entries {
			got = append(got, table.Rows[i].Label+" = "+e.String())
		}
		if !slices.Equal(got, tc.want) {
			t.Errorf("%s with %d injections: got %q, want %q", tc.runs, tc.injections, got, tc.want)
		}
	}
}

func TestRowsAreGroupedByTopology(t *testing.T) {
	const faults = "system: etcd, fault: [none, leader]"
	for _, tc := range []struct{ keys, want string }{
		{"system: etcd, fault: none", "[] simple, wan,"},
		{faults, "[simple] none, leader, [wan] none, leader,"},
		{"system: [etcd, gossip], fault: none", "[simple] etcd, gossip, [wan] etcd, gossip,"},
		{faults + ", flags: {wan-regions: 'a,b,c'}", "[simple] none, leader, [wan wan-regions=a,b,c] none, leader,"},
		{
			faults + ", flags: {rate: [1, 3]}, exclude: [{topology: simple, rate: 1}, {topology: wan, rate: 3}]",
			"[simple rate=3] none, leader, [wan rate=1] none, leader,",
		},
		{
			"system: etcd, fault: none, flags: {rate: [1, 3]}, exclude: {topology: simple, rate: 1}",
			"[simple] rate=3, [wan] rate=1, rate=3,",
		},
		{
			faults + ", include: {system: gossip, topology: simple, fault: none}",
			"[simple] none, leader, gossip none, [wan] none, leader,",
		},
	} {
		f, err := matrix.Parse("m.yaml", []byte("{topology: [simple, wan], workload: uniform, "+tc.keys+"}"))
		require.NoError(t, err)
		cells, err := f.Cells()
		require.NoError(t, err)
		table := NewTable(&index.Index{Dimensions: matrix.Dimensions(cells), Cells: index.Cells(cells)}, nil, "")
		var parts []string
		for _, section := range table.Sections(len(cells)) {
			parts = append(parts, "["+section.String()+"]")
			for _, i := range section.Rows() {
				parts = append(parts, table.Rows[i].Label+",")
			}
		}
		if got := strings.Join(parts, " "); got != tc.want {
			t.Errorf("%s: got %q, want %q", tc.keys, got, tc.want)
		}
	}
}

func TestOutagesOfSomeClientsAreMarked(t *testing.T) {
	all := results.Downtime{Scope: results.OfAll, From: 1, Length: 1000}
	one := results.Downtime{Scope: results.OfClient, Of: "c1", From: 3, Length: 4000}
	allToEnd := results.Downtime{Scope: results.OfAll, From: 9, Length: 1000, Lasted: true}
	oneToEnd := results.Downtime{Scope: results.OfRegion, Of: "a", From: 6, Length: 4000, Lasted: true}
	for want, outages := range map[string][]results.Downtime{
		"1.00 s | 1.00 s":       {all},
		"4.00 s§ | 4.00 s§":     {one},
		"4.00 s§ | 5.00 s§":     {one, all},
		"≥ 4.00 s§ | ≥ 5.00 s§": {oneToEnd, all},
		"≥ 4.00 s§ | ≥ 4.00 s":  {oneToEnd, allToEnd},
	} {
		table := tableOf(t, "fault: leader", func(_ int, s *results.Summary) { s.Findings.Outages = outages })
		got := table.ColumnOf(measure.Outage).Entries[0].Text + " | " + table.ColumnOf("downtime").Entries[0].Text
		if got != want {
			t.Errorf("longest outage and downtime: got %q, want %q", got, want)
		}
		if got := table.Legend(1, true); strings.Contains(got, partialMark) != strings.Contains(want, partialMark) {
			t.Errorf("%q has the legend %q, want one of its marks only", want, got)
		}
	}
}

func TestConstantP50StaysBesideP99(t *testing.T) {
	table := tableOf(t, "fault: [none, leader]", func(_ int, s *results.Summary) { s.Latency.All.P50 = 5 })
	if got, want := table.Headings(), []string{"fault", "p50", "p99", "throughput"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestUnclearDowntimeIsMarked(t *testing.T) {
	_, x := planMatrix(t, "fault: [none, leader], repeats: 2")
	for _, c := range x.Cells {
		c.State = index.Finished
		c.Outcome = index.Judge(c, healthyRun(1))
	}
	x.Cells[3].Outcome.Metrics.Uncertain = []string{"downtime"}
	table := NewTable(x, nil, "")
	const want = "fault | downtime\nnone | 0 ms\nleader | 0 ms? (0 ms to 0 ms?)"
	if got := table.text(); !strings.HasSuffix(got, want) {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
	if got := table.Legend(2, false); !strings.Contains(got, "does not settle") {
		t.Errorf("got the legend %q, want it to explain the mark", got)
	}
}

func TestShortFailoversCountInTheMedian(t *testing.T) {
	for runs, want := range map[string]string{ // O had an outage, F a short failover, and - neither
		"FFO":  "210 ms* (210 ms* to 521 ms)",
		"FOO":  "521 ms (210 ms* to 521 ms)",
		"-FFO": "210 ms* in 3 of 4 (210 ms* to 521 ms)",
		"--O":  "521 ms in 1 of 3",
		"--F":  "210 ms*",
	} {
		table := tableOf(t, fmt.Sprint("fault: leader, repeats: ", len(runs)), func(n int, s *results.Summary) {
			if runs[n] != '-' {
				s.Leaders.Changes = 1
			}
			if runs[n] == 'O' {
				addOutage(s, 521)
			}
		})
		if got := table.ColumnOf(measure.Outage).Entries[0].String(); got != want {
			t.Errorf("%s: got %q, want %q", runs, got, want)
		}
	}
}

func TestKilledFollowerIsNotCalledLeader(t *testing.T) {
	table := tableOf(t, "fault: [kill, leader-only], flags: {fault-target: follower}", nil)
	got := []string{table.Rows[0].Label, table.Row(0, false)[0], table.Labels[0], table.Rows[1].Label}
	if want := []string{"kill", "kill", "leader", "leader-only"}; !slices.Equal(got, want) {
		t.Errorf("the figure, the table, the CSV file and the other row: got %q, want %q", got, want)
	}
}

func TestOutageOfAllShowsIfALongerOneHidesIt(t *testing.T) {
	all := results.Downtime{Scope: results.OfAll, From: 1, Length: 1660}
	one := results.Downtime{Scope: results.OfClient, Of: "c1", From: 1, Length: 10200}
	for _, tc := range []struct {
		outages []results.Downtime
		want    string
	}{{[]results.Downtime{one, all}, "1.66 s"}, {[]results.Downtime{all}, ""}, {[]results.Downtime{one}, ""}} {
		table := tableOf(t, "fault: leader", func(_ int, s *results.Summary) {
			addOutage(s, all.Length)
			s.Findings.Outages = tc.outages
		})
		got := strings.Join(table.ColumnOf("outage of all clients").texts(), "")
		assert.Equal(t, tc.want, got, "%+v", tc.outages)
		assert.Equal(t, tc.want != "", table.HidesOutageOfAll, "%+v", tc.outages)
	}
}

func TestStallShowsEvenInANarrowTerminal(t *testing.T) {
	table := tableOf(t, "fault: [none, leader]", func(n int, s *results.Summary) {
		s.Kibishii = &results.Kibishii{}
		s.Kibishii.Standstill.All = new(1300 + 5900*float64(n))
	})
	table.Narrow(40, 2)
	i := slices.Index(table.Headings(), "longest stall")
	if i < 0 || !slices.Equal(table.Columns[i].texts(), []string{"1.30 s", "7.20 s"}) {
		t.Errorf("got\n%s\nwant stalls of 1.30 s and 7.20 s", table.text())
	}
}
