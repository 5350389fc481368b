package atlas

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/cmd/reckon/simulate"
	"github.com/reckon-bench/reckon/reckon/lib/seed"
	"github.com/reckon-bench/reckon/reckon/sim/digraph"
	"github.com/reckon-bench/reckon/results/study/matrix"
)

// A Study is every cell of one number of nodes, each so many times.
type Study struct {
	Nodes    int
	BothWays bool // only cells whose connections work both ways or not at all
	Repeats  int
	Seed     uint64
	Duration time.Duration // of a run, from the cut on, where there is no steady service before
}

// Flags returns the study as its command line has it.
func (s Study) Flags() string {
	text := fmt.Sprintf("--nodes %d --repeats %d --seed %d --duration %v", s.Nodes, s.Repeats, s.Seed, s.Duration)
	if s.BothWays {
		text += " --both-ways"
	}
	return text
}

// Graphs lists the study's graphs, those with the best prospect first, and of those the ones with the
// fewest connections.
func (s Study) Graphs() []digraph.Graph {
	all := s.graphs()
	slices.SortStableFunc(all, func(a, b digraph.Graph) int {
		return cmp.Or(cmp.Compare(b.Prospect(), a.Prospect()), cmp.Compare(a.Connections(), b.Connections()))
	})
	return all
}

func (s Study) graphs() []digraph.Graph {
	return slices.DeleteFunc(digraph.All(s.Nodes, 1), func(g digraph.Graph) bool { return s.BothWays && !g.Symmetric() })
}

// A run is one run of a study. It is comparable until it has an outcome.
type run struct {
	Graph   digraph.Graph
	PreVote bool
	Seed    uint64
}

// Runs lists the study's runs in an order that its seed shuffles, so that the first of them are a fair
// sample of all. A cell's runs with pre-vote and without have the same seeds.
func (s Study) Runs() (all []run) {
	next := s.Seed
	for _, g := range s.graphs() {
		for range s.Repeats {
			all = append(all, run{g, true, next}, run{g, false, next})
			next++
		}
	}
	seed.Stream(s.Seed, "order").Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
	return all
}

// columns are the names of what a line of the record has; the first three say which run it is.
const columns = "connections\tpre-vote\tseed\tserved from, ms\tdown, ms\tinterruptions\tnew leaders"

func (s Study) form() simulate.StudyForm {
	return simulate.StudyForm{Title: "reckon atlas " + s.Flags(), Columns: columns, Run: 3}
}

func (r run) String() string { return fmt.Sprintf("%v\t%t\t%d", r.Graph, r.PreVote, r.Seed) }

func (o outcome) String() string {
	served := "never"
	if o.Served >= 0 {
		served = strconv.FormatInt(o.Served.Milliseconds(), 10)
	}
	return fmt.Sprintf("%s\t%d\t%d\t%d", served, o.Down.Milliseconds(), o.Spells, o.Leaders)
}

func parse(nodes int, run, came string) (r run, o outcome, err error) {
	f := strings.Split(run+"\t"+came, "\t")
	var errs [7]error
	r.Graph, errs[0] = digraph.Parse(nodes, f[0])
	r.PreVote, errs[1] = strconv.ParseBool(f[1])
	r.Seed, errs[2] = strconv.ParseUint(f[2], 10, 64)
	ms := func(s string) (time.Duration, error) {
		n, err := strconv.ParseInt(s, 10, 64)
		return time.Duration(n) * time.Millisecond, err
	}
	if o.Served = -1; f[3] != "never" {
		o.Served, errs[3] = ms(f[3])
	}
	o.Down, errs[4] = ms(f[4])
	o.Spells, errs[5] = strconv.Atoi(f[5])
	o.Leaders, errs[6] = strconv.Atoi(f[6])
	return r, o, errors.Join(errs[:]...)
}

// A record has what the runs of a study came to.
type record struct {
	*simulate.StudyRecord
	done map[run]outcome
}

// read reads the record in the directory, which may not exist.
func read(dir string, s Study) (*record, error) {
	return typed(s, func() (*simulate.StudyRecord, error) { return simulate.ReadStudy(dir, s.form()) })
}

// open reads the record, and opens it to add runs of the shard.
func open(dir string, s Study, shard matrix.Shard) (*record, error) {
	return typed(s, func() (*simulate.StudyRecord, error) { return simulate.OpenStudy(dir, s.form(), shard) })
}

func typed(s Study, get func() (*simulate.StudyRecord, error)) (*record, error) {
	lines, err := get()
	if err != nil {
		return nil, fmt.Errorf("--result-location: %w", err)
	}
	r := &record{lines, map[run]outcome{}}
	for run, came := range lines.Done {
		x, o, err := parse(s.Nodes, run, came)
		if err != nil {
			return nil, fmt.Errorf("--result-location: %q: %w", run, err)
		}
		r.done[x] = o
	}
	return r, nil
}

// add adds a run.
func (r *record) add(run run, o outcome) error {
	r.done[run] = o
	return r.Add(run.String(), o.String())
}
