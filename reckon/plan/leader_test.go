package plan_test

import (
	"strings"
	"testing"

	"github.com/reckon-bench/reckon/reckon/plan"
)

// farFirst has n1 too far from the others to lead.
const farFirst = "etcd wan uniform none --wan-regions b,a,a --link-latency 160ms --failure-timeout 300ms"

func TestFirstLeader(t *testing.T) {
	for _, tc := range []struct{ line, want, wantRequired string }{
		{"etcd simple uniform none", "n1", ""},
		{"etcd simple uniform none --seed 2", "n2", ""},
		{"etcd wan uniform none --seed 6", "n3", ""},
		{"etcd simple uniform none --seed 7 --number-nodes 5", "n2", ""},
		{"etcd simple uniform none --seed 2 --leader n3", "n3", "n3"},
		{"etcd wan uniform none --wan-regions a,b,b --leader b", "n2", "n2"},
		{"etcd simple uniform none --seed 2 --prefer-leader n3", "n3", ""},
		{"etcd simple uniform none --prefer-leader n3 --leader n2", "n2", "n2"},
		{"etcd simple uniform none --prefer-leader any", "", ""},
		{"memory simple uniform none --seed 2", "", ""},
		{farFirst, "n2", ""},
		{farFirst + " --seed 2", "n3", ""},
		{farFirst + " --seed 3", "n2", ""},
		{farFirst + " --leader a", "n2", "n2"},
		{farFirst + " --prefer-leader n1", "", ""},
	} {
		p := mustPlan(t, tc.line)
		if p.FirstLeader != tc.want || p.Leader() != tc.wantRequired {
			t.Errorf("%s: got %q, required %q; want %q, required %q",
				tc.line, p.FirstLeader, p.Leader(), tc.want, tc.wantRequired)
		}
	}
}

func TestAnObservedClusterKeepsItsLeader(t *testing.T) {
	p, err := plan.Observed(plan.Words{System: "etcd", Workload: "uniform"}, plan.Flags{}, nil, false)
	if err != nil || p.FirstLeader != "" {
		t.Errorf("got %+v (%v), want no first leader", p, err)
	}
}

func TestLeadersThatAreRefused(t *testing.T) {
	for line, want := range map[string]string{
		farFirst + " --leader n1":                       "takes 320ms, so --leader n1 could not remain leader",
		strings.Replace(farFirst, "b,a,a", "a,b,c", 1):  "takes 320ms, so no leader could remain leader",
		"etcd simple uniform none --prefer-leader n4":   `--prefer-leader "n4"`,
		"memory simple uniform none --prefer-leader n1": "cannot transfer leadership",
	} {
		if _, err := planLine(line); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want an error with %q", line, err, want)
		}
	}
}
