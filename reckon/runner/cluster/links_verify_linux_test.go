package cluster

import (
	"context"
	"fmt"
	"maps"
	"net/netip"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/link/userspace"
	"github.com/reckon-bench/reckon/reckon/machine/host"
	"github.com/reckon-bench/reckon/reckon/machine/hosttest"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/summary"
)

// clockSince is a clock that counts from its making; under synctest it is virtual.
type clockSince struct{ t time.Time }

func (s clockSince) Now() time.Duration { return time.Since(s.t) }

// A linkLab is hosts on a fabric that may lie, with the links between them and a record of what was seen.
type linkLab struct {
	*testing.T
	links    *Links
	prober   *Prober
	verifier *Verifier
	hosts    map[string]*host.Host
	net      *link.Net

	mu sync.Mutex
	h  history.History
}

// labInjection is an injection that records in a lab.
type labInjection struct {
	lab    *linkLab
	number int
}

func (i labInjection) Number() int { return i.number }
func (labInjection) Begin()        {}

func (i labInjection) Record(e history.Event) { i.lab.Event(e) }

func (i labInjection) Verified(end history.End, subject, seen string) {
	i.lab.Event(history.NewVerified(i.number, end, subject, seen))
}

func (labInjection) Enter(_ string, undo func(context.Context) error) func(context.Context) error {
	return undo
}

// liar is a fabric that does something else than it is told.
type liar struct {
	link.Fabric
	lie func(link.Path, link.Shape) link.Shape
}

func (l liar) Apply(ctx context.Context, m link.Matrix) error {
	told := link.Matrix{}
	for p, s := range m {
		told[p] = l.lie(p, s)
	}
	return l.Fabric.Apply(ctx, told)
}

// labSlack is generous: these tests run beside others on few cores.
const labSlack = 500 * millisecond

func newLabOf(t *testing.T, plan link.Matrix, lie func(link.Path, link.Shape) link.Shape) *linkLab {
	t.Helper()
	hosttest.Need(t)
	hub, err := host.New("hub")
	require.NoError(t, err)
	t.Cleanup(func() { hub.Close() })
	fabric, err := userspace.Start(hub, 1, os.Stderr)
	require.NoError(t, err)
	t.Cleanup(func() { fabric.Close() })
	var seats []host.StarHost
	for i, name := range []string{"n1", "n2", "n3"} {
		seats = append(seats, host.StarHost{Name: name, Addr: netip.AddrFrom4([4]byte{10, 1, 0, byte(i + 1)})})
	}
	hosts, err := host.Star(hub, seats)
	require.NoError(t, err)
	t.Cleanup(func() { host.CloseAll(hosts) })
	by := map[string]*host.Host{}
	ports := []host.Port{}
	for _, h := range hosts {
		by[h.Name()], ports = h, append(ports, h.Port())
	}
	require.NoError(t, fabric.Attach(t.Context(), ports))
	f := liar{fabric, lie}
	net, err := link.NewNet(t.Context(), f, plan)
	require.NoError(t, err)
	clock := clockSince{time.Now()}
	l := &linkLab{T: t, prober: NewProber(clock, by), hosts: by, net: net}
	t.Cleanup(l.prober.Close)
	life, end := context.WithCancel(context.Background())
	var downs host.Holds
	l.verifier = NewVerifier(VerifierConfig{
		Prober: l.prober, Net: net, Fabric: f, Event: l.Event, Slack: labSlack, RunCtx: life, Downs: &downs,
	})
	t.Cleanup(func() { end(); l.verifier.Wait() })
	l.links = NewLinks(LinksConfig{
		Clock: clock, Net: net, Verifier: l.verifier, Hosts: by, Used: slices.Sorted(maps.Keys(by)), Downs: &downs,
	})
	return l
}

func honest(_ link.Path, s link.Shape) link.Shape { return s }

func (l *linkLab) Event(e history.Event) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.h.Events = append(l.h.Events, e)
}

// survey probes all paths against the plan.
func (l *linkLab) survey(plan link.Matrix) {
	l.Helper()
	if err := l.prober.Survey(l.Context(), []string{"n1", "n2", "n3"}, plan, labSlack, nil, l.Event); err != nil {
		l.Fatal(err)
	}
}

