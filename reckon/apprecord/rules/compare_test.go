package rules

import (
	"fmt"
	"strings"
	"testing"

	"github.com/reckon-bench/reckon/reckon/apprecord"
)

func (w *world) write(host, key string, period int) {
	w.every(host+key, period, func() { w.serve(host, "put", apprecord.Range{Key: key}) })
}

// inScenariosOnly returns the cases for a rule that a single run does not have.
func inScenariosOnly(cases map[string]ruleCase) map[string]ruleCase {
	for name, c := range cases {
		c.wantSingle = "no finding"
		cases[name] = c
	}
	return cases
}

func TestWrites(t *testing.T) {
	cron := func(w *world) { w.write("c1", "last-run", 2) }
	both := func(w *world) { cron(w); w.write("c2", "last-run", 2) }
	testRule(t, apprecord.Writes, inScenariosOnly(map[string]ruleCase{
		"no writes": {want: "no finding"},
		"goes on":   {before: cron, want: "kept"},
		"stops":     {before: cron, fault: func(w *world) { clear(w.loops) }, want: "warning: c1 stopped writing"},
		"moves": {
			before: cron, fault: func(w *world) { both(w); delete(w.loops, "c1last-run") }, want: "kept",
		},
		"is doubled": {
			before: cron, fault: func(w *world) { revoked(w); w.register("c1", 2, "svc/1"); both(w) },
			want: "warning: app had more instances than usual writing last-run",
		},
		"is doubled for a time": {
			before: cron, fault: func(w *world) { both(w); w.wait(20) }, want: "kept",
			settled: func(w *world, second int64) {
				if second == 15 {
					delete(w.loops, "c1last-run")
				}
			},
		},
		"is shared": {before: cron, want: "kept", fault: func(w *world) {
			w.write("c1", "last-run", 4)
			w.write("c2", "last-run", 4)
			w.wait(20)
		}},
		"the other was rare by chance": {
			before: func(w *world) { cron(w); w.serve("c2", "put", apprecord.Range{Key: "last-run"}) },
			fault:  func(w *world) { both(w); w.wait(20) }, want: "kept",
		},
		"one of two takes over": {before: both, fault: func(w *world) { delete(w.loops, "c1last-run") }, want: "kept"},
	}))
}

