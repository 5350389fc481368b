package whole

import (
	"slices"
	"strings"
	"testing"

	"github.com/reckon-bench/reckon/results/judge/measure"
)

func TestDefinitions19ChangeOnlyWhatTheyCorrect(t *testing.T) {
	names := []string{
		"outage", "ttr", "downtime", "member outage", "rejoin", "degraded", "p99", "errors", "p50{fault=*}",
	}
	const ofOutages = "outage, ttr, downtime, p50{fault=*}"
	for _, tc := range []struct{ flags, faults, want string }{
		{"leader=n1", "cut between=n2,n3 at=2s for=3s", ""},
		{"", "leader at=2s for=3s", "degraded"},
		{"", "leader at=2s for=2s every=9s", "degraded"},
		{"", "leader at=2s for=2s; leader at=4.5s for=2s", "degraded, rejoin, " + ofOutages},
		{"leader=n1", "leader target=n3 at=2s for=2s; cut between=n2,n3 at=4.5s for=100ms", "degraded, rejoin"},
	} {
		o := measure.From(runWithFaults("etcd simple duration=16s "+tc.flags, tc.faults).summarise(t))
		got := slices.DeleteFunc(slices.Clone(names), func(name string) bool {
			return mustFind(t, name).UnchangedSince(18, o)
		})
		want := slices.DeleteFunc(strings.Split(tc.want, ", "), func(name string) bool { return name == "" })
		slices.Sort(got)
		slices.Sort(want)
		if !slices.Equal(got, want) {
			t.Errorf("%s: got %q redefined, want %q", tc.faults, got, want)
		}
	}
}
