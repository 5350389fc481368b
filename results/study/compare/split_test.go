package compare

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/resultstest"
)

func split(all Side, order []string, terms ...string) (a, b Side, err error) {
	by, err := ParseBy(terms)
	if err != nil {
		return a, b, err
	}
	return all.Split(by, order)
}

// names returns the last elements of the directories of the side's runs, and of those that are left out.
func (s Side) names() string {
	var counted, left []string
	for _, r := range s.Runs {
		counted = append(counted, filepath.Base(r.Dir))
	}
	for _, l := range s.Left {
		left = append(left, filepath.Base(l.Dir))
	}
	return fmt.Sprint(counted, left)
}

func TestSplit(t *testing.T) {
	dir := resultstest.ComparedSide(t, t.TempDir(), "matrix", 7, func(i int) resultstest.ComparedRun {
		run := resultstest.ComparedRun{
			System: []string{"etcd-no-pre-vote", "etcd"}[i%2],
			Flags:  map[string]string{"failure-timeout": []string{"500ms", "1s", "1m0s"}[i%3]},
		}
		if i == 4 {
			run.Verdict = results.StatusInconclusive
		}
		return run
	})
	require.NoError(t, os.WriteFile(filepath.Join(dir, "006", "plan.json"), []byte("{"), 0o666))
	all := load(t, dir)
	const even, odd = "[000 002] [004 006]", "[001 003 005] [006]"
	for _, tc := range []struct{ terms, first, want string }{
		{"system", "", even + " " + odd},
		{"system", "003", odd + " " + even},
		{"system=etcd system=etcd-no-pre-vote", "", odd + " " + even},
		{"failure-timeout=60s failure-timeout=0.5s", "", "[002 005] [006] [000 003] [006]"},
		{"--election-timeout=1000 election-timeout=500", "", "[001] [004 006] [000 003] [006]"},
		{"failure-timeout", "", "500ms 1s 1m0s; choose two, as in --by failure-timeout=500ms --by failure-timeout=1s"},
		{"failure-timeout=1s failure-timeout=2s", "", "failure-timeout=2s: no run has that value; want one of 500ms 1s"},
		{"failure-timeout=1s failure-timeout=1000ms", "", "both sides have the value 1s"},
		{"fault", "", "the runs have only one value, leader"},
		{"colour", "", "no run has that argument or flag"},
		{"system=etcd", "", "want one argument or flag"},
		{"system system", "", "want one argument or flag"},
		{"system=etcd fault=leader", "", "want one argument or flag"},
		{"system=a system=b system=c", "", "want one argument or flag"},
		{"=a =b", "", "want one argument or flag"},
	} {
		a, b, err := split(all, []string{filepath.Join(dir, tc.first)}, strings.Fields(tc.terms)...)
		got := a.names() + " " + b.names()
		if err != nil {
			got = err.Error()
		}
		if !strings.Contains(got, tc.want) {
			t.Errorf("--by %s: got %s, want %s", tc.terms, got, tc.want)
		}
	}
}

func TestSplitSidesDifferInOneThing(t *testing.T) {
	type flags = map[string]string
	for name, tc := range map[string]struct {
		a, b    []flags
		refused bool
	}{
		"only B takes the flag":   {[]flags{nil}, []flags{{"mtbf": "1s"}}, false},
		"only A takes the flag":   {[]flags{{"mtbf": "1s"}}, []flags{nil}, false},
		"B has two values of it":  {[]flags{nil}, []flags{{"mtbf": "1s"}, {"mtbf": "5s"}}, true},
		"each side has its value": {[]flags{{"mtbf": "1s"}}, []flags{{"mtbf": "5s"}}, true},
	} {
		cells := slices.Concat(tc.a, tc.b)
		all := load(t, resultstest.ComparedSide(t, t.TempDir(), "matrix", len(cells), func(i int) resultstest.ComparedRun {
			if i < len(tc.a) {
				return resultstest.ComparedRun{Fault: "intermittent-full", Flags: cells[i]}
			}
			return resultstest.ComparedRun{Fault: "intermittent-partial", Flags: cells[i]}
		}))
		a, b, err := split(all, nil, "fault")
		require.NoError(t, err)
		if _, err := Compare(a, b, false); (err != nil) != tc.refused {
			t.Errorf("%s: got %v, want a refusal: %v", name, err, tc.refused)
		}
	}
}

func TestSplitKeepsTheViolationsOfExcludedRuns(t *testing.T) {
	all := load(t, resultstest.ComparedSide(t, t.TempDir(), "matrix", 2, func(i int) resultstest.ComparedRun {
		if i == 0 {
			return resultstest.ComparedRun{}
		}
		return resultstest.ComparedRun{System: "memory", Verdict: results.StatusInvalid, Interrupted: true}
	}))
	a, b, err := split(all, nil, "system")
	assert.NoError(t, err, "want an invalid run in B")
	assert.Zero(t, a.CountInvalid(), "want an invalid run in B")
	assert.Equal(t, 1, b.CountInvalid(), "want an invalid run in B")
	assert.Len(t, b.excluded, 1, "want an invalid run in B")
}

func FuzzParseBy(f *testing.F) {
	f.Add("system")
	f.Add("--fault=leader,slow-link\n--fault=")
	f.Fuzz(func(t *testing.T, lines string) {
		by, err := ParseBy(strings.Split(lines, "\n"))
		hasSides := by.values == nil || len(by.values) == 2
		if err == nil {
			assert.NotEmpty(t, by.name, "want a name and no or two values")
			assert.True(t, hasSides, "want a name and no or two values")
		}
	})
}
