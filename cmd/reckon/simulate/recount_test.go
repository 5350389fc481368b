package simulate

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/summary"
	"github.com/reckon-bench/reckon/results/resultstest"
	"github.com/reckon-bench/reckon/results/study/archive"
)

// loads are the loads of which random runs are made: every workload that can be simulated, and callers that wait for
// answers.
var loads = []struct {
	args    string
	callers int // that wait for each answer; 0: operations are due at times of their own
}{
	{"etcd simple uniform", 0}, {"etcd wan uniform", 0}, {"etcd simple mixed", 0}, {"etcd wan kubernetes", 0}, {"etcd simple lease", 0},
	{"etcd simple lock", 0}, {"etcd simple watch", 0}, {"etcd wan append", 0}, {"etcd simple set", 0}, {"etcd simple sessions", 0},
	{"gossip simple uniform", 0}, {"gossip wan set", 0}, {"gossip simple sessions", 0},
	{"etcd simple uniform", 1}, {"etcd simple uniform", 10}, {"etcd wan uniform", 10},
}

// closed leaves of the load what so many callers ask that wait for each answer: a caller takes the next operation that is
// due once its last one has returned. The simulator has no such load, as its cores are never busy.
func closed(h *history.History, callers int) {
	slices.SortStableFunc(h.Ops, func(a, b history.Op) int { return cmp.Compare(a.Due, b.Due) })
	free := make([]time.Duration, callers) // when each caller is
	h.Ops = slices.DeleteFunc(h.Ops, func(o history.Op) bool {
		if o.Stage != history.Load {
			return false
		}
		i := slices.IndexFunc(free, func(at time.Duration) bool { return at <= o.Due })
		if i >= 0 {
			free[i] = o.Return
		}
		return i < 0
	})
	slices.SortStableFunc(h.Ops, func(a, b history.Op) int { return cmp.Compare(a.Return, b.Return) })
}

// TestOutagesOfRandomRuns: whatever befalls a store, a second program finds the same outages, losses and other
// numbers in the record.
func TestOutagesOfRandomRuns(t *testing.T) {
	if testing.Short() {
		t.Skip("make test-real runs it")
	}
	runs := testenv.Scaled(len(loads), 1000)
	var down atomic.Int32
	t.Run("runs", func(t *testing.T) {
		for seed := range runs {
			load := loads[seed%len(loads)]
			t.Run(fmt.Sprint(seed), func(t *testing.T) {
				t.Parallel()
				h, info, s := simulated(t, load.args+" random", seed, "duration=30s")
				// Nothing misbehaves in virtual time, and etcd withstands all random faults. Gossip may lose a write's only copy.
				assert.NotEqual(t, results.StatusInconclusive, s.Verdict, "%s, seed %d: %s", load.args, seed, s.Reason)
				assert.False(t, s.Verdict == results.StatusInvalid && strings.HasPrefix(load.args, "etcd"),
					"%s, seed %d: %s", load.args, seed, s.Reason)
				if load.callers > 0 {
					closed(h, load.callers)
					info.InFlight = load.callers
					s = summary.Of(h, info, nil)
				}
				for _, w := range resultstest.Recount(h, info, s) {
					t.Errorf("%s, %d callers that wait, seed %d: %s", load.args, load.callers, seed, w)
				}
				checkHeadline(t, s)
				if total := s.Unavailability.Total(); total.Outage() {
					down.Add(1)
				}
			})
		}
	})
	if n := int(down.Load()); n < runs/3 {
		t.Errorf("only %d of %d runs had an outage", n, runs)
	}
}

// An operation that became due a microsecond before a member's last answer is not its first failure.
func TestDueJustBeforeTheLastAnswer(t *testing.T) {
	h, info, _ := simulatedAnyLeader(t, "etcd wan uniform random", 5579, "duration=30s")
	closed(h, 10)
	info.InFlight = 10
	for _, w := range resultstest.Recount(h, info, summary.Of(h, info, nil)) {
		t.Error(w)
	}
}

