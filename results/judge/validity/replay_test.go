package validity

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/admin"
	"github.com/reckon-bench/reckon/reckon/apprecord"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/plan"
)

// n1 leads, n3 from 11.5 s, and n2 from 13 s. Fault 0 kills n2 from 12 to 14 s, and fault 1 pauses it from 11.75 s.
func modelRun() *validator {
	x := killedRun()
	x.Injections = append(x.Injections, plan.Injection{Index: 1})
	x.add(5, history.NewLeads("n1", 2))
	x.add(11.5, history.NewLeads("n3", 3))
	x.add(13, history.NewLeads("n2", 4))
	x.add(11.75, history.NewHeld(1, "n2", history.Paused))
	x.add(15, history.NewReleased(1, "n2", history.Paused))
	return x.validator()
}

func TestViewsThatAnInjectionMayHaveHad(t *testing.T) {
	r := modelRun()
	want := []clusterView{{"n3", sec(12), false}, {"n3", sec(11.5), false}, {"n3", sec(11.75), false}}
	if got := r.candidateViews(r.plan.Injections[0]); !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
	r.faults[0].triggered = eventList{eventAt(11.5, history.NewTriggered(0, "", ""))}
	if got, want := r.candidateViews(r.plan.Injections[0]), (clusterView{"n1", sec(11), false}); !slices.Contains(got,
		want) {
		t.Errorf("after a trigger: got %v, want them to include %v", got, want)
	}
}

func TestModelShowsWhatOtherFaultsHold(t *testing.T) {
	for _, tc := range []struct {
		fault int
		node  string
		at    float64
		want  reckon.State
	}{
		{0, "n2", 11, reckon.Running}, {0, "n2", 12, reckon.Paused}, {0, "n2", 14, reckon.Paused},
		{0, "n2", 15, reckon.Running},
		{1, "n2", 11.75, reckon.Running}, {1, "n2", 12, reckon.Dead}, {1, "n2", 14, reckon.Running},
		{1, "n1", 16, reckon.Running},
	} {
		m := &model{checker: &modelRun().injectionChecker, current: tc.fault, view: clusterView{statesAt: sec(tc.at)}}
		if got := m.Instance(tc.node).State(); got != tc.want {
			t.Errorf("%+v: got %v, want %v", tc, got, tc.want)
		}
	}
}

func TestModelRecordsCuts(t *testing.T) {
	toN3 := []link.Path{{From: "n1", To: "n3"}, {From: "n3", To: "n2"}}
	for _, tc := range []struct {
		mode             reckon.CutMode
		paths            int
		active, linkDown bool
	}{{reckon.Drop, 2, false, false}, {reckon.LinkDown, 8, true, true}} {
		m := &model{checker: &modelRun().injectionChecker, overlay: link.Matrix{}}
		_, err := m.Cut(t.Context(), toN3, tc.mode)
		require.NoError(t, err)
		rightPaths := len(m.overlay) == tc.paths && m.overlay[toN3[1]].Cut
		assert.True(t, rightPaths, "%+v", tc)
		assert.Equal(t, tc.active, m.activeCut, "%+v", tc)
		assert.Equal(t, tc.linkDown, m.linkDown, "%+v", tc)
	}
}

func TestModelRemembersAChangedMembership(t *testing.T) {
	m := &model{checker: &modelRun().injectionChecker}
	_, err := m.Administer(t.Context(), m.Instance("n1"), admin.Replace)
	if assert.NoError(t, err) {
		assert.True(t, m.membershipChanged)
	}
}

func TestApplicationIsFoundAsOfTheInjection(t *testing.T) {
	x := killedRun()
	for at, node := range map[float64]string{10: "n1", 12: "n2", 13: "n3"} {
		x.add(at, apprecord.New(apprecord.UsedNode, node, ""))
		x.add(at, apprecord.New(apprecord.HeldLock, "lock", "c1,"+node))
	}
	x.add(12, apprecord.New(apprecord.Ready, "lock", ""))
	m := &model{checker: &x.validator().injectionChecker}
	node, err := m.AppNode()
	assert.Equal(t, "n2", node, "node")
	assert.NoError(t, err, "node")
	if got, want := m.InstanceHosts(apprecord.LockHolder), []string{"c1", "n2"}; !slices.Equal(got, want) {
		t.Errorf("lock holders: got %q, want %q", got, want)
	}
	if got := m.InstanceHosts("web"); got != nil {
		t.Errorf("a service that never started: got %q, want none", got)
	}
}

