package plan

import (
	"iter"
	"regexp"
	"slices"
	"strings"
)

// A rule replaces what lies between the two groups of its pattern.
type rule struct {
	pattern *regexp.Regexp
	mask    string
}

// maxKeyBytes is the length of a key that hardly occurs by chance.
const maxKeyBytes = 8

// A ruleSet tries only the rules whose key a text has, as a site may have thousands of both. A key is a part of the
// secret that no escaping changes: some adjacent letters and digits.
type ruleSet struct {
	rules   []rule
	byKey   map[string][]int // indexes of rules; "" for those of secrets without letters or digits
	lengths []int            // of the keys, except ""
}

// add adds a rule for the secret, under the key that the fewest rules have.
func (s *ruleSet) add(r rule, secret string) {
	key := ""
	for word := range alphanumericWords(secret) {
		n := min(len(word), maxKeyBytes)
		for i := range len(word) - n + 1 {
			part := word[i : i+n]
			excess := len(s.byKey[part]) - len(s.byKey[key])
			if key == "" || excess < 0 || (excess == 0 && n > len(key)) {
				key = part
			}
		}
	}
	if s.byKey == nil {
		s.byKey = map[string][]int{}
	}
	if key != "" && !slices.Contains(s.lengths, len(key)) {
		s.lengths = append(s.lengths, len(key))
	}
	s.byKey[key] = append(s.byKey[key], len(s.rules))
	s.rules = append(s.rules, r)
}

// candidates returns the rules that may match the text, in the order in which they were added.
func (s *ruleSet) candidates(text string) (rules []rule) {
	if len(s.rules) == 0 {
		return nil
	}
	indexes := slices.Clone(s.byKey[""])
	seen := map[string]bool{}
	for word := range alphanumericWords(text) {
		for _, n := range s.lengths {
			for i := range len(word) - n + 1 {
				if key := word[i : i+n]; s.byKey[key] != nil && !seen[key] {
					seen[key] = true
					indexes = append(indexes, s.byKey[key]...)
				}
			}
		}
	}
	slices.Sort(indexes)
	for _, i := range indexes {
		rules = append(rules, s.rules[i])
	}
	return rules
}

// isSymbol reports whether r is neither a letter nor a digit of ASCII.
func isSymbol(r rune) bool {
	return !('a' <= r && r <= 'z') && !('A' <= r && r <= 'Z') && !('0' <= r && r <= '9')
}

func alphanumericWords(text string) iter.Seq[string] { return strings.FieldsFuncSeq(text, isSymbol) }

func applyRules(rules []rule, text string) string {
	for _, r := range rules {
		text = r.pattern.ReplaceAllString(text, "${1}"+r.mask+"${2}")
	}
	return text
}
