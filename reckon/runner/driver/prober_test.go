package driver

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/runner/clusterstate"
)

// since is a clock that counts from its making.
type since struct{ t time.Time }

func (s since) Now() time.Duration { return time.Since(s.t) }

// liars is a store whose members all report that they know a leader. Those that are deaf answer no
// client, and those that are full acknowledge no write.
type liars struct {
	reckon.System
	deaf, full func(member string) bool
	made, open *atomic.Int32 // counts of clients; may be nil
	durable    bool          // its clients are; they end after 10 s
	timeout    time.Duration // of its probes; 0: two seconds
}

func (liars) Status(context.Context, reckon.Member, reckon.Dial) (reckon.Status, error) {
	return reckon.Status{Ready: true, Term: 2}, nil
}

func (l liars) Dial(_ context.Context, members []reckon.Member, _ reckon.Dial) (reckon.Client, error) {
	if len(members) != 1 {
		return nil, fmt.Errorf("a client of %d members", len(members))
	}
	if l.made != nil {
		l.made.Add(1)
		l.open.Add(1)
	}
	c := &oneMember{l, members[0].Name, time.Now()}
	if l.durable {
		return durable{c}, nil
	}
	return c, nil
}

type oneMember struct {
	store  liars
	member string
	made   time.Time
}

type durable struct{ *oneMember }

var _ reckon.DurableClient = (*durable)(nil)

func (d durable) Ended() bool { return time.Since(d.made) > 10*time.Second }

func (m *oneMember) Do(ctx context.Context, op reckon.Op) reckon.Op {
	if m.store.deaf != nil && m.store.deaf(m.member) {
		<-ctx.Done()
		op.Outcome, op.Error = history.Failed, ctx.Err().Error()
		return op
	}
	time.Sleep(time.Millisecond)
	op.Outcome = history.OK
	if op.Kind == history.Write && m.store.full != nil && m.store.full(m.member) {
		op.Outcome = history.Unknown
		op.Error = "no space"
	}
	return op
}

func (m *oneMember) Close() error {
	if m.store.open != nil {
		m.store.open.Add(-1)
	}
	return nil
}

// bench is a prober of a store and the monitor that it reports to, as in a run.
type bench struct {
	*serveProber
	clock   since
	monitor *clusterstate.Monitor
	stop    func()

	mu     sync.Mutex
	ops    []reckon.Op
	events []history.Event
}

func newBench(t *testing.T, store liars, members ...string) *bench {
	monitor := clusterstate.NewMonitor(reckon.SystemInfoOf(store).Serving, time.Second)
	b := &bench{clock: since{time.Now()}, monitor: monitor}
	c := proberConfig{
		Client: "c1", Clients: 1, Clock: b.clock, ElectionTimeout: time.Second, Answer: b.answered,
		Timeout: cmp.Or(store.timeout, 2*time.Second),
		Dial: func(ctx context.Context, m reckon.Member) (reckon.Client, error) {
			return store.Dial(ctx, []reckon.Member{m}, nil)
		},
		Record: func(op reckon.Op) {
			b.mu.Lock()
			defer b.mu.Unlock()
			b.ops = append(b.ops, op)
		},
	}
	for _, m := range members {
		b.monitor.Add(m)
		b.monitor.Ran(m)
		c.Members = append(c.Members, reckon.Member{Name: m})
	}
	b.serveProber = newProber(c)
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan struct{})
	go func() {
		defer close(done)
		b.Run(ctx)
	}()
	b.stop = func() { cancel(); <-done }
	return b
}

func (b *bench) answered(a clusterstate.Answer) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.events = append(b.events, b.monitor.Answered(a)...)
}

// settled returns why the members have not settled that all report a leader, n1; nil where they
// have.
func (b *bench) settled(asked time.Duration) error {
	now := b.clock.Now()
	for _, m := range b.Members {
		st, _ := liars{}.Status(context.Background(), m, nil)
		st.Leader = m.Name == "n1"
		b.monitor.RecordStatus(now, m.Name, st, nil)
	}
	_, _, why := b.monitor.Evaluate(func(v clusterstate.View) error { return v.Settled(now, asked) })
	return why
}

