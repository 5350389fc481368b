package rules

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/apprecord"
)

// session gives the instance a renewed lease without a key.
func (w *world) session(host string, id int64, ttl time.Duration) {
	w.leases[id] = apprecord.Lease{ID: id, TTL: ttl, Remaining: ttl}
	w.renewed[id] = host
	w.add(host, apprecord.Entry{Kind: apprecord.LeaseUsed, Lease: id, TTL: int64(ttl.Seconds())})
}

func (w *world) refuse(host string, id int64, key string) {
	w.add(host, apprecord.Entry{Kind: apprecord.Refused, Refusal: "requested lease not found", OfLease: true, Lease: id, Range: apprecord.Range{Key: key}})
}

func TestLeases(t *testing.T) {
	worker := func(w *world) { shortLocks(w); w.session("c2", 20, time.Minute) }
	tries := func(period int) func(*world) {
		return func(w *world) { w.revoke(20); w.every("try", period, func() { w.refuse("c2", 20, "lock/b") }) }
	}
	at := func(when int64, do func(*world)) func(*world, int64) {
		return func(w *world, second int64) {
			if second == when {
				do(w)
			}
		}
	}
	replace := func(w *world) { delete(w.loops, "try"); w.session("c2", 21, time.Minute) }
	const broken = "broken: c2 kept using an expired lease; etcd has refused"
	testRule(t, apprecord.Leases, inScenariosOnly(map[string]ruleCase{
		"undisturbed":             {before: worker, want: "kept"},
		"keeps trying":            {before: worker, fault: tries(2), want: broken},
		"keeps trying slowly":     {before: worker, fault: tries(12), want: broken},
		"reconnects late":         {before: worker, fault: func(w *world) { w.revoke(20) }, settled: at(15, tries(1)), want: broken},
		"replaces it at once":     {before: worker, fault: tries(1), settled: at(0, replace), want: "kept"},
		"notices at its renewal":  {before: worker, fault: tries(1), settled: at(20, replace), want: "kept"},
		"exits":                   {before: worker, fault: tries(1), settled: at(15, func(w *world) { delete(w.loops, "try"); w.exit("c2") }), want: "kept"},
		"goes quiet":              {before: worker, fault: func(w *world) { w.revoke(20) }, want: "not checked: an instance neither"},
		"its keys are ignored":    {before: worker, fault: tries(1), ignored: []string{"lock/b"}, want: "not checked"},
		"replaces only one lease": {before: worker, fault: func(w *world) { tries(2)(w); w.session("c2", 21, time.Minute) }, want: broken},
		"is also unregistered":    {before: worker, fault: func(w *world) { tries(2)(w); revoked(w) }, want: "no finding"},
		"beyond the limit": {
			before: func(w *world) { w.session("c2", 20, time.Hour) }, fault: tries(1),
			want: "not checked: it has a lease of more than 120 s",
		},
	}))
}

func TestSurveyFindsRenewedLeases(t *testing.T) {
	for name, c := range map[string]struct {
		start func(*world)
		want  time.Duration // the registration has 20 s
	}{
		"a session":   {func(w *world) { w.session("c2", 20, time.Minute) }, time.Minute},
		"not renewed": {func(w *world) { w.session("c2", 20, time.Hour); delete(w.renewed, 20) }, 20 * time.Second},
		"of a process that has exited": {
			func(w *world) { w.session("c2", 20, time.Hour); w.wait(5); w.exit("c2") }, 20 * time.Second,
		},
	} {
		x := startWorld(apprecord.Config{Mode: apprecord.Survey}, c.start).beginLoad().kept()
		var parsed apprecord.Expectations
		err := parsed.UnmarshalText([]byte(x.String()))
		assert.NoError(t, err, "%s: %s", name, x)
		assert.Equal(t, c.want, parsed.LeaseTTL, "%s: %s", name, x)
	}
}

func TestDroppedReadAfterAnEventMustBeRepeated(t *testing.T) {
	key := apprecord.Range{Key: "cfg/a"}
	reload := func(w *world) {
		w.add("c1", apprecord.Entry{Kind: apprecord.Read, Range: key, Revision: w.revision, Request: request("get", key).Kind})
	}
	for name, c := range map[string]struct {
		skipsFirst, countsOnly bool
		delay                  int // seconds from each event to its read
		then                   func(*world)
		want                   string
	}{
		"ignores the error":         {want: "broken: c1 missed a change in cfg/"},
		"ignores it after a delay":  {delay: 2, want: "broken"},
		"reads again":               {then: reload, want: "kept"},
		"gets the event again":      {then: func(w *world) { w.notify("c1", key.Key) }, want: "kept"},
		"read only once, by chance": {skipsFirst: true, want: "kept"},
		"checks its health":         {countsOnly: true, want: "kept"},
		"reads much later":          {delay: 6, want: "kept"},
	} {
		w := newScenario(apprecord.Config{}, reload)
		change := func() { w.put(key.Key); w.notify("c1", key.Key); w.wait(c.delay) }
		w.wait(5)
		change()
		if !c.skipsFirst {
			reload(w)
		}
		w.wait(5)
		w.fault = apprecord.DropRequests
		w.tell(apprecord.Input{Kind: apprecord.RoundBegan, Fault: w.fault})
		change()
		read := request("get", key)
		read.ReadsValues = !c.countsOnly
		w.fail("c1", read)
		w.wait(2)
		if c.then != nil {
			c.then(w)
		}
		if got := w.judge(t, apprecord.Updates, nil); !strings.HasPrefix(got, c.want) {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
