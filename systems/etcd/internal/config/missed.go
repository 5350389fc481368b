package config

import (
	"flag"
	"fmt"
	"regexp"
	"strings"
)

var (
	comment = regexp.MustCompile(`(?m)(^|\s)#.*`)
	// tuningMention matches a name that is given a number or a truth value, in any of the syntaxes.
	tuningMention = regexp.MustCompile(`([\w-]+)["']?(?:,?\s+value:)?[=: \t\pZ]+["']?(\d|true|false)`)
	wordJoiners   = strings.NewReplacer("-", "", "_", "")
)

// foldName returns the same for election-timeout, ETCD_ELECTION_TIMEOUT and electionTimeout.
func foldName(name string) string {
	return strings.TrimPrefix(strings.TrimPrefix(wordJoiners.Replace(strings.ToLower(name)), "etcd"), "experimental")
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
