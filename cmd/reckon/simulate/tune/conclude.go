package tune

import (
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
	"github.com/reckon-bench/reckon/cmd/reckon/cli/launch"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/plan/simplify"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/series"
)

// conclude makes the real runs that --repeats asks for, and writes the table and the figure.
func (t *tuner) conclude(out, progress io.Writer) error {
	all, err := t.points()
	if err != nil {
		return cli.HarnessError(err)
	}
	warnings, err := t.warnings(setupsToConfirm(all, t.floor)[0])
	if err != nil {
		return cli.HarnessError(err)
	}
	confirmed, err := t.confirmWithRealRuns(progress, all)
	if err != nil {
		return err
	}
	rows := tableRows(all, confirmed, t.floor)
	var conclusion strings.Builder
	conclusion.WriteString("\n" + advice(all, t.floor, t.describeDisks()))
	for _, w := range warnings {
		conclusion.WriteString("- " + w + "\n")
	}
	printTable(out, rows)
	fmt.Fprint(out, cli.Fit(conclusion.String(), cli.Columns(out)))
	var text strings.Builder
	text.WriteString(markdownTable(rows) + conclusion.String())
	for _, warning := range t.planWarnings { // these and the notes were printed at the start
		text.WriteString("\nWarning: " + human.MarkdownText(warning) + "\n")
	}
	for _, note := range t.notes {
		text.WriteString("\nNote: " + human.MarkdownText(note) + "\n")
	}
	f := figure(all)
	f.Notes = append(f.Notes, warnings...)
	for _, kind := range []string{"svg", "pdf", "png"} {
		b, err := f.Draw(kind)
		if err = errors.Join(err, results.WriteFile(filepath.Join(t.location, "tune."+kind), b)); err != nil {
			return cli.HarnessError(err)
		}
	}
	if err := results.WriteFile(filepath.Join(t.location, "tune.md"), []byte(text.String())); err != nil {
		return cli.HarnessError(err)
	}
	fmt.Fprintf(out, "figure: %s\n", filepath.Join(t.location, "tune.png"))
	return nil
}

// setupsToConfirm returns the settings that real runs confirm: the one that is advised, etcd's default, and the
// shortest.
func setupsToConfirm(all []Point, floor time.Duration) (some []Setup) {
	add := func(s Setup) {
		if !slices.Contains(some, s) {
			some = append(some, s)
		}
	}
	if p, ok := advise(all, floor); ok {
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

// realCalmDuration is the length of a real run without a fault. There is one for each run that kills the leader.
const realCalmDuration = 20 * time.Second

// confirmWithRealRuns makes the real runs that are missing, and returns the results of all of them by setup.
func (t *tuner) confirmWithRealRuns(progress io.Writer, all []Point) (map[Setup]Point, error) {
	bySetup := map[Setup]Point{}
	if t.repeats == 0 {
		return bySetup, nil
	}
	if err := launch.SetAsideStale(t.location, "real-*"); err != nil {
		return nil, err
	}
	runs := &series.Series{Location: t.location, Repeats: series.Usual}
	err := launch.Series(runs, func(ctx context.Context) error {
		for _, s := range setupsToConfirm(all, t.floor) {
			p := Point{Setup: s}
			for n := range t.repeats {
				for _, killLeader := range []bool{true, false} {
					r, err := runs.One(ctx, t.realPlan(s, killLeader, uint64(n)+1))
					switch {
					case err != nil:
						return err
					case r.Summary.Verdict != results.StatusValid:
						fmt.Fprintf(progress, "%v: a real run was %s: %s\n",
							s, r.Summary.Verdict.Label(), r.Summary.Reason)
					case killLeader:
						p.Outages = append(p.Outages, r.Summary.Unavailability.LongestGap)
					default:
						p.Changes += r.Summary.Leaders.Changes
						p.Calm += realCalmDuration
					}
				}
			}
			if len(p.Outages) > 0 {
				slices.Sort(p.Outages)
				bySetup[s] = p
			}
		}
		return nil
	})
	return bySetup, err
}

// realPlan returns the plan of a real run.
func (t *tuner) realPlan(s Setup, killLeader bool, seed uint64) series.Plan {
	kind := "calm"
	duration := realCalmDuration
	if killLeader {
		kind = "death"
		duration = s.killRunDuration()
	}
	w, f := t.runSpec(s, killLeader, seed, duration)
	return series.Plan{
		Name: fmt.Sprintf("real-%v-%v-%t-%s-%d", s.Election, s.Heartbeat, s.PreVote, kind, seed),
		Args: simplify.Case{Args: w, Flags: f}.Arguments(),
	}
}