// inject lays the overlay as injection i and returns its heal.
func (l *linkLab) inject(i int, overlay link.Matrix) (heal func()) {
	l.Helper()
	h, err := l.links.Degrade(l.Context(), labInjection{l, i}, overlay)
	if err != nil {
		l.Fatal(err)
	}
	return l.took(i, h)
}

// verdict returns what the record amounts to once everything has been looked at, and why.
func (l *linkLab) verdict() (defects []string, injections []results.Injection) {
	l.verifier.Wait()
	l.mu.Lock()
	defer l.mu.Unlock()
	l.h.Events = append(l.h.Events, history.Event{Kind: history.Phase, Subject: "load"}, history.Event{Kind: history.Phase, Subject: "done"})
	s := summary.Of(&l.h, summary.Info{Backend: "userspace", ElectionTimeout: 10 * labSlack, LagBound: labSlack, LateBound: labSlack}, nil)
	for _, why := range s.Inconclusive {
		if strings.Contains(why, "path") || strings.Contains(why, "probe") || strings.Contains(why, "fault") {
			defects = append(defects, why)
		}
	}
	return defects, s.Injections
}

var labPlan = link.Matrix{
	path("n1", "n2"): {Delay: 20 * millisecond}, path("n2", "n1"): {Delay: 5 * millisecond},
	path("n1", "n3"): {Loss: 0.3}, path("n3", "n1"): {Delay: 10 * millisecond, Jitter: 5 * millisecond},
	path("n2", "n3"): {Delay: 10 * millisecond, Jitter: 3 * millisecond, Distribution: link.Normal, Duplicate: 0.1}, path("n3", "n2"): {Rate: 1_000_000, Delay: 5 * millisecond},
}

// Links that are what the plan says pass, whatever a plan can say.
func TestHonestLinksPass(t *testing.T) {
	t.Parallel()
	l := newLabOf(t, labPlan, honest)
	l.survey(labPlan)
	if why, _ := l.verdict(); len(why) > 0 {
		t.Errorf("found out: %q", why)
	}
}

func TestSurveyCountsItsProbesAndChecksTheMTU(t *testing.T) {
	t.Parallel()
	plan := link.Matrix{path("n1", "n2"): {MTU: 500}}
	l := newLabOf(t, plan, honest)
	before := l.prober.Clock.Now()
	l.survey(plan)
	took := l.prober.Clock.Now() - before
	got := l.h.Events[len(l.h.Events)-1].Data
	assert.Equal(t, 6.0, got["paths"], "want 60 packets on 6 paths")
	assert.Equal(t, 6.0, got["probed"], "want 60 packets on 6 paths")
	assert.Equal(t, 60.0, got["packets"], "want 60 packets on 6 paths")
	assert.LessOrEqual(t, got["took_s"], took.Seconds(), "want 60 packets on 6 paths")
	plan[path("n1", "n2")] = link.Shape{MTU: 499}
	err := l.prober.Survey(t.Context(), []string{"n1", "n2"}, plan, labSlack, nil, l.Event)
	if want := "packets of 500 bytes came through n1>n2, whose MTU is 499"; !strings.Contains(fmt.Sprint(err), want) {
		t.Errorf("got %v, want %s", err, want)
	}
}

// A fabric that does not do what it is told is found out before the load.
func TestLyingLinksAreFoundOut(t *testing.T) {
	for _, c := range []struct {
		name string
		lie  func(link.Path, link.Shape) link.Shape
		want string
	}{
		{"no delay", func(p link.Path, s link.Shape) link.Shape {
			if p == path("n1", "n2") {
				s.Delay = 0
			}
			return s
		}, "path n1>n2, planned 20ms, delays by"},
		{"half of the delay", func(p link.Path, s link.Shape) link.Shape {
			if p == path("n1", "n2") {
				s.Delay /= 2
			}
			return s
		}, "path n1>n2, planned 20ms, delays by"},
		{"a long delay", func(p link.Path, s link.Shape) link.Shape {
			if p == path("n2", "n1") {
				s.Delay += 2 * labSlack
			}
			return s
		}, "path n2>n1, planned 5ms, delays by"},
		{"no loss", func(p link.Path, s link.Shape) link.Shape {
			s.Loss = 0
			return s
		}, "path n1>n3, planned loss 30%, lost 0 of 200 probes"},
		{"a loss that nobody asked for", func(p link.Path, s link.Shape) link.Shape {
			if p == path("n1", "n2") {
				s.Loss = 0.9
			}
			return s
		}, "of 10 probes, expected 0"},
		{"a path that is cut", func(p link.Path, s link.Shape) link.Shape {
			s.Cut = s.Cut || p == path("n2", "n1")
			return s
		}, "path n2>n1, planned 5ms, lost 10 of 10 probes"},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			l := newLabOf(t, labPlan, c.lie)
			l.survey(labPlan)
			why, _ := l.verdict()
			if assert.Len(t, why, 1) {
				assert.Contains(t, why[0], c.want)
			}
		})
	}
}

