// Package config reads the description of the file systems to generate, from YAML such as
//
//	hosts:
//	 - count: 10
//	   parameters:
//	     module: Complex
//	     size: 10737418240
//	     change_rate: 0.05
//
// Flags of the same names override the parameters. An unknown key is an error.
package config

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"path"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/reckon-bench/reckon/reckon/lib/input"
	"github.com/reckon-bench/reckon/workloads/data/stream"
	"github.com/reckon-bench/reckon/workloads/data/tree"
)

// A Host is one of the file systems that are described.
type Host struct {
	Name string // host1 and so on
	Spec tree.Spec
	// formerRedundancy is what earlier releases derived from the same parameters, or 0 if that cannot differ.
	formerRedundancy stream.DrawRate
}

// FormerSpec returns the tree that earlier releases generated from the same parameters. It is Spec, or differs from
// that only in the bytes of its files.
func (h Host) FormerSpec() tree.Spec {
	s := h.Spec
	s.Redundancy = cmp.Or(h.formerRedundancy, s.Redundancy)
	return s
}

// MaxHosts is how many file systems one file can describe.
const MaxHosts = 100_000

// A Setting is the value of one parameter, from the file or from a flag.
type Setting struct{ Name, Value string }

// An Expectation says that what is restored at one path must equal a directory of a generation.
type Expectation struct {
	Host       string // host1 by default
	Generation int
	Source     string // path in the tree, "." for all of it
	Restore    string // path in the mount
}

// A File is the content of a configuration file.
type File struct {
	Hosts        []Host
	Expectations []Expectation
}

// Default returns a configuration with a single host, built from the defaults and the settings.
func Default(settings []Setting) (File, error) {
	all, err := expandGroups([]hostGroup{{count: 1}}, settings)
	return File{Hosts: all}, err
}

// Parse reads a configuration file; settings override its parameters.
func Parse(text []byte, settings []Setting) (f File, err error) {
	groups, err := f.parse(text)
	if err != nil {
		return File{}, err
	}
	f.Hosts, err = expandGroups(groups, settings)
	if err != nil {
		return File{}, err
	}
	for _, e := range f.Expectations {
		if !slices.ContainsFunc(f.Hosts, func(h Host) bool { return h.Name == e.Host }) {
			return File{}, fmt.Errorf("expectations: host %q: must be one of host1 to host%d", e.Host, len(f.Hosts))
		}
	}
	return f, nil
}

// parse decodes the YAML, stores the expectations in f, and returns the groups of hosts.
func (f *File) parse(text []byte) ([]hostGroup, error) {
	dec := yaml.NewDecoder(bytes.NewReader(text))
	var doc yaml.Node
	if err := dec.Decode(&doc); errors.Is(err, io.EOF) {
		return nil, errors.New("is empty; want hosts, with count and parameters")
	} else if err != nil {
		return nil, input.ExplainYAML(string(text), err)
	}
	if err := dec.Decode(new(yaml.Node)); !errors.Is(err, io.EOF) {
		return nil, errors.New("has more than one document; want one")
	}
	return f.parseTopLevel(doc.Content[0])
}

// A hostGroup is one item of the list "hosts": count hosts with the same parameters.
type hostGroup struct {
	count    int
	settings []Setting
}

// parseTopLevel parses the keys "hosts" and "expectations".
func (f *File) parseTopLevel(n *yaml.Node) (all []hostGroup, err error) {
	err = forEachKey(n, "the file", []string{"hosts", "expectations"}, func(key string, list *yaml.Node) error {
		if list.Kind != yaml.SequenceNode || len(list.Content) == 0 {
			return lineError(list, fmt.Errorf("%s: want a list", key))
		}
		for _, item := range list.Content {
			if key == "expectations" {
				e, err := parseExpectation(item)
				if err != nil {
					return err
				}
				f.Expectations = append(f.Expectations, e)
				continue
			}
			g, err := parseGroup(item)
			if err != nil {
				return err
			}
			all = append(all, g)
		}
		return nil
	})
	if err == nil && len(all) == 0 {
		err = errors.New("hosts: is missing; want a list of count and parameters")
	}
	return all, err
}

