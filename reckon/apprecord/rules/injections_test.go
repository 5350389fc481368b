package rules

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/apprecord"
	"github.com/reckon-bench/reckon/reckon/history"
)

// armedWorld returns a world in the first round of the fault.
func armedWorld(t *testing.T, f apprecord.RequestFault, expected string) *world {
	c := expecting(t, "within 1s; inject c1 c2; "+expected)
	c.Traced = true
	c.IgnoredPrefixes = []string{"tmp/"}
	w := emptyWorld(c)
	w.fault = f
	w.tell(apprecord.Input{Kind: apprecord.RoundBegan, Fault: f})
	return w
}

// fail lets the request time out, and reports whether the tracker wanted that.
func (w *world) fail(host string, r apprecord.Request) bool {
	f := w.fault
	w.add(host, apprecord.Entry{Kind: apprecord.Requested, Request: r.Kind})
	instance := apprecord.Instance("app", host)
	if !w.ShouldInject(f, r) || w.SparesWrite(instance, r) {
		return false
	}
	w.tell(apprecord.Input{Kind: apprecord.RequestInjected, Fault: f, Instance: instance, Request: r, Timeout: 7 * time.Second})
	w.add(host, apprecord.Entry{Kind: apprecord.TimedOut, Injection: len(w.Injections)})
	return true
}

// beginSecondRound waits for the end of the first round, as a run does.
func (w *world) beginSecondRound() {
	for !w.IsSteady() {
		w.wait(1)
	}
	for _, kind := range []apprecord.InputKind{apprecord.PreloadBegan, apprecord.LoadBegan, apprecord.BaselineNoted, apprecord.RoundBegan} {
		w.tell(apprecord.Input{Kind: kind, Fault: w.fault})
	}
}

func (w *world) lock(host string, id int64, key string) {
	w.revision++
	w.register(host, id, key)
	w.add(host, apprecord.Entry{Kind: apprecord.Locked, Range: apprecord.Range{Key: key}, Lease: id, Revision: w.revision})
}

func TestEachKindFailsOnceInARound(t *testing.T) {
	w := armedWorld(t, apprecord.DropReplies, "sends delete old")
	put := func(host, key string) bool { return w.fail(host, request("put", apprecord.Range{Key: key})) }
	got := []bool{put("c1", "a/1"), put("c2", "a/2"), put("c2", "b/k"), put("c1", "tmp/a")}
	got = append(got, w.fail("c1", request("get", config)))
	w.beginSecondRound()
	got = append(got, put("c2", "a/3"))
	w.tell(apprecord.Input{Kind: apprecord.RoundEnded, Fault: apprecord.DropReplies})
	if got = append(got, put("c1", "c/k")); !slices.Equal(got, []bool{true, false, true, false, false, true, false}) {
		t.Errorf("injected: %v", got)
	}
	w.serve("c1", "put", apprecord.Range{Key: "c/k"})
	w.judge(t, apprecord.Orphans, nil)
	want := []apprecord.Coverage{
		{Label: "replies lost", Names: []string{"put a/*", "put b/k"}},
		{Label: "replies not lost", Names: []string{"delete old", "put c/k"}},
	}
	if got := apprecord.CoverageIn(w.events); !reflect.DeepEqual(got, want) {
		t.Errorf("%+v", got)
	}
}

