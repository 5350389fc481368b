package etcdconfig

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// maxStarts bounds the commands or containers that are examined, because each needs a copy of the parser.
const maxStarts = 100

// keepFirst makes the first of several members the file's own. Setup starts are no members. With fewer than two starts,
// the whole file is one member.
func (p *parser) keepFirst(members []*parser) {
	if len(members) < 2 {
		return
	}
	all := p.allSettings()
	members = slices.DeleteFunc(members, func(m *parser) bool { return m.isSetup })
	*p = *members[0]
	for _, m := range members[1:] {
		p.found.Others = append(p.found.Others, m.config())
		all = append(all, m.allSettings()...)
	}
	p.ofOthers = distinct(all)
	p.splits++
}

// allSettings returns every setting that has been read, whichever member has it.
func (p *parser) allSettings() []Setting {
	return slices.Concat(p.fromVariables, p.fromFlags, p.ofOthers)
}

// distinct leaves out repeated settings. Without that, the list would multiply with each level of nested shells.
func distinct(all []Setting) (first []Setting) {
	seen := map[Setting]bool{}
	for _, s := range all {
		if !seen[s] {
			seen[s] = true
			first = append(first, s)
		}
	}
	return first
}

// unusedSettings returns the names to which the file gives a value that no member of c gets.
func (p *parser) unusedSettings(c Config) (names []string) {
	used := map[Setting]bool{}
	for _, m := range append([]Config{c}, c.Others...) {
		for _, s := range m.Settings {
			used[s] = true
		}
	}
	for _, s := range p.allSettings() {
		if s.Value != "" && !used[s] {
			names = append(names, s.Name)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// clone returns a parser that goes on from the same state.
func (p *parser) clone() *parser {
	c := *p
	c.variables, c.flagVariables = maps.Clone(p.variables), maps.Clone(p.flagVariables)
	c.fromVariables, c.fromFlags = slices.Clip(p.fromVariables), slices.Clip(p.fromFlags)
	c.ofOthers, c.ignored = slices.Clip(p.ofOthers), slices.Clip(p.ignored)
	c.found.Others, c.found.Unread = slices.Clip(p.found.Others), slices.Clip(p.found.Unread)
	c.found.Unset = slices.Clip(p.found.Unset)
	c.found.Warnings, c.found.sources = slices.Clip(p.found.Warnings), maps.Clone(p.found.sources)
	return &c
}

// settingsSince counts the settings of etcd that the parser has read since it was cloned from the other.
func (p *parser) settingsSince(other *parser) (n int) {
	for _, s := range slices.Concat(p.fromVariables[len(other.fromVariables):], p.fromFlags[len(other.fromFlags):]) {
		if p.lookup(s.Name) != nil {
			n++
		}
	}
	return n
}

// noteUnexamined tells the first member that the file has more than maxStarts.
func noteUnexamined(members []*parser) {
	if len(members) > 0 {
		first := &members[0].found
		first.Unread = append(first.Unread, fmt.Sprintf("the members after the first %d", maxStarts))
	}
}

// scriptMembers returns a parser for each member that the commands start, in the order of the text, and the commands in
// the order in which they run. Each parser has read the member's own commands, and those that run before them and start
// none. It leaves errors to the reading of the whole script.
func (p *parser) scriptMembers(commands [][]string, hasEtcd bool) (members []*parser, steps []step) {
	mayStart := func(words []string) bool { return p.mayStartMember(words, hasEtcd) }
	starts := slices.DeleteFunc(slices.Clone(commands), func(words []string) bool { return !mayStart(words) })
	if len(starts) < 2 {
		return nil, nil
	}
	initial := p.clone()
	initial.flagVariables = referencedVariables(starts)
	shared := initial.clone()
	steps = inCallOrder(commands, mayStart)
	byIdentity, positions := map[string]*parser{}, map[*parser]int{}
	var setups []*parser
	examined, afterStart := 0, 0
	for i, s := range steps {
		if !mayStart(s.words) {
			_ = shared.readCommand(s.words, hasEtcd)
			continue
		}
		if examined++; examined > maxStarts {
			break
		}
		before := shared
		isHidden := func(other step) bool { return other.scope > s.position }
		if slices.ContainsFunc(steps[:i], isHidden) {
			before = initial.clone()
			for _, other := range steps[:i] {
				if !isHidden(other) && !mayStart(other.words) {
					_ = before.readCommand(other.words, hasEtcd)
				}
			}
		}
		m := before.clone()
		if m.readCommand(s.words, hasEtcd) != nil || !m.wasStarted(s.words, before, hasEtcd) {
			continue
		}
		sinceStart := steps[afterStart:i]
		afterStart = i + 1
		identity := m.identity(s.words, examined)
		if earlier := byIdentity[identity]; earlier != nil { // it is started again
			earlier.fromVariables = append(earlier.fromVariables, m.fromVariables[len(p.fromVariables):]...)
			earlier.fromFlags = append(earlier.fromFlags, m.fromFlags[len(p.fromFlags):]...)
			positions[earlier] = min(positions[earlier], s.position)
			continue
		}
		if len(members) == 1 && members[0].isSetupFor(m) && stopsEtcd(sinceStart) {
			members[0].isSetup = true
			setups = append(setups, members[0])
			members = nil
			clear(byIdentity)
		}
		byIdentity[identity], members = m, append(members, m)
		positions[m] = s.position
	}
	slices.SortFunc(members, func(a, b *parser) int { return positions[a] - positions[b] })
	if examined > maxStarts {
		noteUnexamined(members)
	}
	return append(members, setups...), steps
}

var (
	helpOption = regexp.MustCompile(`^--?(version|help|h)$`)
	nameOption = regexp.MustCompile(`^--name(=|$)`)
)

// mayStartMember reports whether the command may start a member. If no command runs etcd, the program has another
// name, and a member is known by its --name.
func (p *parser) mayStartMember(words []string, hasEtcd bool) bool {
	line := strings.Join(words, " ")
	if !hasEtcd {
		return slices.IndexFunc(words, nameOption.MatchString) > 0 && !strings.HasPrefix(line, "-") &&
			!etcdTool.MatchString(line)
	}
	if scriptIndex(words) >= 0 {
		return p.startsEtcd(words)
	}
	isOther := etcdProxy.MatchString(line) || etcdTool.MatchString(line) ||
		slices.ContainsFunc(words, helpOption.MatchString)
	return !isOther && p.startsEtcd(words)
}

// wasStarted reports whether the command that the parser has just read starts a member, and does not merely name etcd
// as "docker rm etcd" does. before has not read the command.
func (p *parser) wasStarted(words []string, before *parser, hasEtcd bool) bool {
	if p.splits > before.splits { // a nested script, which starts several
		return true
	}
	own := p.settingsSince(before)
	if !hasEtcd {
		return own > 1 // many programs have a --name
	}
	at := p.etcdIndex(words)
	isProgram := at == 0 || (at > 0 && (wrapper.MatchString(words[at-1]) || isAssignment(words[at-1])))
	return own > 0 || (isProgram && p.config().Value("name") != "")
}

// identity returns the same for two commands that start the same member. number is that of the command.
func (p *parser) identity(words []string, number int) string {
	c, unnamed := p.config(), strconv.Itoa(number)
	if isDirective(words, "ExecStart") { // a later one is that of a drop-in
		unnamed = "unit"
	}
	return cmp.Or(c.Value("name"), c.Value("data-dir"), "#"+unnamed)
}

// referencedVariables returns the variables that are whole arguments of the commands, such as $FLAGS.
func referencedVariables(commands [][]string) map[string]bool {
	names := map[string]bool{}
	for _, word := range slices.Concat(commands...) {
		if name, ok := wholeReference(word); ok {
			names[name] = true
		}
	}
	return names
}

// documentMembers returns a parser for each member that the YAML documents describe: as a container, or in etcd's own
// format. Each has also read the documents that describe none. It leaves errors to the reading of the whole file.
func (p *parser) documentMembers(documents []any) (members []*parser) {
	shared := p.clone()
	var starts []func(*parser) error
	for _, document := range documents {
		containers := etcdContainers(document)
		for _, c := range containers {
			if p.runsMember(document, c) {
				starts = append(starts, func(m *parser) error { return m.readContainer(c) })
			}
		}
		switch {
		case len(containers) > 0 || len(documents) == 1:
		case child(document, "name") != nil:
			starts = append(starts, func(m *parser) error { return m.readDocument(document) })
		default:
			_ = shared.readDocument(document)
		}
	}
	if len(starts) < 2 {
		return nil
	}
	for _, read := range starts[:min(len(starts), maxStarts)] {
		m := shared.clone()
		if read(m) == nil && (m.splits > shared.splits || m.settingsSince(shared) > 0) {
			members = append(members, m)
		}
	}
	if len(starts) > maxStarts {
		noteUnexamined(members)
	}
	return members
}

// runsMember reports whether the container of the manifest runs a member, and not a backup, a proxy or the like.
func (p *parser) runsMember(manifest any, container map[string]any) bool {
	if kind := child(manifest, "kind"); kind == "Job" || kind == "CronJob" {
		return false
	}
	command := slices.Concat(items(container["command"]), items(container["args"]))
	line := strings.Join(command, " ")
	if etcdProxy.MatchString(line) {
		return false
	}
	return p.startsEtcd(command) || !etcdTool.MatchString(line)
}
