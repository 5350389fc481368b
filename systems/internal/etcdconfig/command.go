package etcdconfig

import (
	"regexp"
	"slices"
	"strings"
)

var (
	// etcdProgram matches etcd's path or image.
	etcdProgram = regexp.MustCompile(`^([^=\s]*/)?(etcd(-amd64|-arm64|\.exe)?|[\w-]+-etcd)([:@][^/\s]*)?$`)
	// wrapper matches what may precede a program in its command: a program that starts it, or a keyword of shells.
	wrapper = regexp.MustCompile(`(^|/)(exec|env|sudo|nohup|nice|ionice|taskset|gosu|su-exec|tini|dumb-init|` +
		`docker|podman|nerdctl|then|else|do)$`)
	shell = regexp.MustCompile(`(^|/)(ba|da|a|z)?sh$`)
	// shellOption matches -c, also beside other options of a shell, as in -ec.
	shellOption = regexp.MustCompile(`^-[elux]*c[elux]*$`)
)

// readCommands reads the variables of all commands, and the flags of those that start etcd. If none does, etcd may
// have another name, and the flags of all commands count.
func (p *parser) readCommands(commands [][]string) error {
	hasEtcd := slices.ContainsFunc(commands, p.startsEtcd)
	members, steps := p.scriptMembers(commands, hasEtcd)
	if len(members) > 1 { // so that the file's values are those that the members may get
		commands = nil
		for _, s := range steps {
			commands = append(commands, s.words)
		}
	}
	execStart := slices.IndexFunc(commands, func(words []string) bool { return isDirective(words, "ExecStart") })
	for i, words := range commands {
		if i == execStart {
			p.defineUnitVariables(commands[i:])
		}
		if err := p.readCommand(words, hasEtcd); err != nil {
			return err
		}
	}
	p.keepFirst(members)
	return nil
}

func (p *parser) readCommand(words []string, onlyEtcd bool) error {
	if len(words) == 0 {
		return nil
	}
	p.noteIncludes(words)
	p.noteUnset(words)
	if at := p.etcdIndex(words); at >= 0 {
		if err := p.readVariables(words[:at]); err != nil {
			return err
		}
		return p.readWords(words[at+1:], false)
	}
	if at := scriptIndex(words); at >= 0 && (!onlyEtcd || p.startsEtcd(words)) {
		if err := p.readVariables(words[:at]); err != nil {
			return err
		}
		return p.readScript(words[at])
	}
	name, _, assigned := strings.Cut(words[0], "=")
	isList := strings.HasPrefix(name, "-") || p.lookup(name) != nil || (assigned && flagName.MatchString(name))
	if onlyEtcd && !isList {
		return p.readVariables(words)
	}
	return p.readWords(words, isList)
}

func isAssignment(word string) bool {
	name, _, assigned := strings.Cut(strings.TrimPrefix(word, "Environment="), "=")
	return assigned && variableName.MatchString(name)
}

// readVariables reads only the assignments among the words.
func (p *parser) readVariables(words []string) error {
	return p.readWords(slices.DeleteFunc(slices.Clone(words), func(w string) bool { return !isAssignment(w) }), false)
}

// noteIncludes notes the files from which etcd may get further variables. They are on another machine.
func (p *parser) noteIncludes(words []string) {
	if len(words) > 1 && (words[0] == "." || words[0] == "source") {
		p.found.Unread = append(p.found.Unread, words[1])
	}
	for i, word := range words {
		key, path, assigned := strings.Cut(word, "=")
		if !assigned && i+1 < len(words) {
			path = words[i+1]
		}
		if path != "" && (key == "EnvironmentFile" || key == "--env-file") {
			p.found.Unread = append(p.found.Unread, strings.TrimPrefix(path, "-")) // the dash makes it optional
		}
	}
}

// noteUnset notes the settings whose variables the command unsets, if the file has defined them so far.
func (p *parser) noteUnset(words []string) {
	at := slices.Index(words, "unset")
	if at < 0 {
		return
	}
	for _, variable := range words[at+1:] {
		name, isSetting := settingName(variable)
		if isSetting && p.variables[variable] != "" && !slices.Contains(p.found.Unset, name) {
			p.found.Unset = append(p.found.Unset, name)
		}
	}
}

// etcdIndex returns the index of the word after which etcd's arguments begin, or -1 for another command.
func (p *parser) etcdIndex(words []string) int {
	first := slices.IndexFunc(words, func(w string) bool { return !isAssignment(w) })
	if first < 0 || scriptIndex(words) >= 0 {
		return -1
	}
	program := strings.TrimPrefix(words[first], "ExecStart=")
	if etcdProgram.MatchString(program) {
		return first
	}
	if !wrapper.MatchString(program) || strings.Contains(program, "=") { // as in ExecStop=
		return -1
	}
	for i := len(words) - 1; i > first; i-- {
		before := strings.TrimLeft(words[i-1], "-")
		isValue := p.lookup(before) != nil && p.isFlagValue(before, words[i]) // as in --data-dir /var/lib/etcd
		if !isValue && etcdProgram.MatchString(words[i]) {
			return i
		}
	}
	return -1
}

// scriptIndex returns the index of the script in "sh -c SCRIPT", or -1. The shell may be an image's entry point.
func scriptIndex(words []string) int {
	at := slices.IndexFunc(words, shellOption.MatchString)
	isShell := func(word string) bool { return shell.MatchString(strings.TrimPrefix(word, "ExecStart=")) }
	if at < 0 || at+1 == len(words) || (at > 0 && !slices.ContainsFunc(words[:at], isShell)) {
		return -1
	}
	return at + 1
}

// startsEtcd reports whether the command starts etcd, directly or through a shell.
func (p *parser) startsEtcd(words []string) bool {
	if at := scriptIndex(words); at >= 0 {
		commands, _ := splitCommands(words[at]) // reading the script reports the error
		return slices.ContainsFunc(commands, p.startsEtcd)
	}
	return p.etcdIndex(words) >= 0
}
