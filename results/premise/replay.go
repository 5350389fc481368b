package premise

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/admin"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/plan"
)

// effectsOf lists what was held and laid over the links, in order: "n2 dead", "cut n1>n2".
func effectsOf(held, degraded []history.Event) (all []string) {
	for _, e := range held {
		all = append(all, e.Subject+" "+string(e.State))
		if e.Terminated() {
			all = append(all, e.Subject+" "+reckon.Terminated.String())
		}
		if e.Unpowered() {
			all = append(all, e.Subject+" "+reckon.PowerOff.String())
		}
	}
	for _, e := range degraded {
		all = append(all, overlayText(e.Overlay))
	}
	slices.Sort(all)
	return all
}

func overlayText(layers []history.Layer) string {
	layers = slices.SortedFunc(slices.Values(layers), func(a, b history.Layer) int {
		return cmp.Or(cmp.Compare(a.From, b.From), cmp.Compare(a.To, b.To), cmp.Compare(a.Shape, b.Shape))
	})
	say := []string{"links:"}
	for _, l := range layers {
		var cut string
		if l.Cut {
			cut = "cut "
		}
		say = append(say, strings.TrimSpace(l.From+">"+l.To+" "+cut+l.Shape))
	}
	if len(layers) == 0 {
		say = append(say, "unchanged")
	}
	return strings.Join(say, " ")
}

// A clusterView is what an injection may have seen: the leader, the time at which it saw the node states, and whether
// the members that it waited for were unready.
type clusterView struct {
	leader  string
	states  time.Duration
	unready bool
}

// replay injects the plan's faults into a model of the cluster, in the recorded order, and compares their effects with
// the record. What an injection saw is not recorded and may be slightly stale, so replay tries every view that it may
// have had.
func (r *validator) replay() {
	order := slices.DeleteFunc(slices.Clone(r.p.Strikes), func(s plan.Strike) bool {
		a := r.faults[s.Index]
		return a == nil || len(a.struck) != 1 || len(a.healed) != 1
	})
	slices.SortStableFunc(order, func(a, b plan.Strike) int {
		return cmp.Compare(r.faults[a.Index].struck[0].At, r.faults[b.Index].struck[0].At)
	})
	var chosen []clusterView
	m := newModel(r)
	for k, s := range order {
		did, want := "", fmt.Sprint(effectsOf(r.faults[s.Index].held, r.faults[s.Index].degraded))
		choices := r.candidateViews(s)
		if want == fmt.Sprint([]string{overlayText(nil)}) { // as a random fault does that cannot go on
			choices = append(choices, clusterView{choices[0].leader, choices[0].states, true})
		}
		ok := false
		for i, c := range slices.Concat(choices, choices) { // prefer a view whose effects were observed
			if i > 0 { // the wrong view changed state that faults share
				m = newModel(r)
				for j, earlier := range order[:k] {
					m.inject(earlier, chosen[j])
				}
			}
			got := m.inject(s, c)
			if did = cmp.Or(did, got); got == want && (i >= len(choices) || r.faults[s.Index].observedAll(m.workers)) {
				chosen, ok = append(chosen, c), true
				break
			}
		}
		if !ok {
			r.harnessDefect(Effects, "fault %d (%s) did %s; by who led and lived then it does %s", s.Index+1, s.Fault, want, did)
			chosen = append(chosen, choices[0])
		}
		a := r.faults[s.Index]
		a.overlay, a.beyond, a.down, a.workers, a.regrouped = m.overlay, m.beyond, m.down, m.workers, m.regrouped
	}
}

// observedAll reports whether something was observed of each of the subjects.
func (a *faultRecord) observedAll(subjects []string) bool {
	return !slices.ContainsFunc(subjects, func(s string) bool {
		return !slices.ContainsFunc(a.verified, func(e history.Event) bool { return e.Subject == s })
	})
}

// maxViews is the maximum number of views that are tried for one injection.
const maxViews = 256