var wires = link.Matrix{
	path("n1", "n2"): {Delay: 2 * millisecond}, path("n2", "n1"): {Delay: 2 * millisecond}, path("n1", "n3"): {Delay: 2 * millisecond},
	path("n3", "n1"): {Delay: 2 * millisecond}, path("n2", "n3"): {Delay: 2 * millisecond}, path("n3", "n2"): {Delay: 2 * millisecond},
}

// Injections on links are seen to take effect and to end, without the injector doing anything for
// it.
func TestLinkInjectionsAreVerified(t *testing.T) {
	cut := link.Cut([]string{"n1"}, []string{"n2"})
	slow := link.Matrix{path("n1", "n2"): {Delay: 20 * millisecond}, path("n2", "n1"): {Delay: 20 * millisecond}}
	for _, c := range []struct {
		name string
		do   func(l *linkLab)
		want []string // for each injection, what was seen
	}{
		{"a cut", func(l *linkLab) { l.inject(0, cut)() }, []string{"10 probes on n1>n2 n2>n1 were cut and none arrived; probes still pass n1>n3", "probes pass n1>n2 n2>n1"}},
		{"one way", func(l *linkLab) { l.inject(0, link.Matrix{path("n1", "n2"): {Cut: true}})() }, []string{"5 probes on n1>n2 were cut", "probes still pass n1>n3"}},
		{"everything", func(l *linkLab) { l.inject(0, link.Cut([]string{"n1", "n2", "n3"}, []string{"n1", "n2", "n3"}))() }, []string{"30 probes", "probes pass"}},
		{"slow", func(l *linkLab) { l.inject(0, slow)() }, []string{"probes on n1>n2 n2>n1 met 22ms", "probes pass"}},
		{"lossy", func(l *linkLab) { l.inject(0, link.Matrix{path("n2", "n3"): {Loss: 0.3}})() }, []string{"met 2ms, loss 30%", "probes pass n2>n3"}},
		{
			"an MTU", func(l *linkLab) { l.inject(0, link.Matrix{path("n2", "n3"): {MTU: 500}})() },
			[]string{"packets of 501 bytes vanished on n2>n3", "packets of 501 bytes pass n2>n3"},
		},
		{"a cut over a cut", func(l *linkLab) {
			a := l.inject(0, cut)
			b := l.inject(1, cut)
			a()
			l.verifier.Wait()
			b()
		}, []string{"2 paths are still cut by another fault", "probes pass n1>n2 n2>n1"}},
		{"a cut over a slow link", func(l *linkLab) {
			a := l.inject(0, slow)
			b := l.inject(1, cut)
			l.verifier.Wait() // or the slow link is healed before anybody can see it
			b()
			a()
		}, nil},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			l := newLabOf(t, wires, honest)
			l.survey(wires)
			c.do(l)
			why, injections := l.verdict()
			if len(why) > 0 {
				t.Errorf("found out: %q", why)
			}
			all := fmt.Sprint(injections)
			for _, w := range c.want {
				if !strings.Contains(all, w) {
					t.Errorf("nobody saw %q in %v", w, all)
				}
			}
		})
	}
}