func TestWriteAfterAFailedReadPassesInOneRound(t *testing.T) {
	for name, c := range map[string]struct {
		surveyed, requests string
		want               [2]string // for each round, x is a dropped request
	}{
		"a default":          {"get a", "c1 get a, c1 put a", [2]string{"x.", "xx"}},
		"a usual write":      {"put a", "c1 get a, c1 put a", [2]string{"xx", "x."}},
		"only the first":     {"get a", "c1 get a, c1 put a, c1 put a", [2]string{"x.x", "x.x"}},
		"a repeated read":    {"get a", "c1 get a, c1 get a, c1 put a", [2]string{"x.x", "x.x"}},
		"a probe's read":     {"get a; 1 regular get a; every 1s", "c1 get a, c1 get a, c1 put a", [2]string{"x..", "x.x"}},
		"another key":        {"get a", "c1 get a, c1 put b", [2]string{"xx", "xx"}},
		"another instance":   {"get a", "c1 get a, c2 put a", [2]string{"xx", "xx"}},
		"after a write":      {"get a", "c1 delete a, c1 put a", [2]string{"xx", "xx"}},
		"other work between": {"get a", "c1 get a, c1 get b, c1 put a", [2]string{"xx.", "xxx"}},
	} {
		w := armedWorld(t, apprecord.DropRequests, "sends "+c.surveyed)
		var got [2]string
		for round := range got {
			for text := range strings.SplitSeq(c.requests, ", ") {
				w.wait(1)
				fields := strings.Fields(text)
				if host, operation, key := fields[0], fields[1], (apprecord.Range{Key: fields[2]}); w.fail(host, request(operation, key)) {
					got[round] += "x"
				} else {
					got[round] += "."
					w.serve(host, operation, key)
				}
			}
			w.tell(apprecord.Input{Kind: apprecord.RoundBegan, Fault: apprecord.DropRequests})
		}
		if got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestSingleRoundSparesNoWrite(t *testing.T) {
	w := armedWorld(t, apprecord.DropRequests, "sends get a")
	w.Config.Expected = apprecord.Expectations{}
	w.wait(1)
	key := (apprecord.Range{Key: "a"})
	assert.True(t, w.fail("c1", request("get", key)), "got %d injections, want 2", len(w.Injections))
	assert.True(t, w.fail("c1", request("put", key)), "got %d injections, want 2", len(w.Injections))
}

func TestFailedProbeNamesTheLastRequestBeforeIt(t *testing.T) {
	for i, want := range []string{`"get a"`, `"get b"`, `"get c"`} {
		w := armedWorld(t, apprecord.DropRequests, "sends get a")
		for _, key := range []apprecord.Range{{Key: "a"}, {Key: "b"}, {Key: "c"}} {
			w.fail("c1", request("get", key))
			w.wait(2)
			w.serve("c1", "get", key)
		}
		w.fail("c1", apprecord.Request{Kind: "revoke lease"}) // never repeated, but too late to be the cause
		w.tell(apprecord.Input{Kind: apprecord.NotServing, Instance: "app on c1", From: w.Injections[i].At + time.Second})
		got := apprecord.ProblemsIn(w.events)
		if assert.Len(t, got, 1, "want one problem that names %s, and does not blame it", want) {
			if assert.Len(t, got[0].Evidence, 2, "want one problem that names %s, and does not blame it", want) {
				assert.True(t, strings.HasPrefix(got[0].Evidence[0].Text, want),
					"got %+v, want one problem that names %s, and does not blame it", got, want)
				assert.Empty(t, got[0].Remedy, "want one problem that names %s, and does not blame it", want)
				assert.Nil(t, got[0].Repeat, "want one problem that names %s, and does not blame it", want)
			}
		}
	}
}

func TestWritesAreRecorded(t *testing.T) {
	for operation, want := range map[string]bool{"get": false, "put": true, "delete": true} {
		w := startWorld(apprecord.Config{}, func(w *world) { w.serve("c1", operation, config) })
		w.judge(t, apprecord.Watches, nil)
		isWrite := func(e history.Event) bool { return e.Step == apprecord.WroteKeys }
		if got := slices.ContainsFunc(w.events, isWrite); got != want {
			t.Errorf("after a %s: got %v, want %v", operation, got, want)
		}
	}
}

func TestKindsOfARoundAreLimited(t *testing.T) {
	for only, want := range map[apprecord.RequestKind]int{"": 64, "get x/x/": 1} {
		w := armedWorld(t, apprecord.DropRequests, "sends get x")
		w.Config.OnlyKind = only
		for i := range 2 * 64 {
			w.fail("c1", request("get", apprecord.Range{Key: strings.Repeat("x/", i+1)}))
		}
		if got := len(w.ConfirmedKinds(apprecord.DropRequests)); got != want {
			t.Errorf("only %q: %d injections", only, got)
		}
	}
}

func TestFailureNamesItsRequest(t *testing.T) {
	key := apprecord.Range{Key: "svc/1"}
	register := func(w *world) { w.register("c1", 1, key.Key); w.serve("c1", "put", key) }
	watch := func(w *world) { w.serve("c1", "get", config); w.watch("c1", 1, config) }
	start := func(w *world) { register(w); watch(w) }
	for name, c := range map[string]struct {
		first, second func(*world)
		want          string
	}{
		"recovers":        {start, nil, ""},
		"recovers slowly": {func(w *world) { w.wait(25); start(w) }, nil, ""},
		"never registers": {watch, nil, "app on c1 did not register svc/* [--app-request=put svc/*]"},
		"never watches":   {register, nil, "app on c1 did not watch cfg/ [--app-request=get cfg/]"},
		"the revocation alone": {
			start, func(w *world) { w.revoke(1) }, "app on c1 did not re-register svc/* []",
		},
		"registering again": {start, func(w *world) {
			w.revoke(1)
			w.fail("c1", request("put", key))
			w.fail("c1", apprecord.Request{Kind: "revoke lease"})
		}, "app on c1 did not re-register svc/* [--app-request=put svc/*]"},
		"never ready": {func(w *world) {
			start(w)
			w.fail("c2", request("put", apprecord.Range{Key: "init"}))
			w.tell(apprecord.Input{Kind: apprecord.StartEnded, Failed: true})
		}, func(w *world) {
			w.tell(apprecord.Input{Kind: apprecord.NotServing, Instance: "app on c1"})
		}, "app on c1 did not serve [--app-request=put init]"},
	} {
		w := armedWorld(t, apprecord.DropRequests, "1 key svc/*; 1 watch cfg/; sends put svc/*")
		w.fail("c1", request("put", key))
		w.fail("c1", request("get", config))
		c.first(w)
		w.beginSecondRound()
		if c.second != nil {
			c.second(w)
		}
		goesOn := w.ShouldInject(apprecord.DropRequests, request("get", config))
		w.judge(t, apprecord.Registrations, nil)
		var got string
		for _, p := range apprecord.ProblemsIn(w.events) {
			got += fmt.Sprint(p, p.Repeat)
		}
		assert.Equal(t, c.want, got, name)
		assert.NotEqual(t, strings.HasPrefix(name, "never"), goesOn, name)
	}
}

func TestFailedStartNeverPasses(t *testing.T) {
	for when, want := range map[string]bool{"in time": false, "late": true, "never": false} {
		w := armedWorld(t, apprecord.DropRequests, "1 key svc/*")
		w.fail("c1", request("put", apprecord.Range{Key: "svc/1"}))
		if when == "in time" {
			w.register("c1", 1, "svc/1")
		}
		w.beginSecondRound()
		if when == "late" {
			w.register("c1", 1, "svc/1")
		}
		w.judge(t, apprecord.Registrations, nil)
		if slices.ContainsFunc(w.events, func(e history.Event) bool { return e.Step == apprecord.RecoveredLate }) != want {
			t.Errorf("it registers %s; want inconclusive: %v", when, want)
		}
	}
}

func TestOrphans(t *testing.T) {
	const key, worker = "lock/7", "1 regular put out; 1 regular put beat; every 2s"
	const leader, broken = worker + "; 1 key lock/*", "broken: c1 left behind the lock lock/"
	writes := func(keys ...string) func(*world) {
		return func(w *world) {
			for _, key := range keys {
				w.every(key, 2, func() { w.serve("c1", "put", apprecord.Range{Key: key}) })
			}
		}
	}
	take := request("put", apprecord.Range{Key: key})
	for name, c := range map[string]struct {
		expected string
		failed   apprecord.Request
		then     func(*world)
		want     string
	}{
		"a lost reply":            {worker, take, writes(), broken},
		"a failed release":        {worker, request("delete", apprecord.Range{Key: key}), writes(), broken},
		"a failed revocation":     {worker, apprecord.Request{Kind: "revoke lease", Lease: 7}, writes(), broken},
		"a failed look at it":     {worker, request("get", prefix("lock/")), writes(), broken},
		"a heartbeat goes on":     {worker, take, writes("beat"), broken},
		"the work goes on":        {worker, take, writes("beat", "out"), "kept"},
		"a leader that hangs":     {leader, take, writes(), broken},
		"a leader that does less": {leader, take, writes("beat"), "kept"},
		"an idle leader":          {"1 key lock/*", take, writes(), "not checked: it has no regular writes"},
		"another request":         {worker, request("put", apprecord.Range{Key: "out"}), writes("beat"), "kept"},
		"released":                {worker, take, func(w *world) { w.revoke(7) }, "not checked: its regular writes"},
		"taken again":             {worker, take, func(w *world) { w.lock("c1", 7, key) }, "not checked"},
		"left to expire": {
			worker, take, func(w *world) { clear(w.renewed); w.lease("c1", 7, key, time.Hour) }, "not checked",
		},
	} {
		w := armedWorld(t, apprecord.DropRequests, c.expected)
		w.lock("c1", 7, key)
		w.fail("c1", c.failed)
		c.then(w)
		w.beginSecondRound()
		if got := w.judge(t, apprecord.Orphans, nil); !strings.HasPrefix(got, c.want) {
			t.Errorf("%s: %s", name, got)
		}
	}
}

func TestChangeBeforeAWatchMustArrive(t *testing.T) {
	for name, c := range map[string]struct {
		then func(*world)
		want string
	}{
		"from the present": {func(*world) {}, "broken: c1 missed a change in cfg/; cfg/a changed"},
		"from its read":    {func(w *world) { w.notify("c1", "cfg/a") }, "kept"},
		"it reads again":   {func(w *world) { w.wait(20); w.read("c1", config, 0) }, "kept"},
	} {
		w := armedWorld(t, apprecord.WatchGap, "1 watch cfg/")
		w.read("c1", config, 0)
		w.put("cfg/a")
		w.tell(apprecord.Input{
			Kind: apprecord.RequestInjected, Fault: apprecord.WatchGap, Instance: "app on c1", Request: request("watch", config),
			Entry: apprecord.Entry{Range: apprecord.Range{Key: "cfg/a"}, Revision: w.revision},
		})
		w.watch("c1", 1, config)
		c.then(w)
		w.beginSecondRound()
		if got := w.judge(t, apprecord.Updates, nil); !strings.HasPrefix(got, c.want) {
			t.Errorf("%s: %s", name, got)
		}
	}
}

func TestGapKey(t *testing.T) {
	read := func(w *world) { w.read("c1", config, 0) }
	write := func(w *world) {
		w.add("c1", apprecord.Entry{Kind: apprecord.Wrote, Range: apprecord.Range{Key: "cfg/a"}})
	}
	for name, c := range map[string]struct {
		before func(*world)
		want   string
	}{
		"read":          {read, "cfg/a"},
		"never read":    {func(*world) {}, ""},
		"only names":    {func(w *world) { w.read("c1", config, apprecord.Values) }, ""},
		"read in part":  {func(w *world) { w.read("c1", apprecord.Range{Key: "cfg/b"}, 0) }, "cfg/b"},
		"a peer's":      {func(w *world) { read(w); w.register("c2", 2, "cfg/a") }, "cfg/a"},
		"its own":       {func(w *world) { read(w); w.register("c1", 2, "cfg/a") }, "cfg/b"},
		"a lock":        {func(w *world) { read(w); w.lock("c2", 2, "cfg/a") }, "cfg/b"},
		"a default":     {func(w *world) { read(w); write(w) }, "cfg/a"},
		"its own state": {func(w *world) { read(w); write(w); write(w) }, "cfg/b"},
	} {
		w := startWorld(apprecord.Config{}, c.before)
		w.put("cfg/b")
		w.wait(1)
		got, _ := w.GapKey("app on c1", request("watch", config), w.latest, func(string) bool { return false })
		if got != c.want {
			t.Errorf("%s: %q", name, got)
		}
	}
}

func FuzzRequestKindSurvivesText(f *testing.F) {
	f.Add("a b;%\n\xff/7")
	f.Add(strings.Repeat(" ", 300))
	f.Fuzz(func(t *testing.T, key string) {
		kind := apprecord.NewRequest("if absent", apprecord.Operation{Name: "put", Keys: apprecord.Range{Key: key}}).Kind
		want := apprecord.Expectations{Hosts: []string{"c1"}, Requests: []apprecord.RequestKind{kind}}
		want.Routines = []apprecord.Routine{{Instances: 1, Kind: kind, PerMinute: 3}}
		if got := expecting(t, want.String()).Expected; !reflect.DeepEqual(got, want) {
			t.Errorf("%v became %v", want, got)
		}
	})
}

func TestRestartWaitsOnlyForOwnLocks(t *testing.T) {
	w := startWorld(apprecord.Config{}, func(w *world) {
		w.lock("c1", 7, "leader")
		w.register("c2", 8, "svc/2")
		w.lock("c3", 9, "daily")
		w.lease("c3", 9, "daily", 24*time.Hour)
	})
	w.wait(1)
	for host, want := range map[string]time.Duration{"c1": 20 * time.Second, "c2": 0, "c3": 0} {
		if got := w.LongestLockTTL(apprecord.Instance("app", host)); got != want {
			t.Errorf("%s: %v, want %v", host, got, want)
		}
	}
}
