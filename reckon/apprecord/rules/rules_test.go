package rules

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/apprecord"
	"github.com/reckon-bench/reckon/reckon/history"
)

type ruleCase struct {
	ignored       []string
	before, fault func(*world)
	settled       func(w *world, second int64)
	want          string
	wantSingle    string // if a single run's finding differs from a scenario's
}

func testRule(t *testing.T, rule apprecord.Rule, cases map[string]ruleCase) {
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			config := apprecord.Config{IgnoredPrefixes: c.ignored}
			for w, want := range map[*world]string{
				newScenario(config, c.before):            c.want,
				startWorld(config, c.before).beginLoad(): cmp.Or(c.wantSingle, c.want),
			} {
				if c.fault != nil {
					c.fault(w)
				}
				if got := w.judge(t, rule, c.settled); !strings.HasPrefix(got, want) {
					t.Errorf("mode %q:\n got %s\nwant %s", w.Config.Mode, got, want)
				}
			}
		})
	}
}

func revoked(w *world) { w.revoke(1) }

func TestStandIns(t *testing.T) {
	renamed := func(from, to, want, wantSingle string) ruleCase {
		return ruleCase{
			before: func(w *world) { w.register("c1", 2, from) },
			fault:  func(w *world) { w.revoke(2); w.register("c1", 3, to) }, want: want, wantSingle: wantSingle,
		}
	}
	testRule(t, apprecord.Registrations, map[string]ruleCase{
		"another ID":             renamed("/nodes/17", "/nodes/42", "kept", ""),
		"an ID without a digit":  renamed("/nodes/a7", "/nodes/ab", "kept", ""),
		"a deep ID":              renamed("/nodes/17/ports/grpc/addr", "/nodes/42/ports/grpc/addr", "kept", ""),
		"two IDs":                renamed("/a/1/b/2", "/a/3/b/4", "kept", ""),
		"no directory":           renamed("node-1", "node-2", "kept", ""),
		"bytes that are no text": renamed("\xff; %/1", "\xff; %/2", "kept", ""),
		"another top directory":  renamed("nodes/1", "locks/1", "broken", ""),
		"another depth":          renamed("/app/nodes/1", "/app/locks/job/1", "broken", ""),
		"another word":           renamed("/app/1/grpc", "/app/1/http", "kept", ""),
		"taken over":             {fault: func(w *world) { revoked(w); w.register("c2", 2, "svc/1") }, want: "kept"},
		"another directory above a known ID": {
			before: func(w *world) { w.register("c1", 2, "/a/nodes/1"); w.register("c2", 3, "/a/nodes/2") },
			fault:  func(w *world) { w.revoke(2); w.register("c1", 4, "/a/locks/4") }, want: "broken",
		},
		"a counter beside a known ID": {
			before: func(w *world) { w.register("c1", 2, "/a/x/first"); w.register("c2", 3, "/a/y/first") },
			fault:  func(w *world) { w.revoke(2); w.register("c1", 4, "/a/x/second") }, want: "kept",
		},
		"names differ between instances": {
			before: func(w *world) { w.register("c1", 2, "/n/ant/up"); w.register("c2", 3, "/n/bee/up") },
			fault:  func(w *world) { w.revoke(2); w.register("c1", 4, "/n/cat/up") }, want: "kept",
		},
		"one of two is back": {
			before: func(w *world) { w.register("c2", 2, "svc/2") },
			fault:  func(w *world) { w.revoke(1, 2); w.register("c2", 3, "svc/3") }, want: "broken: c1 did",
		},
	})
}

