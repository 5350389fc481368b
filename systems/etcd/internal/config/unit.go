package config

import (
	"regexp"
	"slices"
	"sort"
	"strings"

	"github.com/coreos/go-systemd/v22/unit"
	"github.com/google/shlex"
)

var (
	unitLine = regexp.MustCompile(`(?m)^[ \t]*(\[(Unit|Service)\][ \t]*$|(ExecStart|Environment(File)?)[ \t]*=)`)
	// unitName matches the name of a unit's file, or the heading that "systemctl cat" prints after another name.
	unitName = regexp.MustCompile(`\A(?:\S* # )?(?:\S*/)?([\w.-]+)\.service\s`)
	// heredoc matches the line with which a script begins to write a file, such as a unit.
	heredoc     = regexp.MustCompile(`(?m)^[^#=\n]*<<`)
	unitComment = regexp.MustCompile(`(?m)^[ \t]*[#;].*`)
	// continuation matches the end of a continued line, with the comments that follow it.
	continuation = regexp.MustCompile(`\\[ \t]*\n([ \t]*[#;].*\n)*`)
)

func isUnit(text string) bool { return unitLine.MatchString(text) && !heredoc.MatchString(text) }

// readUnit returns the starts of a systemd unit with its drop-ins.
func (r *reader) readUnit(source word) (starts []start) {
	r.checkSpaces(source)
	directives := map[string][]word{}
	var env, pasted variables
	for _, d := range r.parseUnit(source) {
		switch {
		case variableName.MatchString(d.name): // a line of an environment file
			pasted = append(pasted, variable{d.name, word{strings.Trim(d.text, `"'`), d.place}})
		case strings.HasPrefix(d.name, "-"): // the line above lacks its backslash
			r.searched += d.name + "=" + d.text + "\n"
		case d.text == "":
			delete(directives, d.name)
		default:
			directives[d.name] = append(directives[d.name], d.word)
		}
	}
	for _, d := range directives["Environment"] {
		env = env.with(r.splitArguments(d)...)
	}
	for _, d := range directives["EnvironmentFile"] { // which override Environment, wherever they stand
		path, isOptional := strings.CutPrefix(d.text, "-")
		if name := unitName.FindStringSubmatch(r.around.Name + " " + source.text); name != nil {
			path = strings.NewReplacer("%p", name[1], "%N", name[1]).Replace(path)
		}
		env = append(env, r.readEnvFile(word{path, d.place}, isOptional, env)...)
	}
	env = append(env, pasted...)
	for _, d := range directives["ExecStart"] {
		r.searched += d.text + "\n"
		var command []word
		for _, w := range r.splitArguments(word{strings.TrimLeft(d.text, "-@+!:"), d.place}) {
			expanded := word{env.expand(unitReference, w.text), w.place}
			if wholeReference.MatchString(w.text) && !strings.HasPrefix(w.text, "${") {
				command = append(command, fields(expanded)...)
			} else {
				command = append(command, expanded)
			}
		}
		starts = append(starts, r.readProcess(env, command)...)
	}
	if len(starts) == 0 { // a drop-in
		return []start{r.impliedStart(env, nil)}
	}
	return starts
}

// parseUnit returns the directives of a unit, or of an excerpt without its section's heading.
func (r *reader) parseUnit(source word) (directives variables) {
	// The parser would continue a comment that ends in a backslash, which systemd does not.
	content := unitComment.ReplaceAllString(source.text, "#")
	// It would also end a value at a comment. A backslash alone keeps the numbers of the lines.
	content = continuation.ReplaceAllStringFunc(content, func(end string) string {
		return strings.Repeat("\\\n", strings.Count(end, "\n"))
	})
	lines := strings.SplitAfter(content, "\n")
	parse := func(lines []string) ([]*unit.UnitOption, error) {
		return unit.DeserializeOptions(strings.NewReader("[Service]\n" + strings.Join(lines, "") + "\n"))
	}
	options, err := parse(lines)
	if err != nil { // it names no line
		valid := sort.Search(len(lines), func(n int) bool { _, err := parse(lines[:n+1]); return err != nil })
		r.fail(source.down(valid), "not valid in a systemd unit; want a line such as NAME=value")
	}
	line := 0
	for _, o := range options {
		isOption := func(l string) bool { return strings.HasPrefix(strings.TrimSpace(l), o.Name) }
		line += max(0, slices.IndexFunc(lines[min(line, len(lines)):], isOption))
		directives = append(directives, variable{o.Name, word{o.Value, source.down(line)}})
		line++
	}
	return directives
}

// splitArguments splits a command that no shell runs, and removes its quotes.
func (r *reader) splitArguments(command word) (words []word) {
	all, err := shlex.Split(strings.ReplaceAll(command.text, "\\\n", " "))
	if err != nil {
		r.fail(command.place, "a quote is not closed")
	}
	for _, text := range all {
		words = append(words, word{text, command.place})
	}
	return words
}
