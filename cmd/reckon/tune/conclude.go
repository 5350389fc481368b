package tune

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/internal/command/exit"
	"github.com/reckon-bench/reckon/internal/command/launch"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/series"
	"github.com/reckon-bench/reckon/results/simplify"
)

// conclude writes the table and the figure, and confirms some settings if it is to.
func (t *tuner) conclude(out, progress io.Writer) error {
	all, err := t.points()
	if err != nil {
		return exit.Harness(err)
	}
	real, err := t.real(progress, all)
	if err != nil {
		return err
	}
	text := table(all, real, t.floor) + "\n" + advice(all, t.floor, t.describeDisks())
	fmt.Fprint(out, text)
	f := figure(all)
	for _, kind := range []string{"svg", "pdf", "png"} {
		b, err := f.Draw(kind)
		if err = errors.Join(err, os.WriteFile(filepath.Join(t.location, "tune."+kind), b, 0o666)); err != nil {
			return exit.Harness(err)
		}
	}
	if err := os.WriteFile(filepath.Join(t.location, "tune.md"), []byte(text), 0o666); err != nil {
		return exit.Harness(err)
	}
	fmt.Fprintf(out, "figure: %s\n", filepath.Join(t.location, "tune.png"))
	return nil
}

// chosen returns the settings that real runs confirm: the one that is advised, etcd's default, and the
// shortest.
func chosen(all []Point, floor time.Duration) (some []Setup) {
	add := func(s Setup) {
		if !slices.Contains(some, s) {
			some = append(some, s)
		}
	}
	if p, ok := Advise(all, floor); ok {
		add(p.Setup)
	}
	for _, p := range all {
		if p.Setup == etcdDefault {
			add(p.Setup)
		}
	}
	add(all[0].Setup)
	return some
}

// calmFor is how long a real leader is left alone, once for each that is killed.
const calmFor = 20 * time.Second

// real makes the real runs that are missing, and returns what all came to.
func (t *tuner) real(progress io.Writer, all []Point) (map[Setup]Point, error) {
	came := map[Setup]Point{}
	if t.repeats == 0 {
		return came, nil
	}
	runs := &series.Series{Location: t.location, Repeats: series.Usual}
	err := launch.Series(runs, func(ctx context.Context) error {
		for _, s := range chosen(all, t.floor) {
			p := Point{Setup: s}
			for n := range t.repeats {
				for _, death := range []bool{true, false} {
					r, err := runs.One(ctx, t.realPlan(s, death, uint64(n)+1))
					switch {
					case err != nil:
						return err
					case r.Summary.Verdict != results.StatusValid:
						fmt.Fprintf(progress, "%v: a real run was %s: %s\n",
							strings.ReplaceAll(s.String(), "\t", " "), r.Summary.Verdict.Word(), r.Summary.Reason)
					case death:
						p.Outages = append(p.Outages, r.Summary.Unavailability.LongestGap)
					default:
						p.Changes += r.Summary.Leaders.Changes
						p.Calm += calmFor
					}
				}
			}
			if len(p.Outages) > 0 {
				slices.Sort(p.Outages)
				came[s] = p
			}
		}
		return nil
	})
	return came, err
}

// realPlan returns the plan of a real run.
func (t *tuner) realPlan(s Setup, death bool, seed uint64) series.Plan {
	kind, lasts := "calm", calmFor
	if death {
		kind, lasts = "death", s.lasts()
	}
	w, f := t.run(s, death, seed, lasts)
	return series.Plan{
		Name: fmt.Sprintf("real-%v-%v-%t-%s-%d", s.Election, s.Heartbeat, s.PreVote, kind, seed),
		Args: simplify.Case{Words: w, Flags: f}.Arguments(),
	}
}
