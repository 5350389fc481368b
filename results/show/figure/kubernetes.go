package figure

import (
	"slices"
	"strings"

	"gonum.org/v1/plot/vg"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/show/canvas"
)

// kubernetes draws a lane for each component of a control plane, and one for its nodes.
func (v *view) kubernetes() *canvas.Figure {
	k := v.s.Kubernetes
	if k == nil {
		return nil
	}
	lanes := append(v.componentLanes(), unreadyLane(k.NotReady, v.end))
	names := make([]string, len(lanes))
	for i, l := range lanes {
		names[i] = l.name
	}
	p := v.timePlot(spanLanes(lanes))
	p.Y.Min = -0.5
	p.Y.Max = float64(len(lanes)) - 0.5
	p.Y.Tick.Length = 0
	p.Y.Tick.Marker = canvas.LaneTicks(names)
	return &canvas.Figure{
		Name: "kubernetes", Title: "The Kubernetes control plane",
		Caption: "When each API server, controller manager (ctrl) and scheduler (sched) ran, " +
			"and which held the lease, until it last renewed it. The last lane: some node was not ready." + v.shadingCaption(),
		Faults: v.faults, Leaders: v.leaderLabels,
		Panels: []canvas.Panel{{Plot: p, Height: 30 + 11*vg.Length(len(lanes)), Legend: []canvas.Entry{
			{Text: "runs", Mark: canvas.MarkBlock, Color: canvas.Silver},
			{Text: "has the lease", Mark: canvas.MarkBlock, Color: canvas.Blue},
			{Text: "a node is not ready", Mark: canvas.MarkBlock, Color: canvas.Orange},
			{Text: "ended by itself", Mark: canvas.MarkBlock, Color: canvas.Vermilion},
		}}},
	}
}

// shortNames fit beside a lane.
var shortNames = strings.NewReplacer(
	"kube-apiserver on", "API", "kube-controller-manager on", "ctrl", "kube-scheduler on", "sched",
)

// componentLanes returns the components in the order of their names: API servers, controller managers, schedulers.
func (v *view) componentLanes() (lanes []spanLane) {
	indexes := map[string]int{}
	lane := func(subject string) *spanLane {
		i, ok := indexes[subject]
		if !ok {
			i = len(lanes)
			indexes[subject] = i
			lanes = append(lanes, spanLane{name: shortNames.Replace(subject), color: canvas.Silver})
		}
		return &lanes[i]
	}
	for _, e := range v.H.Events {
		instance := history.ParseInstance(e.Subject)
		if e.Kind != history.KubernetesKind || instance.Host == "" || strings.HasPrefix(instance.Program, "kwok") {
			continue
		}
		l := lane(e.Subject)
		now := v.Since(e.At)
		switch e.Step {
		case history.Started:
			l.spans = append(l.spans, labelledSpan{from: now, to: v.end})
		case history.Finished:
			if last := len(l.spans) - 1; last >= 0 {
				l.spans[last].to = min(v.end, now)
			}
			if !e.EndedByFault() {
				l.marks = append(l.marks, now)
			}
		}
	}
	holder := map[string]string{}
	for _, e := range v.H.Events {
		if e.Kind != history.KubernetesKind {
			continue
		}
		component := history.ParseInstance(e.Subject).Program
		if e.Step == history.Finished && holder[component] == e.Subject {
			lane(e.Subject).endLease(v.Since(e.At))
		}
		if e.Step != history.Taken {
			continue
		}
		if previous := holder[e.Subject]; previous != "" {
			lane(previous).endLease(v.Since(e.At - e.Vacant()))
		}
		holder[e.Subject] = history.Instance{Program: e.Subject, Host: e.Detail}.String()
		l := lane(holder[e.Subject])
		l.over = append(l.over, labelledSpan{from: v.Since(e.At), to: v.end})
	}
	slices.SortFunc(lanes, func(a, b spanLane) int { return strings.Compare(a.name, b.name) })
	return lanes
}

// endLease ends the span in which the lane's component held the lease, unless it has already ended.
func (l *spanLane) endLease(at float64) {
	last := &l.over[len(l.over)-1]
	last.to = min(last.to, at)
}

// unreadyLane shows when some node was not ready.
func unreadyLane(all []results.Unready, end float64) spanLane {
	l := spanLane{name: "nodes", color: canvas.Orange}
	for _, u := range all {
		to := end
		if u.Back != nil {
			to = min(end, *u.Back)
		}
		if last := len(l.spans) - 1; last >= 0 && u.At <= l.spans[last].to {
			l.spans[last].to = max(l.spans[last].to, to)
			continue
		}
		l.spans = append(l.spans, labelledSpan{from: u.At, to: to, text: "not ready"})
	}
	return l
}
