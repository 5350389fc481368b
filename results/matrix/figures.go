package matrix

import (
	"slices"
	"strings"

	"github.com/spf13/pflag"
	"go.yaml.in/yaml/v3"

	"github.com/reckon-bench/reckon/internal/flagalias"
	"github.com/reckon-bench/reckon/internal/plotspec"
)

// Figures returns the figures that the file lists.
func (f *File) Figures() []plotspec.Spec { return slices.Clone(f.figures) }

// figures reads the list of figures, after the file's products.
func (p *parser) figures(f *File, n *yaml.Node) {
	for _, item := range p.list(n, "figures") {
		s := p.figure(item)
		if err := s.Check(); err != nil {
			p.fail(item, "figures: %v", err)
		}
		if s.Name == "" || len(s.Panels) == 0 {
			p.fail(item, `figures: each needs a name and a panel, as in {name: latency, panel: "p50,p99"}`)
		}
		if slices.ContainsFunc(f.figures, func(other plotspec.Spec) bool { return other.Name == s.Name }) {
			p.fail(item, "figures: the name %q is given twice", s.Name)
		}
		for _, name := range []string{s.X, s.Color, s.Columns} {
			has := func(b block) bool { _, ok := b.axis(flagalias.Find(name).Flag); return ok }
			if name != "" && !slices.ContainsFunc(f.blocks, has) {
				p.fail(item, "figures: %q is not an axis; want %s or a key of flags", name, strings.Join(kinds, ", "))
			}
		}
		f.figures = append(f.figures, s)
	}
}

// figure reads one figure, whose keys are the flags of reckon plot.
func (p *parser) figure(n *yaml.Node) (s plotspec.Spec) {
	fs, keys := pflag.NewFlagSet("", pflag.ContinueOnError), []string{"label"}
	s.Bind(fs)
	fs.VisitAll(func(f *pflag.Flag) { keys = append(keys, f.Name) })
	for _, e := range p.mapping(n, "figures", keys) {
		if p.err != nil {
			break
		}
		switch e.key {
		case "label":
			s.Labels = p.labels(e.value)
		case "panel":
			for _, text := range p.texts(e.value, e.key) {
				if err := s.Panels.Set(text); err != nil {
					p.fail(e.value, "panel: %v", err)
				}
			}
		default:
			if err := fs.Lookup(e.key).Value.Set(p.text(e.value, e.key)); err != nil {
				p.fail(e.value, "%s: %v", e.key, err)
			}
		}
	}
	return s
}

func (p *parser) labels(n *yaml.Node) map[string]string {
	if n.Kind != yaml.MappingNode {
		p.fail(n, "label: want values and their names, as in {etcd: baseline}")
		return nil
	}
	all := map[string]string{}
	for i := 0; i+1 < len(n.Content); i += 2 {
		all[p.text(n.Content[i], "label")] = p.text(n.Content[i+1], "label")
	}
	return all
}
