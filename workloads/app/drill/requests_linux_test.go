package drill

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/apprecord"
	"github.com/reckon-bench/reckon/reckon/apprecord/rules"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results/study/matrix"
)

// scenarioFaults returns the faults of each scenario, for an application without a probe.
func scenarioFaults(t *testing.T, expected string, ttl time.Duration, kind apprecord.RequestKind) map[string]string {
	t.Helper()
	must := func(err error) {
		t.Helper()
		require.NoError(t, err)
	}
	seen := Observation{App: holding(0)}
	seen.App.Services[0].Unprobed = true
	seen.App.Observed.Registrations = nil
	seen.App.Observed.Watches = nil
	must(seen.Kept.UnmarshalText([]byte(expected)))
	seen.Requests = rules.RequestSurvey{LongestTTL: ttl, Kinds: map[apprecord.RequestFault][]apprecord.RequestKind{}}
	for _, f := range []apprecord.RequestFault{apprecord.DropRequests, apprecord.DropReplies} {
		if f.AppliesTo(kind) {
			seen.Requests.Kinds[f] = []apprecord.RequestKind{kind}
		}
	}
	c := Config{System: "etcd", Flags: plan.Flags{"app": {"sleep 9"}}}
	c.Allowed = func(plan.Args, plan.Flags) error { return nil }
	survey, err := plan.New(c.Survey())
	must(err)
	d, err := New(c, survey, seen)
	must(err)
	file, err := matrix.Parse("drill", d.Matrix)
	must(err)
	cells, err := file.Cells()
	must(err)
	must(file.Plan(cells))
	faults := map[string]string{}
	for _, cell := range cells {
		var names []string
		if strings.HasSuffix(cell.Plan().Flags["app-drill"][0], "; inject c1; sends "+string(kind)) {
			names = append(names, "from the start:")
		}
		for _, s := range cell.Plan().Injections {
			names = append(names, s.Fault)
		}
		faults[cell.Label] = strings.Join(names, " ")
	}
	return faults
}

func TestPollerGetsTimedFaultsAndDroppedReads(t *testing.T) {
	got := scenarioFaults(t, "within 0s; 1 regular get cfg/; every 2s", 0, "get cfg/")
	assert.Equal(t, "from the start: drop-requests", got["request-dropped"])
	assert.Equal(t, "cut compact", got["cut-off"])
	assert.Empty(t, got["reply-lost"])
}

func TestScenariosOfAProgramWithOnlyShortLocks(t *testing.T) {
	for ttl, want := range map[time.Duration]string{
		time.Minute: "drop-replies revoke-leases", time.Hour: "drop-replies",
	} {
		got := scenarioFaults(t, "within 0s; 1 regular put out; every 2s; "+
			"up to 0 watchers and 1 leases, locks for 1s", ttl, "put a,b/* if absent")
		assert.Equal(t, "from the start: "+want, got["reply-lost"],
			"TTL %v: want cut-off, and reply-lost with %s", ttl, want)
		assert.Equal(t, "cut compact", got["cut-off"], "TTL %v: want cut-off, and reply-lost with %s", ttl, want)
	}
}
