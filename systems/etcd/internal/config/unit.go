package config

import (
	"fmt"
	"regexp"
	"slices"
	"sort"
	"strings"

	"github.com/coreos/go-systemd/v22/unit"

	"github.com/reckon-bench/reckon/reckon/lib/argv"
)

var (
	unitLine = regexp.MustCompile(`(?m)^[ \t]*(\[(Unit|Service)\][ \t]*$|(ExecStart|Environment(File)?)[ \t]*=)`)
	// unitName matches the name of a unit's file, or the heading that "systemctl cat" prints after another name.
	unitName = regexp.MustCompile(`\A(?:\S* # )?(?:\S*/)?([\w.-]+)\.service\s`)
	// heredoc matches the line with which a script begins to write a file, such as a unit.
	heredoc      = regexp.MustCompile(`(?m)^[^#=\n]*<<`)
	unitComment  = regexp.MustCompile(`(?m)^[ \t]*[#;].*`)
	unitProse    = regexp.MustCompile(`(?m)^[ \t]*([#;]|Description|Documentation).*`)
	etcdUnitPath = regexp.MustCompile(`(^|/)etcd\.service(\.d/|$)`)
	// continuation matches the end of a continued line, with the comments that follow it.
	continuation = regexp.MustCompile(`\\[ \t]*\n([ \t]*[#;].*\n)*`)
)

// quadletSection has the variables of a container in a file of Podman's Quadlet.
const quadletSection = "Container"

func isUnit(text string) bool { return unitLine.MatchString(text) && !heredoc.MatchString(text) }

// readUnit returns the starts of a systemd unit with its drop-ins.
func (r *reader) readUnit(source word) (starts []start) {
	r.checkSpaces(source)
	directives := map[string][]word{}
	var env, pasted variables
	var misplaced []directive
	for _, d := range r.parseUnit(source) {
		switch {
		case variableName.MatchString(d.name): // a line of an environment file
			pasted = append(pasted, variable{d.name, word{strings.Trim(d.text, `"'`), d.place}})
		case strings.HasPrefix(d.name, "-"): // the line above lacks its backslash
			r.searched += d.name + "=" + d.text + "\n"
		case strings.HasPrefix(d.name, "Environment") && d.section != "Service" && d.section != quadletSection:
			misplaced = append(misplaced, d)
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
		env = append(env, r.readUnitEnvFiles(d, source, env)...)
	}
	for _, d := range misplaced {
		env = append(env, r.readMisplaced(d, source, env)...)
	}
	env = append(env, pasted...)
	for _, d := range directives["ExecStart"] {
		r.searched += d.text + "\n"
		var command []word
		for _, w := range r.splitArguments(word{strings.TrimLeft(d.text, "-@+!:"), d.place}) {
			expanded := word{env.expand(unitReference, w.text), w.place}
			if wholeReference.MatchString(w.text) && !strings.HasPrefix(w.text, "${") {
				command = append(command, splitVariable(expanded)...)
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

// readUnitEnvFiles returns the variables of the files that a value of EnvironmentFile names.
func (r *reader) readUnitEnvFiles(value, source word, outer variables) (all variables) {
	pattern, isOptional := strings.CutPrefix(value.text, "-")
	if name := unitName.FindStringSubmatch(r.around.Name + " " + source.text); name != nil {
		pattern = strings.NewReplacer("%p", name[1], "%N", name[1]).Replace(pattern)
	}
	for _, path := range r.expandWildcards(pattern) {
		how := envReading{isOptional: isOptional, outer: slices.Concat(outer, all), bySystemd: true}
		all = append(all, r.readEnvFile(word{path, value.place}, how)...)
	}
	return all
}

// readMisplaced returns the variables that a directive outside [Service] would change, with that as their problem.
func (r *reader) readMisplaced(d directive, source word, env variables) (all variables) {
	var meant variables
	if d.name == "Environment" {
		meant = meant.with(r.splitArguments(d.word)...)
	} else if d.text != "" {
		meant = r.readUnitEnvFiles(d.word, source, env)
	}
	for _, v := range meant {
		if value, _ := env.lookup(v.name); value != v.text {
			problem := fmt.Sprintf("systemd ignores %s on %v, because it is outside [Service]", d.name, d.place)
			all = append(all, r.withProblem(v, problem, value))
		}
	}
	return all
}

// isEtcdUnit reports whether a unit or a drop-in that a script writes starts etcd, or has its variables or files.
func (r *reader) isEtcdUnit(source word, targets []string) bool {
	trial := r.trial()
	trial.nested = r.nested
	defer func() { r.nested = trial.nested }()
	directives := trial.parseUnit(source)
	if trial.err != nil {
		return quotesEtcd.MatchString(unitProse.ReplaceAllString(source.text, ""))
	}
	hasCommand := false
	for _, d := range directives {
		switch d.name {
		case "ExecStart":
			hasCommand = true
			if quotesEtcd.MatchString(d.text) || trial.startsEtcd(trial.splitArguments(d.word)) {
				return true
			}
		case "Environment":
			if r.hasDistinctSetting(texts(trial.splitArguments(d.word))) {
				return true
			}
		}
	}
	isDropIn := !hasCommand && strings.Contains(source.text, "ETCD_")
	return isDropIn || slices.ContainsFunc(targets, etcdUnitPath.MatchString)
}

// A directive is one setting of a unit.
type directive struct {
	variable
	section string
}

// parseUnit returns the directives of a unit, or of an excerpt without its section's heading.
func (r *reader) parseUnit(source word) (directives []directive) {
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
		directives = append(directives, directive{variable{o.Name, word{o.Value, source.down(line)}}, o.Section})
		line++
	}
	return directives
}

// quotedOrComment matches text in quotes, an escaped character, or a comment.
var quotedOrComment = regexp.MustCompile(`"(?:\\.|[^"\\])*"|'[^']*'|\\.|(?:^|\s)#.*`)

// split splits a command that no shell runs, and removes its quotes and comments.
func split(command word) (words []word, err error) {
	line := strings.ReplaceAll(command.text, "\\\n", " ")
	all, err := argv.Split(quotedOrComment.ReplaceAllStringFunc(line, func(part string) string {
		switch strings.TrimSpace(part)[0] {
		case '#':
			return ""
		case '"': // Compose removes this backslash, and argv keeps it
			return strings.ReplaceAll(part, `\$`, "$")
		}
		return part
	}))
	for _, text := range all {
		words = append(words, word{text, command.place})
	}
	return words, err
}

func (r *reader) splitArguments(command word) []word {
	words, err := split(command)
	if err != nil {
		r.fail(command.place, "%v", err)
	}
	return words
}

// splitVariable splits the value of $NAME as systemd does, which accepts an open quote.
func splitVariable(value word) []word {
	if words, err := split(value); err == nil {
		return words
	}
	return fields(value)
}