// A member that believes in a leader and answers no client does not serve, nor does one that
// answers reads and acknowledges no write; and it does from when it is answered again.
func TestAMemberThatBelievesAndDoesNotServe(t *testing.T) {
	for _, c := range []struct {
		name  string
		store func(broken func(string) bool) liars
		want  string
	}{
		{"deaf", func(b func(string) bool) liars { return liars{deaf: b} }, "n2 does not serve: a read through it alone is not answered"},
		{"full", func(b func(string) bool) liars { return liars{full: b} }, "n2 does not serve: a write through it alone is not acknowledged"},
	} {
		synctest.Test(t, func(t *testing.T) {
			start := time.Now()
			const healed = 20 * time.Second
			b := newBench(t, c.store(func(m string) bool { return m == "n2" && time.Since(start) < healed }), "n1", "n2")
			time.Sleep(5 * time.Second)
			_ = b.settled(0) // n1 leads from here on
			asked := b.clock.Now()
			b.Settle()
			time.Sleep(10 * time.Second)
			why := b.settled(asked)
			assert.EqualError(t, why, c.want, c.name)
			time.Sleep(10 * time.Second)
			if why := b.settled(asked); why != nil {
				t.Errorf("%s, healed: %v", c.name, why)
			}
			at := b.monitor.Steady()
			assert.GreaterOrEqual(t, at, healed, "%s: it settled at %v, and was healed at %v", c.name, at, healed)
			assert.LessOrEqual(t, at, healed+plan.ProbeInterval+10*time.Millisecond,
				"%s: it settled at %v, and was healed at %v", c.name, at, healed)
			b.stop()
		})
	}
}

// What the prober does is on record as no load, by processes that are no client's own, of which
// none does two things at once or goes on after what has no outcome; and it is at most two a
// second.
func TestProbesOnRecord(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := newBench(t, liars{deaf: func(m string) bool { return m == "n2" }, full: func(m string) bool { return m == "n3" }}, "n1", "n2", "n3")
		time.Sleep(20 * time.Second)
		b.stop()
		count := map[string]int{}
		last := map[int]reckon.Op{}
		slices.SortStableFunc(b.ops, func(a, b reckon.Op) int { return int(a.Call - b.Call) })
		for _, op := range b.ops {
			count[op.Via]++
			require.Equal(t, history.Probing, op.Stage, "recorded %+v", op)
			require.Equal(t, history.ServingKey, op.Key, "recorded %+v", op)
			require.Equal(t, "c1", op.Client, "recorded %+v", op)
			require.Equal(t, history.Read, op.Kind, "recorded %+v", op)
			require.GreaterOrEqual(t, op.Process, history.ProbeProcess, "recorded %+v", op)
			if before, any := last[op.Process]; any {
				require.GreaterOrEqual(t, op.Call, before.Return, "one process")
				require.NotEqual(t, history.Unknown, before.Outcome, "one process")
			}
			last[op.Process] = op
		}
		for _, m := range []string{"n1", "n2", "n3"} {
			n := count[m]
			assert.GreaterOrEqual(t, n, 30, "%d reads through %s in 20 s", n, m)
			assert.LessOrEqual(t, n, 40, "%d reads through %s in 20 s", n, m)
		}
	})
}

// Where operations of the load go through a member, nobody else asks it until they have not for an
// election timeout.
func TestNobodyAsksWhatTheLoadTells(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := newBench(t, liars{}, "n1")
		for range 100 { // for 10 s
			time.Sleep(100 * time.Millisecond)
			now := b.clock.Now()
			b.Saw(reckon.Op{Via: "n1", Outcome: history.OK, Call: now - 1, Return: now})
		}
		b.mu.Lock()
		n := len(b.ops)
		b.mu.Unlock()
		if n > 1 { // before the first of the load had ended
			t.Errorf("asked %d times beside the load", n)
		}
		last := b.clock.Now()
		time.Sleep(2 * time.Second)
		b.stop()
		n = len(b.ops)
		if assert.NotZero(t, n, "asked nothing once the load had ceased") {
			assert.GreaterOrEqual(t, b.ops[n-1].Call, last+time.Second, "asked nothing once the load had ceased")
		}
		for _, op := range b.ops {
			if op.Call > time.Second && op.Call < last+time.Second {
				t.Errorf("asked at %v, and the load ceased at %v", op.Call, last)
			}
		}
	})
}

func TestKeepAlivesDoNotReplaceProbes(t *testing.T) {
	var answers int
	p := newProber(proberConfig{Answer: func(clusterstate.Answer) { answers++ }})
	p.Saw(reckon.Op{Via: "n1", Kind: history.Write, Verb: history.KeepAlive, Outcome: history.OK, Return: 1})
	_, busy := p.lastLoadOp["n1"]
	assert.False(t, busy, "after a keep-alive")
	assert.LessOrEqual(t, answers, 0, "after a keep-alive")
}

