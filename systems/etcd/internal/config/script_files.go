package config

import (
	"path"
	"regexp"
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"
)

// This file finds the files that a script names: those beside it, and those that it writes itself.

// collectSource collects the statements of a file that the script sources.
func (s *script) collectSource(c command, argument *syntax.Word) {
	if s.err != nil {
		return
	}
	file := word{s.sourcedPath(argument.Parts, c.position, 0), c.place}
	writes := s.writesTo(file.text)
	if content, exists := s.existingVersion(file, writes, c.position); exists {
		at := c.position
		at.mayBeReplaced = slices.ContainsFunc(writes, func(w write) bool { return !w.appends && w.isUncertain })
		s.collectFile(word{content, place{file.text, 1}}, at, at.group > 0)
	} else if !slices.ContainsFunc(writes, func(w write) bool { return !w.appends && w.precedes(c.position) }) {
		s.collectExisting(file, argument, c.position, len(writes) > 0 || c.isConditional || s.sourcesAreOptional)
	}
	for _, w := range writes {
		at := c.position
		at.isConditional = at.isConditional || !w.precedes(at)
		if s.mayNest(c.place) {
			s.collectFile(s.contentOf(w), at, c.group > 0 && len(writes) == 1)
		}
	}
}

// collectExisting collects the statements of a file on this machine, which the argument names.
func (s *script) collectExisting(file word, argument *syntax.Word, at position, isOptional bool) {
	if strings.Contains(file.text, "$") && !isOptional {
		var written strings.Builder
		_ = syntax.NewPrinter().Print(&written, argument) // a Builder does not fail
		s.fail(at.place, "the path %s is computed; write it out", strings.Join(strings.Fields(written.String()), " "))
	}
	if content, ok := s.readFile(file, isOptional); ok {
		s.collectFile(word{content, place{file.text, 1}}, at, at.group > 0)
	}
}

// sourcedPath is expand for a path, which may derive from that of the script. It is then relative to the script.
func (s *script) sourcedPath(parts []syntax.WordPart, at position, depth int) string {
	var b strings.Builder
	for _, part := range parts {
		text := s.expand([]syntax.WordPart{part}, at)
		if s.pathSteps++; strings.Contains(text, "$") && depth < maxDepth && s.pathSteps < maxPathSteps {
			switch p := part.(type) {
			case *syntax.DblQuoted:
				text = s.sourcedPath(p.Parts, at, depth+1)
			case *syntax.ParamExp:
				text = s.parameterPath(p, at, depth+1)
			case *syntax.CmdSubst:
				text = s.substitutedPath(p, at, depth+1)
			}
		}
		b.WriteString(text)
	}
	return b.String()
}

// maxPathSteps bounds the work for variables that each have another twice.
const maxPathSteps = 10_000

// parameterPath returns the path for $0, ${BASH_SOURCE%/*}, or a variable that is assigned once.
func (s *script) parameterPath(p *syntax.ParamExp, at position, depth int) string {
	if p.Param == nil || p.Slice != nil || p.Repl != nil {
		return computed
	}
	value := "${" + p.Param.Value + "}"
	switch all := s.candidates(p.Param.Value, at); {
	case p.Param.Value == "BASH_SOURCE" && at.source.file != "":
		value = at.source.file
	case p.Param.Value == "BASH_SOURCE" || p.Param.Value == "0":
		value = "./script"
	case len(all) == 1 && len(all[0].words) == 1 && !all[0].appends && all[0].uncertainty(at) == "":
		value = s.sourcedPath(all[0].words[0].Parts, all[0].position, depth)
	}
	switch {
	case p.Exp == nil:
		return value
	case strings.Contains(value, "$"):
	case p.Exp.Op == syntax.DefaultUnsetOrNull:
		return value
	case p.Exp.Op == syntax.RemSmallSuffix && p.Exp.Word != nil && p.Exp.Word.Lit() == "/*":
		return path.Dir(value)
	}
	return computed
}

