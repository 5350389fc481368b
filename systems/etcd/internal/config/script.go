package config

import (
	"errors"
	"regexp"
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"
)

// A script has the assignments and the commands of a shell script, in the order of its text.
type script struct {
	*reader
	assignments map[string][]*assignment
	names       []string // of the variables, in the order of their first assignments
	commands    []command
	functions   map[string]*scope
	values      map[*assignment]string // those that have been computed
	assigned    map[assignmentKey]bool
	overused    map[string]Setting // see overusedVariable
	writes      []write
	piped       map[*syntax.Stmt]bool // the statements that read from a pipe
	reading     position              // of the command that is being read
	pathSteps   int

	exported   map[string]bool
	exportsAll bool // set -a holds at this point of the text
	hasSetA    bool // at any point

	count int // of positions
	group int // of the current adjacent top-level assignments, from 1
}

// A position says where in a script a command or an assignment stands.
type position struct {
	source        word // the text of the script or file
	place         place
	index         int
	group         int // 0 unless it is a top-level assignment
	isConditional bool
	branches      []syntax.Node // those under which it stands, from the outermost
	inFunction    bool
	mayBeReplaced bool     // it is in a sourced file, which the script may write
	scopes        []*scope // from the outermost
}

// A scope is the body of a function, or a subshell.
type scope struct{ isSubshell, startsEtcd bool }

type command struct {
	position
	call     *syntax.CallExpr
	heredocs []*syntax.Word
}

// spacedAssignment matches "name = value", which environment files and INI files allow.
var spacedAssignment = regexp.MustCompile(`(?m)^([ \t]*[\w-]+)[ \t]+=[ \t]*`)

// readScript returns the starts of a script, an environment file or a list of flags. It also returns the text without
// the commands of other programs.
func (r *reader) readScript(source word, env variables) (starts []start, ownText string) {
	s := &script{
		reader: r, group: 1,
		assignments: map[string][]*assignment{}, functions: map[string]*scope{},
		values: map[*assignment]string{}, piped: map[*syntax.Stmt]bool{}, exported: map[string]bool{},
		assigned: map[assignmentKey]bool{}, overused: map[string]Setting{},
	}
	s.setAllExport(allExportShebang.MatchString(source.text))
	for _, v := range env {
		s.exported[v.name] = true
		s.add(v.name, &assignment{place: v.place, group: s.group, text: v.text})
	}
	if r.mayNest(source.place) {
		s.collectFile(source, position{}, true)
	}
	s.markScopes()
	outer := r.current
	r.current = s
	defer func() { r.current = outer }()
	return s.readCommands(source)
}

// collectFile parses a script, and collects its statements.
func (s *script) collectFile(source word, at position, isTopLevel bool) {
	s.checkSpaces(source)
	if before, _, isFenced := strings.Cut("\n"+source.text, "\n```"); isFenced {
		fence := source.down(strings.Count(before, "\n"))
		s.fail(fence, "a Markdown code fence; keep only the lines between the fences")
	}
	source.text = spacedAssignment.ReplaceAllString(source.text, "$1=")
	file, err := syntax.NewParser().Parse(strings.NewReader(source.text), "")
	if parse, ok := errors.AsType[syntax.ParseError](err); ok {
		s.fail(source.down(int(parse.Pos.Line())-1), "not valid in a shell script: %s", parse.Text)
		return
	} else if err != nil {
		s.fail(source.place, "not valid in a shell script: %v", err)
		return
	}
	at.source = source
	for _, stmt := range file.Stmts {
		at.group = 0
		if isTopLevel && onlyAssigns(stmt.Cmd) {
			at.group = s.group
		} else if isTopLevel {
			s.group++
		}
		s.collect(stmt, at)
	}
}

func onlyAssigns(cmd syntax.Command) bool {
	if call, ok := cmd.(*syntax.CallExpr); ok {
		return len(call.Args) == 0 || slices.Contains([]string{".", "source", ":"}, call.Args[0].Lit())
	}
	_, isDeclaration := cmd.(*syntax.DeclClause)
	return isDeclaration
}

// next returns the position of a node below at.
func (s *script) next(node syntax.Node, at position) position {
	s.count++
	at.index, at.place = s.count, at.source.down(int(node.Pos().Line())-1)
	return at
}

