package repository_test

import (
	"flag"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/lib/argv"
)

var (
	// goTest matches a recipe that runs go test on one package. It captures the directory of a nested module, and
	// the arguments.
	goTest = regexp.MustCompile(`(?m)^\t(?:cd (\S+) && )?.*\$\((?:GO\) test|BENCH\))((?:\\\n|.)*)`)
	// makeCall matches make's innermost variables and functions.
	makeCall     = regexp.MustCompile(`\$\([^()]*\)`)
	testFunction = regexp.MustCompile(`(?m)^func ((?:Test|Benchmark)\w*)\(`)
)

// go test passes if -run or -bench selects nothing. Such a target would stay green after its test was renamed or moved.
func TestMakeTargetsReachTheirTests(t *testing.T) {
	t.Parallel()
	files, _ := filepath.Glob("scripts/make/*.mk") // the pattern is well-formed
	recipes := 0
	for _, file := range append(files, "Makefile") {
		text, err := os.ReadFile(file)
		require.NoError(t, err)
		for _, m := range goTest.FindAllStringSubmatch(string(text), -1) {
			recipes++
			for _, missing := range missingInTests(t, m[1], m[2]) {
				t.Errorf("%s: the tests lack %s:\n%s", file, missing, m[0])
			}
		}
	}
	if recipes < 40 {
		t.Errorf("got %d recipes with go test, want at least 40", recipes)
	}
}

// A test that needs the switch skips without it, so the target that it names must set it.
func TestExhaustiveTestsHaveTheirTargets(t *testing.T) {
	t.Parallel()
	var targets, tests strings.Builder
	for _, name := range tracked(t) {
		text, err := os.ReadFile(name)
		require.NoError(t, err)
		switch {
		case strings.HasSuffix(name, ".mk"):
			targets.Write(text)
		case strings.HasSuffix(name, "_test.go"):
			tests.Write(text)
		}
	}
	calls := regexp.MustCompile(`testenv\.NeedExhaustive\(t, "([a-z-]+)`).FindAllStringSubmatch(tests.String(), -1)
	if len(calls) < 10 {
		t.Errorf("got %d tests that need the switch, want at least 10", len(calls))
	}
	for _, call := range calls {
		recipe := regexp.MustCompile(`(?m)^` + call[1] + `:.*(\n\t.*)+`).FindString(targets.String())
		if !strings.Contains(recipe, "$(EXHAUSTIVE)") {
			t.Errorf("make %s: got the recipe %q, want one with $(EXHAUSTIVE)", call[1], recipe)
		}
	}
}

// A command that lists several tests still passes after one of them was renamed, so each name must select a test.
func TestContributorsCommandsReachTheirTests(t *testing.T) {
	t.Parallel()
	command := regexp.MustCompile(`go test ((?:\./\S+ )+)-run '([^'()]+)'`)
	for _, file := range []string{"CONTRIBUTING.md", "faults/README.md"} {
		text, err := os.ReadFile(file)
		require.NoError(t, err)
		commands := command.FindAllStringSubmatch(string(text), -1)
		if len(commands) == 0 {
			t.Errorf("%s: got no go test with -run, want one", file)
		}
		for _, m := range commands {
			for pattern := range strings.SplitSeq(m[2], "|") {
				for _, missing := range missingInTests(t, "", m[1]+"-run '"+pattern+"'") {
					t.Errorf("%s: the tests lack %s:\n%s", file, missing, m[0])
				}
			}
		}
	}
}

func TestStaleRecipesAreFound(t *testing.T) {
	got := missingInTests(t, "", " ./scripts/ci/longtests -run '^TestGone$$' -count 1 -gone=$(X)")
	if want := []string{"^TestGone$", "-gone"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// missingInTests returns the test names and flags of a recipe that its packages do not have.
func missingInTests(t *testing.T, module, arguments string) (missing []string) {
	t.Helper()
	arguments = strings.ReplaceAll(arguments, "$(OVERHEAD)", "./cmd/reckon/e2e/overhead")
	for arguments = strings.ReplaceAll(arguments, "$$", "\x01"); makeCall.MatchString(arguments); {
		arguments = makeCall.ReplaceAllString(arguments, "")
	}
	arguments, _, _ = strings.Cut(strings.ReplaceAll(arguments, "\x01", "$"), " && ")
	args, err := argv.Split(arguments)
	require.NoError(t, err, arguments)
	source := testSource(t, module, args)
	if source == "" {
		return nil
	}
	for i, arg := range args {
		name, _, _ := strings.Cut(strings.TrimPrefix(arg, "-"), "=")
		isGos := flag.Lookup("test."+name) != nil || name == "args" || name == "exec"
		switch {
		case arg == "-run" || arg == "-bench":
			top, _, _ := strings.Cut(args[i+1], "/")
			isSelected := func(m []string) bool { return regexp.MustCompile(top).MatchString(m[1]) }
			if !slices.ContainsFunc(testFunction.FindAllStringSubmatch(source, -1), isSelected) {
				missing = append(missing, top)
			}
		case arg == "-update" && strings.Contains(source, `/testenv/golden"`): // which declares the flag
		case strings.HasPrefix(arg, "-") && !isGos && !strings.Contains(source, `("`+name+`", `):
			missing = append(missing, "-"+name)
		}
	}
	return missing
}

// testSource returns the text of the test files of the packages among the arguments. Patterns such as ./... have none.
func testSource(t *testing.T, module string, args []string) string {
	t.Helper()
	var source strings.Builder
	for _, arg := range args {
		isPackage := strings.HasPrefix(arg, "./") || (arg == "." && module != "")
		if !isPackage || strings.HasSuffix(arg, "...") {
			continue
		}
		files, _ := filepath.Glob(filepath.Join(module, arg, "*_test.go")) // the pattern is well-formed
		if len(files) == 0 {
			t.Errorf("a make target tests %s, which has no tests", arg)
		}
		for _, file := range files {
			text, err := os.ReadFile(file)
			require.NoError(t, err)
			source.Write(text)
		}
	}
	return source.String()
}
