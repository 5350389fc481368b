package outage

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/history"
)

// pinnedLoad has three clients of one region, each with its own member. c1 sends two thirds of the operations, and
// loses those from 10 to 12 s. change may adjust any operation. Then c1's operations are dealt to that many clients.
func pinnedLoad(c Config, clients int, change func(i int, o *history.Op)) Parts {
	c.Regions = map[string]string{"c1": "a", "c2": "a", "c3": "a"}
	for i := range clients {
		c.Regions[fmt.Sprint("c", 10+i)] = "a"
	}
	load := NewLoad(c)
	for i := range 3000 {
		host := []int{1, 1, 2, 1, 1, 3}[i%6]
		due := time.Duration(i) * 10 * ms
		o := history.Op{
			Stage: history.Load, Client: fmt.Sprint("c", host), Via: fmt.Sprint("n", host),
			Kind: history.Kind(i / 6 % 2),
			Due:  due, Call: due, Return: due + 5*ms, Outcome: history.OK,
		}
		if host == 1 && between(&o, 10, 12) {
			o.Outcome = history.Unknown
		}
		change(i, &o)
		if host == 1 {
			o.Client = fmt.Sprint("c", 10+i%clients)
		}
		load.Add(&o)
	}
	return load.Parts(Window{Fault: 10 * time.Second, End: 30 * time.Second})
}

func TestClientsHaveNoOutageTogetherWhileMostMembersAnswer(t *testing.T) {
	const writeOfC2 = 1100 // at 11 s
	unchanged := func(int, *history.Op) {}
	for name, tc := range map[string]struct {
		config Config
		change func(int, *history.Op)
		want   bool // an outage of all writes
	}{
		"one member fails": {Config{}, unchanged, false},
		"local reads":      {Config{LocalReads: true}, unchanged, false},
		"a closed loop":    {Config{Closed: true}, unchanged, true},
		"another client loses a write": {Config{}, func(i int, o *history.Op) {
			if i == writeOfC2 {
				o.Outcome = history.Unknown
			}
		}, true},
		"another client waits": {Config{}, func(i int, o *history.Op) {
			if i == writeOfC2 {
				o.Return += minOutage
			}
		}, true},
		"another client reaches no member": {Config{}, func(_ int, o *history.Op) {
			if o.Client == "c2" && between(o, 9, 13) {
				o.Via = ""
				o.Outcome = history.Failed
			}
		}, true},
		"only two members are in use": {
			Config{}, sendToN1If(func(_ int, o *history.Op) bool { return o.Via == "n2" }), true,
		},
		"another member gets no writes": {Config{}, func(_ int, o *history.Op) {
			if o.Client == "c2" {
				o.Kind = history.Read
			}
		}, true},
		"the prober finds another member down": {Config{}, func(_ int, o *history.Op) {
			if o.Client == "c2" && between(o, 10, 12) {
				o.Stage = history.Probing
				o.Outcome = history.Unknown
			}
		}, true},
	} {
		p := pinnedLoad(tc.config, 29, tc.change) // each of them sends too little for an outage of its own
		for _, group := range []Part{p.All, p.Regions[0]} {
			got := len(group.Writes.Outages) > 0
			assert.Equal(t, tc.want, got, "%s: %v", name, group.Writes.Outages)
			assert.False(t, !tc.want && len(group.Outages) > 0,
				"%s: got the outages %v and of writes %v, want any: %t", name, group.Outages, group.Writes.Outages, tc.want)
		}
	}
}

func TestAServedClientEndsTheOutageOfAll(t *testing.T) {
	fail := func(client string, from, to int) func(int, *history.Op) {
		return func(_ int, o *history.Op) {
			if (o.Client == client || o.Client == "c2") && between(o, from, to) {
				o.Outcome = history.Unknown
			}
		}
	}
	for name, tc := range map[string]struct {
		change func(int, *history.Op)
		want   time.Duration // the outage of all
	}{
		"one client is down":          {func(int, *history.Op) {}, 0},
		"two clients are down":        {fail("c2", 10, 12), 0},
		"all clients are down":        {fail("c3", 10, 12), 2 * time.Second},
		"two clients recover earlier": {fail("c3", 10, 11), time.Second},
		"a third fails throughout": {func(i int, o *history.Op) {
			fail("c2", 10, 12)(i, o)
			if o.Client == "c3" && between(o, 10, 12) && i%18 == 5 {
				o.Outcome = history.Unknown
			}
		}, 2 * time.Second},
	} {
		p := pinnedLoad(Config{}, 1, tc.change)
		var got time.Duration
		for _, s := range p.All.Outages {
			got += s.Length()
		}
		if (got - tc.want).Abs() > tc.want/3 {
			t.Errorf("%s: got the outages %v of all, want about %v", name, p.All.Outages, tc.want)
		}
		if busiest := p.Clients[len(p.Clients)-1]; len(busiest.Outages) != 1 {
			t.Errorf("%s: got the outages %v of %s, want one", name, busiest.Outages, busiest.Name)
		}
	}
}

// One operation is due each second, so that an outage would have to last 10 s.
func TestGapsWithTooFewOperationsAreUnclear(t *testing.T) {
	for name, tc := range map[string]struct {
		count           int
		outcome         history.Outcome
		took, explained time.Duration
		want            bool
	}{
		"a short wait":           {1, history.OK, 499 * ms, 0, false},
		"a long wait":            {1, history.OK, 500 * ms, 0, true},
		"a wait for the links":   {1, history.OK, 700 * ms, time.Second, false},
		"one refusal":            {1, history.Failed, ms, 0, false},
		"two refusals":           {2, history.Failed, ms, 0, true},
		"a timeout":              {1, history.Unknown, 5 * time.Second, 0, true},
		"enough for a certainty": {12, history.Failed, ms, 0, false},
	} {
		transit := func(string, time.Duration, time.Duration) time.Duration { return tc.explained }
		load := NewLoad(Config{Transit: transit})
		for i := range 30 {
			due := time.Duration(i) * time.Second
			o := history.Op{
				Stage: history.Load, Client: "c1", Due: due, Call: due, Return: due + ms, Outcome: history.OK,
			}
			if between(&o, 10, 10+tc.count) {
				o.Outcome = tc.outcome
				o.Return = due + tc.took
			}
			load.Add(&o)
		}
		unclear := load.Parts(Window{Fault: 10 * time.Second, End: 30 * time.Second}).All.Unclear
		if got := len(unclear) > 0; got != tc.want {
			t.Errorf("%s: got the unclear gaps %v, want any: %t", name, unclear, tc.want)
		}
	}
}
