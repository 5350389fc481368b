package faults_test

import (
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/reckon/plan"
)

func countInjections(faults string) (int, error) {
	x := &trial{args: "timeline", flags: plan.Flags{"faults": {faults}}, setting: setting(3, time.Minute)}
	all, err := x.list()
	return len(all), err
}

func TestChaosMeshManifestsAreRefused(t *testing.T) {
	const (
		head      = "apiVersion: chaos-mesh.org/v1alpha1\n"
		kill      = head + "kind: PodChaos\nspec: {mode: one, duration: 5s}\n"
		schedule  = head + "kind: Schedule\nspec: {type: PodChaos, podChaos: {action: pod-kill, mode: one}}\n"
		namespace = "apiVersion: v1\nkind: Namespace\n"
		refusal   = "docs/tasks/faults.md lists the fault for each of its actions"
	)
	for _, tc := range []struct {
		documents []string
		want      string
	}{
		{[]string{kill}, refusal},
		{[]string{schedule, ""}, refusal},
		{[]string{"", "# nothing\n", kill, "# nothing\n"}, refusal},
		{[]string{namespace, kill}, refusal},
		{[]string{namespace}, "apiVersion"},
		{[]string{kill, "kind: a: b\n"}, "line 5: "},
	} {
		manifest := strings.Join(tc.documents, "---\n")
		_, err := countInjections(file(t, manifest))
		assert.ErrorContains(t, err, tc.want, manifest)
	}
}

func TestTheManualsEntriesForChaosMeshCanBePlanned(t *testing.T) {
	page, err := os.ReadFile(testenv.Path("docs/tasks/faults.md"))
	require.NoError(t, err)
	rows := regexp.MustCompile("(?m)^\\| \\w+Chaos .*\\| `(.*)`.*\\|$").FindAllSubmatch(page, -1)
	if len(rows) < 5 {
		t.Fatalf("got %d rows of the table, want at least 5", len(rows))
	}
	for _, row := range rows {
		n, err := countInjections(string(row[1]))
		if strings.Contains(string(row[0]), "in the simulator only") {
			if err == nil || !strings.Contains(err.Error(), "it only works in the simulator") {
				t.Errorf("%s: got %v, want it refused for a real run", row[1], err)
			}
		} else if n != 1 {
			t.Errorf("%s: got %d injections (%v), want 1", row[1], n, err)
		}
	}
}