// candidateViews lists the views that the injection may have had, the likeliest first.
func (r *validator) candidateViews(s plan.Strike) (all []clusterView) {
	struck := r.faults[s.Index].struck[0]
	acted := struck.At - struck.Injection().Took
	due := r.loadStart + s.From
	if once := r.faults[s.Index].triggered; len(once) > 0 {
		due = once[0].At
	}
	earliest := min(due, acted) - r.p.Options.FailureTimeout/2
	leaders := []string{r.leaderAt(acted)}
	instants := []time.Duration{acted, due, earliest}
	for _, e := range eventsFrom(eventsUntil(r.index.changes, struck.At), earliest) {
		if n, of := e.Strike(); of && n == s.Index {
			continue
		}
		switch e.Kind {
		case history.Leads:
			leaders = append(leaders, e.Subject)
		case history.Held, history.Released:
			instants = append(instants, e.At)
		}
	}
	leaders = append(leaders, r.leaderAt(earliest))
	for _, t := range instants {
		for _, l := range leaders {
			if c := (clusterView{leader: l, states: t}); !slices.Contains(all, c) && len(all) < maxViews {
				all = append(all, c)
			}
		}
	}
	return all
}

// leaderAt returns who led at that time.
func (r *validator) leaderAt(at time.Duration) string {
	if led := eventsUntil(r.index.leads, at); len(led) > 0 {
		return led[len(led)-1].Subject
	}
	return ""
}

// A model is a Cluster that only records what faults do to it.
type model struct {
	r       *validator
	strikes []plan.Strike
	strike  int
	sees    clusterView

	did     []string
	overlay link.Matrix // all that was laid over the links
	beyond  bool        // something was done beyond dropping packets
	down    bool        // an interface was taken down, which is observed again when it is up
	workers []string    // affected workers and targets of leader transfers; only Verified events name them

	regrouped bool // this fault or an earlier one changed the membership
}

var (
	_ reckon.Cluster             = (*model)(nil)
	_ reckon.WorkerCluster       = (*model)(nil)
	_ reckon.LeaderMovingCluster = (*model)(nil)
	_ reckon.Harmable            = modelNode{}
)

func newModel(r *validator) *model { return &model{r: r, strikes: r.p.StrikesAnew()} }

// inject injects the fault into the model and returns a description of its effects.
func (m *model) inject(s plan.Strike, c clusterView) string {
	m.strike, m.sees, m.did, m.beyond, m.down, m.workers = s.Index, c, nil, false, false, nil
	m.overlay = link.Matrix{}
	if _, err := m.strikes[s.Index].Inject(context.Background(), m); err != nil {
		return fmt.Sprintf("nothing (%v)", err)
	}
	slices.Sort(m.did)
	return fmt.Sprint(m.did)
}

func (m *model) Nodes() (all []reckon.Node) {
	for _, x := range m.r.p.Members {
		all = append(all, modelNode{m, x.Name})
	}
	return all
}

// Instance returns the instance of a user's application on the host.
func (m *model) Instance(host string) reckon.Node { return modelNode{m, host} }

func (m *model) Leader(context.Context) (reckon.Node, error) {
	if !m.r.isMember(m.sees.leader) {
		return nil, reckon.ErrNoLeader
	}
	return modelNode{m, m.sees.leader}, nil
}

func (m *model) Degrade(_ context.Context, overlay link.Matrix) (func(context.Context) error, error) {
	m.did = append(m.did, overlayText(overlay.Layers()))
	maps.Copy(m.overlay, overlay)
	return noopHeal, nil
}

func (m *model) Cut(ctx context.Context, paths []link.Path, mode reckon.CutMode) (func(context.Context) error, error) {
	overlay := link.CutPaths(paths...)
	m.beyond = m.beyond || mode != reckon.Drop
	m.down = m.down || mode == reckon.LinkDown
	if mode == reckon.LinkDown {
		overlay = m.linkDownOverlay(paths)
	}
	return m.Degrade(ctx, overlay)
}