func TestRecordedNumbersAreThoseOfThePlan(t *testing.T) {
	slow := link.Matrix{n1ToN2: {Delay: sec(0.02), Jitter: sec(0.005)}}
	lossy := link.Matrix{n1ToN2: {Loss: 0.1, Rate: 1_234_567}}
	m := &model{checker: &modelRun().injectionChecker, overlay: link.Matrix{}}
	for _, overlay := range []link.Matrix{slow, lossy} {
		_, err := m.Degrade(t.Context(), overlay)
		require.NoError(t, err)
	}
	for _, tc := range []struct {
		name    string
		overlay link.Matrix
		edit    func(*history.Layer)
		want    bool
	}{
		{"as planned", slow, func(*history.Layer) {}, false},
		{"without numbers", slow, func(l *history.Layer) {
			l.Delay = 0
			l.Jitter = 0
		}, false},
		{"a rounded rate", lossy, func(l *history.Layer) { l.Rate = 1_235_000 }, false},
		{"another delay", slow, func(l *history.Layer) { l.Delay++ }, true},
		{"no jitter", slow, func(l *history.Layer) { l.Jitter = 0 }, true},
		{"loss", slow, func(l *history.Layer) { l.Lossy = true }, true},
		{"a rate", slow, func(l *history.Layer) { l.Rate = 1 }, true},
		{"another shape", slow, func(l *history.Layer) { l.Shape = "1s" }, true},
	} {
		l := tc.overlay.Layers()[0]
		tc.edit(&l)
		if got := m.hasStrayNumbers(l); got != tc.want {
			t.Errorf("%s: got %v, want %v", tc.name, got, tc.want)
		}
	}
}

