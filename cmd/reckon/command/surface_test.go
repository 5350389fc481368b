package command

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
	"github.com/reckon-bench/reckon/reckon/flags"
	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/reckon/machine/testenv/golden"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/show/export"
)

// TestSurface fails if a name that the last release's manual showed is gone. testdata/surface lists those names. With
// -update it records those of today's manual.
func TestSurface(t *testing.T) {
	if testing.Short() {
		t.Skip("make surface runs it")
	}
	shown := codeOfTheManual(t)
	for file, offered := range map[string]func(*testing.T) surface{
		"commands.txt": surfaceOfCommands, "files.txt": surfaceOfFiles, "packages.txt": surfaceOfPackages,
	} {
		t.Run(file, func(t *testing.T) {
			t.Parallel()
			path := filepath.Join(surfaceDir, file)
			now := offered(t)
			if golden.Updating() {
				require.NoError(t, os.WriteFile(path, []byte(now.shownIn(shown)), 0o666))
			}
			promised, err := os.ReadFile(path)
			require.NoError(t, err)
			for _, line := range now.lacks(string(promised)) {
				t.Errorf("%s is gone; if users gain from that, delete its line in %s and add a step to CHANGELOG.md", line, path)
			}
		})
	}
}

func TestOnlyNamesOfTheManualArePromised(t *testing.T) {
	release := surface{}
	release.add("flag of reckon compare", "--full")
	release.add("flag of reckon compare", "--hidden")
	release.add("summary.json", "ops.failed")
	release.add("summary.json", "ops.secret")
	release.add("measure", "p99 during")
	promised := release.shownIn(wordsOfCode("The secret is `ops.failed`.\n\n    reckon compare --full 'p99 during'\n"))
	if got := release.lacks(promised); got != nil {
		t.Errorf("unchanged: got %q gone, want nothing", got)
	}
	want := []string{"flag of reckon compare: --full", "measure: p99 during", "summary.json: ops.failed"}
	if got := (surface{}).lacks(promised); !slices.Equal(got, want) {
		t.Errorf("without any name: got %q gone, want %q", got, want)
	}
}

const surfaceDir = "testdata/surface"

// A surface has what reckon offers, as lines "PLACE: NAME". The manual shows one if its code has all the line's words.
type surface map[string][]string

func (s surface) add(place, name string) { s[place+": "+name] = codeWord.FindAllString(name, -1) }

// shownIn returns the lines whose words are all shown, in order.
func (s surface) shownIn(shown map[string]bool) string {
	var b strings.Builder
	for _, line := range slices.Sorted(maps.Keys(s)) {
		if !slices.ContainsFunc(s[line], func(word string) bool { return !shown[word] }) {
			fmt.Fprintln(&b, line)
		}
	}
	return b.String()
}

// lacks returns those of the promised lines that the surface does not have.
func (s surface) lacks(promised string) (gone []string) {
	for line := range strings.Lines(promised) {
		line = strings.TrimSuffix(line, "\n")
		if _, there := s[line]; !there {
			gone = append(gone, line)
		}
	}
	return gone
}

var (
	codeWord     = regexp.MustCompile(`[\w-]+`)
	goName       = regexp.MustCompile(`\b[a-z]+\.[A-Z]\w*`)
	markdownCode = regexp.MustCompile("(?m)(?s:^```.*?^```)|^    .*|`[^`\n]+`")
)

// wordsOfCode returns the words and the qualified Go names in the code blocks and spans of a page.
func wordsOfCode(page string) map[string]bool {
	code := strings.Join(markdownCode.FindAllString(page, -1), "\n")
	words := map[string]bool{}
	for _, word := range slices.Concat(codeWord.FindAllString(code, -1), goName.FindAllString(code, -1)) {
		words[word] = true
	}
	return words
}

// codeOfTheManual returns the words of the code in the pages for users, and in the Go examples.
func codeOfTheManual(t *testing.T) map[string]bool {
	words := map[string]bool{}
	excluded := []string{
		"CHANGELOG.md", "CONTRIBUTING.md", "docs/architecture.md", "docs/reference/older-releases.md", "scripts/README.md",
	}
	for page, text := range manual(t) {
		if !slices.Contains(excluded, page) {
			maps.Copy(words, wordsOfCode(text))
		}
	}
	examples, _ := filepath.Glob(testenv.Path("examples/*/*.go")) // the pattern is well-formed
	for _, path := range examples {
		text, err := os.ReadFile(path)
		require.NoError(t, err)
		maps.Copy(words, wordsOfCode("```\n"+string(text)+"```"))
	}
	return words
}

// surfaceOfCommands has commands with their flags, and all words that a command line may contain.
func surfaceOfCommands(*testing.T) surface {
	s := surface{}
	ofRun := pflag.NewFlagSet("", pflag.ContinueOnError)
	cli.AddArgFlags(ofRun)
	s.addFlags("a run", ofRun, nil)
	root := newRoot()
	root.InitDefaultHelpCmd()
	root.InitDefaultCompletionCmd()
	s.addCommand(root, ofRun)
	for _, w := range cli.AllRegistrations() {
		for _, name := range slices.Concat([]string{w.Name}, w.Aliases, w.Forms) {
			s.add(w.Kind, name)
		}
		w.Flags.VisitAll(func(f *pflag.Flag) { s.add("flag of "+w.Kind+" "+w.Name, "--"+f.Name) })
	}
	plan.OptionFlags().VisitAll(func(f *pflag.Flag) { s.add("flag of every run", "--"+f.Name) })
	for _, format := range export.Formats() {
		s.add("export format", format)
	}
	for _, m := range measure.All() {
		s.add("measure", m.Name)
		s.add("measure", m.Called())
	}
	return s
}

// addCommand adds a command and those below it. Flags that are those of every run are one line.
func (s surface) addCommand(c *cobra.Command, ofRun *pflag.FlagSet) {
	s.add("command", c.CommandPath())
	for _, alias := range c.Aliases {
		s.add("command", c.Parent().CommandPath()+" "+alias)
	}
	c.InitDefaultHelpFlag()
	c.InitDefaultVersionFlag()
	except := ofRun
	ofRun.VisitAll(func(f *pflag.Flag) {
		if c.Flags().Lookup(f.Name) == nil {
			except = nil
		}
	})
	if except != nil {
		s.add("takes the flags of a run", c.CommandPath())
	}
	s.addFlags(c.CommandPath(), c.Flags(), except)
	for _, sub := range c.Commands() {
		s.addCommand(sub, ofRun)
	}
}

func (s surface) addFlags(of string, fs, except *pflag.FlagSet) {
	fs.VisitAll(func(f *pflag.Flag) {
		if except != nil && except.Lookup(f.Name) != nil {
			return
		}
		s.add("flag of "+of, "--"+f.Name)
		if c, ok := f.Value.(flags.Chooser); ok {
			for _, choice := range c.Choices() {
				s.add("flag of "+of, "--"+f.Name+" "+choice)
			}
		}
		if f.Shorthand != "" {
			s.add("flag of "+of, "-"+f.Shorthand)
		}
	})
}