// linkDownOverlay cuts all paths of the host whose interface goes down. That host is an end of every given path.
func (m *model) linkDownOverlay(paths []link.Path) link.Matrix {
	overlay := link.Matrix{}
	for _, h := range m.r.p.Hosts {
		touches := func(p link.Path) bool { return p.From == h.Name || p.To == h.Name }
		if slices.ContainsFunc(paths, func(p link.Path) bool { return !touches(p) }) {
			continue
		}
		for _, other := range m.r.p.Hosts {
			if p := (link.Path{From: h.Name, To: other.Name}); p.From != p.To {
				overlay[p], overlay[p.Back()] = link.Shape{Cut: true}, link.Shape{Cut: true}
			}
		}
		break
	}
	return overlay
}

func (m *model) Links() link.Matrix { return m.r.p.Links }

func (m *model) Workers() (all []reckon.Worker) {
	for _, c := range m.r.p.Setting.Clients {
		all = append(all, modelWorker{m, c})
	}
	return all
}

func noopHeal(context.Context) error { return nil }

type modelNode struct {
	m    *model
	name string
}

func (n modelNode) Name() string { return n.name }

func (n modelNode) Ready(context.Context) error {
	if n.m.sees.unready {
		return reckon.ErrNotReady
	}
	return nil
}

// State returns the state in which other faults held the node, at the time of the current view.
func (n modelNode) State() reckon.State {
	holds := n.m.r.index.holdsAt(n.name, n.m.sees.states)
	for _, own := range n.m.r.faults[n.m.strike].holds {
		if own.Subject == n.name && own.At <= n.m.sees.states {
			holds.add(own, -1)
		}
	}
	switch {
	case holds.dead > 0:
		return reckon.Dead
	case holds.paused > 0:
		return reckon.Paused
	}
	return reckon.Running
}

func (n modelNode) Hold(_ context.Context, s reckon.State) (func(context.Context) error, error) {
	name := n.m.r.p.Struck(n.name)
	n.m.did = append(n.m.did, name+" "+s.String())
	if s.Held() != s {
		n.m.did = append(n.m.did, name+" "+s.Held().String())
	}
	return noopHeal, nil
}

func (n modelNode) Harm(_ context.Context, h reckon.Harm) (func(context.Context) error, error) {
	if n.m.sees.unready && n.m.r.p.Simulated { // not every simulated store can suffer every harm
		return nil, reckon.ErrNotReady
	}
	n.m.did = append(n.m.did, n.name+" "+h.String())
	return noopHeal, nil
}

// MoveLeader records the target of the transfer.
func (m *model) MoveLeader(_ context.Context, to reckon.Node) (func(context.Context) error, error) {
	m.workers = append(m.workers, to.Name())
	return noopHeal, nil
}

// Administer records the affected node, which only Verified events name.
func (m *model) Administer(_ context.Context, n reckon.Node, s admin.Step) (func(context.Context) error, error) {
	m.workers = append(m.workers, n.Name())
	regroups := []admin.Step{admin.Replace, admin.ReplaceByLearner, admin.Salvage, admin.Restore}
	m.regrouped = m.regrouped || slices.Contains(regroups, s)
	return noopHeal, nil
}

type modelWorker struct {
	m    *model
	name string
}

func (w modelWorker) Name() string { return w.name }

func (w modelWorker) Busy(context.Context) error { return nil }

func (w modelWorker) Kill(context.Context) (string, func(context.Context) (string, error), error) {
	w.m.workers = append(w.m.workers, w.name)
	return "", func(context.Context) (string, error) { return "", nil }, nil
}

func (w modelWorker) Back(context.Context, time.Duration) (string, error) { return "", nil }

func (w modelWorker) AtRest(context.Context, func(string) (string, error)) error {
	w.m.workers = append(w.m.workers, w.name)
	return nil
}