func TestSavedDrillChecksOnlyWhatItRecorded(t *testing.T) {
	w := startWorld(expecting(t, "within 1s; 1 key svc/*; 1 regular put out; every 2s"), nil).beginLoad()
	if got, want := w.judge(t, apprecord.Writes, nil), "not checked: an older reckon"; !strings.HasPrefix(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestWorkThatStopsIsNoDeadPoller(t *testing.T) {
	w := newScenario(apprecord.Config{}, func(w *world) {
		w.write("c1", "cursor", 2)
		w.every("read", 2, func() { w.serve("c1", "get", apprecord.Range{Key: "cursor"}) })
	})
	clear(w.loops)
	const want = "broken: c1 stopped writing cursor"
	if got := w.judge(t, apprecord.Polls, nil); !strings.HasPrefix(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// shortLocks takes a lock every three seconds, and releases it after one.
func shortLocks(w *world) {
	second := 0
	w.loops["locks"] = func() {
		if second++; second%3 == 0 {
			w.lock("c1", 7, "lock/a")
		} else {
			delete(w.leases, 7)
		}
	}
}

func TestLockThatOutlastsThoseOfTheSurveyWarns(t *testing.T) {
	stick := func(w *world) { w.lock("c1", 8, "lock/b"); w.wait(6) }
	bringBack := func(key string) func(*world) {
		return func(w *world) {
			delete(w.loops, "locks")
			delete(w.leases, 7)
			w.wait(1)
			w.register("c1", 8, key)
			w.wait(6)
		}
	}
	testRule(t, apprecord.Orphans, inScenariosOnly(map[string]ruleCase{
		"released": {before: shortLocks, want: "kept"},
		"stuck":    {before: shortLocks, fault: stick, want: "warning: c1 left behind the lock lock/"},
		"brought back by a restore": {
			before: shortLocks, fault: bringBack("lock/a"), want: "warning: c1 left behind the lock lock/a",
		},
		"another leased key": {before: shortLocks, fault: bringBack("svc/a"), want: "kept"},
		"released late": {before: shortLocks, fault: stick, want: "kept", settled: func(w *world, second int64) {
			if second == 20 {
				delete(w.leases, 8)
			}
		}},
		"a leader's": {before: func(w *world) { shortLocks(w); w.lock("c1", 8, "leader") }, want: "kept"},
	}))
}

func TestLeaks(t *testing.T) {
	watchers := func(n int64) func(*world) {
		return func(w *world) {
			for i := range n {
				w.watch("c1", 10+i, prefix("idle/"))
			}
		}
	}
	leases := func(add func(w *world, id int64)) func(*world) {
		return func(w *world) {
			for id := range int64(3) {
				add(w, 10+id)
			}
			w.wait(4)
		}
	}
	testRule(t, apprecord.Leaks, map[string]ruleCase{
		"two more watchers":   {fault: watchers(2), want: "kept"},
		"three more watchers": {fault: watchers(3), want: "warning: the application leaked watchers"},
		"they end in time": {
			fault: watchers(3), settled: func(w *world, second int64) { w.cancel("c1", second, "") }, want: "kept",
		},
		"renewed leases": {
			fault: leases(func(w *world, id int64) { w.register("c1", id, fmt.Sprint("x/", id)) }),
			want:  "warning: the application leaked leases",
		},
		"leases that are left to expire": {
			fault: leases(func(w *world, id int64) { w.lease("c1", id, fmt.Sprint("x/", id), 1e12) }), want: "kept",
		},
	})
}

func TestControlExcusesGrowthWithoutAFault(t *testing.T) {
	grow := func(w *world) {
		for i := range int64(5) {
			w.watch("c1", 10+i, prefix("tenant/"))
		}
		w.write("c2", "out", 2)
		w.wait(20)
	}
	start := func(w *world) { w.write("c1", "out", 2) }
	control := newScenario(apprecord.Config{}, start)
	grow(control)
	for _, rule := range []apprecord.Rule{apprecord.Leaks, apprecord.Writes} {
		for want, w := range map[string]*world{
			"warning": newScenario(apprecord.Config{}, start),
			"kept":    startWorld(apprecord.Config{Mode: apprecord.Scenario, Expected: control.kept()}, start).beginLoad(),
		} {
			grow(w)
			if got := w.judge(t, rule, nil); !strings.HasPrefix(got, want) {
				t.Errorf("%s, expecting %s: got %q, want %s", rule, w.Config.Expected, got, want)
			}
		}
	}
}

func TestProblemThatTheNextStepCuresWarns(t *testing.T) {
	for backAt, want := range map[int]string{5: "kept", 99: "warning: c1 did not re-register svc/1"} {
		w := newScenario(apprecord.Config{}, nil)
		revoked(w)
		w.tell(apprecord.Input{Kind: apprecord.StepEnded})
		for second := 0; !w.IsDecided(); second++ {
			w.wait(1)
			if second == backAt {
				w.register("c1", 2, "svc/1")
			}
		}
		w.tell(apprecord.Input{Kind: apprecord.StepJudged})
		w.register("c1", 3, "svc/1")
		if got := w.judge(t, apprecord.Registrations, nil); !strings.HasPrefix(got, want) {
			t.Errorf("back after %d s: got %q, want %q", backAt, got, want)
		}
	}
}

func TestLockThatTheSecondRoundFreesWarns(t *testing.T) {
	w := armedWorld(t, apprecord.DropReplies, "1 regular 30/min put out; every 2s; up to 0 watchers and 1 leases, locks for 1s")
	w.write("c1", "out", 2)
	w.lock("c1", 7, "lock/a")
	w.fail("c1", request("put", apprecord.Range{Key: "lock/a"}))
	w.beginSecondRound()
	w.revoke(7)
	const want = "warning: c1 left behind the lock lock/a"
	if got := w.judge(t, apprecord.Orphans, nil); !strings.HasPrefix(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestKeysOfADroppedListMustArrive(t *testing.T) {
	for name, c := range map[string]struct {
		then func(*world)
		want string
	}{
		"it only watches":    {func(*world) {}, "broken: c1 missed a change in cfg/; cfg/a was there before the watch"},
		"it lists again":     {func(w *world) { w.wait(5); w.read("c1", config, 0) }, "kept"},
		"it gets old events": {func(w *world) { w.notify("c1", "cfg/a") }, "kept"},
	} {
		w := armedWorld(t, apprecord.DropRequests, "1 watch cfg/")
		w.put("cfg/a")
		w.fail("c1", request("get", config))
		w.wait(2)
		w.watch("c1", 1, config)
		c.then(w)
		w.beginSecondRound()
		if got := w.judge(t, apprecord.Updates, nil); !strings.HasPrefix(got, c.want) {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestSurveyNamesWhatItCannotCheck(t *testing.T) {
	w := startWorld(apprecord.Config{Mode: apprecord.Survey}, func(w *world) {
		w.poll("c1", "slow/", 25)
		w.serve("c1", "get", config)
		w.tell(apprecord.Input{Kind: apprecord.EntryRead, Node: "n1", Entry: apprecord.Entry{Kind: apprecord.WatchOpened, Range: prefix("socket/")}})
	}).beginLoad()
	const want = "map[polls:[it leaves out reads that were too rare in the survey: slow/] " +
		"watches:[it leaves out a watch of socket/, whose origin is unknown]]"
	if got := fmt.Sprint(w.Gaps); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