func TestRegistrations(t *testing.T) {
	crashEvery := func(period int64) func(*world, int64) {
		return func(w *world, second int64) {
			if second%period == 0 {
				w.exit("c1")
				w.register("c1", 10+second, "svc/1")
			}
		}
	}
	registerAt := func(at int64) func(*world, int64) {
		return func(w *world, second int64) {
			if second == at {
				w.register("c1", 2, "svc/1")
			}
		}
	}
	rewrite := func(w *world, second int64) { w.lease("c1", 10+second, "svc/1", 20*time.Second) }
	testRule(t, apprecord.Registrations, map[string]ruleCase{
		"lost": {
			fault: func(w *world) {
				revoked(w)
				w.add("c1", apprecord.Entry{Kind: apprecord.Refused, OfLease: true, Refusal: "no leader"})
			},
			want: "broken: c1 did not re-register svc/1; lease request refused: no leader; still no leased key",
		},
		"there, but not renewed":  {fault: func(w *world) { clear(w.renewed) }, want: "broken"},
		"back, but not renewed":   {fault: func(w *world) { revoked(w); rewrite(w, 0) }, want: "broken"},
		"rewritten all the time":  {fault: revoked, settled: rewrite, want: "kept"},
		"a fast crash loop":       {fault: revoked, settled: crashEvery(2), want: "broken"},
		"a slow crash loop":       {fault: revoked, settled: crashEvery(8), want: "broken", wantSingle: "kept"},
		"one restart":             {fault: revoked, settled: crashEvery(100), want: "kept"},
		"back at the last second": {fault: revoked, settled: registerAt(28), want: "kept"},
		"back too late":           {fault: revoked, settled: registerAt(31), want: "broken"},
		"rewritten during snapshots": {fault: revoked, want: "kept", settled: func(w *world, second int64) {
			if second%3 == 2 {
				w.leases[9+second].Keys[0] = "other"
			} else {
				rewrite(w, second)
			}
		}},
		"deleted, while its lease lives": {fault: func(w *world) { w.leases[1].Keys[0] = "other" }, want: "broken"},
		"rewritten once": {fault: func(w *world) { clear(w.renewed) }, want: "broken", settled: func(w *world, s int64) {
			if s == 5 {
				rewrite(w, s)
			}
		}},
		"a short lock of a similar name": {fault: revoked, want: "broken", settled: func(w *world, second int64) {
			delete(w.leases, 8+second)
			w.register("c1", 10+second, fmt.Sprint("svc/", 10+second))
		}},
		"back with a long lease": {
			fault: func(w *world) { revoked(w); w.lease("c1", 2, "svc/1", time.Hour) },
			want:  "not checked: a lease was neither",
		},
		"a key that is left to expire": {
			before: func(w *world) { w.lease("c1", 2, "cache/x", 40*time.Second) }, want: "kept",
		},
		"an ignored prefix": {
			ignored: []string{"locks/"}, before: func(w *world) { w.register("c1", 2, "locks/a") },
			fault: func(w *world) { w.revoke(2) }, want: "kept",
		},
	})
}

func TestStallExcusesOnlyWhatHadComeBack(t *testing.T) {
	for key, want := range map[string]string{"svc/2": "not checked: etcd stood still", "lock/2": "broken"} {
		w := newScenario(apprecord.Config{}, nil)
		revoked(w)
		got := w.judge(t, apprecord.Registrations, func(w *world, second int64) {
			if second == 22 {
				w.register("c1", 2, key)
			} else if second == 27 {
				w.now += 5 * time.Second
				clear(w.leases)
			}
		})
		stalled := slices.ContainsFunc(w.events, func(e history.Event) bool { return e.Step == apprecord.Stalled })
		assert.True(t, strings.HasPrefix(got, want), "%s went in a stall: %s; inconclusive: %v", key, got, stalled)
		assert.NotEqual(t, want == "broken", stalled, "%s went in a stall", key)
	}
}

func TestLimitsAreNamed(t *testing.T) {
	repeated := func(n int64, do func(*world, int64)) func(*world) {
		return func(w *world) {
			for i := range n {
				do(w, 10+i)
			}
		}
	}
	manyLeases := repeated(apprecord.MaxLeases, func(w *world, i int64) { w.register("c1", i, fmt.Sprint("svc/", i)) })
	testRule(t, apprecord.Registrations, map[string]ruleCase{
		"many leases":       {before: manyLeases, want: "kept: it covers 500 of 501 leases"},
		"many leases, lost": {before: manyLeases, fault: func(w *world) { clear(w.leases) }, want: "broken"},
		"a lease of a day": {
			before: func(w *world) { w.lease("c1", 2, "day/x", 24*time.Hour) },
			want:   "kept: it leaves out keys whose leases were not renewed, such as day/x with 86400 s",
		},
	})
	manyKeys := repeated(apprecord.MaxRangeKeys, func(w *world, i int64) { w.put(fmt.Sprint("cfg/b", i)) })
	testRule(t, apprecord.Updates, map[string]ruleCase{
		"many keys, missed": {before: manyKeys, fault: func(w *world) { w.put("cfg/a") }, want: "broken"},
		"a new key pushes another beyond the limit": {
			before: manyKeys, fault: func(w *world) { w.put("cfg/aa"); w.notify("c1", "cfg/aa") },
			want: "kept: it covers 1000 of 1001 keys of cfg/",
		},
		"many ranges": {
			before: repeated(apprecord.MaxRanges, func(w *world, i int64) { w.watch("c1", i, prefix(fmt.Sprint("r/", i, "/"))) }),
			fault:  func(w *world) { w.put("cfg/a"); w.notify("c1", "cfg/a") }, want: "kept: it covers 100 of 101 ranges",
		},
	})
}

