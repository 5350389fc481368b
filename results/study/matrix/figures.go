package matrix

import (
	"slices"
	"strings"

	"github.com/spf13/pflag"
	"go.yaml.in/yaml/v3"

	"github.com/reckon-bench/reckon/reckon/flags"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/study/plotspec"
)

// Figures returns the figures that the file lists.
func (f *File) Figures() []plotspec.Spec { return slices.Clone(f.figures) }

// figures reads the list of figures, after the file's products.
func (p *parser) figures(f *File, n *yaml.Node) {
	p.refuseFormerNames(n, "figures")
	for _, item := range p.list(n, "figures") {
		s := p.figure(f, item)
		if err := s.Check(); err != nil {
			p.fail(item, "figures: %v", err)
		}
		if s.Name == "" || len(s.Panels) == 0 {
			p.fail(item, `figures: each needs a name and a panel, as in {name: latency, panel: "p50,p99"}`)
		}
		if slices.ContainsFunc(f.figures, func(other plotspec.Spec) bool { return other.Name == s.Name }) {
			p.fail(item, "figures: the name %q is given twice", s.Name)
		}
		axes := strings.Split(strings.ReplaceAll(s.Color+","+s.Columns, " ", ""), ",")
		if _, err := measure.Find(s.X); err != nil && s.X != plotspec.Time {
			axes = append(axes, s.X)
		}
		for _, name := range axes {
			has := func(b product) bool { _, ok := b.axis(flags.FindAlias(name).Flag); return ok }
			isBuiltIn := name == plotspec.NameAxis || plotspec.IsSliceAxis(name)
			if name != "" && !isBuiltIn && !slices.ContainsFunc(f.products, has) {
				p.fail(item, "figures: %q is not an axis; want %s, name or a key of flags",
					name, strings.Join(slices.Concat(kinds, measure.SliceLabels()), ", "))
			}
		}
		f.figures = append(f.figures, s)
	}
}

// figure reads one figure, whose keys are the flags of reckon plot.
func (p *parser) figure(f *File, n *yaml.Node) (s plotspec.Spec) {
	fs := pflag.NewFlagSet("", pflag.ContinueOnError)
	keys := []string{"label", "measure"}
	var cdfMeasure *yaml.Node
	s.Bind(fs)
	fs.VisitAll(func(f *pflag.Flag) { keys = append(keys, f.Name) })
	for _, e := range p.mapping(n, "figures", keys) {
		if p.err != nil {
			break
		}
		set := func(text string) {
			if err := fs.Lookup(e.key).Value.Set(text); err != nil {
				p.fail(e.value, "%s: %v", e.key, err)
			}
		}
		switch e.key {
		case "label":
			s.Labels = p.labels(e.value)
		case "measure":
			cdfMeasure = e.value
		case "where":
			w := p.where(e.value, "figures")
			f.selections = append(f.selections, w)
			s.Where = plotspec.Where{}
			for _, t := range w.terms {
				s.Where[t.name] = plotspec.Selection{Any: t.any}
			}
		case "panel", "y-label", "y-limits":
			for _, text := range p.texts(e.value, e.key) {
				set(text)
			}
		case "log-y":
			set(strings.Join(p.texts(e.value, e.key), ","))
		default:
			set(p.text(e.value, e.key))
		}
	}
	if cdfMeasure != nil {
		return p.cdfOf(s, cdfMeasure)
	}
	return s
}

// cdfOf returns the figure as the distribution of the measure that n names.
func (p *parser) cdfOf(s plotspec.Spec, n *yaml.Node) plotspec.Spec {
	m, err := s.FindMeasure(p.text(n, "measure"))
	if err != nil {
		p.fail(n, "measure: %v", err)
	} else if !s.Has(plotspec.CDF) {
		p.fail(n, "measure: it needs panel: cdf; for other figures, name the measure under panel")
	}
	return s.CDFOf(m)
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
