package etcdconfig

import (
	"fmt"
	"regexp"
	"strings"
)

var (
	// token matches a comment, a continued line, or a word with its quoted parts. A quote that matches none of these
	// is never closed.
	token = regexp.MustCompile(`#.*|\\[ \t]*\n|(?:[^\s"'\\]|\\\S|"(?:[^"\\]|\\[\s\S])*"|'[^']*')+|["']`)
	// quoted matches the parts of a word that a shell would unquote.
	quoted = regexp.MustCompile(`"(?:[^"\\]|\\[\s\S])*"|'[^']*'|\\\S`)
	// spacedAssignment matches "name = value", which systemd and INI files allow.
	spacedAssignment = regexp.MustCompile(`(?m)^([ \t]*[\w-]+)[ \t]+=[ \t]*`)
	// unitText matches the comments of a systemd unit that begin with a semicolon, and its free text.
	unitText = regexp.MustCompile(`(?m)^[ \t]*(;|Description=).*`)

	variableName = regexp.MustCompile(`^[A-Z_][A-Z0-9_]*$`)
	flagName     = regexp.MustCompile(`^[a-z][a-z0-9-]*$`)
	// reference matches $NAME and ${NAME} of shells, and $(NAME) of Kubernetes.
	reference = regexp.MustCompile(`\$(\w+|\{\w+\}|\(\w+\))`)
)

// readScript reads variables and flags as a shell script, an environment file or a systemd unit has them.
func (p *parser) readScript(script string) error {
	script = unitText.ReplaceAllString(script, "")
	words, err := splitWords(spacedAssignment.ReplaceAllString(script, "$1="))
	if err != nil {
		return err
	}
	return p.readWords(words)
}

// splitWords splits text as a shell does, without expanding anything.
func splitWords(script string) (words []string, err error) {
	for _, at := range token.FindAllStringIndex(script, -1) {
		word := script[at[0]:at[1]]
		switch {
		case word == `"` || word == "'":
			return nil, fmt.Errorf("line %d: a quote is not closed", 1+strings.Count(script[:at[0]], "\n"))
		case word[0] != '#' && strings.TrimSpace(word) != `\`:
			words = append(words, quoted.ReplaceAllStringFunc(word, unquote))
		}
	}
	return words, nil
}

func unquote(part string) string {
	if part[0] == '\\' {
		return part[1:]
	}
	return strings.ReplaceAll(part[1:len(part)-1], "\\\n", "")
}

// readWords takes the variables and flags among the words. It skips all others, such as "export" and a program's name.
func (p *parser) readWords(words []string) error {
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
		if isFlag := assigned || known || strings.HasPrefix(word, "--"); !isFlag || !flagName.MatchString(name) {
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

// isFlagValue reports whether the word after a flag is its value.
func (p *parser) isFlagValue(name, next string) bool {
	if _, isBool := p.flagValue(name).(bool); isBool || p.lookup(name) == nil {
		return next == "true" || next == "false"
	}
	return !strings.HasPrefix(next, "--")
}

// define reads a variable: one of etcd's own, or one that holds flags, such as DAEMON_ARGS.
func (p *parser) define(name, value string) error {
	value = p.expand(value)
	p.variables[name] = value
	if strings.HasPrefix(strings.TrimSpace(value), "--") {
		return p.readScript(value)
	}
	if rest, ok := strings.CutPrefix(name, "ETCD_"); ok {
		flag := strings.ToLower(strings.ReplaceAll(rest, "_", "-"))
		p.fromVariables = append(p.fromVariables, Setting{flag, value})
	}
	return nil
}

// expand replaces the variables that the file has defined so far. A value that itself has a reference is not
// inserted, and neither is a long one, so that a small file cannot grow without bounds.
func (p *parser) expand(value string) string {
	const maxInserted = 256 // bytes
	return reference.ReplaceAllStringFunc(value, func(ref string) string {
		v, ok := p.variables[strings.Trim(ref, "${}()")]
		if !ok || len(v) > maxInserted || strings.Contains(v, "$") {
			return ref
		}
		return v
	})
}
