package config

import (
	"flag"
	"fmt"
	"regexp"
	"slices"
	"strings"
)

var (
	comment = regexp.MustCompile(`(?m)(^|\s)#.*`)
	// tuningMention matches a name that is given a number, a truth value or a mode of compaction, in any syntax.
	tuningMention = regexp.MustCompile(`([\w-]+)["']?(?:,?\s+value:)?[=: \t\pZ]+["']?(\d|true|false|periodic|revision)`)
	wordJoiners   = strings.NewReplacer("-", "", "_", "")
)

// foldName returns the same for election-timeout, ETCD_ELECTION_TIMEOUT and electionTimeout.
func foldName(name string) string {
	return strings.TrimPrefix(strings.TrimPrefix(wordJoiners.Replace(strings.ToLower(name)), "etcd"), "experimental")
}

// addUnpassedSettings adds each variable that a script sets for no start of etcd, with that as its problem.
func (r *reader) addUnpassedSettings() {
	first := &r.config.Members[0]
	for _, v := range r.unpassed {
		name := variableFlag(v.name)
		isFlag := r.lookup(name) != nil || r.takesValue(name) || strings.HasPrefix(name, "experimental-")
		if !isSettingVariable(v) || !isFlag || v.text == "" || r.seen[foldName(name)] {
			continue
		}
		s := r.newSetting(name, v.word)
		s.Values = distinct(append(slices.Clone(s.Values), ""))
		s.Problem = fmt.Sprintf("%s on %v is not exported, so etcd does not get it", v.name, v.place)
		first.Settings = append(first.Settings, s)
	}
}

// addUnreadSettings adds each setting for which a key of a chart may stand, unless the file also gives it plainly.
func (r *reader) addUnreadSettings() {
	first := &r.config.Members[0]
	for _, s := range r.unread {
		if !r.seen[foldName(s.Name)] {
			r.seen[foldName(s.Name)] = true
			first.Settings = append(first.Settings, s)
		}
	}
}

// addMissedSettings adds each setting to which the text gives a value that has not been read, with that as its problem.
// It keeps a format that this package does not know from losing its tuning silently.
func (r *reader) addMissedSettings() {
	mentions := map[string][]string{}
	for _, m := range tuningMention.FindAllStringSubmatch(comment.ReplaceAllString(r.searched, ""), -1) {
		mentions[foldName(m[1])] = m
	}
	first := &r.config.Members[0]
	r.known.VisitAll(func(f *flag.Flag) {
		m := mentions[foldName(f.Name)]
		// A single word such as "metrics" may mean anything, and the keys of TLS sections are not the flags' names.
		if m == nil || r.seen[foldName(f.Name)] || !strings.Contains(f.Name, "-") || transportKey.MatchString(f.Name) {
			return
		}
		problem := fmt.Sprintf("it is set on %v, in a place that reckon cannot read", r.locate(m[0])[0].place)
		first.Settings = append(first.Settings, Setting{Name: f.Name, Values: []string{m[2], ""}, Problem: problem})
	})
}
