package config

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// A Setting is one flag of etcd, without its dashes.
type Setting struct {
	Name string
	// Values has the value as a command line has it. If the file leaves that open, it has each that is possible, with
	// "" for none.
	Values []string
	// Problem says why the file leaves the value open, as in "it has two values, on line 2 and line 5". It is "" if the
	// value is certain.
	Problem string

	place place
}

// Value returns the first value that is not empty.
func (s Setting) Value() string { return cmp.Or(s.Values...) }

// Place returns where the file sets it, such as "line 3".
func (s Setting) Place() string { return s.place.String() }

// A Member is one configuration of etcd.
type Member struct {
	Name     string    // of its service or container, if the file may have several
	Image    string    // "" if the file names none
	Settings []Setting // each name once
}

// Setting returns the setting of that name. Its only value is "" if the member has none.
func (m Member) Setting(name string) Setting { return findSetting(m.Settings, name) }

func findSetting(all []Setting, name string) Setting {
	if i := slices.IndexFunc(all, func(s Setting) bool { return s.Name == name }); i >= 0 {
		return all[i]
	}
	return Setting{Name: name, Values: []string{""}}
}

// CountMembers returns the number of names in a value of initial-cluster.
func CountMembers(cluster string) int {
	names := map[string]bool{}
	for member := range strings.SplitSeq(cluster, ",") {
		if name, _, ok := strings.Cut(member, "="); ok {
			names[strings.TrimSpace(name)] = true
		}
	}
	return len(names)
}

// A start is one command that starts etcd, or what stands for it in a file without commands.
type start struct {
	variables variables
	flags     []Setting
	image     string
	name      string // of the member, if no setting gives it
	isImplied bool   // the file has no command that starts etcd
	place     place
}

// settingsOf returns the settings of one start. A flag beats a variable, and a later flag an earlier one.
func (r *reader) settingsOf(s start) (last []Setting) {
	var all []Setting
	for _, v := range s.variables {
		if isSettingVariable(v) {
			all = append(all, r.newSetting(variableFlag(v.name), v.word))
		}
	}
	index := map[string]int{}
	for _, setting := range append(all, s.flags...) {
		if i, seen := index[setting.Name]; seen {
			last[i] = setting
			continue
		}
		index[setting.Name] = len(last)
		last = append(last, setting)
	}
	return slices.DeleteFunc(last, func(s Setting) bool { return s.Value() == "" })
}

func isSettingVariable(v variable) bool {
	return strings.HasPrefix(v.name, "ETCD_") && !holdsFlags(v.text)
}

// variableFlag returns max-wals for ETCD_MAX_WALS.
func variableFlag(name string) string {
	return strings.ToLower(strings.ReplaceAll(strings.TrimPrefix(name, "ETCD_"), "_", "-"))
}

// unresolved matches a reference or a command substitution that has remained in a value.
var unresolved = regexp.MustCompile(`\$[({]?(\w*)[)}]?`)

// newSetting returns a setting, which has a problem if its value still has a reference.
func (r *reader) newSetting(name string, value word) Setting {
	r.seen[foldName(name)] = true
	s := Setting{Name: name, Values: []string{value.text}, place: value.place}
	m := unresolved.FindStringSubmatch(value.text)
	if m == nil {
		return s
	}
	v, isOpen := r.open[m[1]]
	s.Problem = cmp.Or(v.Problem, fmt.Sprintf("its value on %v has a variable that the file does not define, "+
		"or is computed", value.place))
	if isOpen && m[0] == value.text {
		s.Values = v.Values
	}
	return s
}

// combine returns one setting with the values of all. It has the problem if they differ.
func combine(all []Setting, problem string) Setting {
	one := Setting{Name: all[0].Name, place: all[0].place}
	for _, s := range all {
		one.Problem = cmp.Or(one.Problem, s.Problem)
		one.Values = append(one.Values, s.Values...)
	}
	if one.Values = distinct(one.Values); len(one.Values) > 1 {
		one.Problem = cmp.Or(one.Problem, problem)
	}
	return one
}

// distinct leaves out repeated items.
func distinct(all []string) []string {
	seen := map[string]bool{}
	return slices.DeleteFunc(all, func(item string) bool {
		isRepeated := seen[item]
		seen[item] = true
		return isRepeated
	})
}

func settingNames(lists [][]Setting) (names []string) {
	for _, s := range slices.Concat(lists...) {
		names = append(names, s.Name)
	}
	return distinct(names)
}

// listPlaces returns "line 2 and line 5".
func listPlaces(all []Setting) string {
	const maxListed = 5
	var places []string
	for _, s := range all {
		places = append(places, s.place.String())
	}
	places = distinct(places)
	return strings.Join(places[:min(len(places), maxListed)], " and ")
}

// addMember adds the one member that the starts describe. Any of them may be the one that runs, so they must agree.
// Only a start without a member's name may lack a setting, as one that prepares or recovers etcd does.
func (r *reader) addMember(name string, starts []start) {
	m := Member{Name: name}
	lists := make([][]Setting, len(starts))
	for i, s := range starts {
		lists[i] = r.settingsOf(s)
		starts[i].name = cmp.Or(s.name, findSetting(lists[i], "name").Value())
		m.Image = cmp.Or(m.Image, s.image)
	}
	for _, name := range settingNames(lists) {
		var given []Setting
		has := map[string]bool{"": true}
		for i, list := range lists {
			if s := findSetting(list, name); s.Value() != "" {
				given = append(given, s)
				has[starts[i].name] = true
			}
		}
		s := combine(given, "it has different values on "+listPlaces(given))
		if i := slices.IndexFunc(starts, func(s start) bool { return !has[s.name] }); i >= 0 {
			s = combine([]Setting{s, findSetting(nil, name)},
				fmt.Sprintf("it is set on %v, but not for the member on %v", s.place, starts[i].place))
		}
		m.Settings = append(m.Settings, s)
	}
	r.config.Members = append(r.config.Members, m)
}