// substitutedPath returns the path for $(dirname PATH), $(realpath PATH) or $(cd PATH && pwd).
func (s *script) substitutedPath(p *syntax.CmdSubst, at position, depth int) string {
	var calls []*syntax.CallExpr
	for node := range syntax.Preorder(p) {
		// Those within an argument begin before the end of the last call.
		if call, ok := node.(*syntax.CallExpr); ok && len(call.Args) > 0 &&
			(len(calls) == 0 || call.Pos().After(calls[len(calls)-1].End())) {
			calls = append(calls, call)
		}
	}
	if len(calls) == 0 {
		return computed
	}
	var programs []string
	for _, call := range calls {
		programs = append(programs, call.Args[0].Lit())
	}
	argument := s.sourcedPath(calls[0].Args[len(calls[0].Args)-1].Parts, at, depth)
	if strings.Contains(argument, "$") {
		return computed
	}
	switch strings.Join(programs, " ") {
	case "dirname":
		return path.Dir(argument)
	case "realpath", "readlink", "cd pwd":
		return argument
	}
	return computed
}

// A write is a command that writes a file.
type write struct {
	position
	target   *syntax.Word   // the path, or a command that matches writingCommand
	content  []*syntax.Word // a here-document, or the arguments of echo or printf; nil for anything else
	isFormat bool           // the content is that of printf
	appends  bool
	// isUncertain is set if etcd may get the file on this machine without this write.
	isUncertain bool
}

var (
	// writingCommand matches a command that writes its input to a file, as an argument of ssh or sh -c.
	writingCommand = regexp.MustCompile(`^(?:sudo )?(?:cat *>|tee )(>|-a )? *(\S+)$`)
	formatVerb     = regexp.MustCompile(`%[^%]`)
)

// collectWrites collects the files that a statement writes by a redirection, tee or touch.
func (s *script) collectWrites(stmt *syntax.Stmt, at position) {
	if s.piped[stmt] {
		return
	}
	from := stmt
	to := stmt
	if pipe, ok := stmt.Cmd.(*syntax.BinaryCmd); ok && pipe.Op == syntax.Pipe {
		from = pipe.X
		to = pipe.Y
		s.piped[to] = true
	}
	w := write{position: s.next(stmt, at)}
	program, arguments := programOf(to)
	if from == to || program == "tee" {
		w.content, w.isFormat = printedWords(from)
	}
	add := func(target *syntax.Word, appends bool) {
		w.target = target
		w.appends = appends
		s.writes = append(s.writes, w)
	}
	for _, r := range to.Redirs {
		if r.Op == syntax.RdrOut || r.Op == syntax.AppOut {
			add(r.Word, r.Op == syntax.AppOut)
		}
	}
	switch {
	case program == "touch":
		w.content = []*syntax.Word{{Parts: []syntax.WordPart{&syntax.Lit{ValuePos: stmt.Pos()}}}}
		for _, argument := range arguments {
			add(argument, true)
		}
	case program == "tee":
		isAppend := func(a *syntax.Word) bool { return a.Lit() == "-a" || a.Lit() == "--append" }
		for _, argument := range arguments {
			add(argument, slices.ContainsFunc(arguments, isAppend))
		}
	case len(arguments) > 0 && heredocOf(from) != nil:
		last := arguments[len(arguments)-1]
		if m := writingCommand.FindStringSubmatch(s.expand(last.Parts, w.position)); m != nil {
			w.content = heredocOf(from)
			add(last, m[1] != "")
		}
	}
}

// programOf returns the program of a simple command without sudo, and its arguments.
func programOf(stmt *syntax.Stmt) (program string, arguments []*syntax.Word) {
	if call, ok := stmt.Cmd.(*syntax.CallExpr); ok {
		return programOfCall(call)
	}
	return "", nil
}

func programOfCall(call *syntax.CallExpr) (program string, arguments []*syntax.Word) {
	for i, w := range call.Args {
		if name := w.Lit(); name != "sudo" && name != "" && !strings.HasPrefix(name, "-") {
			return path.Base(name), call.Args[i+1:]
		}
	}
	return "", nil
}

// printedWords returns what a statement prints, or nil if only running it would tell.
func printedWords(stmt *syntax.Stmt) (words []*syntax.Word, isFormat bool) {
	switch program, arguments := programOf(stmt); {
	case program == "cat" || program == "tee":
		return heredocOf(stmt), false
	case len(arguments) == 0 || strings.HasPrefix(arguments[0].Lit(), "-"):
	case program == "echo":
		return arguments, false
	case program == "printf":
		return arguments[:1], true
	}
	return nil, false
}