func TestWatches(t *testing.T) {
	compacted := func(w *world) { w.wait(2); w.cancel("c1", 1, "compacted") }
	twice := func(w *world) { w.watch("c1", 2, config) }
	waiter := func(w *world) { w.put("lock/1"); w.watch("c2", 2, apprecord.Range{Key: "lock/1"}) }
	testRule(t, apprecord.Watches, map[string]ruleCase{
		"ended": {fault: compacted, want: "broken: c1 stopped watching cfg/; watch of cfg/ cancelled: compacted"},

		"its node died":     {fault: func(w *world) { w.restartNode("n1") }, want: "broken"},
		"another node died": {fault: func(w *world) { w.restartNode("n2") }, want: "kept"},
		"it exited":         {fault: func(w *world) { w.exit("c1") }, want: "broken"},
		"opened again":      {fault: func(w *world) { compacted(w); w.watch("c1", 2, config) }, want: "kept"},
		"a leader's own":    {fault: func(w *world) { compacted(w); w.watch("c2", 2, config) }, want: "kept"},
		"one of two ends":   {before: twice, fault: compacted, want: "broken: c1 lost one of its watches of cfg/"},
		"both are back": {
			before: twice, fault: func(w *world) { compacted(w); w.watch("c1", 3, config) }, want: "kept",
		},
		"refused again and again": {fault: compacted, want: "broken", settled: func(w *world, _ int64) {
			w.cancel("c1", 2, "compacted")
			w.watch("c1", 2, config)
		}},
		"resumed, and refused a moment later": {
			fault: func(w *world) { w.cancel("c1", 1, "") }, want: "broken",
			settled: func(w *world, second int64) {
				w.cancel("c1", 2, "compacted")
				if second == 0 {
					w.watch("c1", 2, config)
					w.now -= 900 * time.Millisecond // the next snapshot comes at once
				}
			},
		},
		"long polls that end at once": {fault: compacted, want: "kept", settled: func(w *world, _ int64) {
			w.watch("c1", 2, config)
			w.cancel("c1", 2, "")
		}},
		"successive watches that overlap": {fault: compacted, want: "kept", settled: func(w *world, second int64) {
			w.watch("c1", 11+second, config)
			w.cancel("c1", 10+second, "")
		}},
		"a short wait now and then": {fault: compacted, want: "broken", settled: func(w *world, second int64) {
			w.cancel("c1", 2, "")
			if second%7 < 2 {
				w.watch("c1", 2, config)
			}
		}},
		"another instance watches twice": {
			before: func(w *world) { w.watch("c2", 2, config) },
			fault:  func(w *world) { compacted(w); w.watch("c2", 3, config) }, want: "broken: c1",
		},
		"the leader's second watch moves": {
			before: func(w *world) { twice(w); w.watch("c2", 3, config) },
			fault:  func(w *world) { compacted(w); w.watch("c2", 4, config) }, want: "kept",
		},
		"the standby changes": {
			before: waiter, want: "kept",
			fault: func(w *world) { w.cancel("c2", 2, ""); w.watch("c1", 3, apprecord.Range{Key: "lock/2"}) },
		},
		"a waiter gets the lock": {
			before: waiter, fault: func(w *world) { delete(w.store, "lock/1"); w.cancel("c2", 2, "") }, want: "kept",
		},
		"a waiter stops waiting": {before: waiter, fault: func(w *world) { w.cancel("c2", 2, "") }, want: "broken: c2"},
	})
}

