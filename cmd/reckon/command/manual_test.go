package command

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
	"github.com/reckon-bench/reckon/reckon/machine/testenv"
)

// What the manual names is there: the pages and headings that it links to, the files of the
// repository, make's targets, reckon's commands and their flags.
func TestTheManualNamesWhatThereIs(t *testing.T) {
	pages := manual(t)
	for path, text := range pages {
		for _, m := range regexp.MustCompile(`\]\(([^()\s]+)\)`).FindAllStringSubmatch(text, -1) {
			if why := broken(pages, path, m[1]); why != "" {
				t.Errorf("%s links to %s: %s", path, m[1], why)
			}
		}
		for _, m := range regexp.MustCompile("`(scripts/[a-z/_-]+(?:\\.[a-z]+)?|examples/[a-z/-]+\\.yaml)").FindAllStringSubmatch(text, -1) {
			if _, err := os.Stat(testenv.Path(m[1])); err != nil {
				t.Errorf("%s names %s: %v", path, m[1], err)
			}
		}
	}
}

func TestTheIndexListsEveryPage(t *testing.T) {
	const index = "docs/README.md"
	pages := manual(t)
	for path := range pages {
		name, inDocs := strings.CutPrefix(path, "docs/")
		if inDocs && path != index {
			assert.Contains(t, pages[index], "]("+name+")", "%s does not link to %s", index, name)
		}
	}
}

func TestBrokenLinksAreFound(t *testing.T) {
	pages := map[string]string{"docs/tasks/nightly.md": "# Run in CI\n\n## Exit status\n"}
	for link, isBroken := range map[string]bool{
		"docs/tasks/nightly.md#exit-status": false, "docs/tasks/nightly.md#exit": true, "docs/no-such-page.md": true,
	} {
		if why := broken(pages, "README.md", link); (why != "") != isBroken {
			t.Errorf("%s: got %q, expected broken = %t", link, why, isBroken)
		}
	}
}

func TestTheManualsMakeTargetsExist(t *testing.T) {
	included, _ := filepath.Glob(testenv.Path("scripts/make/*.mk")) // the pattern is well-formed
	var makefile []byte
	for _, path := range append(included, testenv.Path("Makefile")) {
		text, err := os.ReadFile(path)
		require.NoError(t, err)
		makefile = append(makefile, text...)
	}
	for path, text := range manual(t) {
		for _, m := range regexp.MustCompile("(?m)(?:`|^    )make ([a-z][a-z0-9-]+)").FindAllStringSubmatch(text, -1) {
			if m[1] == "test-e2e" { // Velero's
				continue
			}
			if !regexp.MustCompile(`(?m)^` + m[1] + `:`).Match(makefile) {
				t.Errorf("%s names make %s, which there is not", path, m[1])
			}
		}
	}
}

// Each line that begins with reckon names a command or a run's arguments, and flags that the command takes.
func TestTheManualsCommandsTakeTheirFlags(t *testing.T) {
	t.Parallel()
	root := newRoot()
	root.InitDefaultHelpCmd()
	kinds := map[string]bool{}
	for _, w := range cli.AllRegistrations() {
		kinds[w.Name] = true
		for _, a := range w.Aliases {
			kinds[a] = true
		}
	}
	line := regexp.MustCompile("(?m)(?:`|^    (?:\\$ )?)reckon ([a-z][^`\n]*)")
	quoted := regexp.MustCompile(`'[^']*'`) // may hold the flags of another program
	shellBlock := regexp.MustCompile("(?s)```sh[ \n].*?```")
	for path, text := range manual(t) {
		text = shellBlock.ReplaceAllStringFunc(text, func(block string) string {
			return strings.ReplaceAll(block, "\n", "\n    ")
		})
		for _, m := range line.FindAllStringSubmatch(strings.ReplaceAll(text, "\\\n", " "), -1) {
			args := strings.Fields(quoted.ReplaceAllString(m[1], "TEXT"))
			if comment := slices.Index(args, "#"); comment >= 0 {
				args = args[:comment]
			}
			cmd, _, err := root.Find(args)
			name, _, _ := strings.Cut(args[0], "@")
			isKnown := err == nil && (cmd != root || kinds[name])
			if !isKnown {
				t.Errorf("%s: reckon %s: no such command or system", path, m[1])
				continue
			}
			for _, flag := range regexp.MustCompile(` --([a-z][a-z-]+)`).FindAllStringSubmatch(" "+strings.Join(args, " "), -1) {
				if !takes(cmd, flag[1]) {
					t.Errorf("%s: reckon %s: %s takes no flag --%s", path, m[1], cmd.CommandPath(), flag[1])
				}
			}
		}
	}
}

// takes reports whether the command, or the arguments that follow it, understand the flag.
func takes(cmd *cobra.Command, flag string) bool {
	known := pflag.NewFlagSet("", pflag.ContinueOnError)
	cli.AddArgFlags(known)
	return flag == "help" || cmd.Flags().Lookup(flag) != nil || cmd.InheritedFlags().Lookup(flag) != nil || !cmd.HasParent() && known.Lookup(flag) != nil
}

// manual returns the pages for users, by their path from the top of the repository.
func manual(t *testing.T) map[string]string {
	t.Helper()
	pages := map[string]string{}
	for _, pattern := range []string{
		"*.md", "docs/*.md", "docs/*/*.md", "faults/*.md", "cmd/reckon/*/*.md", "deploy/*/*.md", "examples/*/*.md",
		"examples/*/*/*.md", "scripts/*.md",
	} {
		found, err := filepath.Glob(testenv.Path(pattern))
		require.NoError(t, err)
		for _, path := range found {
			text, err := os.ReadFile(path)
			require.NoError(t, err)
			pages[strings.TrimPrefix(path, testenv.Path()+"/")] = string(text)
		}
	}
	if len(pages) < 20 {
		t.Fatalf("found %d pages", len(pages))
	}
	return pages
}

// broken returns why a link of the page leads nowhere; addresses elsewhere are not looked at.
func broken(pages map[string]string, page, link string) string {
	if strings.Contains(link, ":") {
		return ""
	}
	file, anchor, _ := strings.Cut(link, "#")
	target := page
	if file != "" {
		target = filepath.Join(filepath.Dir(page), file)
	}
	if _, err := os.Stat(testenv.Path(target)); err != nil {
		return "there is no such file"
	}
	if text, ok := pages[target]; ok && anchor != "" && !slices.Contains(anchors(text), anchor) {
		return "the page has no such heading"
	}
	return ""
}

// anchors returns the names that GitHub gives to the headings of a page.
func anchors(text string) (all []string) {
	for _, m := range regexp.MustCompile(`(?m)^#+ (.+)$`).FindAllStringSubmatch(text, -1) {
		name := regexp.MustCompile(`[^\p{L}\p{N}\- _]`).ReplaceAllString(strings.ToLower(m[1]), "")
		all = append(all, strings.ReplaceAll(name, " ", "-"))
	}
	return all
}
