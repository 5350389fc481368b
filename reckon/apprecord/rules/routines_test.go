package rules

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/apprecord"
)

func request(operation string, keys apprecord.Range) apprecord.Request {
	return apprecord.NewRequest("", apprecord.Operation{Name: operation, Keys: keys})
}

func (w *world) serve(host, operation string, keys apprecord.Range) {
	w.add(host, apprecord.Entry{Kind: apprecord.Served, Range: keys, Request: request(operation, keys).Kind})
}

// every runs the loop of that name now, and then with that period in seconds, until it is deleted from w.loops.
func (w *world) every(name string, period int, do func()) {
	second := 0
	do()
	w.loops[name] = func() {
		if second++; second%period == 0 {
			do()
		}
	}
}

func (w *world) poll(host, directory string, period int) {
	w.every(host, period, func() { w.serve(host, "get", prefix(directory)) })
}

func TestSurveyFindsRegularRequests(t *testing.T) {
	writes := func(w *world) { w.every("work", 5, func() { w.serve("c1", "put", apprecord.Range{Key: "out"}) }) }
	lockOnce := func(w *world) { w.lock("c1", 7, "lock/7"); delete(w.leases, 7) }
	for name, c := range map[string]struct {
		start func(*world)
		want  string
	}{
		"a poller":      {func(w *world) { w.poll("c1", "cfg/", 2) }, "; 1 regular get cfg/; every 2s"},
		"a slow poller": {func(w *world) { w.poll("c1", "cfg/", 30) }, "; 1 regular get cfg/; every 30s"},
		"too slow":      {func(w *world) { w.poll("c1", "cfg/", 40) }, ""},
		"two pollers": {
			func(w *world) { w.poll("c1", "v1/cfg/", 2); w.poll("c2", "v1/cfg/", 3) },
			"; 2 regular get v1/cfg/; every 3s",
		},
		"a poll beside new keys": {func(w *world) {
			w.poll("c1", "cfg/a/", 2)
			w.every("", 1, func() { w.serve("c1", "get", apprecord.Range{Key: fmt.Sprint("cfg/job/", w.now)}) })
		}, "; 1 regular get cfg/a/; 1 regular get cfg/job/*; every 2s"},
		"shards": {func(w *world) { w.poll("c1", "s/1/", 2); w.poll("c2", "s/2/", 2) }, "; 1 regular get s/*/; every 2s"},
		"new keys each time": {func(w *world) {
			w.every("", 1, func() { w.serve("c1", "get", apprecord.Range{Key: fmt.Sprint("job/", w.now)}) })
		}, "; 1 regular get job/*; every 1s"},
		"until it is ready":  {func(w *world) { w.poll("c1", "cfg/", 1); w.wait(20); clear(w.loops) }, ""},
		"an ignored prefix":  {func(w *world) { w.poll("c1", "tmp/", 2) }, ""},
		"waiting for a lock": {func(w *world) { lockOnce(w); w.poll("c2", "lock/", 2) }, ""},
		"writes":             {writes, "; 1 regular 13/min put out; every 5s"},
	} {
		w := emptyWorld(apprecord.Config{Traced: true, Mode: apprecord.Survey, IgnoredPrefixes: []string{"tmp/"}})
		c.start(w)
		got := w.beginLoad().keptText()
		assert.Equal(t, "within 0s"+c.want, got, name)
		assert.Equal(t, expecting(t, got).Expected.String(), got, name)
	}
}

func TestPolls(t *testing.T) {
	stop := func(host string) func(*world) { return func(w *world) { delete(w.loops, host) } }
	one := func(w *world) { w.poll("c1", "flags/", 2) }
	two := func(w *world) { one(w); w.poll("c2", "flags/", 2) }
	resumeAt := func(at int64) func(*world, int64) {
		return func(w *world, second int64) {
			if second == at {
				one(w)
			}
		}
	}
	cases := map[string]ruleCase{
		"no poller":        {want: "no finding"},
		"goes on":          {before: one, want: "kept"},
		"stops":            {before: one, fault: stop("c1"), want: "broken: c1 stopped polling flags/"},
		"one of two stops": {before: two, fault: stop("c2"), want: "broken: c2 stopped"},
		"resumes late":     {before: one, fault: stop("c1"), settled: resumeAt(28), want: "kept"},
		"resumes too late": {before: one, fault: stop("c1"), settled: resumeAt(32), want: "broken"},
		"polls other keys": {before: one, fault: func(w *world) { w.poll("c1", "health/", 1) }, want: "broken"},
		"the leader changes": {
			before: one, fault: func(w *world) { clear(w.loops); w.poll("c2", "flags/", 2) }, want: "kept",
		},
		"another has read once": {
			before: func(w *world) { w.serve("c1", "get", prefix("flags/")); w.poll("c2", "flags/", 2) },
			fault:  stop("c2"), want: "broken: c2 stopped",
		},
	}
	testRule(t, apprecord.Polls, inScenariosOnly(cases))
}

func TestPollerGetsOnePeriod(t *testing.T) {
	w := emptyWorld(expecting(t, "within 0s; 1 regular get cfg/; every 30s"))
	w.Config.Recovery = 2 * time.Second
	w.poll("c1", "cfg/", 30)
	if got := w.beginLoad().judge(t, apprecord.Polls, nil); got != "kept: " {
		t.Error(got)
	}
}

func TestControlExcusesAPollThatEnds(t *testing.T) {
	w := newScenario(apprecord.Config{}, func(w *world) { w.poll("c1", "flags/", 2); w.poll("c2", "setup/", 2) })
	delete(w.loops, "c2")
	w.wait(15)
	kept := w.keptText()
	want := "the regular get setup/"
	if !strings.HasSuffix(kept, "cfg/; 1 regular get flags/; every 2s") || w.givenUp() != want {
		t.Errorf("kept %s, and gave up %q", kept, w.givenUp())
	}
}
