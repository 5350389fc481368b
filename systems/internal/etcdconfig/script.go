package etcdconfig

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/internal/syntax/yamlerr"
)

var (
	// token matches a comment, a continued line, the end of a line, or a word with its quoted parts. A quote that
	// matches none of these is never closed.
	token = regexp.MustCompile(`#.*|\\[ \t]*\n|\n|(?:[^\s"'\\]|\\\S|"(?:[^"\\]|\\[\s\S])*"|'[^']*')+|["']`)
	// quoted matches the parts of a word that a shell would unquote.
	quoted = regexp.MustCompile(`"(?:[^"\\]|\\[\s\S])*"|'[^']*'|\\\S`)
	// spacedAssignment matches "name = value", which systemd and INI files allow.
	spacedAssignment = regexp.MustCompile(`(?m)^([ \t]*[\w-]+)[ \t]+=[ \t]*`)
	// unitText matches the comments of a systemd unit that begin with a semicolon, and its free text.
	unitText = regexp.MustCompile(`(?m)^[ \t]*(;|Description=).*`)

	variableName = regexp.MustCompile(`^[A-Z_][A-Z0-9_]*$`)
	flagName     = regexp.MustCompile(`^[a-z][a-z0-9-]*$`)
	// reference matches $NAME, ${NAME} and ${NAME:-default} of shells, and $(NAME) of Kubernetes.
	reference = regexp.MustCompile(`\$(?:(\w+)|\((\w+)\)|\{(\w+)(?:(:?)([-=?])([^{}]*))?\})`)
)

// readScript reads variables and flags as a shell script, an environment file or a systemd unit has them.
func (p *parser) readScript(script string) error {
	script = unitText.ReplaceAllString(script, "")
	commands, err := splitCommands(spacedAssignment.ReplaceAllString(script, "$1="))
	if err != nil {
		return err
	}
	return p.readCommands(commands)
}

// splitCommands splits text into commands and words as a shell does, without expanding anything. A line that begins
// with a dash continues the command, as in a list of flags. The & after a background job is a command of its own.
func splitCommands(script string) (commands [][]string, err error) {
	ended := true
	for _, at := range token.FindAllStringIndex(script, -1) {
		word, ends := strings.CutSuffix(script[at[0]:at[1]], ";")
		switch {
		case word == `"` || word == "'":
			return nil, fmt.Errorf("line %d: a quote is not closed", 1+strings.Count(script[:at[0]], "\n"))
		case word == "&":
			commands = append(commands, []string{word})
			ended = true
		case slices.Contains([]string{"", "\n", "&&", "||", "|"}, word):
			ended = true
		case word[0] != '#' && strings.TrimSpace(word) != `\`:
			word = quoted.ReplaceAllStringFunc(word, unquote)
			if len(commands) == 0 || (ended && !strings.HasPrefix(word, "-")) {
				commands = append(commands, nil)
			}
			if last := len(commands) - 1; word != "-" { // which marks an item of a YAML list
				commands[last] = append(commands[last], word)
			}
			ended = ends
		}
	}
	return commands, nil
}

func unquote(part string) string {
	if part[0] == '\\' {
		return part[1:]
	}
	return strings.ReplaceAll(part[1:len(part)-1], "\\\n", "")
}

// readWords takes the variables and flags among the words. In a list of settings, flags need no dashes.
func (p *parser) readWords(words []string, isList bool) error {
	const pasted = "etcd's command or variables have a no-break space, which does not separate arguments; " +
		"settings beside it are lost until you replace it with a space"
	if strings.ContainsAny(strings.Join(words, ""), yamlerr.NoBreakSpaces) && !slices.Contains(p.found.Warnings, pasted) {
		p.found.Warnings = append(p.found.Warnings, pasted)
	}
	for i := 0; i < len(words); i++ {
		word := strings.TrimPrefix(words[i], "Environment=")
		name, value, assigned := strings.Cut(word, "=")
		if assigned && variableName.MatchString(name) {
			if err := p.define(name, value); err != nil {
				return err
			}
			continue
		}
		name = strings.TrimLeft(name, "-")
		known := p.lookup(name) != nil
		mayBeFlag := isList || strings.HasPrefix(word, "-")
		isFlag := strings.HasPrefix(word, "--") || (mayBeFlag && (assigned || known))
		if !isFlag || !flagName.MatchString(name) {
			if err := p.readArgument(word); err != nil {
				return err
			}
			continue
		}
		if !assigned {
			value = "true"
			if i+1 < len(words) && p.isFlagValue(name, words[i+1]) {
				i++
				value = words[i]
			}
		}
		p.fromFlags = append(p.fromFlags, Setting{name, p.expand(value)})
	}
	return nil
}

// readArgument reads an argument such as $EXTRA_ARGS if it is one of flagVariables, and notes it if it is undefined.
func (p *parser) readArgument(word string) error {
	name, isReference := wholeReference(word)
	value, defined := p.variables[name]
	switch {
	case !isReference:
	case !defined:
		p.found.Unread = append(p.found.Unread, word)
	case p.flagVariables[name] && holdsFlags(value):
		delete(p.flagVariables, name) // its value may refer to itself
		return p.readScript(value)
	}
	return nil
}

// wholeReference returns the name of the variable if the word is nothing but a reference to it.
func wholeReference(word string) (name string, ok bool) {
	name = strings.Trim(word, "${}()")
	return name, strings.HasPrefix(word, "$") && variableName.MatchString(name)
}

func holdsFlags(value string) bool { return strings.HasPrefix(strings.TrimSpace(value), "--") }

// isFlagValue reports whether the word after a flag is its value.
func (p *parser) isFlagValue(name, next string) bool {
	known := p.lookup(name) != nil || name == "config-file" // which only etcd's main package declares
	if _, isBool := p.flagValue(name).(bool); isBool || !known {
		return next == "true" || next == "false"
	}
	return !strings.HasPrefix(next, "--")
}

// define reads a variable: one of etcd's own, or one that holds flags, such as DAEMON_ARGS.
func (p *parser) define(name, value string) error {
	value = p.expand(value)
	p.variables[name] = value
	if holdsFlags(value) {
		if p.flagVariables[name] {
			return nil
		}
		return p.readScript(value)
	}
	if flag, ok := settingName(name); ok {
		p.fromVariables = append(p.fromVariables, Setting{flag, value})
	}
	return nil
}

// settingName returns the name of the setting that a variable such as ETCD_MAX_WALS gives.
func settingName(variable string) (name string, ok bool) {
	rest, ok := strings.CutPrefix(variable, "ETCD_")
	return strings.ToLower(strings.ReplaceAll(rest, "_", "-")), ok
}

// expand replaces the variables that the file has defined so far. A value that itself has a reference is not
// inserted, and neither is a long one, so that a small file cannot grow without bounds.
func (p *parser) expand(value string) string {
	const maxInserted = 256 // bytes
	return reference.ReplaceAllStringFunc(value, func(ref string) string {
		m := reference.FindStringSubmatch(ref)
		v, ok := p.variables[m[1]+m[2]+m[3]]
		isUnset, hasDefault := !ok || (v == "" && m[4] == ":"), m[5] == "-" || m[5] == "="
		if isUnset && hasDefault {
			return m[6]
		}
		if !ok || len(v) > maxInserted || strings.Contains(v, "$") {
			return ref
		}
		return v
	})
}
