package simulate

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/sim"
	"github.com/reckon-bench/reckon/reckon/sim/scenario"
	"github.com/reckon-bench/reckon/reckon/sim/world"
	"github.com/reckon-bench/reckon/results"
)

// looking are the flags by which one looks into a scenario.
type looking struct {
	breakAt string
	shrink  string
}

func (l *looking) bind(fs *pflag.FlagSet) {
	fs.StringVar(&l.breakAt, "break-at", "", "stop there and show a prompt: at an event (its number), a time since the beginning of the load (1.5s), an event of the record (leads:2), or where something became invalid (invalid)")
	fs.StringVar(&l.shrink, "shrink", "", "reduce the scenario that fails to a minimal one, for at most a minute, and leave it in this directory with a drawing")
}

// Scenarios returns the command that plays scenario files.
func Scenarios() *cobra.Command {
	var l looking
	cmd := &cobra.Command{
		Use:   "scenario FILE...",
		Short: "Simulate scenarios that files describe",
		Long: `Each file says which cluster there is, what its clients do, what is done to it and when, and what must hold.
` + human.ManualPage("tools/simulator") + ` describes the format, and has examples.`,
		Args: cobra.MinimumNArgs(1),
		RunE: func(cmd *cobra.Command, files []string) error {
			sim.CollectRarely()
			if (l.breakAt != "" || l.shrink != "") && len(files) > 1 {
				return errors.New("--break-at and --shrink need exactly one scenario file")
			}
			failed := false
			for _, file := range files {
				s, err := readScenario(file)
				if err != nil {
					return fmt.Errorf("%s: %w", file, err)
				}
				if l.breakAt != "" {
					return inspect(scripted{s}, l.breakAt, cmd.OutOrStdout())
				}
				if l.shrink != "" {
					return reduce(cmd.OutOrStdout(), s, l.shrink)
				}
				met, err := playFile(cmd.OutOrStdout(), file, s)
				if err != nil {
					return fmt.Errorf("%s: %w", file, err)
				}
				failed = !met || failed
			}
			if failed {
				return cli.ExitStatus(results.StatusInvalid.Exit())
			}
			return nil
		},
	}
	l.bind(cmd.Flags())
	return cmd
}

func readScenario(file string) (scenario.Scenario, error) {
	f, err := os.Open(file)
	if err != nil {
		return scenario.Scenario{}, errors.Unwrap(err)
	}
	defer f.Close()
	return scenario.Read(f)
}

// playFile plays the scenario, and reports whether what must hold did. The error is that of a scenario that cannot be
// played to its end.
func playFile(out io.Writer, file string, s scenario.Scenario) (met bool, err error) {
	w, err := s.Run()
	found := ""
	var f *world.Failure
	switch {
	case errors.As(err, &f):
		found = f.Name
	case w == nil:
		return false, fmt.Errorf("cannot be simulated: %w", err)
	case err != nil:
		return false, cli.HarnessError(err)
	}
	switch {
	case found == s.Finds && found == "":
		fmt.Fprintf(out, "%s: holds (%v)\n", file, w)
	case found == s.Finds:
		fmt.Fprintf(out, "%s: found, as it should be: %v\n", file, err)
	case found == "":
		fmt.Fprintf(out, "%s: %s is not violated, and it should be\n", file, s.Finds)
	default:
		fmt.Fprintf(out, "%s: violated: %v\n", file, err)
	}
	sayUndone(out, scenario.Undone(w, s.Timeline...))
	return found == s.Finds, nil
}

// sayUndone prints what was to be done to a cluster, and was not.
func sayUndone(out io.Writer, all []string) {
	for _, what := range all {
		fmt.Fprintf(out, "  not done: %s\n", what)
	}
}

// shrinkTime bounds how long a scenario is reduced.
const shrinkTime = time.Minute

// reduce reduces the scenario, and leaves the result in a new directory.
func reduce(out io.Writer, s scenario.Scenario, dir string) error {
	if err := os.MkdirAll(filepath.Dir(dir), 0o777); err != nil {
		return err
	}
	if err := os.Mkdir(dir, 0o777); err != nil {
		return fmt.Errorf("--shrink %s: %w", dir, errors.Unwrap(err))
	}
	began := time.Now()
	h := scenario.Shrinker{
		Stop:     func() bool { return time.Since(began) > shrinkTime },
		Progress: func(line string) { fmt.Fprintln(os.Stderr, line) },
	}
	small, tries, err := h.Reduce(s)
	if err != nil {
		return errors.Join(err, os.Remove(dir))
	}
	if err := report(dir, small); err != nil {
		return cli.HarnessError(err)
	}
	fmt.Fprintf(out, "reduced in %v and %d runs, in %s:\n\n%s", time.Since(began).Round(time.Second/10), tries, filepath.Join(dir, scenarioFile), small.Encode())
	return cli.ExitStatus(results.StatusInvalid.Exit())
}
