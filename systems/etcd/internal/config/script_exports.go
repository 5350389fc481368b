package config

import (
	"regexp"
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"
)

// This file tells which variables of a script reach etcd. A variable that is exported anywhere counts as exported.

var (
	allExportShebang = regexp.MustCompile(`\A#!.*sh +-[a-z]*a`)
	// allExportOption matches the option of set that exports every later assignment, and captures its sign.
	allExportOption = regexp.MustCompile(` ([-+])(?:[a-zA-Z]*a|[a-zA-Z]*o allexport)`)
	exportOption    = regexp.MustCompile(`^-[a-zA-Z]*x`)
)

// collectExports notes the variables of export and declare -x.
func (s *script) collectExports(d *syntax.DeclClause) {
	hasOption := func(a *syntax.Assign) bool { return a.Name == nil && exportOption.MatchString(a.Value.Lit()) }
	if d.Variant.Value != "export" && !slices.ContainsFunc(d.Args, hasOption) {
		return
	}
	for _, a := range d.Args {
		if a.Name != nil {
			s.exported[a.Name.Value] = true
		}
	}
}

// collectAllExport notes set -a and set +a, and an eval that may export any variable.
func (s *script) collectAllExport(c command) {
	program := c.call.Args[0].Lit()
	if program != "set" && program != "eval" {
		return
	}
	options, _, _ := strings.Cut(joinWords(s.arguments(c)), " -- ")
	if m := allExportOption.FindStringSubmatch(options); m != nil && program == "set" {
		s.setAllExport(m[1] == "-")
	}
	if program == "eval" && strings.Contains(options, "export") {
		for _, name := range s.names {
			s.exported[name] = true
		}
	}
}

func (s *script) setAllExport(on bool) {
	s.exportsAll = on
	s.hasSetA = s.hasSetA || on
}

// isExported reports whether the script exports the variable. A function may be called while set -a holds.
func (s *script) isExported(name string) bool {
	inFunction := func(a *assignment) bool { return a.inFunction }
	return s.exported[name] || (s.hasSetA && slices.ContainsFunc(s.assignments[name], inFunction))
}

// splitEnvironment returns the variables that a command with these words gets, and those that it seems to get. One
// that its arguments use is a plain variable of the shell.
func (s *script) splitEnvironment(c command, words []word) (passed, unpassed variables) {
	before := texts(words[:max(0, s.etcdIndex(words), scriptIndex(words))])
	isContainer := containerRun.MatchString(strings.Join(before, " ") + " ")
	used := map[string]bool{}
	s.addReferences(used, c.call.Args)
	for _, v := range s.environment(c.position) {
		// A program before etcd may pass variables on, as env $(cat FILE) and systemd-run --setenv=NAME=value do.
		mayPass := func(w string) bool { return w == computed || strings.Contains(w, v.name+"=") }
		switch {
		case s.isExported(v.name) || slices.ContainsFunc(before, mayPass):
			passed = append(passed, v)
		case used[v.name]:
		case !isContainer || slices.Contains(before, v.name):
			unpassed = append(unpassed, v)
		}
	}
	return passed, unpassed
}

// addReferences adds the variables to which the words refer, also through other variables.
func (s *script) addReferences(names map[string]bool, words []*syntax.Word) {
	for _, w := range words {
		if w == nil {
			continue
		}
		for node := range syntax.Preorder(w) {
			if p, ok := node.(*syntax.ParamExp); ok && p.Param != nil && !names[p.Param.Value] {
				names[p.Param.Value] = true
				for _, a := range s.assignments[p.Param.Value] {
					s.addReferences(names, a.words)
				}
			}
		}
	}
}