func TestTextOfAnOverlay(t *testing.T) {
	layers := []history.Layer{{From: "n2", To: "n1", Shape: "5ms"}, {From: "n1", To: "n2", Cut: true}}
	for n, want := range map[int]string{0: "links: unchanged", 2: "links: n1>n2 cut n2>n1 5ms"} {
		if got := overlayText(layers[:n]); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

// Every link of c1 takes 10 ms. The links of n1 take 20 ms to n2, and 30 ms to n3. An effect lasts from 12 to 20 s, of
// which the last second is uncertain.
func TestResponsesAreNoFasterThanTheLinks(t *testing.T) {
	delay := func(p link.Path, s link.Shape) link.Matrix { return link.Matrix{p: s} }
	toN1 := link.Path{From: "c1", To: "n1"}
	fromN1 := link.Path{From: "n1", To: "c1"}
	slow := link.Shape{Delay: sec(0.1)}
	jittery := link.Shape{Jitter: sec(0.1)}
	for _, tc := range []struct {
		name       string
		overlay    link.Matrix
		call, took float64
		verb       history.Verb
		want       string
	}{
		{"through a majority", nil, 11, 0.059, history.Data, ""},
		{"faster", nil, 11, 0.058, history.Data, "and back take 60ms"},
		{"a keep-alive", nil, 11, 0.019, history.KeepAlive, ""},
		{"a faster keep-alive", nil, 11, 0.018, history.KeepAlive, "after 18ms; the links between c1 and n1 take 20ms"},
		{"a delayed client", delay(toN1, slow), 12, 0.1, history.Data, "take 120ms"},
		{"until the heal", delay(toN1, slow), 18.9, 0.1, history.Data, "take 120ms"},
		{"past the heal", delay(toN1, slow), 18.95, 0.1, history.Data, ""},
		{"before the fault", delay(toN1, slow), 11.95, 0.1, history.Data, ""},
		{"a delayed peer", delay(n1ToN2, slow), 13, 0.078, history.Data, "after 78ms; the links from c1 through n1"},
		{"loss", delay(toN1, link.Shape{Loss: 0.5}), 11, 0.01, history.KeepAlive, "take 20ms"},
		{"jitter below its delay", delay(toN1, link.Shape{Delay: 2, Jitter: 1}), 11, 0.01, history.KeepAlive,
			"take 20ms"},
		{"jitter as long as its delay", delay(toN1, link.Shape{Delay: 1, Jitter: 1}), 13, 0.01, history.KeepAlive, ""},
		{"jitter", delay(toN1, jittery), 11, 0.01, history.KeepAlive, ""},
		{"a cut request", link.CutPaths(toN1), 12, 7, history.Data, "cut off"},
		{"a cut response", link.CutPaths(fromN1), 12, 7, history.Data, "cut off"},
		{"a cut that ends", link.CutPaths(toN1), 12, 7.1, history.Data, ""},
		{"no majority", link.CutPaths(n1ToN2, link.Path{From: "n1", To: "n3"}), 13, 1, history.Data, "no majority"},
	} {
		x := newRun(eventAt(12, history.NewDegraded(0, tc.overlay.Layers(), "")),
			eventAt(20, history.NewRestored(0, tc.overlay.Layers(), "")), eventAt(15, history.NewRestored(0, nil, "")))
		x.Links = link.Matrix{}
		for p, s := range map[link.Path]float64{toN1: 0.01, n1ToN2: 0.02, {From: "n1", To: "n3"}: 0.03} {
			x.Links[p] = link.Shape{Delay: sec(s)}
			x.Links[p.Back()] = link.Shape{Delay: sec(s)}
		}
		x.Links[link.Path{From: "n3", To: "n2"}] = slow
		x.Ops = []history.Op{{
			Client: "c1", Via: "n1", Verb: tc.verb, Outcome: history.OK, Call: sec(tc.call),
			Return: sec(tc.call + tc.took),
		}}
		r := x.validator()
		r.faults[0].overlay = tc.overlay
		r.checkResponses()
		expectDefects(t, tc.name, r, tc.want)
	}
}

// The leader n2 is killed at 12 s, and n1 is seen to lead at 16 s. Polls take up to 1.1 s.
func TestNoResponseBeforeTheNextLeader(t *testing.T) {
	valid := func() *testRun {
		x := killedRun()
		x.add(5, history.NewLeads("n2", 2))
		x.add(12.5, history.NewLeaderless())
		x.add(16, history.NewLeads("n1", 3))
		x.Ops = []history.Op{{Via: "n1", Outcome: history.OK, Call: sec(12), Return: sec(15)}}
		return x
	}
	early := editing(func(o *history.Op) { o.Return = sec(14.9) })
	silentUntil := func(at float64) func(*testRun) {
		return together(adding(13, history.NewDown("n1", errors.New("no"))), adding(at, history.NewUp("n1")))
	}
	expectEdits(t, (*validator).checkResponses, valid, []editCase{
		{"an early response", early, "after the leader had died"},
		{"a failure", together(early, editing(func(o *history.Op) { o.Outcome = history.Failed })), ""},
		{"a store without leaders", together(early, func(x *testRun) { x.Setting.Leaderless = true }), ""},
		{"a server in front", together(early, useFronts), ""},
		{"a probe behind it", together(early, useFronts, editing(func(o *history.Op) { o.Stage = history.Probing })),
			"after the leader had died"},
		{"a follower was killed", together(early, func(x *testRun) { x.event(history.Leads, "n2").Subject = "n3" }),
			""},
		{"an election at the kill", together(early, adding(12, history.NewLeads("n3", 3))), ""},
		{"no next leader", func(x *testRun) { x.Events = x.Events[:len(x.Events)-1] }, "after the leader had died"},
		{"the next leader was silent", together(early, silentUntil(15)), ""},
		{"it was polled since", together(early, silentUntil(14.9)), "after the leader had died"},
	})
}

// n2 is dead from 12 to 14 s, and the heal is due then. It may be recorded a second late.
func TestDeadMemberDoesNotAnswer(t *testing.T) {
	for _, tc := range []struct {
		returned, due float64
		simulated     bool
		want          string
	}{
		{14, 14, false, "dead all the while"}, {14, 14, true, ""}, {13, 15, false, "dead all the while"},
		{13.5, 15, false, ""},
	} {
		x := killedRun()
		x.Simulated = tc.simulated
		x.add(12.5, history.NewReleased(0, "n3", history.Dead))
		x.Ops = []history.Op{{Via: "n2", Serializable: true, Outcome: history.OK, Call: sec(12),
			Return: sec(tc.returned)}}
		r := x.validator()
		r.faults[0].due = sec(tc.due)
		r.checkResponses()
		expectDefects(t, fmt.Sprintf("%+v", tc), r, tc.want)
	}
}

func TestInstancesAreFoundWhereTheyStarted(t *testing.T) {
	x := killedRun()
	x.add(6, apprecord.New(apprecord.Started, "web on c1", ""))
	x.add(6, apprecord.New(apprecord.Started, "db on c2", ""))
	x.add(6, apprecord.New(apprecord.Ready, "web on c3", ""))
	if got, want := (&model{checker: &x.validator().injectionChecker}).InstanceHosts("web"), []string{"c1"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// oneInjection is a fault with this injection.
type oneInjection reckon.Strike

func (i oneInjection) Strikes(reckon.Setting, *rand.Rand) []reckon.Strike {
	return []reckon.Strike{reckon.Strike(i)}
}

// The fault stops the leader, or moves the leadership to it. n1 leads until just before the injection, and then n2.
func TestReplayFindsTheViewOfAnInjection(t *testing.T) {
	kill := func(ctx context.Context, _ reckon.Cluster, leader reckon.Node) { _, _ = leader.Hold(ctx, reckon.Dead) }
	move := func(ctx context.Context, c reckon.Cluster, leader reckon.Node) {
		_, _ = c.(*model).MoveLeader(ctx, leader)
	}
	for _, tc := range []struct {
		name, node string
		moves      bool
		targets    []string
		want       string
	}{
		{"the current leader", "n2", false, nil, ""},
		{"the previous leader", "n1", false, nil, ""},
		{"a follower", "n3", false, nil, "fault 1 (kill) did [n3 dead]; by who led and lived then it does [n2 dead]"},
		{"the observed target", "n1", true, []string{"n1"}, ""},
		{"the likeliest target", "n3", true, []string{"n2"}, ""},
	} {
		x := newRun()
		act := kill
		x.addKill(tc.node, 12, 14)
		x.add(5, history.NewLeads("n1", 2))
		x.add(11.75, history.NewLeads("n2", 3))
		if tc.moves {
			act = move
			x.remove(history.Held)
		}
		x.Injections[0].Inject = func(ctx context.Context, c reckon.Cluster) (reckon.Injection, error) {
			leader, err := c.Leader(ctx)
			act(ctx, c, leader)
			return reckon.Injection{}, err
		}
		x.Faults = slices.Grow(x.Faults, 1)[:1]
		x.Setting.Duration, x.Faults[0].Value = x.Options.Duration, oneInjection(x.Injections[0].Strike)
		r := x.validator()
		r.replay()
		expectDefects(t, tc.name, r, tc.want)
		if got := r.faults[0].targets; !slices.Equal(got, tc.targets) {
			t.Errorf("%s: got the targets %q, want %q", tc.name, got, tc.targets)
		}
	}
}

func TestInterfaceGoesDownAtTheCommonHost(t *testing.T) {
	overlay := (&model{checker: &modelRun().injectionChecker}).linkDownOverlay([]link.Path{{From: "n3", To: "n1"}, {From: "n3", To: "n2"}})
	assert.True(t, overlay[link.Path{From: "c1", To: "n3"}].Cut, "want all paths of n3 and no others")
	assert.False(t, overlay[n1ToN2].Cut, "want all paths of n3 and no others")
}
