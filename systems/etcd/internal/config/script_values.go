package config

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"
)

// computed stands for text that only running the script would tell.
const computed = "$()"

// An assignment gives a variable of a script its value.
type assignment struct {
	position
	name    string
	words   []*syntax.Word // several for an array
	text    string         // in place of words
	appends bool
	unsets  bool
}

// An assignmentKey is the name of a variable, with the index of a position that assigns it.
type assignmentKey struct {
	name  string
	index int
}

func (s *script) add(name string, a *assignment) {
	a.name = name
	s.assigned[assignmentKey{name, a.index}] = true
	delete(s.overused, name)
	s.exported[name] = s.exported[name] || s.exportsAll
	if len(s.assignments[name]) == 0 {
		s.names = append(s.names, name)
	}
	s.assignments[name] = append(s.assignments[name], a)
}

func (s *script) addAssigns(all []*syntax.Assign, at position) {
	for _, n := range all {
		if n.Naked && n.Name == nil && n.Value.Lit() == "" { // export $(cat etcd.env)
			s.fail(s.next(n, at).place, "it sets variables that are computed; write them out, or source their file")
		}
		if n.Naked {
			continue
		}
		a := &assignment{position: s.next(n, at), appends: n.Append}
		if n.Value != nil {
			a.words = []*syntax.Word{n.Value}
		}
		if n.Array != nil {
			a.words = []*syntax.Word{{}} // so that a space precedes what is appended
			for _, element := range n.Array.Elems {
				a.words = append(a.words, element.Value)
			}
		}
		s.add(n.Name.Value, a)
	}
}

// valueOf returns the value that an assignment gives.
func (s *script) valueOf(a *assignment) string {
	if value, ok := s.values[a]; ok {
		return value
	}
	s.values[a] = computed // for variables that refer to each other
	var parts []string
	for _, w := range a.words {
		if w != nil {
			parts = append(parts, s.expand(w.Parts, a.position))
		}
	}
	value := a.text + strings.Join(parts, " ")
	if a.appends {
		before, _ := s.lookupAt(a.name, a.position)
		value = before.text + value
	}
	if len(value) <= maxValueBytes {
		s.values[a] = value
	}
	return s.values[a]
}

// candidates returns the assignments from which the variable may have its value at a position.
func (s *script) candidates(name string, at position) (all []*assignment) {
	for _, a := range s.assignments[name] {
		isHidden := slices.ContainsFunc(a.scopes, func(c *scope) bool {
			return c.startsEtcd && !slices.Contains(at.scopes, c)
		})
		switch {
		case a.index == at.index: // it refers to itself, and the values before the last are candidates anyway
			return all[max(0, len(all)-1):]
		case isHidden || (a.group > 0 && a.group == at.group && a.index > at.index):
		case a.group > 0 && len(all) > 0 && all[len(all)-1].group == a.group:
			all[len(all)-1] = a
		default:
			all = append(all, a)
		}
	}
	return all
}

// uncertainty says why the assignment may not hold at a position, or returns "".
func (a *assignment) uncertainty(at position) string {
	inOtherShell := slices.ContainsFunc(a.scopes, func(c *scope) bool {
		return c.isSubshell && !slices.Contains(at.scopes, c)
	})
	switch {
	case a.unsets:
		return fmt.Sprintf("is unset on %v", a.place)
	case a.isConditional:
		return fmt.Sprintf("is assigned under a condition on %v", a.place)
	case a.mayBeReplaced:
		return fmt.Sprintf("is assigned on %v, a file that the script may replace", a.place)
	case inOtherShell:
		return fmt.Sprintf("is assigned only for some commands on %v", a.place)
	case a.index > at.index && !a.inFunction && !at.inFunction:
		return fmt.Sprintf("is assigned on %v, after its use on %v", a.place, at.place)
	}
	return ""
}

// lookupAt returns the value of a variable at a position. If the script leaves it open, the value is a reference to the
// variable, and open has the reason.
func (s *script) lookupAt(name string, at position) (value word, ok bool) {
	refersToItself := s.assigned[assignmentKey{name, at.index}]
	if v, ok := s.overused[name]; ok && !refersToItself {
		return s.leaveOpen(v), true
	}
	candidates := s.candidates(name, at)
	if len(candidates) > maxCandidates {
		return s.leaveOpen(s.overusedVariable(name)), true
	}
	var each []Setting
	var uncertainty string
	for _, a := range candidates {
		each = append(each, Setting{Name: name, Values: []string{s.valueOf(a)}, place: a.place})
		uncertainty = cmp.Or(a.uncertainty(at), uncertainty)
	}
	switch {
	case len(each) == 0:
		return word{}, false
	case refersToItself:
		return word{each[0].Value(), each[0].place}, true
	}
	problem := name + " has different values on " + listPlaces(each)
	if uncertainty != "" {
		problem = name + " " + uncertainty
		if candidates[0].uncertainty(at) == "" {
			problem += fmt.Sprintf(", but has a value from %v", candidates[0].place)
		} else { // later assignments may only have copied that value
			each = append(each, findSetting(nil, name))
		}
	}
	v := combine(each, problem)
	if v.Problem == "" {
		return word{v.Value(), v.place}, true
	}
	return s.leaveOpen(v), true
}

