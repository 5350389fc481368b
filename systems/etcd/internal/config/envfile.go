package config

import (
	"fmt"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/compose-spec/compose-go/v2/dotenv"
	"mvdan.cc/sh/v3/syntax"
)

var (
	// continuedList matches the end of a line whose flags or URLs go on in the next, as systemd allows.
	continuedList = regexp.MustCompile(`([ \t,])\\\n`)
	// namelessLine matches a heading such as "=== Tuning ===". systemd ignores it, and the parser would refuse it.
	namelessLine = regexp.MustCompile(`(?m)^[ \t]*=.*`)
	// envEntry matches one entry of an environment file: a comment, an empty line, or a name and its value.
	envEntry = regexp.MustCompile(`(?m)^[ \t]*(?:#.*|((?:export[ \t]+)?(\w+)[ \t]*=[ \t]*)` +
		`((?:"[^"]*"|'[^']*')?(?:\\\n|.)*))?(?:\n|\z)`)
	// mayHideSettings matches a value whose quote may be open, or which has further arguments or variables.
	mayHideSettings = regexp.MustCompile(`^["']|(^|\s)-\S|\sETCD_\w+=|\n`)
)

// quoteValues returns an environment file with quotes around each value that is not valid without them. Docker and
// systemd take a value to the end of its line, so a password may have any character. Other text stays the same.
func quoteValues(text string, isValid func(entry string) bool) string {
	if envEntry.ReplaceAllString(text, "") != "" {
		return text
	}
	return envEntry.ReplaceAllStringFunc(text, func(entry string) string {
		m := envEntry.FindStringSubmatch(entry)
		if m[1] == "" || mayHideSettings.MatchString(m[3]) || isValid(entry) {
			return entry
		}
		return m[1] + "'" + strings.ReplaceAll(m[3], "'", "") + "'\n"
	})
}

func isValidShell(entry string) bool {
	_, err := syntax.NewParser().Parse(strings.NewReader(spacedAssignment.ReplaceAllString(entry, "$1=")), "")
	return err == nil
}

// An envReading says how a program reads its environment files.
type envReading struct {
	isOptional bool
	outer      variables // to which values may refer
	bySystemd  bool      // which ignores a line that begins with export
}

// readEnvFile returns the variables of an environment file, which the script that is being read may write itself.
func (r *reader) readEnvFile(file word, how envReading) variables {
	if r.current != nil && r.err == nil {
		if writes := r.current.writesTo(file.text); len(writes) > 0 && r.mayNest(file.place) {
			return r.current.readWrittenEnv(file, writes, how)
		}
	}
	content, _ := r.readFile(file, how.isOptional)
	return r.parseEnvFile(word{content, place{file.text, 1}}, how.outer.lookup, how.bySystemd)
}

// expandWildcards returns the files that a pattern matches, or the pattern itself if there are none.
func (r *reader) expandWildcards(pattern string) (files []string) {
	if !strings.ContainsAny(pattern, "*?[") {
		return []string{pattern}
	}
	files = r.around.Glob(pattern)
	if r.current != nil {
		for _, w := range r.current.writes {
			if matches, _ := path.Match(pattern, r.current.targetOf(w)); matches {
				files = append(files, r.current.targetOf(w))
			}
		}
	}
	if len(files) == 0 {
		return []string{pattern}
	}
	slices.Sort(files)
	return slices.Compact(files)
}

