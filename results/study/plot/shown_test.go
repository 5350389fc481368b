package plot

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/resultstest"
	"github.com/reckon-bench/reckon/results/study/compare"
	"github.com/reckon-bench/reckon/results/study/plotspec"
)

// shownNames returns the ticks on x, the legend and the headings of the first panel.
func shownNames(s *sheet) string {
	panel := s.chart.Panels[0]
	var ticks, keys []string
	for _, tick := range panel.Plot.X.Tick.Marker.Ticks(panel.Plot.X.Min, panel.Plot.X.Max) {
		ticks = append(ticks, tick.Label)
	}
	for _, key := range panel.Legend {
		keys = append(keys, key.Text)
	}
	return strings.Join([]string{
		strings.Join(ticks, ", "), strings.Join(keys, ", "), strings.Join(panel.Headings, ", "),
	}, " | ")
}

func TestPictureAndTableFollowTheFile(t *testing.T) {
	var lines []string
	var planned []plotspec.Cell
	for _, topology := range []string{"wan", "star"} {
		for _, fault := range []string{"pause", "none", "leader"} {
			for _, rate := range []string{"200", "50"} {
				lines = append(lines, fault+" topology="+topology+" --rate="+rate)
				values := map[string]string{"topology": topology, "fault": strings.ToUpper(fault), "rate": rate}
				planned = append(planned, plotspec.Cell{Dir: fmt.Sprint(len(lines)), Values: values})
			}
		}
	}
	for _, tc := range []struct{ x, color, columns, want string }{
		{"fault", "topology", "rate", "pause, none, leader | wan, star | 50 ops/s, 200 ops/s"},
		{"rate", "fault", "topology", "50, 200 | pause, none, leader | wan, star"},
	} {
		draw := func(cells []plotspec.Cell) *sheet {
			spec := plotspec.Spec{X: tc.x, Color: tc.color, Columns: tc.columns, Cells: cells}
			l, err := newLayout(sweepRuns(lines...), specOf(t, spec, "p99"))
			require.NoError(t, err)
			s, err := l.newSheet(l.groups[0])
			require.NoError(t, err)
			return s
		}
		s := draw(planned)
		if got := shownNames(s); got != tc.want {
			t.Errorf("x %s: got %q, want %q", tc.x, got, tc.want)
		}
		if got := cells(s.tables[""], "fault")[0] + " " + cells(s.tables[""], "topology")[0]; got != "pause wan" {
			t.Errorf("x %s: the table begins with %q, want pause wan", tc.x, got)
		}
	}
}

// randomHits returns runs of two systems and two rates under the faults. Of three repeats, the first hits the leader.
// Only slow-disk has a random target. It is injected so many times.
func randomHits(t *testing.T, injections int, faults ...string) []compare.Run {
	t.Helper()
	dir := resultstest.ComparedSide(t, t.TempDir(), "m", 12*len(faults), func(i int) resultstest.ComparedRun {
		fault := faults[i/12]
		r := resultstest.ComparedRun{
			System: []string{"etcd", "etcd-no-pre-vote"}[i/6%2], Fault: fault, TTR: []float64{float64(900 - 400*(i%3))},
			Flags: map[string]string{"rate": []string{"10", "20"}[i/3%2], "fault-target": "random"},
		}
		r.Edit = func(s *results.Summary) {
			s.Setup = &results.Setup{Nodes: 3, FirstLeader: "n1"}
			hit := results.Injection{
				Fault: fault, InEffect: new(5.0), Impaired: []string{fmt.Sprint("n", 1+i%3)}, ImpairedLeader: i%3 == 0,
			}
			if fault == "slow-disk" {
				s.Injections = slices.Repeat([]results.Injection{hit}, injections)
			}
		}
		return r
	})
	side, err := compare.Load([]string{dir})
	require.NoError(t, err)
	return side.Runs
}

func TestHitsAreDrawnApart(t *testing.T) {
	const apart, pooled = "drawn apart, with 1 to 2 runs each", "the leader in 33.3 % of its runs, which are pooled"
	const systems = "etcd, etcd-no-pre-vote"
	two := randomHits(t, 1, "leader", "slow-disk")
	one := randomHits(t, 1, "slow-disk")
	for _, tc := range []struct {
		name, args     string
		runs           []compare.Run
		want, sentence string
	}{
		{"on x", "--x=fault --color=system", two,
			"leader, slow-disk: leader, slow-disk: follower | " + systems + " | ", apart},
		{"with a label", "--x=fault --color=system --label=slow-disk=Disk", two,
			"leader, Disk: leader, Disk: follower | " + systems + " | ", apart},
		{"in colours", "--x=rate --color=fault", two,
			"10, 20 | leader, slow-disk: leader, slow-disk: follower | ", apart},
		{"in unused colours", "--x=rate", one[:6], "10, 20 | slow-disk: leader, slow-disk: follower | ", apart},
		{"no free axis", "--x=rate --color=system", one, "10, 20 | " + systems + " | ", pooled},
		{"too many colours", "--x=rate --color=fault", randomHits(t, 1, "slow-disk", "t", "u", "v", "w", "x"),
			"10, 20 | slow-disk, t, u, v, w, x | ", pooled},
		{"several targets", "--x=rate", randomHits(t, 2, "slow-disk")[:6], "10, 20 |  | ", pooled},
	} {
		s := sheetWith(t, tc.runs, append(strings.Fields(tc.args), "--panel=ttr")...)
		if got := shownNames(s); got != tc.want {
			t.Errorf("%s: got %q, want %q", tc.name, got, tc.want)
		}
		got := s.caption()
		assert.Contains(t, got, tc.sentence, "%s: want only %q about the leader", tc.name, tc.sentence)
		assert.Equal(t, 1, strings.Count(got, "the leader"), "%s: want only %q about the leader", tc.name, tc.sentence)
		table := s.tables[""]
		isSplit := slices.Contains(table[0], "hit")
		require.Len(t, s.tables, 1, "%s: want one, with hits if they are drawn apart", tc.name)
		require.Equal(t, tc.sentence == apart, isSplit, "%s: want one, with hits if they are drawn apart", tc.name)
		want := map[string]string{"": "100 500 900", "leader": "900", "follower": "100 500"}
		for i, numbers := range cells(table, "numbers") {
			hit := ""
			if isSplit {
				hit = cells(table, "hit")[i]
			}
			assert.Equal(t, want[hit], numbers, tc.name)
			assert.False(t, isSplit && (cells(table, "fault")[i] == "slow-disk") != (hit != ""),
				"tc.name %s, want[hit] %s", tc.name, want[hit])
		}
	}
}
