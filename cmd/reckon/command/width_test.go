package command

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/mattn/go-runewidth"
	"github.com/spf13/cobra"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
	"github.com/reckon-bench/reckon/cmd/reckon/cli/launch"
	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/results/resultstest"
)

// printedAt returns what the command prints to a terminal of the width, or to a pipe if that is 0.
func printedAt(t *testing.T, width int, args ...string) string {
	t.Helper()
	var out strings.Builder
	root := newRoot()
	root.SetOut(cli.Sized{Writer: &out, Columns: width})
	root.SetArgs(args)
	if err := root.Execute(); err != nil {
		t.Fatalf("reckon %s: %v", strings.Join(args, " "), err)
	}
	return out.String()
}

// expectFit reports each line that is wider than 80 columns, unless it is one word, such as a path.
func expectFit(t *testing.T, what, text string) {
	t.Helper()
	for line := range strings.SplitSeq(text, "\n") {
		if runewidth.StringWidth(line) > 80 && len(strings.Fields(line)) > 1 {
			t.Errorf("%s has more than 80 columns: %s", what, line)
		}
	}
}

func TestHelpFitsTheTerminal(t *testing.T) {
	calls := [][]string{{"help", "all"}, {"help", "etcd", "leader"}}
	var addHelp func(*cobra.Command)
	addHelp = func(c *cobra.Command) {
		calls = append(calls, append(strings.Fields(c.CommandPath())[1:], "--help"))
		for _, sub := range c.Commands() {
			addHelp(sub)
		}
	}
	addHelp(newRoot())
	words := func(text string) []string {
		return slices.DeleteFunc(strings.Fields(text), func(w string) bool { return w == `\` })
	}
	for _, args := range calls {
		fitted := printedAt(t, 80, args...)
		expectFit(t, strings.Join(args, " "), fitted)
		if !slices.Equal(words(fitted), words(printedAt(t, 0, args...))) {
			t.Errorf("%q has other words than in a pipe:\n%s", args, fitted)
		}
	}
}

func TestTheFirstScreenNeedsNoWrapping(t *testing.T) {
	text := printedAt(t, 0, "--help")
	expectFit(t, "the overview", text)
	if got := strings.Count(text, "\n"); got > 41 {
		t.Errorf("the overview has %d lines, want at most 41", got)
	}
}

func TestListsFitTheTerminal(t *testing.T) {
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	runs := t.TempDir()
	resultstest.ComparedRun{Started: time.Now(), Gap: 1200, P50: 20, Rate: 90}.Write(t, filepath.Join(runs, "one"))
	for _, args := range [][]string{{"zoo"}, {"runs", runs}} {
		fitted := printedAt(t, 80, args...)
		expectFit(t, args[0], fitted)
		_, rows, _ := strings.Cut(printedAt(t, 0, args...), "\n")
		for word := range strings.FieldsSeq(rows) {
			if word != "-" && !strings.Contains(fitted, word) {
				t.Errorf("%s leaves out %q:\n%s", args[0], word, fitted)
			}
		}
	}
}

func TestFindingsFitTheTerminal(t *testing.T) {
	long := strings.Repeat("the kernel has no such queue; ", 9)
	found := []launch.Finding{{What: reckon.KernelLinks, Detail: long, Cost: long, Mend: long}}
	var out strings.Builder
	require.NoError(t, printFindings(cli.Sized{Writer: &out, Columns: 80}, found))
	expectFit(t, "doctor", out.String())
	expectFit(t, "plan", "--links auto takes "+autoLinks(found, false, false))
}