// collect collects the assignments and commands in a node.
func (s *script) collect(node syntax.Node, at position) {
	enter := func(isSubshell bool) { at.scopes = append(slices.Clip(at.scopes), &scope{isSubshell: isSubshell}) }
	branch := func() {
		at.isConditional = true
		at.branches = append(slices.Clip(at.branches), node)
	}
	switch n := node.(type) {
	case *syntax.Stmt:
		s.collectWrites(n, at)
		if call, ok := n.Cmd.(*syntax.CallExpr); ok {
			s.collectCall(command{position: s.next(n, at), call: call}, n.Redirs)
		} else if n.Background {
			enter(true)
		}
	case *syntax.DeclClause:
		s.addAssigns(append(declaredPrefixes(n), n.Args...), at)
		s.collectExports(n)
	case *syntax.Redirect:
		if n.Hdoc != nil && !n.ClosePos.IsValid() {
			s.fail(s.next(n, at).place, "a here-document has no end; its last word must stand alone on a line")
		}
	case *syntax.ParamExp:
		if n.Exp != nil && (n.Exp.Op == syntax.AssignUnset || n.Exp.Op == syntax.AssignUnsetOrNull) {
			whole := &syntax.Word{Parts: []syntax.WordPart{n}}
			s.add(n.Param.Value, &assignment{position: s.next(n, at), words: []*syntax.Word{whole}})
		}
	case *syntax.WordIter:
		s.add(n.Name.Value, &assignment{position: s.next(n, at), text: "${" + n.Name.Value + "}"})
	case *syntax.IfClause, *syntax.CaseClause, *syntax.CaseItem:
		branch()
	case *syntax.BinaryCmd:
		if n.Op == syntax.AndStmt || n.Op == syntax.OrStmt {
			s.collect(n.X, at)
			branch()
			s.collect(n.Y, at)
			return
		}
	case *syntax.FuncDecl:
		at.inFunction = true
		enter(false)
		if n.Name != nil {
			s.functions[n.Name.Value] = at.scopes[len(at.scopes)-1]
		}
	case *syntax.Subshell, *syntax.CmdSubst:
		at.group = 0
		enter(true)
	}
	syntax.Walk(node, func(child syntax.Node) bool {
		if child != nil && child != node {
			s.collect(child, at)
		}
		return child == node
	})
}

// declaredPrefixes returns the assignments before a declaration that outlast it, such as that of A=1 export A.
func declaredPrefixes(d *syntax.DeclClause) []*syntax.Assign {
	return slices.DeleteFunc(slices.Clone(d.Assigns), func(prefix *syntax.Assign) bool {
		return !slices.ContainsFunc(d.Args, func(a *syntax.Assign) bool {
			return a.Name != nil && a.Name.Value == prefix.Name.Value
		})
	})
}

// collectCall collects a simple command, or the assignments that it makes.
func (s *script) collectCall(c command, redirects []*syntax.Redirect) {
	if len(c.call.Args) == 0 {
		s.addAssigns(c.call.Assigns, c.position)
		return
	}
	switch program, arguments := c.call.Args[0].Lit(), c.call.Args[1:]; {
	case program == "unset" || program == "read":
		for _, name := range arguments {
			a := &assignment{position: c.position, unsets: program == "unset"}
			if !a.unsets {
				a.text = "${" + name.Lit() + "}"
			}
			s.add(name.Lit(), a)
		}
	case (program == "." || program == "source") && len(arguments) > 0:
		s.collectSource(c, arguments[0])
	case len(program) > 1 && strings.HasSuffix(program, ":"):
		s.fail(c.place, "this looks like YAML, but the file does not begin so; remove the lines above the YAML")
	default:
		s.collectAllExport(c)
		for _, r := range redirects {
			if strings.HasPrefix(r.Word.Lit(), "--") {
				s.fail(c.place, "a shell takes <NAME> for redirections, which hide %s; write a value", r.Word.Lit())
			}
			if r.Hdoc != nil {
				c.heredocs = append(c.heredocs, r.Hdoc)
			}
		}
		s.commands = append(s.commands, c)
	}
}

// functionOf returns the body of the function that a command calls, or nil.
func (s *script) functionOf(c command) *scope { return s.functions[c.call.Args[0].Lit()] }

