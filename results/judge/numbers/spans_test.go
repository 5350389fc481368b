package numbers

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
)

func TestSpanArithmetic(t *testing.T) {
	expect(t, "union", unionSpans(9, spanList{{3, 4}, {-1, 1}, {5, 5}}, spanList{{2, 3}, {8, 12}, {9, 10}}),
		spanList{{0, 1}, {2, 4}, {8, 9}})
	expect(t, "union of the first two", unionSpans(9, spanList{{1, 3}, {2, 4}}), spanList{{1, 4}})
	all := spanList{{1, 2}, {3, 3.5}, {5, 5.25}, {6, 8}}
	expect(t, "from an end", spansFrom(3.5, all), all[2:])
	expect(t, "from the middle", spansFrom(7, all), spanList{{7, 8}})
	expect(t, "touching", spansTouching(all, [2]float64{2, 5}), all[:3])
	expect(t, "long", longSpans(all), spanList{{1, 2}, {3, 3.5}, {6, 8}})
	expect(t, "widened", widenSpan([2]float64{1.5, 7}, all), [2]float64{1, 8})
	expect(t, "not widened by neighbours", widenSpan([2]float64{2, 6}, all), [2]float64{2, 6})
}

func TestLeadersOverTime(t *testing.T) {
	s := results.Summary{LoadEnd: 20, Leaders: results.Leaders{List: []results.Leadership{
		{At: 1, Node: "n1", Term: 2}, {At: 2}, {At: 4, Node: "n2", Term: 3}, {At: 6, Node: "n2", Term: 4},
		{At: 7, Node: "n2", Term: 4, Rebuilt: true}, {At: 8, Node: "n3", Term: 4},
		{At: 9, Node: "n3", Term: 4}, {At: 18},
	}}}
	for at, want := range map[[2]float64]float64{{0, 20}: 4000, {3, 5}: 1000, {1, 3}: 1000, {4, 18}: 0,
		{19, 25}: 1000} {
		expect(t, fmt.Sprint("leaderless in ", at), leaderlessMillis(s, at), want)
	}
	for at, want := range map[float64]string{0: "", 1: "n1", 3: "n1", 4: "n2"} {
		expect(t, fmt.Sprint("last leader at ", at), lastLeader(s.Leaders, at), want)
	}
	for at, want := range map[[2]float64]int{{0, 20}: 4, {4, 6}: 1, {6, 8}: 2, {9, 20}: 0} {
		expect(t, fmt.Sprint("changes in ", at), s.Leaders.ChangesBetween(at[0], at[1]), want)
	}
}

func TestLeaderships(t *testing.T) {
	events := slices.Concat(leading(-2, "n3", 1), leading(-1, "n1", 2), leading(0, "n2", 3), leading(2, "n1", 2),
		[]history.Event{eventAt(3, history.NewSalvaged("n1", 5))}, leading(4, "", 0), leading(5, "n1", 1))
	want := []results.Leadership{
		{At: 0, Node: "n2", Term: 3}, {At: 2}, {At: 4}, {At: 5, Node: "n1", Term: 1, Rebuilt: true},
	}
	expect(t, "leaders", readingOf(Info{}, nil, events...).Leaders(), results.Leaders{Changes: 1, List: want})
	expect(t, "hidden leaders", readingOf(Info{Leaderless: true}, nil, events...).leaderships(), nil)
	want[1] = results.Leadership{At: 2, Node: "n1", Term: 2}
	expect(t, "stand-ins", readingOf(Info{Leaderless: true, LocalReads: true}, nil, events...).leaderships(), want)

	events = slices.Concat(leading(0, "n1", 2), faultEvents(0, 5, 9, pausing("n1")), leading(7, "n2", 3),
		faultEvents(1, 6, 7, pausing("n2")), leading(19, "", 0))
	expect(t, "a paused leader", readingOf(Info{}, nil, events...).leaderlessSpans(), spanList{{19, 20}, {5, 7}})
}

// The outage is from 10 to 14 s.
func TestDefragmentationExplainsHalfOfAnOutage(t *testing.T) {
	type list = []results.Defragmentation
	two := list{{Member: "n1", At: 9, Took: 2000}, {Member: "n2", At: 12, Took: 3000}}
	for _, tc := range []struct {
		name       string
		all        list
		only, want string
	}{
		{"the longer one", two, "", "n2"},
		{"only the shorter one", two, "n1", ""},
		{"only the longer one", two, "n2", "n2"},
		{"equally long", list{two[0], {Member: "n2", At: 13, Took: 3000}}, "", "n1"},
		{"another time", list{{Member: "n1", At: 1, Took: 1000}, two[1]}, "", "n2"},
	} {
		expect(t, tc.name, defragmentingMember(tc.all, tc.only, 10, 14), tc.want)
	}
	r := readingOf(Info{}, nil, eventAt(3, history.NewDefragmented("n1", time.Second, nil)))
	expect(t, "recorded", readDefragmentations(r.record), list{{Member: "n1", At: 2, Took: 1000}})
}

func TestIntervalTreeFindsTouchingIntervals(t *testing.T) {
	intervals := [][2]int{{0, 9}, {1, 2}, {2, 3}, {4, 4}, {5, 6}, {7, 8}, {11, 12}}
	tree := newIntervalTree(intervals)
	for from := range 14 {
		for to := from; to < 14; to++ {
			var want []int
			for i, at := range intervals {
				if max(from, at[0]) <= min(to, at[1]) {
					want = append(want, i)
				}
			}
			expect(t, fmt.Sprint(from, " to ", to), slices.Sorted(slices.Values(tree.touching(from, to))), want)
		}
	}
}
