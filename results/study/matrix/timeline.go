package matrix

import (
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/reckon-bench/reckon/reckon/plan/trait"
	"github.com/reckon-bench/reckon/results/judge/conditions"
)

// setting returns one value of an argument or a flag. A timeline in YAML becomes one line, which the flag reads.
func (p *parser) setting(n *yaml.Node, name string) string {
	switch {
	case isTimeline(n, name):
		return p.timelineText(n)
	case name == "fault":
		return trait.CanonicalNames(p.text(n, name))
	}
	return p.text(n, name)
}

// implyTimeline lets the flag faults replace the fault, as on the command line. It leaves alone a fault that the
// product's own entries name, and inherited ones that take the flag.
func (p *product) implyTimeline(flag axis, own []entry) {
	const timeline = "timeline"
	namesFault := slices.ContainsFunc(own, func(e entry) bool { return e.key == "fault" })
	if flag.name != conditions.TimelineFlag || namesFault {
		return
	}
	hasTimeline := func(v value) bool { return slices.Contains(strings.Split(v.String(), ","), timeline) }
	if inherited, _ := p.axis("fault"); inherited.set == "" && !slices.ContainsFunc(inherited.values, hasTimeline) {
		p.set(axis{name: "fault", line: flag.line, values: []value{{timeline}}})
	}
}

// isList reports whether the node has several values of the argument or flag.
func isList(n *yaml.Node, name string) bool {
	return n.Kind == yaml.SequenceNode && !isTimeline(n, name)
}

// isTimeline reports whether the node is a value of --faults as its file has it: one entry, or a list of entries.
func isTimeline(n *yaml.Node, name string) bool {
	isEntry := func(n *yaml.Node) bool { return follow(n).Kind == yaml.MappingNode }
	return name == conditions.TimelineFlag && (isEntry(n) || slices.ContainsFunc(n.Content, isEntry))
}

// Aliases can make a small file describe a huge or endless timeline.
const (
	maxTimelineBytes = 1 << 20
	maxTimelineDepth = 8
)

// timelineText returns the node in YAML's flow style, without comments and aliases.
func (p *parser) timelineText(root *yaml.Node) string {
	size := 0
	var flatten func(n *yaml.Node, depth int) *yaml.Node
	flatten = func(n *yaml.Node, depth int) *yaml.Node {
		n = follow(n)
		size += len(n.Value) + len(", ")
		if size > maxTimelineBytes || depth > maxTimelineDepth {
			p.fail(root, "faults: the timeline is nested too deeply, or longer than %d bytes", maxTimelineBytes)
		}
		flat := &yaml.Node{Kind: n.Kind, Tag: n.Tag, Value: n.Value, Style: yaml.FlowStyle}
		for i := 0; i < len(n.Content) && p.err == nil; i++ {
			flat.Content = append(flat.Content, flatten(n.Content[i], depth+1))
		}
		return flat
	}
	text, err := yaml.Marshal(flatten(root, 0))
	if err != nil {
		p.fail(root, "faults: %v", err)
	}
	return strings.TrimSpace(string(text))
}
