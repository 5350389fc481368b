package etcdconfig

import (
	"flag"
	"regexp"
	"strings"
)

var (
	comment = regexp.MustCompile(`(?m)(^|\s)#.*`)
	// tuningMention matches a name that is given a number or a truth value, in any of the syntaxes.
	tuningMention = regexp.MustCompile(`([\w-]+)["']?(?:,?\s+value:)?[=: \t]+["']?(?:\d|true|false)`)
	wordJoiners   = strings.NewReplacer("-", "", "_", "")
)

// foldName returns the same for election-timeout, ETCD_ELECTION_TIMEOUT and electionTimeout.
func foldName(name string) string {
	return strings.TrimPrefix(strings.TrimPrefix(wordJoiners.Replace(strings.ToLower(name)), "etcd"), "experimental")
}

// missedFlags returns the flags to which the text gives a value that the parser has not read. It keeps a format that
// this package does not know from losing its tuning silently.
func (p *parser) missedFlags(text string) (missed []string) {
	mentioned := map[string]bool{}
	text = comment.ReplaceAllString(unitText.ReplaceAllString(text, ""), "")
	for _, m := range tuningMention.FindAllStringSubmatch(text, -1) {
		mentioned[foldName(m[1])] = true
	}
	for _, s := range p.allSettings() {
		delete(mentioned, foldName(s.Name))
	}
	p.known.VisitAll(func(f *flag.Flag) {
		// A single word such as "metrics" may mean anything, and the keys of TLS sections are not the flags' names.
		if mentioned[foldName(f.Name)] && strings.Contains(f.Name, "-") && !transportKey.MatchString(f.Name) {
			missed = append(missed, f.Name)
		}
	})
	return missed
}