// markScopes notes which scopes start etcd. It also adds the assignments before calls of functions, which hold only
// during those calls.
func (s *script) markScopes() {
	for _, c := range s.commands {
		if s.functionOf(c) != nil {
			c.scopes = append(slices.Clip(c.scopes), &scope{isSubshell: true})
			s.addAssigns(c.call.Assigns, c.position)
			for _, prefix := range c.call.Assigns {
				s.exported[prefix.Name.Value] = true
			}
		} else if s.etcdIndex(s.arguments(c)) >= 0 {
			for _, scope := range c.scopes {
				scope.startsEtcd = true
			}
		}
	}
	clear(s.values)
	clear(s.overused)
}

// readCommands returns what readScript does.
func (s *script) readCommands(source word) (starts []start, ownText string) {
	lines := strings.Split(source.text, "\n")
	var list []word        // flags on lines of their own
	var prefixes variables // of other commands
	for i := 0; i < len(s.commands); i++ {
		c := s.commands[i]
		words := s.arguments(c)
		if s.isFlagLine(words) {
			list = append(list, words...)
			prefixes = append(prefixes, s.prefixes(c)...)
			continue
		}
		for s.etcdIndex(words) >= 0 && i+1 < len(s.commands) && s.isFlagLine(s.arguments(s.commands[i+1])) {
			i++
			words = append(words, s.arguments(s.commands[i])...)
		}
		found := s.startsOf(c, words)
		starts = append(starts, found...)
		prefixes = append(prefixes, s.prefixes(c)...)
		mayPassOn := s.functionOf(c) != nil || slices.ContainsFunc(texts(words), quotesEtcd.MatchString)
		setsArguments := c.call.Args[0].Lit() == "set" // which etcd may get as "$@"
		if len(found) == 0 && !mayPassOn && !setsArguments && c.source.place == source.place {
			clear(lines[min(len(lines), int(c.call.Pos().Line())-1):min(len(lines), int(c.call.End().Line()))])
		}
	}
	if len(starts) > 0 && len(list) == 0 {
		return starts, strings.Join(lines, "\n")
	}
	env := append(s.environment(position{index: s.count + 1}), prefixes...)
	return append(starts, s.impliedStart(env, s.readArguments(list, true))), source.text
}

// quotesEtcd matches text that has a variable of etcd or its command, such as an argument of ssh.
var quotesEtcd = regexp.MustCompile(`ETCD_\w+=|\b(etcd|k3s|rke2)\s+(\\\s+)?(-|server)`)

var envFile = regexp.MustCompile(`\A(\s*(#.*|(export )?\w+=("[^"]*"|'[^']*'|\S*)([ \t]+#.*)?)[ \t]*\n)*\s*\z`)

// startsOf returns the starts of a command, and those of a unit or an environment file that it writes.
func (s *script) startsOf(c command, words []word) (starts []start) {
	s.reading = c.position
	for _, heredoc := range c.heredocs {
		file := word{s.expand(heredoc.Parts, c.position), s.next(heredoc, c.position).place}
		switch {
		case isUnit(file.text):
			if s.isEtcdUnit(file, s.targetsOf(heredoc)) {
				starts = append(starts, s.readUnit(file)...)
			}
		case quotesEtcd.MatchString(file.text) && envFile.MatchString(file.text): // other text may be a usage message
			written, _ := s.readScript(word{quoteValues(file.text, isValidShell), file.place}, nil)
			starts = append(starts, written...)
		}
	}
	if f := s.functionOf(c); f != nil && f.startsEtcd && slices.ContainsFunc(texts(words), s.isEtcdFlag) {
		return append(starts, start{flags: s.readArguments(words[1:], false), place: c.place}) // it may pass them on
	}
	if s.etcdIndex(words) < 0 && scriptIndex(words) < 0 {
		return starts
	}
	passed, unpassed := s.splitEnvironment(c, words)
	own := s.readCommand(append(passed, s.prefixes(c)...), words)
	own = slices.DeleteFunc(own, func(s start) bool { return s.isImplied })
	if len(own) > 0 {
		s.unpassed = append(s.unpassed, unpassed...).latest()
	}
	return append(starts, own...)
}

// isFlagLine reports whether a line has flags in place of a command.
func (r *reader) isFlagLine(words []word) bool {
	if len(words) == 0 {
		return false
	}
	name, _, assigned := cutFlag(words[0].text)
	isKnown := r.lookup(name) != nil && strings.Contains(name, "-") // logger is also a program
	return strings.HasPrefix(words[0].text, "-") || isKnown || (assigned && flagName.MatchString(name))
}