// leaveOpen notes why a variable has no certain value, and returns a reference to it.
func (s *script) leaveOpen(v Setting) word {
	s.open[v.Name] = v
	return word{"${" + v.Name + "}", v.place}
}

// maxCandidates bounds the work for each use of a variable, which would grow with the script.
const maxCandidates = 100

// overusedVariable returns a variable with more than maxCandidates. It may have any of its values at every position.
func (s *script) overusedVariable(name string) Setting {
	all := s.assignments[name]
	v := Setting{Name: name, Values: []string{""}, place: all[0].place}
	v.Problem = fmt.Sprintf("%s is assigned in more than %d places, from %v on", name, maxCandidates, v.place)
	s.overused[name] = v // for variables that refer to each other
	for _, a := range all {
		v.Values = append(v.Values, s.valueOf(a))
	}
	v.Values = distinct(v.Values)
	s.overused[name] = v
	return v
}

// environment returns all variables at a position.
func (s *script) environment(at position) (all variables) {
	for _, name := range s.names {
		if value, ok := s.lookupAt(name, at); ok {
			all = append(all, variable{name, value})
		}
	}
	return all
}

// prefixes returns the variables that stand before a command.
func (s *script) prefixes(c command) (all variables) {
	for _, n := range c.call.Assigns {
		v := variable{n.Name.Value, word{place: c.source.down(int(n.Pos().Line()) - 1)}}
		if n.Value != nil {
			v.text = s.expand(n.Value.Parts, c.position)
		}
		all = append(all, v)
	}
	return all
}

// arguments returns the program and the arguments of a command.
func (s *script) arguments(c command) (all []word) {
	for _, arg := range c.call.Args {
		w := word{s.expand(arg.Parts, c.position), c.source.down(int(arg.Pos().Line()) - 1)}
		if slices.ContainsFunc(arg.Parts, isSplit) {
			all = append(all, fields(w)...)
		} else if w.text != "-" { // which marks an item of a YAML list
			all = append(all, w)
		}
	}
	return all
}

// isSplit reports whether a part of an argument may become several arguments: $FLAGS or "${flags[@]}".
func isSplit(part syntax.WordPart) bool {
	if quoted, ok := part.(*syntax.DblQuoted); ok && len(quoted.Parts) == 1 {
		p, ok := quoted.Parts[0].(*syntax.ParamExp)
		return ok && p.Index != nil
	}
	_, ok := part.(*syntax.ParamExp)
	return ok
}

var escaped = regexp.MustCompile(`\\\n|\\([^\w\n])`)

// expand returns the text of an argument. What only running the script would tell remains as ${NAME} or $().
func (s *script) expand(parts []syntax.WordPart, at position) string {
	var b strings.Builder
	for _, part := range parts {
		switch p := part.(type) {
		case *syntax.Lit:
			b.WriteString(escaped.ReplaceAllString(p.Value, "$1"))
		case *syntax.SglQuoted:
			b.WriteString(p.Value)
		case *syntax.DblQuoted:
			b.WriteString(s.expand(p.Parts, at))
		case *syntax.ParamExp:
			b.WriteString(s.expandParameter(p, at))
		default:
			b.WriteString(computed)
		}
		if b.Len() > 16*maxValueBytes {
			return computed
		}
	}
	return b.String()
}

// expandParameter expands $NAME, ${NAME[@]}, ${NAME:?} and ${NAME:-default}.
func (s *script) expandParameter(p *syntax.ParamExp, at position) string {
	index, _ := p.Index.(*syntax.Word)
	isWhole := p.Index == nil || (index != nil && (index.Lit() == "@" || index.Lit() == "*"))
	if p.Param == nil || p.Excl || p.Length || p.Slice != nil || p.Repl != nil || !isWhole {
		return computed
	}
	value, isSet := s.lookupAt(p.Param.Value, at)
	if at.inFunction && strings.Trim(p.Param.Value, "0123456789") == "" { // each call has its own arguments
		return "${" + p.Param.Value + "}"
	}
	operator := "?"
	if p.Exp != nil {
		operator = p.Exp.Op.String()
	}
	operator, needsText := strings.CutPrefix(operator, ":")
	isSet = isSet && (value.text != "" || !needsText)
	switch {
	case !strings.Contains("-=?", operator):
		return computed
	case isSet:
		return value.text
	case operator == "?":
		return "${" + p.Param.Value + "}"
	case p.Exp.Word == nil:
		return ""
	}
	return s.expand(p.Exp.Word.Parts, at)
}
