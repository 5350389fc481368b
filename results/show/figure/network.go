package figure

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/lib/stats"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/results/judge/summary"
	"github.com/reckon-bench/reckon/results/show/canvas"
)

const (
	maxFirstDiagrams = 4 // below the scorecard
	maxNetworkStates = 9 // further ones are only counted
)

// network draws the network before any fault, and in each state that faults put it in. later has the states for which
// first has no room. Either may be nil.
func (v *view) network() (first, later *canvas.Figure) {
	if len(v.Info.Nodes) == 0 || v.Info.Elsewhere { // the links of an external cluster are unknown
		return nil, nil
	}
	all := reachabilities(v.Reading)
	states := slices.Insert(all[:min(len(all), maxNetworkStates)], 0, reachability{})
	loadStart, _ := v.H.PhaseStart("load")
	states[0].leader = timelineOf(v.Reading).At(loadStart).LastLeader
	for i := range states {
		if v.Info.Leaderless {
			states[i].leader = ""
		}
	}
	layout := newNetworkLayout(v.Info, states)
	diagrams := []diagram{{layout, states[0], "The network", layout.description(), layout.delayLabels}}
	for _, h := range states[1:] {
		diagrams[0].title = "Before the faults"
		diagrams = append(diagrams, v.faultDiagram(layout, h))
	}
	caption := "Circles are nodes, and boxes are clients, which have links to all nodes."
	if len(layout.delayLabels) > 0 {
		caption += " A link has two values if its directions differ."
	}
	if len(all) > 0 {
		caption += " A fault's panel shows who led at its end. If it affects links, each pair of nodes has a line."
	}
	first = diagramFigure("hearing", "The network", caption, diagrams[:min(len(diagrams), maxFirstDiagrams)])
	if len(diagrams) > maxFirstDiagrams {
		first.Caption += " Later faults are under “More figures”."
		if more := len(all) - maxNetworkStates; more > 0 {
			caption += " events.jsonl has " + human.CountOf(more, "more state") + "."
		}
		later = diagramFigure("hearing-later", "The network under later faults", caption, diagrams[maxFirstDiagrams:])
	}
	return first, later
}

func (v *view) faultDiagram(l *networkLayout, h reachability) diagram {
	second := func(at time.Duration) string { return canvas.Number(stats.Round(v.Since(at), 1)) }
	faults := canvas.OneLine(strings.Join(h.faults, ", "), 32)
	title := fmt.Sprintf("%s to %s s: %s", second(h.from), second(h.to), faults)
	text := strings.Join(h.details, "; ")
	if h.times > 1 {
		text = fmt.Sprintf("first of %d periods: %s", h.times, text)
	}
	return diagram{l, h, strings.TrimSuffix(title, ": "), text, nil}
}

// plannedDelays returns the distinct delays of the nodes' paths, in ascending order. near has those inside a region.
func plannedDelays(info summary.Info) (far, near []time.Duration) {
	hosts := slices.Concat(info.Nodes, info.Clients)
	for i, node := range info.Nodes {
		for _, host := range hosts[i+1:] {
			if region := info.Regions[node]; region != "" && region == info.Regions[host] {
				near = append(near, delaysBetween(info, node, host)...)
			} else {
				far = append(far, delaysBetween(info, node, host)...)
			}
		}
	}
	slices.Sort(far)
	slices.Sort(near)
	return slices.Compact(far), slices.Compact(near)
}

func delaysBetween(info summary.Info, a, b string) []time.Duration {
	return []time.Duration{info.Links[link.Path{From: a, To: b}].Delay, info.Links[link.Path{From: b, To: a}].Delay}
}

// delayRange formats one or more delays in milliseconds: "20" or "7.5–140".
func delayRange(delays []time.Duration) string {
	format := func(d time.Duration) string {
		if d >= 10*time.Millisecond && len(delays) > 1 {
			return human.Fixed(human.Millis(d), 0) // so that it fits on a line
		}
		return canvas.Number(stats.Round(human.Millis(d), 3))
	}
	return strings.Join(slices.Compact([]string{format(slices.Min(delays)), format(slices.Max(delays))}), "–")
}

// description says once what the links have in common, in several lines.
func (l *networkLayout) description() string {
	ends := l.info // Setup describes the links between nodes, but those of clients may be the only distant ones
	for _, v := range l.vertices {
		ends.Nodes = append(slices.Clip(ends.Nodes), v.host)
	}
	if len(l.delayLabels) > 0 {
		ends.Links = l.unlabelledLinks()
	}
	var parts []string
	setup := ends.Setup()
	if len(l.farDelays) > 0 {
		where := "between regions"
		if len(l.info.Regions) == 0 {
			where = "between any two hosts"
		}
		text := delayRange(l.farDelays) + " ms one way " + where
		if len(l.delayLabels) > 0 {
			text = "one-way delays in ms"
		}
		if setup.LinkJitter > 0 {
			text += "\njitter up to " + human.Length(setup.LinkJitter)
		}
		parts = append(parts, strings.TrimSuffix(text+"\n"+setup.Impairments, "\n"))
	}
	if len(l.nearDelays) > 0 && (slices.Max(l.nearDelays) > 0 || parts == nil) {
		parts = append(parts, delayRange(l.nearDelays)+" ms inside a region")
	}
	if l.hidden > 0 {
		parts = append(parts, human.CountOf(l.hidden, "host")+" not drawn")
	}
	return strings.Join(parts, "\n")
}