func parseExpectation(item *yaml.Node) (e Expectation, err error) {
	e = Expectation{Host: "host1", Source: ".", Generation: -1}
	keys := []string{"generation", "source_path", "restore_path", "host"}
	err = forEachKey(item, "expectations", keys, func(key string, value *yaml.Node) error {
		if value.Kind != yaml.ScalarNode || value.Value == "" {
			return lineError(value, fmt.Errorf("%s: want one value", key))
		}
		switch key {
		case "host":
			e.Host = value.Value
		case "source_path":
			e.Source = cleanPath(value.Value)
		case "restore_path":
			e.Restore = cleanPath(value.Value)
		case "generation":
			n, err := strconv.Atoi(value.Value)
			if err != nil || n < 0 || n > tree.MaxGeneration {
				return lineError(value, fmt.Errorf("generation %q: want a whole number from 0 to %d",
					value.Value, tree.MaxGeneration))
			}
			e.Generation = n
		}
		return nil
	})
	switch {
	case err != nil:
	case e.Generation < 0:
		err = lineError(item, errors.New("generation: is missing"))
	case e.Restore == "" || e.Restore == ".":
		err = lineError(item, errors.New("restore_path: is missing; want a path below the mount"))
	}
	return e, err
}

// cleanPath returns the path relative to its root, or "." for the root itself.
func cleanPath(p string) string {
	if p = strings.TrimPrefix(path.Clean("/"+p), "/"); p == "" {
		return "."
	}
	return p
}

func parseGroup(item *yaml.Node) (hostGroup, error) {
	g := hostGroup{count: 1}
	err := forEachKey(item, "hosts", []string{"count", "parameters"}, func(key string, value *yaml.Node) error {
		if key == "count" {
			n, err := strconv.Atoi(value.Value)
			isNumber := err == nil && value.Kind == yaml.ScalarNode
			if !isNumber || n < 1 || n > MaxHosts {
				return lineError(value, fmt.Errorf("count %q: want a whole number from 1 to %d", value.Value, MaxHosts))
			}
			g.count = n
			return nil
		}
		return forEachKey(value, "parameters", parameterNames(), func(key string, value *yaml.Node) error {
			if value.Kind != yaml.ScalarNode {
				return lineError(value, fmt.Errorf("%s: want one value", key))
			}
			if err := new(values).set(Setting{key, value.Value}); err != nil {
				return lineError(value, err)
			}
			g.settings = append(g.settings, Setting{key, value.Value})
			return nil
		})
	})
	return g, err
}

// forEachKey calls do with each key of the mapping and its value. It rejects unknown and duplicate keys.
func forEachKey(n *yaml.Node, what string, known []string, do func(key string, value *yaml.Node) error) error {
	if n.Kind != yaml.MappingNode {
		return lineError(n, fmt.Errorf("%s: want keys and values, of %s", what, strings.Join(known, ", ")))
	}
	seen := map[string]bool{}
	for i := 0; i+1 < len(n.Content); i += 2 {
		key := n.Content[i]
		value := n.Content[i+1]
		if value.Kind == yaml.AliasNode {
			value = value.Alias
		}
		switch {
		case !slices.Contains(known, key.Value):
			return lineError(key, input.UnknownKeys("key", n.Content[i:], known))
		case seen[key.Value]:
			return lineError(key, fmt.Errorf("key %q: is given twice", key.Value))
		}
		seen[key.Value] = true
		if err := do(key.Value, value); err != nil {
			return err
		}
	}
	return nil
}

func lineError(n *yaml.Node, err error) error { return fmt.Errorf("line %d: %w", n.Line, err) }

// expandGroups returns the hosts of the groups, which must all have different seeds.
func expandGroups(groups []hostGroup, overrides []Setting) (all []Host, err error) {
	hostBySeed := map[uint64]string{}
	for _, g := range groups {
		v := newValues()
		for _, s := range append(append([]Setting{}, g.settings...), overrides...) {
			if err := v.set(s); err != nil {
				return nil, err
			}
		}
		spec, err := v.spec()
		if err != nil {
			return nil, err
		}
		if len(all)+g.count > MaxHosts {
			return nil, fmt.Errorf("hosts: must not be more than %d", MaxHosts)
		}
		former, _ := v.codec.FormerRedundancy(v.ratio)
		for i := range g.count {
			h := Host{Name: fmt.Sprintf("host%d", len(all)+1), Spec: spec, formerRedundancy: former}
			h.Spec.Seed += uint64(i)
			if other, ok := hostBySeed[h.Spec.Seed]; ok {
				return nil, fmt.Errorf("seed_start: %s and %s would both have seed %d; "+
					"raise seed_start of the later hosts", other, h.Name, h.Spec.Seed)
			}
			hostBySeed[h.Spec.Seed] = h.Name
			all = append(all, h)
		}
	}
	return all, nil
}
