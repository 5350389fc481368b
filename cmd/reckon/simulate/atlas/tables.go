package atlas

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/lib/stats"
	"github.com/reckon-bench/reckon/reckon/sim/digraph"
)

// A tally is what runs of one kind came to.
type tally struct {
	Runs  int
	Stays int             // were never interrupted, and kept their leader
	Again []time.Duration // when service was back for good, of those that were interrupted; sorted
	Never int             // had no service in the end
}

func (t *tally) add(o outcome) {
	t.Runs++
	switch {
	case o.Served < 0:
		t.Never++
	case o.Spells == 0 && o.Leaders == 0:
		t.Stays++
	default:
		at, _ := slices.BinarySearch(t.Again, o.Served)
		t.Again = slices.Insert(t.Again, at, o.Served)
	}
}

// at returns a quantile of when service was back, in seconds; "" where it never had to be.
func (t *tally) at(q float64) string {
	if len(t.Again) == 0 {
		return ""
	}
	return seconds(stats.Quantile(t.Again, q))
}

// median returns that of when service was back.
func (t *tally) median() time.Duration { return stats.Quantile(t.Again, 0.5) }

// within returns how often service was back by then.
func (t *tally) within(d time.Duration) int {
	n, _ := slices.BinarySearch(t.Again, d+1)
	return n
}

func seconds(d time.Duration) string { return fmt.Sprintf("%.1f s", d.Seconds()) }

// String returns it in a few words, for a table of single graphs.
func (t *tally) String() string {
	switch {
	case t.Runs == 0:
		return "not run"
	case t.Stays == t.Runs:
		return "serves on"
	case t.Never == t.Runs:
		return "down"
	}
	text := fmt.Sprintf("%s (%s to %s)", t.at(0.5), t.at(0), t.at(1))
	if t.Stays > 0 {
		text += fmt.Sprintf(", serves on in %d of %d", t.Stays, t.Runs)
	}
	if t.Never > 0 {
		text += fmt.Sprintf(", down in %d of %d", t.Never, t.Runs)
	}
	return text
}

// tables returns the study's results in Markdown.
func tables(s Study, done map[run]outcome, of int) string {
	var b strings.Builder
	fmt.Fprintf(&b, "`reckon atlas %s`: %s of %s runs.\n\n", s.Flags(), human.Count(len(done)), human.Count(of))
	byTheory(&b, done)
	again := 0
	more := 0
	for _, o := range done {
		if o.Spells > 1 {
			again++
		}
		if o.Leaders > 1 {
			more++
		}
	}
	fmt.Fprintf(&b, "\nRuns with a second interruption: %d. Runs with a second new leader: %d.%s\n\n", again, more, overdue(done))
	if s.Nodes == 3 {
		byGraph(&b, s, done)
	} else {
		byElectable(&b, s.Nodes, done)
	}
	return b.String()
}

// byElectable writes a row for each number of members that could be elected, of the cells that have to
// elect one.
func byElectable(b *strings.Builder, nodes int, done map[run]outcome) {
	tallies := make([][2]tally, nodes)
	for r, o := range done {
		if r.Graph.Prospect() != digraph.Elects {
			continue
		}
		t := &tallies[r.Graph.Electable()][1]
		if r.PreVote {
			t = &tallies[r.Graph.Electable()][0]
		}
		t.add(o)
	}
	table := human.NewMarkdownTable("could be elected", "runs", "with pre-vote: median", "90 %", "without: median", "90 %")
	table.AlignRight(0, 1, 2, 3, 4, 5)
	for n, t := range tallies {
		if runs := t[0].Runs + t[1].Runs; runs > 0 {
			table.AddRow(strconv.Itoa(n), human.Count(runs), t[0].at(0.5), t[0].at(0.9), t[1].at(0.5), t[1].at(0.9))
		}
	}
	b.WriteString(table.String())
}

// patience is for how long overdue continues a run.
const patience = time.Hour

// overdue repeats, for longer, the runs that had no service by their end although theory expects it, and returns a
// sentence on how many recovered.
func overdue(done map[run]outcome) string {
	n := 0
	never := 0
	last := time.Duration(0)
	for r, o := range done {
		if o.Served >= 0 || r.Graph.Prospect() != digraph.Elects {
			continue
		}
		n++
		if o, err := (cell{Graph: r.Graph, PreVote: r.PreVote}).simulate(r.Seed, patience); err != nil || o.Served < 0 {
			never++
		} else {
			last = max(last, o.Served)
		}
	}
	switch {
	case n == 0:
		return ""
	case never > 0:
		return fmt.Sprintf(" Of %d runs that should have recovered and had not, %d did not within an hour either.", n, never)
	}
	return fmt.Sprintf(" %d runs that should have recovered had not by their end: they were given an hour, and all did, the last after %.0f s.", n, last.Seconds())
}

// byTheory writes a row for each prospect, with pre-vote and without.
func byTheory(b *strings.Builder, done map[run]outcome) {
	type kind struct {
		prospect digraph.Prospect
		preVote  bool
	}
	tallies := map[kind]*tally{}
	graphs := map[digraph.Prospect]map[digraph.Graph]bool{}
	for r, o := range done {
		k := kind{r.Graph.Prospect(), r.PreVote}
		if tallies[k] == nil {
			tallies[k] = &tally{}
		}
		tallies[k].add(o)
		if graphs[k.prospect] == nil {
			graphs[k.prospect] = map[digraph.Graph]bool{}
		}
		graphs[k.prospect][r.Graph] = true
	}
	table := human.NewMarkdownTable("theory", "cells", "pre-vote", "runs",
		"serve on", "serve again", "median", "90 %", "longest", "down")
	table.AlignRight(1, 3, 4, 5, 6, 7, 8, 9)
	for _, p := range slices.Backward(digraph.Prospects()) {
		for _, preVote := range []bool{true, false} {
			if t := tallies[kind{p, preVote}]; t != nil {
				table.AddRow(p.String(), human.Count(len(graphs[p])), onOff(preVote), human.Count(t.Runs),
					human.Count(t.Stays), human.Count(len(t.Again)), t.at(0.5), t.at(0.9), t.at(1), human.Count(t.Never))
			}
		}
	}
	b.WriteString(table.String())
}

func onOff(on bool) string {
	if on {
		return "on"
	}
	return "off"
}

// byGraph writes a row for each graph; those of which the same is to be said share one.
func byGraph(b *strings.Builder, s Study, done map[run]outcome) {
	each := byCell(done)
	var rows [][]string
	for _, g := range s.Graphs() {
		text := human.MarkdownCode(g.String())
		if k := known(g); k != nil {
			text += " (" + k.Name + ")"
		}
		with := cmp.Or(each[cell{Graph: g, PreVote: true}], &tally{})
		without := cmp.Or(each[cell{Graph: g}], &tally{})
		row := []string{text, g.Prospect().String(), with.String(), without.String()}
		if last := len(rows) - 1; last >= 0 && slices.Equal(rows[last][1:], row[1:]) {
			rows[last][0] += ", " + text
			continue
		}
		rows = append(rows, row)
	}
	table := human.NewMarkdownTable("connections", "theory", "with pre-vote", "without")
	for _, row := range rows {
		table.AddRow(row...)
	}
	b.WriteString(table.String())
}

// byCell tallies the runs of each cell.
func byCell(done map[run]outcome) map[cell]*tally {
	all := map[cell]*tally{}
	for r, o := range done {
		c := cell{Graph: r.Graph, PreVote: r.PreVote}
		if all[c] == nil {
			all[c] = &tally{}
		}
		all[c].add(o)
	}
	return all
}