// TestInstantsAreConclusive has runs in which two things happen within one sample, or at one instant.
func TestInstantsAreConclusive(t *testing.T) {
	for what, c := range map[string]struct {
		args          string
		seed, clients int
	}{
		"a leader loses its power as soon as it is elected":   {"etcd wan lease random", 1403, 2},
		"a fault finds no leader, just before a sample does":  {"etcd simple mixed random", 1601, 2},
		"a lease without keys expires as hashes are compared": {"etcd simple lease random", 5920, 1},
		"writes take effect during the final reads":           {"etcd simple set random", 6524, 1},
		"deletions take effect during the final reads":        {"etcd simple sessions random", 7025, 1},
		"a member answers at the instant when it resumes":     {"etcd wan watch random", 1418, 1},
	} {
		_, _, s := simulatedAnyLeader(t, c.args, c.seed, "duration=24s", fmt.Sprint("number-clients=", c.clients))
		if s.Verdict != results.StatusValid {
			t.Errorf("%s: %s", what, s.Reason)
		}
	}
}

// TestWatchesOutliveNoPowerCut: a member that has its power back resets the connections of before, so no stream waits
// there for events.
func TestWatchesOutliveNoPowerCut(t *testing.T) {
	_, _, s := simulated(t, "etcd simple watch power-cut", 1, "duration=30s", "fault-at=5s", "fault-for=1s", "rate=100")
	e := s.Findings.Events
	if assert.NotNil(t, e, s.Answer) {
		assert.LessOrEqual(t, e.Latest, 5000.0, s.Answer)
	}
}

// TestWrongCircumstancesAreFound plants errors in what is said of a run with overlapping faults.
func TestWrongCircumstancesAreFound(t *testing.T) {
	h, info, right := simulatedAnyLeader(t, "etcd wan uniform random", 3104, "duration=24s")
	wrong := resultstest.Recount(h, info, right)
	require.Empty(t, wrong, right.Answer)
	require.Equal(t, []string{"n2"}, right.Findings.Outages[0].Already, right.Answer)
	for name, spoil := range testenv.FewKeys(2, map[string]func(f *results.Findings){
		"a member's total":    func(f *results.Findings) { f.Members[0].Length -= 500 },
		"a member left out":   func(f *results.Findings) { f.Members = f.Members[:2] },
		"possibly longer":     func(f *results.Findings) { f.Members[0].Possibly += 500 },
		"unable to serve":     func(f *results.Findings) { f.Outages[len(f.Outages)-1].Unable += 500 },
		"a member's outage":   func(f *results.Findings) { f.Outages[len(f.Outages)-1].Unseen += 500 },
		"after the load":      func(f *results.Findings) { f.End = &results.LoadEnd{Settled: 25} },
		"no leader":           func(f *results.Findings) { f.Outages[0].NoLeader += 100 },
		"a pause of the load": func(f *results.Findings) { f.Outages[0].Idle = 1000 },
		"no leader between":   func(f *results.Findings) { f.Unfelt = append(f.Unfelt, [2]float64{1, 2}) },
		"no reads at the end": func(f *results.Findings) { f.Members[2].Lacked = "reads" },
		"sent to one member":  func(f *results.Findings) { f.Outages[0].Through = "n1" },
		"down at the end":     func(f *results.Findings) { f.Members[2].Lasted = true },
		"already down":        func(f *results.Findings) { f.Outages[0].Already = []string{"n1"} },
		"no majority":         func(f *results.Findings) { f.Outages[0].NoMajority += 100 },
		"unlisted outages":    func(f *results.Findings) { f.Outages[1].Unlisted++ },
	}) {
		s := right
		s.Findings.Members = slices.Clone(s.Findings.Members)
		s.Findings.Outages = slices.Clone(s.Findings.Outages)
		spoil(&s.Findings)
		if len(resultstest.Recount(h, info, s)) == 0 {
			t.Errorf("not found: %s", name)
		}
	}
}