// A cut that does not cut, a heal that does not heal, a cut that cuts too much: the run is no
// result.
func TestFalseInjectionsAreDetected(t *testing.T) {
	cut := link.Cut([]string{"n1"}, []string{"n2"})
	for _, c := range []struct {
		name    string
		overlay link.Matrix
		lie     func(heard int, p link.Path, s link.Shape) link.Shape
		want    string
	}{
		{"it lets packets through", cut, func(_ int, p link.Path, s link.Shape) link.Shape {
			s.Cut = s.Cut && p != path("n2", "n1")
			return s
		}, "failed: struck, but the links counted 0 packets as cut on n2>n1, where 5 probes were sent"},
		{"it slows instead", link.Matrix{path("n1", "n2"): {Loss: 0.5}}, func(_ int, p link.Path, s link.Shape) link.Shape {
			s.Loss = 0
			return s
		}, "failed: struck, but n1>n2, which is to be 2ms, loss 50%, lost 0 of"},
		{"a larger MTU", link.Matrix{path("n1", "n2"): {MTU: 500}}, func(_ int, _ link.Path, s link.Shape) link.Shape {
			if s.MTU > 0 {
				s.MTU++
			}
			return s
		}, "failed: struck, but 5 of 5 packets of 501 bytes came through n1>n2, whose MTU is 500"},
		{"it never heals", cut, func(heard int, p link.Path, s link.Shape) link.Shape {
			s.Cut = s.Cut || heard > 1 && p == path("n1", "n2")
			return s
		}, "failed: healed, but 3 packets were cut on n1>n2, which is no longer cut"},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			heard := map[link.Path]int{}
			l := newLabOf(t, wires, func(p link.Path, s link.Shape) link.Shape {
				heard[p]++ // the Net asks one at a time
				return c.lie(heard[p]-1, p, s)
			})
			l.survey(wires)
			l.inject(0, c.overlay)()
			why, _ := l.verdict()
			if assert.Len(t, why, 1) {
				assert.Contains(t, why[0], c.want)
			}
		})
	}
}

// What is cut beside the overlay is found out as well, and so is a fabric that only says that it
// cuts.
func TestCutsTooMuch(t *testing.T) {
	t.Parallel()
	l := newLabOf(t, wires, honest)
	l.survey(wires)
	behind := l.verifier.Fabric // not by the Net, which would know
	require.NoError(t, behind.Apply(t.Context(), link.Matrix{path("n2", "n3"): {Cut: true}}))
	l.inject(0, link.Cut([]string{"n1"}, []string{"n2"}))()
	why, _ := l.verdict()
	if assert.Len(t, why, 1) {
		assert.Contains(t, why[0], "came through n2>n3, which is not cut")
	}
}

// allSeen wants every injection seen, and nothing found out.
func (l *linkLab) allSeen() {
	l.Helper()
	why, injections := l.verdict()
	if len(why) > 0 {
		l.Errorf("found out: %q", why)
	}
	for i, s := range injections {
		if !s.Verified {
			l.Errorf("injection %d was not seen: %v", i, s.Seen)
		}
	}
}

// A cut that drops all probes of a degraded link says nothing against it. The fault was too short to tell.
func TestACutOverProbesOnTheirWay(t *testing.T) {
	t.Parallel()
	p := path("n1", "n2")
	t.Run("strikes", func(t *testing.T) {
		t.Parallel()
		l := newLabOf(t, wires, honest)
		l.survey(wires)
		before := l.packets(p)
		straighten := l.inject(0, link.Matrix{p: {Delay: 2 * time.Second}})
		for l.packets(p) < before+10 { // of its probes; they are on their way for as long
			time.Sleep(millisecond)
		}
		time.Sleep(100 * millisecond) // and the verifier knows
		mend := l.inject(1, link.Matrix{p: {Cut: true}})
		straighten()
		l.verifier.Wait()
		mend()
		why, injections := l.verdict()
		saysSo := strings.Contains(fmt.Sprint(injections[0].Seen), "too short to tell")
		assert.Empty(t, why, "want none, and only the cut verified")
		assert.False(t, injections[0].Verified, "want none, and only the cut verified")
		if assert.True(t, saysSo, "want none, and only the cut verified") {
			assert.True(t, injections[1].Verified, "want none, and only the cut verified")
		}
	})
}

// packets returns how many have entered the path.
func (l *linkLab) packets(p link.Path) uint64 {
	l.Helper()
	c, err := l.verifier.Fabric.Counters(l.Context())
	if err != nil {
		l.Fatal(err)
	}
	return c[p].Packets
}
