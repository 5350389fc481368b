package launch

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"iter"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/machine/files"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/conditions"
	"github.com/reckon-bench/reckon/results/judge/verdict"
	"github.com/reckon-bench/reckon/results/study/matrix"
	"github.com/reckon-bench/reckon/results/study/series"
)

// PerRun is roughly what a run takes beyond its load: starting, settling, checking, drawing.
const PerRun = 7 * time.Second

// commandFile is the file that records which command made the runs in a directory.
const commandFile = "command.txt"

// Claimable returns an error if the directory is neither empty nor that of an earlier call.
func Claimable(location string) error {
	entries, _ := os.ReadDir(location)
	entries = slices.DeleteFunc(entries, func(e fs.DirEntry) bool { // of a call that is claiming it, or failed to
		return strings.HasPrefix(e.Name(), lockPrefix) || strings.HasPrefix(e.Name(), ".new-")
	})
	if _, err := os.Lstat(filepath.Join(location, commandFile)); err != nil && len(entries) > 0 {
		return fmt.Errorf("--result-location %s: it is not empty, and holds no earlier runs of this command; "+
			"choose another directory", location)
	}
	return nil
}

// Claim creates and locks the directory for the runs of a command. If it already has runs, they must be from the same
// command. It sets aside the stale ones, even if this call does not ask for them.
func Claim(location string, command []string, shard matrix.Shard) (unlock func(), err error) {
	if err := Claimable(location); err != nil {
		return nil, err
	}
	if unlock, err = Lock(location, shard); err != nil {
		return nil, err
	}
	if err := claimLocked(location, command); err != nil {
		unlock()
		return nil, err
	}
	return unlock, nil
}

func claimLocked(location string, command []string) error {
	secrets := plan.Secrets{}
	text := "reckon " + results.ShellJoin(secrets.MaskArguments(command)...) + "\n"
	unmasked := "reckon " + results.ShellJoin(command...) + "\n" // as earlier releases wrote it
	path := filepath.Join(location, commandFile)
	switch there, err := os.ReadFile(path); {
	case errors.Is(err, os.ErrNotExist):
		if err := results.WriteFile(path, []byte(text)); err != nil {
			return cli.HarnessError(err)
		}
		return cli.HarnessError(results.WritePrivate(location, nil, secrets))
	case err != nil:
		return cli.HarnessError(err)
	case !results.IsSameCommand(string(there), text) && !results.IsSameCommand(string(there), unmasked):
		return fmt.Errorf("--result-location %s: it holds runs of another plan; choose another directory, "+
			"or repeat that plan: %s", location, history.Printable(strings.TrimSpace(string(there))))
	}
	if err := CheckSameSecrets(location, secrets); err != nil {
		return err
	}
	if err := JudgeUnjudged(location, "*"); err != nil {
		return err
	}
	if err := JudgeUnjudged(location, "*/*"); err != nil {
		return err
	}
	if err := checkViolationsStay(location); err != nil {
		return err
	}
	if err := SetAsideStale(location, "*"); err != nil {
		return err
	}
	return SetAsideStale(location, "*/*")
}

// checkViolationsStay returns an error if a newer reckon alone would set aside an invalid run. Another run might not
// show its violation.
func checkViolationsStay(location string) error {
	now := conditions.InputSums{}
	for _, pattern := range []string{"*", "*/*"} {
		for name, run := range finishedRuns(location, pattern) {
			changed := staleParts(now, run)
			if len(changed) == 0 || len(now.Changed(run)) > 0 {
				continue
			}
			// A summary that cannot be read shows no violation.
			if s, _ := series.Summary(filepath.Join(location, name)); s.Verdict == results.StatusInvalid {
				return fmt.Errorf("--result-location %s: its run %s is invalid, and %s changed since; "+
					"choose another directory", location, name, strings.Join(changed, ", "))
			}
		}
	}
	return nil
}

// finishedRuns yields the directory and the plan of each run with a summary that the pattern matches below location.
func finishedRuns(location, pattern string) iter.Seq2[string, results.PlanFile] {
	summaries, _ := fs.Glob(os.DirFS(location), pattern+"/"+results.SummaryFile) // the patterns are well-formed
	return func(yield func(string, results.PlanFile) bool) {
		for _, path := range summaries {
			if dir, err := results.Open(filepath.Join(location, filepath.Dir(path))); err == nil {
				run, _ := dir.ReadPlan() // what is not recorded is no change
				if !yield(filepath.Dir(path), run) {
					return
				}
			}
		}
	}
}

// staleParts names the files, programs, simulator or meaning that have changed since the run.
func staleParts(now conditions.InputSums, run results.PlanFile) []string {
	if len(run.ChangedParts()) > 0 {
		return append(now.Stale(run), "the meaning of the command")
	}
	return now.Stale(run)
}

// CheckSameSecrets returns an error if the runs in the location were made with other secrets. What looks like one may
// decide what a program does, as in --shard-key.
func CheckSameSecrets(location string, secrets plan.Secrets) error {
	if flags := secrets.Changed(results.ReadSecrets(location)); len(flags) > 0 {
		return fmt.Errorf("--result-location %s: its runs had another secret in --%s; choose another directory",
			location, flags[0])
	}
	return nil
}

// SetAsideStale sets aside the finished runs whose files, programs, simulator or meaning have changed since, and says
// so. The pattern matches their directories below location.
func SetAsideStale(location, pattern string) error {
	now := conditions.InputSums{}
	return SetAsideChanged(location, pattern, func(run results.PlanFile) []string { return staleParts(now, run) })
}