// Leases are not held to a grant that took effect long after it had timed out, a new leader renews none that its
// predecessor has revoked, and its late answer to one keep-alive acknowledges no other.
func TestLeasesAroundLateRequests(t *testing.T) {
	for seed, args := range map[int]string{
		3123: "etcd wan kubernetes", 2763: "etcd wan kubernetes", 2659: "etcd simple lease", 4484: "etcd simple lease",
	} {
		if _, _, s := simulatedAnyLeader(t, args+" random", seed, "duration=30s"); s.Verdict != results.StatusValid {
			t.Errorf("seed %d: %s", seed, s.Answer)
		}
	}
}

// A second flip of the same bit would mend the log.
func TestNoBitRotsTwice(t *testing.T) {
	_, _, s := simulatedAnyLeader(t, "etcd simple sessions random", 7325, "duration=24s")
	k := s.Injections[3]
	assert.True(t, k.Nothing)
	assert.Contains(t, k.Detail, "has that damage already")
}

// TestOutagesOfRecordedRuns recounts every run below the directory RECKON_OUTAGE_DIR; by default those of a release
// with other definitions.
func TestOutagesOfRecordedRuns(t *testing.T) {
	runs, err := archive.Find(cmp.Or(os.Getenv("RECKON_OUTAGE_DIR"), "../command/testdata/recorded"))
	require.NoError(t, err)
	for _, path := range runs {
		t.Run(filepath.Base(path), func(t *testing.T) {
			t.Parallel()
			dir, err := results.Open(path)
			require.NoError(t, err)
			s, err := summary.Again(dir)
			require.NoError(t, err)
			h, info, err := summary.Read(dir)
			require.NoError(t, err)
			t.Log(s.Answer)
			for _, w := range resultstest.Recount(h, info, s) {
				t.Error(w)
			}
		})
	}
}

// TestOutagesAreWhatClientsMet has runs of kinds whose outages are easily misjudged.
func TestOutagesAreWhatClientsMet(t *testing.T) {
	for _, c := range testenv.Few(2, []struct {
		what, args string
		flags      []string
		want       []string // outages of the load
		withinSLO  float64  // the highest SLO limit, in milliseconds
	}{
		{"one operation that waits is no outage", "etcd simple lease pause", []string{"duration=20s", leasesInWaves}, []string{"1.9 s from 6.7 s"}, 5000},
		{"slow is not down", "etcd simple uniform slow-link", []string{"duration=30s"}, nil, 5000},
		{"good is within the clients' time limit", "etcd simple uniform leader", []string{"link-latency=100ms"}, []string{"4.5 s from 20.0 s"}, 5000},
		{"one client that is cut off is not all", "etcd wan lease cut-region",
			[]string{"wan-regions=a,b,c", "fault-region=a", "lease-ttl=15s", "duration=60s", "link-latency=1ms", leasesInWaves},
			[]string{"c1 19.6 s from 21.2 s"}, 5000},
		{"one event is one outage", "etcd wan uniform lose-region", nil, []string{"2.0 s from 20.0 s"}, 5000},
	}) {
		t.Run(c.what, func(t *testing.T) {
			t.Parallel()
			h, info, s := simulated(t, c.args, 1, c.flags...)
			t.Log(s.Answer)
			var got []string
			for _, d := range s.Findings.Outages {
				if d.Scope != results.OfMember && !d.Possibly {
					got = append(got, strings.TrimSpace(fmt.Sprintf("%s %.1f s from %.1f s", d.Of, d.Length/1e3, d.From)))
				}
			}
			if !slices.Equal(got, c.want) {
				t.Errorf("outages %q, want %q", got, c.want)
			}
			if limit := s.Degradation.Limit; limit > c.withinSLO {
				t.Errorf("good is within %v ms", limit)
			}
			for _, w := range resultstest.Recount(h, info, s) {
				t.Error(w)
			}
		})
	}
}