// Of the load what is new is passed on at once, and the same again only now and then; what was sent
// before others that have been answered says nothing when it is given up.
func TestWhatIsPassedOn(t *testing.T) {
	var got []string
	p := newProber(proberConfig{Answer: func(a clusterstate.Answer) {
		got = append(got, fmt.Sprintf("%s %s %v %d", a.Node, a.Kind, a.OK, a.Return.Milliseconds()))
	}})
	saw := func(kind history.Kind, o history.Outcome, call, end time.Duration) {
		p.Saw(reckon.Op{Via: "n1", Kind: kind, Outcome: o, Call: call * time.Millisecond, Return: end * time.Millisecond})
	}
	for ms := time.Duration(0); ms < 600; ms += 10 {
		saw(history.Read, history.OK, ms, ms+1)
	}
	saw(history.Write, history.OK, 600, 601)
	saw(history.Read, history.Failed, 300, 700)
	saw(history.Read, history.Failed, 650, 701)
	saw(history.Read, history.Failed, 651, 702)
	p.Saw(reckon.Op{Via: "n1", Serializable: true, Outcome: history.OK, Call: 702 * time.Millisecond, Return: 703 * time.Millisecond})
	saw(history.Read, history.OK, 703, 704)
	p.Saw(reckon.Op{Outcome: history.Failed, Error: "never sent"})
	want := "[n1 read true 1 n1 read true 251 n1 read true 501 n1 write true 601 n1 read false 701 n1 read true 704]"
	if fmt.Sprint(got) != want {
		t.Errorf("passed on %v, want %s", got, want)
	}
}

// A member for which no client can be made is not answered.
func TestAMemberThatCannotBeDialled(t *testing.T) {
	p := newProber(proberConfig{Clock: since{time.Now()}, Timeout: time.Second,
		Record: func(op reckon.Op) {
			assert.Equal(t, history.Failed, op.Outcome)
			assert.Equal(t, "never sent: no such host", op.Error)
		},
		Answer: func(a clusterstate.Answer) {
			assert.False(t, a.OK)
			assert.Equal(t, "n1", a.Node)
		}})
	p.probeMember(t.Context(), reckon.Member{Name: "n1"}, true, &clientPool{dial: func(context.Context) (reckon.Client, error) { return nil, errors.New("no such host") }})
}

// A client that is answered serves for the next request, and one that is not is replaced, so that
// no connection's back-off delays the next answer; a durable one is replaced when it has ended. In
// the end all are closed.
func TestHowManyClientsAreMade(t *testing.T) {
	for _, c := range []struct {
		name          string
		deaf, durable bool
		least, most   int32
	}{
		{"healthy", false, false, 1, 1},
		{"deaf", true, false, 35, 45},
		{"healthy, durable", false, true, 2, 2},
		{"deaf, durable", true, true, 2, 2},
	} {
		synctest.Test(t, func(t *testing.T) {
			var made, open atomic.Int32
			b := newBench(t, liars{made: &made, open: &open, deaf: func(string) bool { return c.deaf }, durable: c.durable}, "n1")
			b.Settle()
			time.Sleep(20 * time.Second)
			b.stop()
			n := made.Load()
			assert.GreaterOrEqual(t, n, c.least, c.name)
			assert.LessOrEqual(t, n, c.most, c.name)
			if n := open.Load(); n != 0 {
				t.Errorf("%s: %d clients were left open", c.name, n)
			}
		})
	}
}

// Every member is asked from exactly one client host, the nearest where there is one.
func TestResponsible(t *testing.T) {
	members := []reckon.Member{{Name: "n1"}, {Name: "n2"}, {Name: "n3"}, {Name: "n4"}}
	for _, c := range []struct {
		s    reckon.Setting
		want []string // by client
	}{
		{reckon.Setting{Clients: []string{"c1"}, Nearest: map[string]string{"c1": "n3"}}, []string{"n1 n2 n3 n4 "}},
		{reckon.Setting{Clients: []string{"c1", "c2"}, Nearest: map[string]string{"c1": "n3", "c2": "n3"}}, []string{"n1 n3 ", "n2 n4 "}},
		{reckon.Setting{Clients: []string{"c1", "c2", "c3"}, Nearest: map[string]string{"c1": "n4", "c2": "n1", "c3": "n2"}}, []string{"n4 ", "n1 ", "n2 n3 "}},
	} {
		for client, want := range c.want {
			got := ""
			for _, m := range probesMember(c.s, members, client) {
				got += m.Name + " "
			}
			if got != want {
				t.Errorf("client %d of %v asks %q, want %q", client, c.s.Clients, got, want)
			}
		}
	}
}

func TestLongTimeoutDoesNotDelayTheNewsOfAReturn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const healed = 7 * time.Second
		start := time.Now()
		isDeaf := func(string) bool { return time.Since(start) < healed }
		b := newBench(t, liars{timeout: time.Minute, deaf: isDeaf}, "n1")
		time.Sleep(healed + plan.ProbeInterval)
		b.stop()
		if assert.NotEmpty(t, b.ops, "one interval after the return") {
			assert.Equal(t, history.OK, b.ops[0].Outcome, "one interval after the return")
		}
	})
}