func TestUpdates(t *testing.T) {
	changed := func(w *world) { w.put("cfg/a") }
	testRule(t, apprecord.Updates, map[string]ruleCase{
		"no change":         {want: "not checked: nothing changed"},
		"no key":            {before: func(w *world) { clear(w.store) }, want: "not checked: its watched"},
		"missed":            {fault: changed, want: "broken: c1 missed a change in cfg/; cfg/a changed"},
		"ignored":           {ignored: []string{"cfg/a"}, fault: changed, want: "not checked"},
		"a missed deletion": {fault: func(w *world) { clear(w.store); w.revision++ }, want: "broken"},
		"an event":          {fault: func(w *world) { changed(w); w.notify("c1", "cfg/a") }, want: "kept"},
		"a later read":      {fault: func(w *world) { changed(w); w.wait(9); w.read("c1", config, 0) }, want: "kept"},
		"an earlier read":   {fault: func(w *world) { w.read("c1", config, 0); changed(w) }, want: "broken"},
		"another's read":    {fault: func(w *world) { changed(w); w.read("c2", config, 0) }, want: "broken"},
		"another key":       {fault: func(w *world) { changed(w); w.notify("c1", "cfg/b") }, want: "broken"},
		"a new watch":       {fault: func(w *world) { changed(w); w.watch("c1", 1, config) }, want: "broken"},
		"a new process":     {fault: func(w *world) { w.exit("c1"); changed(w); w.watch("c1", 2, config) }, want: "kept"},
		"a key that it never read": {
			before: func(w *world) { w.read("c1", prefix("cfg/routes/"), 0) }, fault: changed, want: "not checked",
		},
		"a read before a restore": {
			fault: func(w *world) { w.read("c1", config, 0); w.wait(2); w.revision = 50; changed(w) }, want: "broken",
		},
		"always one change behind": {
			settled: func(w *world, _ int64) { w.read("c1", config, 0); changed(w) }, want: "kept",
		},
		"filtered": {
			before: func(w *world) {
				w.exit("c1")
				w.add("c1", apprecord.Entry{Kind: apprecord.WatchOpened, Range: config, Filter: apprecord.Filter{NoPut: true}})
			},
			fault: changed, want: "not checked",
		},
	})
}

func TestReadCountsForWhatItShows(t *testing.T) {
	modify := func(w *world) { w.put("cfg/a") }
	create := func(w *world) { w.put("cfg/b") }
	remove := func(w *world) { clear(w.store); w.revision++ }
	reads := func(firstOmits apprecord.Aspects, change func(*world), thenOmits apprecord.Aspects, want string) ruleCase {
		return ruleCase{
			before: func(w *world) { w.read("c1", config, firstOmits) },
			fault:  func(w *world) { change(w); w.read("c1", config, thenOmits) }, want: want,
		}
	}
	testRule(t, apprecord.Updates, map[string]ruleCase{
		"a count":                    reads(0, modify, apprecord.AllAspects, "broken"),
		"names after a change":       reads(0, modify, apprecord.Values, "broken"),
		"names after a creation":     reads(0, create, apprecord.Values, "broken"),
		"names after a deletion":     reads(0, remove, apprecord.Values, "kept"),
		"a filter after a change":    reads(0, modify, apprecord.Absences, "kept"),
		"a filter after a deletion":  reads(0, remove, apprecord.Absences, "broken"),
		"always names, and a change": reads(apprecord.Values, modify, apprecord.Values, "not checked"),
		"always names, and a key":    reads(apprecord.Values, create, apprecord.Values, "kept"),
	})
}

func TestKeyThatNoLongerComesFirstIsNotNeeded(t *testing.T) {
	readFirst := func(w *world, key string) {
		w.read("c1", apprecord.Range{Key: key}, apprecord.Absences)
		w.add("c1", apprecord.Entry{Kind: apprecord.Ranked, Range: config, Revision: w.revision})
	}
	first := func(w *world) { w.put("cfg/b"); readFirst(w, "cfg/a") }
	overtaken := func(w *world) { w.put("cfg/a"); readFirst(w, "cfg/b") }
	testRule(t, apprecord.Updates, map[string]ruleCase{
		"another comes first": {before: first, fault: overtaken, want: "kept"},
		"read too early":      {before: first, fault: func(w *world) { first(w); w.put("cfg/a") }, want: "broken"},
		"it also lists all keys": {
			before: func(w *world) { first(w); w.read("c1", config, 0) }, fault: overtaken, want: "broken",
		},
	})
}