func (r *reader) parseEnvFile(source word, lookup dotenv.LookupFn, bySystemd bool) (all variables) {
	content := namelessLine.ReplaceAllString(unitComment.ReplaceAllString(source.text, ""), "")
	r.checkSpaces(word{content, source.place})
	parse := func(text string) (map[string]string, error) {
		return dotenv.ParseWithLookup(strings.NewReader(continuedList.ReplaceAllString(text, "$1")), lookup)
	}
	values, err := parse(content)
	if err != nil {
		values, err = parse(quoteValues(content, func(entry string) bool { _, err := parse(entry); return err == nil }))
	}
	if err != nil { // its text may quote a password
		r.fail(source.place, "want lines such as NAME=value in the environment file that begins here")
	}
	places := map[string]place{}
	exports := map[string]bool{}
	at := source.place
	offset := 0
	for _, m := range envEntry.FindAllStringSubmatchIndex(content, -1) {
		at = at.down(strings.Count(content[offset:m[0]], "\n"))
		offset = m[0]
		if m[4] >= 0 {
			name := content[m[4]:m[5]]
			places[name] = at
			exports[name] = m[2] != m[4]
		}
	}
	for _, name := range slices.Sorted(maps.Keys(values)) {
		v := variable{name, word{values[name], place{source.file, places[name].line}}}
		if bySystemd && exports[name] {
			v = r.withProblem(v, fmt.Sprintf("systemd ignores %v, because it begins with export", v.place), "")
		}
		all = append(all, v)
	}
	return all
}

// readWrittenEnv returns the variables of an environment file that the script writes. Any of the commands that replace
// the file may be the last, so those must agree.
func (s *script) readWrittenEnv(file word, writes []write, how envReading) (all variables) {
	versions := s.earlierVersions(file, writes, how)
	keep := func(name string) (string, bool) { return "${" + name + "}", true } // the script has not told its value
	for _, w := range writes {
		written := s.parseEnvFile(s.contentOf(w), keep, how.bySystemd)
		switch {
		case !w.appends || len(versions) == 0:
			versions = append(versions, written)
		case w.precedes(s.reading):
			for i := range versions {
				versions[i] = append(versions[i], written...)
			}
		default:
			versions = append(versions, slices.Concat(versions[len(versions)-1], written))
		}
		if !s.mayNest(w.place) {
			return nil
		}
	}
	edits := s.editsOf(file.text, writes)
	for _, v := range slices.Concat(versions...).latest() {
		var values []string
		for _, version := range versions {
			value, _ := version.lookup(v.name)
			values = append(values, value)
		}
		edit := slices.IndexFunc(edits, func(w word) bool { return strings.Contains(w.text, v.name) })
		switch values = distinct(values); {
		case len(values) > 1:
			v = s.withProblem(v, fmt.Sprintf("%s on %v is not the same in each version of %s, which the script writes",
				v.name, v.place, file.text), values...)
		case edit >= 0:
			v = s.withProblem(v, fmt.Sprintf("%s is edited on %v", v.name, edits[edit].place))
		}
		all = append(all, v)
	}
	return all
}

// earlierVersions returns what the file has if the script does not replace it: the machine's own file, or nothing.
func (s *script) earlierVersions(file word, writes []write, how envReading) []variables {
	at := s.reading
	if how.bySystemd { // which reads the file when the unit starts, and not where it is written
		at.index = s.count + 1
	}
	if content, exists := s.existingVersion(file, writes, at); exists {
		return []variables{s.parseEnvFile(word{content, place{file.text, 1}}, how.outer.lookup, how.bySystemd)}
	}
	replacing := slices.DeleteFunc(slices.Clone(writes), func(w write) bool { return w.appends })
	if slices.ContainsFunc(replacing, func(w write) bool { return w.precedes(s.reading) }) {
		return nil
	}
	// etcd does not start without a required file, and several commands are the branches of one choice.
	if mayBeMissing := how.isOptional && len(replacing) == 1; !mayBeMissing && len(replacing) > 0 {
		return nil
	}
	return []variables{nil}
}

// editsOf returns the arguments of the commands of sed that name a written file.
func (s *script) editsOf(file string, writes []write) (all []word) {
	for _, arguments := range s.argumentsOf("sed") {
		last := path.Clean(arguments[len(arguments)-1].text)
		if isSameFile(last, file) || slices.ContainsFunc(writes, func(w write) bool { return s.targetOf(w) == last }) {
			all = append(all, arguments...)
		}
	}
	return all
}
