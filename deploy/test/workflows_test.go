package test

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/rhysd/actionlint"
	"github.com/stretchr/testify/require"
	"sigs.k8s.io/yaml"
)

// lint returns what is wrong with a workflow of GitHub Actions: unknown keys, wrong expressions,
// inputs that an action does not have.
func lint(t *testing.T, name string, text []byte) []*actionlint.Error {
	t.Helper()
	l, err := actionlint.NewLinter(t.Output(), &actionlint.LinterOptions{})
	require.NoError(t, err)
	found, err := l.Lint(name, text, nil)
	require.NoError(t, err)
	return found
}

// The workflows run nowhere but at GitHub; what can be known of them before is tested here.
func TestWorkflows(t *testing.T) {
	files, err := filepath.Glob("../../.github/workflows/*.yml")
	if err != nil || len(files) < 3 {
		t.Fatalf("only %q were found: %v", files, err)
	}
	for _, file := range files {
		text, err := os.ReadFile(file)
		require.NoError(t, err)
		if found := lint(t, file, text); len(found) > 0 {
			t.Errorf("%s: %d errors, see above", file, len(found))
		}
	}
	if found := lint(t, "wrong", []byte("on: push\njobs: {x: {runs-on: ubuntu-24.04, step: []}}\n")); len(found) == 0 {
		t.Error("a wrong key was accepted, so nothing above means anything")
	}
}

// What docs/tasks/nightly.md offers to paste is well formed.
func TestSnippets(t *testing.T) {
	page, err := os.ReadFile("../../docs/tasks/nightly.md")
	require.NoError(t, err)
	workflows := 0
	for _, m := range regexp.MustCompile("(?s)```yaml\n(.*?)```").FindAllSubmatch(page, -1) {
		var object map[string]any
		if err := yaml.UnmarshalStrict(m[1], &object); err != nil {
			t.Errorf("%v:\n%s", err, m[1])
		}
		if !strings.Contains(string(m[1]), "runs-on:") {
			continue
		}
		workflows++
		if found := lint(t, "docs/tasks/nightly.md", m[1]); len(found) > 0 {
			t.Errorf("%d errors, see above, in\n%s", len(found), m[1])
		}
	}
	if workflows == 0 {
		t.Error("docs/tasks/nightly.md has no workflow of GitHub Actions")
	}
}

// A job without a history passes only if it is accepted, and so does one with an intended change.
func TestOurNightlyCanBeAccepted(t *testing.T) {
	text, err := os.ReadFile("../../.github/workflows/nightly.yml")
	require.NoError(t, err)
	var workflow struct{ Jobs map[string]workflowJob }
	require.NoError(t, yaml.Unmarshal(text, &workflow))
	var got []string
	for _, s := range workflow.Jobs["merge"].Steps {
		if s.Uses == "./" {
			got = append(got, s.With["accept"])
		}
	}
	// TestWorkflows checks that the workflow has this input.
	if want := []string{"${{ inputs.accept }}"}; !slices.Equal(got, want) {
		t.Errorf("the input accept of the merge: got %q, want %q", got, want)
	}
}
