package compare

import (
	"slices"
	"strings"
	"testing"

	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results/study/archive"
)

// runWithConfig returns a run whose values.yaml set the timeout. Its private hash may be "".
func runWithConfig(timeout, hash string) Run {
	return newRun("", archive.Record{Plan: archive.Plan{
		Flags: plan.Flags{"etcd-config": nil, "failure-timeout": {timeout}},
		Import: &plan.Import{
			Flag: "etcd-config", File: "values.yaml", FlagsBefore: plan.Flags{"failure-timeout": {"1s"}},
		},
		Origin: plan.Origin{
			Files:    map[string]plan.InputFile{"etcd-config": {Name: "values.yaml"}},
			Withheld: map[string]string{"values.yaml": hash},
		},
	}})
}

func TestVersionsOfAConfigurationDifferWithoutTheirHashes(t *testing.T) {
	for name, tc := range map[string]struct {
		a, b   Run
		edited bool
	}{
		"the same, published":     {runWithConfig("2s", ""), runWithConfig("2s", ""), false},
		"the same, one published": {runWithConfig("2s", ""), runWithConfig("2s", "a"), false},
		"edited, published":       {runWithConfig("2s", ""), runWithConfig("3s", ""), true},
		"edited, one published":   {runWithConfig("2s", ""), runWithConfig("3s", "b"), true},
		"another password":        {runWithConfig("2s", "a"), runWithConfig("2s", "b"), true},
	} {
		want := []string{"values.yaml", "values.yaml"}
		if tc.edited {
			want = []string{"values.yaml (version 1)", "values.yaml (version 2)"}
		}
		var got []string
		for _, r := range NameFiles([]Run{tc.a, tc.b}) {
			got = append(got, r.Axes["--etcd-config"])
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s: got the names %q, want %q", name, got, want)
		}
		differences := strings.Join(Differences(tc.a, tc.b), "; ")
		if strings.Contains(differences, "the content of values.yaml") != tc.edited {
			t.Errorf("%s: got the differences %q, want the file among them: %t", name, differences, tc.edited)
		}
	}
}