func TestDroppedStreamShowsNothing(t *testing.T) {
	drop := func(instance, node string, then func(*world)) func(*world) {
		return func(w *world) {
			w.tell(apprecord.Input{Kind: apprecord.StreamsDropped, Instance: apprecord.Instance("app", instance), Node: node})
			w.put("cfg/a")
			w.add("c1", apprecord.Entry{Kind: apprecord.Informed, Watch: apprecord.WatchID{ID: 1}, Range: apprecord.Range{Key: "cfg/a"}, Revision: w.revision})
			then(w)
		}
	}
	hang := func(*world) {}
	reopen := func(w *world) { w.watch("c1", 2, config) }
	testRule(t, apprecord.Watches, map[string]ruleCase{
		"it hangs":   {fault: drop("c1", "n1", hang), want: "broken"},
		"it notices": {fault: drop("c1", "n1", reopen), want: "kept"},
	})
	testRule(t, apprecord.Updates, map[string]ruleCase{
		"it watches from now on": {fault: drop("c1", "n1", reopen), want: "broken"},
		"another node":           {fault: drop("c1", "n2", hang), want: "kept"},
		"another instance":       {fault: drop("c2", "n1", hang), want: "kept"},
	})
}

func TestUpdateDelay(t *testing.T) {
	w := newScenario(apprecord.Config{}, nil)
	w.put("cfg/a")
	w.wait(8) // the first of these snapshots shows the change
	w.read("c1", config, 0)
	w.judge(t, apprecord.Updates, nil)
	if got := w.judgeUpdates(apprecord.Updates).Delay.Round(time.Millisecond); got != 7*time.Second {
		t.Errorf("delay %v, want 7s", got)
	}
}

func TestLeader(t *testing.T) {
	led := func(bySecond map[int64][]string) func(*world, int64) {
		return func(w *world, second int64) {
			if leaders, ok := bySecond[second]; ok {
				w.tell(apprecord.Input{Kind: apprecord.LeadersProbed, Service: "app", Leaders: leaders})
			}
		}
	}
	testRule(t, apprecord.Leader, map[string]ruleCase{
		"no probe":     {want: "not checked"},
		"none":         {settled: led(map[int64][]string{0: nil}), want: "broken: app had no leader"},
		"two":          {settled: led(map[int64][]string{0: {"c1", "c2"}}), want: "broken: app had more than one"},
		"one, late":    {settled: led(map[int64][]string{0: nil, 20: {"c2"}}), want: "kept"},
		"a slow probe": {fault: revoked, settled: led(map[int64][]string{0: {"c1"}, 29: nil, 31: {"c1"}}), want: "kept"},
	})
}

func TestRulesWithoutATrace(t *testing.T) {
	for _, c := range []struct {
		rule  apprecord.Rule
		fault func(*world)
		want  string
	}{
		{apprecord.Watches, func(w *world) { w.tell(apprecord.Input{Kind: apprecord.WatchersCounted, Watchers: 1}) }, "broken"},
		{apprecord.Watches, func(w *world) { w.tell(apprecord.Input{Kind: apprecord.WatchersCounted, Watchers: 2}) }, "kept"},
		{apprecord.Registrations, func(w *world) { w.exit("c2") }, "kept"},
		{apprecord.Registrations, func(w *world) { clear(w.renewed) }, "broken"},
	} {
		w := emptyWorld(apprecord.Config{})
		w.register("c1", 1, "svc/1")
		w.tell(apprecord.Input{Kind: apprecord.WatchersCounted, Watchers: 2})
		w.beginLoad().tell(apprecord.Input{Kind: apprecord.WatchersCounted})
		c.fault(w)
		if got := w.judge(t, c.rule, nil); !strings.HasPrefix(got, c.want) {
			t.Errorf("%s: %s, want %s", c.rule, got, c.want)
		}
	}
}
