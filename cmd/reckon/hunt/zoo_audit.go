package hunt

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/flags"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/hunt/zoo"
)

func newAudit() *cobra.Command {
	var location string
	var tries int
	var budget time.Duration
	cmd := &cobra.Command{
		Use: "audit SYSTEM", Short: "Find out which known bugs of etcd a server has",
		Long: `audit tries to reproduce every known bug (reckon zoo) in the server: etcd, etcd@v3.5.9 or etcd@PATH. For
each bug that it does not find, it prints the highest probability with which an affected server would have
passed the same runs, at 95 % confidence. This follows from how often the bug was found in such a server.
The directory gets the result as a page (audit.html), as Markdown (audit.md) and for CI (junit.xml).

The exit status is 1 if the server has any of the bugs, 4 if a run was inconclusive, and else 0.`,
		Example: `  reckon audit etcd@v3.5.9
  reckon audit etcd --budget 20m   as many runs as that allows, of the bugs that are least certain to be absent`,
		Args: cobra.ArbitraryArgs, // checked below, so that the error can give an example
		RunE: func(cmd *cobra.Command, args []string) error {
			switch {
			case len(args) != 1:
				return errors.New("audit wants one system, for example: reckon audit etcd@v3.5.9")
			case !isEtcd(args[0]):
				return fmt.Errorf("the known bugs are etcd's, and %s is another system: want etcd, etcd@VERSION or etcd@PATH", args[0])
			case tries < 1:
				return fmt.Errorf("--tries %d: must be at least 1", tries)
			case budget < 0 || (budget == 0 && cmd.Flags().Changed("budget")):
				return fmt.Errorf("--budget %v: must be above 0", budget)
			}
			a := &audit{result: zoo.Audit{System: args[0]}}
			if err := a.prepare(); err != nil {
				return err
			}
			return withRunner(location, "audit", func(k bugRunner) error {
				a.bugRunner = k
				a.result.Began = time.Now()
				a.deadline = time.Now().Add(budget)
				return a.run(tries, budget > 0)
			})
		},
	}
	fs := cmd.Flags()
	fs.StringVar(&location, "result-location", "",
		"the directory of the runs; those that it has are not repeated (default runs/TIME-audit)")
	fs.IntVar(&tries, "tries", 2, "how many runs for each bug that is not found")
	flags.SecondsVar(fs, &budget, "budget", 0,
		"in place of --tries: go on for this long, always with the bug that is least certain to be absent")
	return cmd
}

// isEtcd reports whether the system is a variant of etcd. It also accepts unknown systems, which planning then refuses
// with a list of the known ones.
func isEtcd(system string) bool {
	name, _, _ := strings.Cut(system, "@")
	_, err := reckon.Systems.Lookup(name)
	return err != nil || name == "etcd" || name == "etcd-no-pre-vote"
}

// An audit tests one server for every known bug.
type audit struct {
	bugRunner
	result   zoo.Audit // without its findings
	deadline time.Time // when the budget ends
	findings []*finding
}

// A finding is what is known of one bug in the server.
type finding struct {
	zoo.Finding
	server server
	tried  int // inconclusive runs included
}

// prepare finds or builds the server, and finds out which bugs can be provoked in it.
func (a *audit) prepare() error {
	usable := 0
	for _, b := range zoo.All() {
		f := &finding{}
		var err error
		if f.Bug, f.server, f.Refused, err = prepare(b, b.Args(a.result.System)); err != nil {
			return err
		}
		if f.Refused == "" {
			usable++
		}
		a.findings = append(a.findings, f)
	}
	if usable == 0 {
		return errors.New(a.findings[0].Refused)
	}
	return nil
}

var trialLabels = map[check.Verdict]string{
	check.Valid:   "not found",
	check.Invalid: "FOUND",
	check.Unknown: "inconclusive",
}

// run tries the bugs and prints the result. It gives each bug tries runs, or if timed continues until the deadline.
func (a *audit) run(tries int, timed bool) error {
	for f := a.next(tries, timed); f != nil; f = a.next(tries, timed) {
		f.tried++
		t, err := a.try(f.Bug, f.server, f.tried)
		if err != nil {
			return err
		}
		if t.verdict != check.Unknown {
			f.Tally.Runs++
		}
		if t.verdict == check.Invalid {
			f.Tally.Found++
		}
		f.Evidence = t.evidence
		f.Run = t.name
		fmt.Fprintf(os.Stderr, "%s run %d: %s\n", f.Bug.Issue, f.tried, trialLabels[t.verdict])
	}
	return a.print()
}

// maxInconclusive is the number of inconclusive runs after which the audit gives up on a bug.
const maxInconclusive = 3

// next returns the bug to try next, or nil if all are done. It returns each bug once, and from then on the one that is
// least certain to be absent.
func (a *audit) next(tries int, timed bool) (best *finding) {
	for _, f := range a.findings {
		switch {
		case f.Refused != "" || f.Tally.Found > 0 || f.tried-f.Tally.Runs >= maxInconclusive:
		case f.tried == 0:
			return f
		case !timed && f.Tally.Runs >= tries, timed && time.Now().After(a.deadline):
		case best == nil || f.Missed() > best.Missed():
			best = f
		}
	}
	return best
}

// print prints the table, and writes the result as HTML, Markdown and JUnit XML. Its error carries the exit status.
func (a *audit) print() error {
	about := a.result
	about.Took = time.Since(about.Began)
	w := cli.Table(os.Stdout)
	for _, f := range a.findings {
		about.Findings = append(about.Findings, f.Finding)
		if about.Version == "" && f.Run != "" {
			about.Version = recordedVersion(filepath.Join(a.Location, f.Run))
		}
		verdict := string(f.Verdict())
		if f.Verdict() == zoo.Found {
			verdict = "FOUND"
		}
		fmt.Fprintf(w, "%s\t%s\t%s\t%s\n", f.Bug.Issue, f.Bug.Title, verdict, truncate(f.Explanation()))
	}
	w.Flush()
	fmt.Println()
	cli.Line(os.Stdout, "", "Percentages are the largest probability with which a server that has the bug would "+
		"have passed the same runs, at 95 % confidence.")
	fmt.Printf("page: %s\n", filepath.Join(a.Location, "audit.html"))
	page, err := about.Page()
	if err != nil {
		return cli.HarnessError(err)
	}
	tests, err := about.JUnit()
	if err != nil {
		return cli.HarnessError(err)
	}
	for name, text := range map[string][]byte{"audit.html": page, "audit.md": []byte(about.Markdown()), "junit.xml": tests} {
		if err := results.WriteFile(filepath.Join(a.Location, name), text); err != nil {
			return cli.HarnessError(err)
		}
	}
	switch {
	case about.Count(zoo.Found) > 0:
		return cli.VerdictError(check.Invalid)
	case about.Count(zoo.Inconclusive) > 0:
		return cli.VerdictError(check.Unknown)
	}
	return nil
}

// recordedVersion returns the server's version as the run in dir recorded it, or "" if it did not.
func recordedVersion(dir string) string {
	d, err := results.Open(dir)
	if err != nil {
		return ""
	}
	defer d.Close()
	f, err := d.ReadPlan()
	if err != nil {
		return ""
	}
	return f.Versions["system"]
}