// heredocOf returns the here-document of a statement as the only item, or nil.
func heredocOf(stmt *syntax.Stmt) []*syntax.Word {
	for _, r := range stmt.Redirs {
		if r.Hdoc != nil {
			return []*syntax.Word{r.Hdoc}
		}
	}
	return nil
}

// precedes reports whether the write is certain, and stands under no other conditions than the position does.
func (w write) precedes(at position) bool {
	return !w.isUncertain && len(w.branches) <= len(at.branches) &&
		slices.Equal(w.branches, at.branches[:len(w.branches)])
}

// existingVersion returns the text that a written file has on this machine, and marks the writes that are uncertain
// beside it. It reports false if there is no such file, or if the script surely replaces it before the position.
func (s *script) existingVersion(file word, writes []write, at position) (content string, exists bool) {
	isSure := func(w write) bool {
		return !w.inFunction && !w.isConditional && w.index < at.index && s.targetOf(w) == path.Clean(file.text)
	}
	if len(writes) == 0 || slices.ContainsFunc(writes, func(w write) bool { return !w.appends && isSure(w) }) {
		return "", false
	}
	mayBeEarlier := func(w write) bool { return w.index < at.index || w.inFunction || at.inFunction }
	absent := s.config.Absent
	content, exists = s.readFile(file, slices.ContainsFunc(writes, mayBeEarlier))
	s.config.Absent = absent
	for i, w := range writes {
		writes[i].isUncertain = exists && !isSure(w) &&
			strings.TrimSpace(s.contentOf(w).text) != strings.TrimSpace(content)
	}
	return content, exists
}

func (s *script) contentOf(w write) word {
	var parts []string
	for _, part := range w.content {
		parts = append(parts, s.expand(part.Parts, w.position))
	}
	text := strings.Join(parts, " ")
	if w.isFormat {
		text = formatVerb.ReplaceAllLiteralString(strings.ReplaceAll(text, `\n`, "\n"), computed)
	}
	return word{text + "\n", w.source.down(int(w.content[0].Pos().Line()) - 1)}
}

func (s *script) targetOf(w write) string {
	target := s.expand(w.target.Parts, w.position)
	if m := writingCommand.FindStringSubmatch(target); m != nil {
		target = m[2]
	}
	return path.Clean(target)
}

// targetsOf returns the files to which a here-document is written.
func (s *script) targetsOf(heredoc *syntax.Word) (targets []string) {
	for _, w := range s.writes {
		if slices.Contains(w.content, heredoc) {
			targets = append(targets, s.targetOf(w))
		}
	}
	return targets
}

// writesTo returns the commands that write a file, or one that is copied there. It returns none unless all of their
// content is known.
func (s *script) writesTo(file string) (all []write) {
	names := []string{path.Clean(file)}
	for _, arguments := range s.argumentsOf("cp", "mv", "install", "scp") {
		for i, source := range arguments[:len(arguments)-1] {
			target := arguments[len(arguments)-1].text
			target = target[strings.LastIndex(target, ":")+1:] // without the host of scp
			isRenamed := i == len(arguments)-2 && isSameFile(path.Clean(target), names[0])
			if isRenamed || path.Join(target, path.Base(source.text)) == names[0] {
				names = append(names, path.Clean(source.text))
			}
		}
	}
	for _, w := range s.writes {
		target := s.targetOf(w)
		if !slices.ContainsFunc(names, func(name string) bool { return isSameFile(target, name) }) {
			continue
		}
		if w.content == nil {
			return nil
		}
		all = append(all, w)
	}
	return all
}

// isSameFile reports whether a path of the script may be the named file. Only their names count if the script
// leaves the directory open.
func isSameFile(written, named string) bool {
	dir, name := path.Split(written)
	return written == named || (name == path.Base(named) && (dir == "" || strings.Contains(dir, "$")))
}

// argumentsOf returns the arguments of each command that runs one of the programs, if it has any.
func (s *script) argumentsOf(programs ...string) (all [][]word) {
	for _, c := range s.commands {
		if program, arguments := programOfCall(c.call); slices.Contains(programs, program) {
			c.call = &syntax.CallExpr{Args: arguments}
			if words := s.arguments(c); len(words) > 0 {
				all = append(all, words)
			}
		}
	}
	return all
}