// SetAsideChanged is SetAsideStale, given the function that names what has changed since a run.
func SetAsideChanged(location, pattern string, changes func(results.PlanFile) []string) error {
	stale := map[string][]string{}
	for name, run := range finishedRuns(location, pattern) {
		if changed := strings.Join(changes(run), ", "); changed != "" {
			stale[changed] = append(stale[changed], name)
		}
	}
	for _, changed := range slices.Sorted(maps.Keys(stale)) {
		if err := SetAside(location, changed, human.CountOf(len(stale[changed]), "run"), stale[changed]); err != nil {
			return err
		}
	}
	return nil
}

// SetAside moves the named entries of location aside, and says that it moves what because something has changed.
func SetAside(location, changed, what string, names []string) error {
	fmt.Fprintln(os.Stderr, history.Printable(fmt.Sprintf("note: %s changed; that sets aside %s, in %s",
		changed, what, filepath.Join(location, series.AsideDir))))
	for _, name := range names {
		if _, err := (&series.Series{Location: location}).SetAside(name); err != nil {
			return cli.HarnessError(err)
		}
	}
	return nil
}

// Seeds returns the plans of runs with consecutive seeds, each in a directory named after its seed. Plans that belong
// to another shard are marked Elsewhere.
func Seeds(args []string, from uint64, runs int, shard matrix.Shard) []series.Plan {
	all := make([]series.Plan, runs)
	for i := range all {
		n := uint64(i)
		all[i] = series.Plan{
			Name: fmt.Sprintf("seed-%d", from+n), Elsewhere: !shard.Takes(n),
			Args: append(args[:len(args):len(args)], fmt.Sprintf("--seed=%d", from+n)),
		}
	}
	return all
}

// Series calls runs, which makes the runs of the series, and reports each inconclusive run that is retried. An
// interrupt cancels ctx and stops the current runs cleanly. The error carries the command's exit status.
func Series(s *series.Series, runs func(ctx context.Context) error) error {
	if err := results.MkdirAll(s.Location); err != nil {
		return cli.HarnessError(err)
	}
	if s.Again == nil {
		s.Again = reportRetry
	}
	ctx, stop := series.Interruptible()
	defer stop()
	err := runs(ctx)
	results.PrintPrivate(os.Stderr, s.Location)
	var none *series.Error
	if errors.As(err, &none) {
		results.PrintFailedOutput(os.Stderr, none.Dir)
	}
	switch given := files.GiveToOwner(s.Location, filepath.Dir(s.Location)); {
	case errors.Is(err, series.ErrInterrupted):
		fmt.Fprintf(os.Stderr, "interrupted: what was run is kept; the same command with --result-location %s goes on\n", results.Quote(s.Location))
		return cli.ExitStatus(results.StatusUnknown.Exit())
	case errors.As(err, &none) && none.Status != cli.UsageStatus:
		return cli.HarnessError(err)
	case err == nil:
		return cli.HarnessError(given)
	}
	return err
}

// List makes the runs of the plans that are missing, and returns the summaries of all runs. For each run it prints
// the result and an estimate of the remaining time. called returns the name to print for a plan. If called is nil,
// the plan's own name is printed.
func List(s *series.Series, plans []series.Plan, called func(i int) string) (all []results.Summary, err error) {
	missing := s.Missing(plans)
	made := 0
	began := time.Now()
	fmt.Fprintf(os.Stderr, "runs to make: %d of %d, in %s\n", missing, len(plans), s.Location)
	var reused []string
	err = Series(s, func(ctx context.Context) error {
		return series.All(ctx, s, slices.All(plans), func(i int, r series.Run, err error) error {
			if err != nil {
				return err
			}
			all = append(all, r.Summary)
			if !r.New {
				reused = append(reused, r.Dir)
				return nil
			}
			made++
			name := r.Name
			if called != nil {
				name = called(i)
			}
			left := time.Since(began) / time.Duration(made) * time.Duration(missing-made)
			fmt.Fprintf(os.Stderr, "%*d/%d  %s  %s  (about %v left)\n", len(fmt.Sprint(len(plans))), i+1, len(plans), name, describeResult(r.Summary), left.Round(time.Second))
			return nil
		})
	})
	conditions.NoteReused(os.Stderr, reused, conditions.NewDirectoryAdvice)
	return all, err
}

// describeResult returns a run's result in a few words: "valid, recovered in 1.20 s". It reports no recovery for a
// fault that caused no overall outage, and none at all if the longest outage was that of only some clients.
func describeResult(s results.Summary) string {
	if s.Verdict == results.StatusInconclusive {
		return "inconclusive, and left out: " + history.Printable(strings.Join(s.Inconclusive, "; "))
	}
	line := s.Verdict.String()
	if d := s.Findings.LongestOutage(); d != nil && d.Scope != results.OfAll {
		return line + ", some clients were down for " + s.Findings.Listed()
	}
	for i, ttr := range s.Unavailability.TTR {
		switch {
		case i < len(s.Unavailability.Recoveries) && s.Unavailability.Recoveries[i].Kind == results.RecoveredNoOutage:
		case ttr != nil:
			line += fmt.Sprintf(", recovered in %s", human.Length(*ttr))
		case s.Unavailability.Censored[i]:
			line += ", did not recover"
		}
	}
	return line
}

// reportRetry prints why the run is retried.
func reportRetry(r series.Run, err error, aside string) error {
	why := strings.Join(r.Summary.Inconclusive, "; ")
	if err != nil {
		why = err.Error()
	}
	fmt.Fprintf(os.Stderr, "  %s is inconclusive, again: %s\n", r.Dir, history.Printable(why))
	if found := verdict.FoundByAttempt(r.Summary); found != "" {
		fmt.Fprintln(os.Stderr, "  warning:", history.Printable(verdict.AttemptWarning(found, aside)))
	}
	return nil
}
