package matrix

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/reckon-bench/reckon/examples"
	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/lib/input"
)

// A Space is the file of a search: products as a matrix has them, from which runs are drawn instead of made one by one.
type Space struct {
	Areas []Area
	Known []Known
}

// An Area is one product of a Space.
type Area struct {
	Name                           string
	Systems, Topologies, Workloads []string
	// Faults and Always are entries of a timeline on one line, without their times: "power-cut target=all". A run has
	// all of Always, and up to Most of Faults.
	Faults, Always []string
	Most           int
	Flags          map[string][][]string // the values of each; [""] leaves the flag out
	Share          int                   // of the time, beside those of the other areas
	Simulated      bool
}

// Known explains failures, which a search then no longer keeps.
type Known struct {
	Evidence *regexp.Regexp // matches "CHECK: what it found"
	Run      *regexp.Regexp // matches the command; nil: any
	Is       string
}

var (
	spaceKeys = []string{"system", "topology", "workload", "fault", "flags", "areas", "known"}
	areaKeys  = []string{"system", "topology", "workload", "fault", "flags", "name", "always", "most-faults", "share", "simulated"}
)

// usualFaults is the default of Area.Most.
const usualFaults = 3

// ReadSpace reads the file of a search. Its errors name the file, the line and what is allowed.
func ReadSpace(path string) (*Space, error) {
	text, err := examples.ReadFile(path, maxFile)
	if err != nil {
		return nil, fmt.Errorf("open %s: %w", path, err)
	}
	return ParseSpace(path, text)
}

// ParseSpace is to ReadSpace what Parse is to Read.
func ParseSpace(name string, content []byte) (*Space, error) {
	s, err := parseSpace(name, content)
	return s, input.WithSpaces(withoutSecrets(err, name, content), content)
}

func parseSpace(name string, content []byte) (*Space, error) {
	n, err := document(name, content)
	if err != nil {
		return nil, err
	}
	p := newParser(name)
	s := &Space{}
	entries := p.mapping(n, "search", spaceKeys)
	top := p.product(entries, product{})
	for _, e := range entries {
		switch e.key {
		case "areas":
			for _, c := range p.list(e.value, e.key) {
				a := p.area(c, top)
				if slices.ContainsFunc(s.Areas, func(b Area) bool { return b.Name == a.Name }) {
					p.fail(c, "areas: the name %q is given twice; each area needs its own", a.Name)
				}
				s.Areas = append(s.Areas, a)
			}
		case "known":
			for _, c := range p.list(e.value, e.key) {
				s.Known = append(s.Known, p.known(c))
			}
		}
	}
	if len(s.Areas) == 0 {
		s.Areas = []Area{p.areaOf(n, top, Area{Name: "all", Most: usualFaults, Share: 1})}
	}
	if p.err != nil {
		return nil, p.err
	}
	return s, nil
}

// area reads an area. What it leaves out is as at the top, flag by flag.
func (p *parser) area(n *yaml.Node, top product) Area {
	a := Area{Most: usualFaults, Share: 1}
	entries := p.mapping(n, "areas", areaKeys)
	for _, e := range entries {
		switch e.key {
		case "name":
			a.Name = p.text(e.value, e.key)
		case "always":
			a.Always = p.texts(e.value, e.key)
		case "most-faults":
			a.Most = p.upTo(e, 10)
		case "share":
			a.Share = p.upTo(e, 100)
		case "simulated":
			a.Simulated = p.truth(e.value, e.key)
		}
	}
	if !areaName.MatchString(a.Name) {
		p.fail(n, "areas: name %q: want one of letters, digits, dots and dashes", a.Name)
	}
	return p.areaOf(n, p.product(entries, top), a)
}

var areaName = regexp.MustCompile(`^\w[-\w.]*$`)

// areaOf gives the area the product's arguments and flags.
func (p *parser) areaOf(n *yaml.Node, b product, a Area) Area {
	for i, into := range []*[]string{&a.Systems, &a.Topologies, &a.Workloads, &a.Faults} {
		x, ok := b.axis(kinds[i])
		switch {
		case !ok:
			p.fail(n, "%s is missing; a search needs %s", kinds[i], strings.Join(kinds, ", "))
		case x.set != "":
			p.fail(n, "fault: %s: a search wants a list, as no store survives every fault", x.set)
		}
		for _, v := range x.values {
			*into = append(*into, v.String())
		}
	}
	for _, entry := range slices.Concat(a.Faults, a.Always) {
		arg, _, _ := strings.Cut(entry, " ")
		if _, err := reckon.Faults.Lookup(arg); err != nil {
			p.fail(n, "%v", err)
		}
	}
	a.Flags = map[string][][]string{}
	for _, x := range b.axes {
		if x.name == "faults" {
			p.fail(n, "flags: a search draws the timeline itself; list its entries under fault")
		}
		for _, v := range x.values {
			if !isArgAxis(x.name) {
				a.Flags[x.name] = append(a.Flags[x.name], v)
			}
		}
	}
	return a
}

func (p *parser) known(n *yaml.Node) (k Known) {
	pattern := func(e entry) *regexp.Regexp {
		r, err := regexp.Compile(p.text(e.value, e.key))
		if err != nil {
			p.fail(e.value, "%s: %v", e.key, err)
		}
		return r
	}
	for _, e := range p.mapping(n, "known", []string{"evidence", "run", "is"}) {
		switch e.key {
		case "evidence":
			k.Evidence = pattern(e)
		case "run":
			k.Run = pattern(e)
		case "is":
			k.Is = p.text(e.value, e.key)
		}
	}
	if k.Evidence == nil || k.Is == "" {
		p.fail(n, "known: want {evidence: REGEXP, is: TEXT}, and perhaps run: REGEXP")
	}
	return k
}
