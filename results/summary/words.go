package summary

import (
	"fmt"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/results"
)

// what says what the i-th strike did, as it follows "after": "the leader (n2) was killed".
func what(s *results.Summary, i int) string {
	k, said := s.Strikes[i], "the fault "+s.Strikes[i].Fault
	if n := len(s.Strikes); n > 1 {
		said = fmt.Sprintf("fault %d of %d, %s", i+1, n, k.Fault)
	}
	switch {
	case k.Marked:
		return quoted(k) + ordinal(s, i)
	case k.Did != nil && !k.Did.More:
		from := ""
		if k.Did.Did == results.Partitioned {
			if from = k.Did.Rest; from == "" {
				from = list(k.Did.From, leaderAt(s, k))
			}
			from = " from " + from
		}
		hosts := list(k.Did.Hosts, leaderAt(s, k))
		if k.Did.Region != "" {
			hosts += " in " + k.Did.Region
		}
		return hosts + was(k.Did) + string(k.Did.Did) + from + ordinal(s, i)
	case len(k.Troubled) > 0 && k.Did == nil:
		restart := map[bool]string{true: " with a restart"}[k.Restarted != ""]
		return "the fault " + k.Fault + " hit " + list(k.Troubled, leaderAt(s, k)) + restart + ordinal(s, i)
	case k.Detail != "" && leaderAt(s, k) != "" && (k.TookLeader || slices.Contains(k.LinksOf, leaderAt(s, k))):
		return said + " (" + k.Detail + "; " + leaderAt(s, k) + " led)"
	case k.Detail != "":
		return said + " (" + k.Detail + ")"
	}
	return said
}

// faultWords returns the names of the faults that acted, each once.
func faultWords(s results.Summary) (words []string) {
	for _, i := range Acted(s) {
		word := s.Strikes[i].Fault
		if s.Strikes[i].Marked {
			word = quoted(s.Strikes[i])
		}
		if !slices.Contains(words, word) {
			words = append(words, word)
		}
	}
	return words
}

// ended says what the end of the i-th strike did, as it follows "after": "n2 was restarted".
func ended(s results.Summary, i int) string {
	switch k := s.Strikes[i]; {
	case k.Marked:
		return "the end of " + quoted(k) + ordinal(&s, i)
	case k.Did == nil || k.Did.More:
		return "the end of the fault " + k.Fault + ordinal(&s, i)
	case k.Did.Did == results.Partitioned && k.Did.Rest == "":
		return "the partition of " + list(k.Did.Hosts, "") + " from " + list(k.Did.From, "") + " was healed" +
			ordinal(&s, i)
	case k.Did.Did == results.Partitioned:
		return "the partition of " + list(k.Did.Hosts, "") + " was healed" + ordinal(&s, i)
	default:
		return list(k.Did.Hosts, "") + was(k.Did) + k.Did.Undone() + ordinal(&s, i)
	}
}

func was(d *results.Deed) string { return be(len(d.Hosts)) }

func be(n int) string { return map[bool]string{true: " was ", false: " were "}[n == 1] }

// often formats a count of two or more: "twice", "3 times".
func often(n int) string {
	if n == 2 {
		return "twice"
	}
	return fmt.Sprintf("%d times", n)
}

// quoted returns what people called the fault that they made.
func quoted(k results.Strike) string { return `"` + k.Fault + `"` }

// ordinal says which of several faults it is.
func ordinal(s *results.Summary, i int) string {
	if n := len(s.Strikes); n > 1 {
		return fmt.Sprintf(" (fault %d of %d)", i+1, n)
	}
	return ""
}

// list joins hosts as a sentence does, and marks the leader among them: "n1, n2 (the leader) and n4".
func list(hosts []string, leader string) string {
	all := slices.Clone(hosts)
	for i, h := range all {
		switch {
		case h == leader && len(all) == 1:
			return "the leader (" + h + ")"
		case h == leader:
			all[i] = h + " (the leader)"
		}
	}
	last := len(all) - 1
	if last < 1 {
		return strings.Join(all, "")
	}
	return strings.Join(all[:last], ", ") + " and " + all[last]
}

func upper(sentence string) string { return strings.ToUpper(sentence[:1]) + sentence[1:] }

// leaderAt returns who led when the strike began to act; "" where nobody was seen to.
func leaderAt(s *results.Summary, k results.Strike) string {
	if k.Acted == nil {
		return ""
	}
	return s.Leaders.Leading(*k.Acted)
}

// properties names what a check judges, for "... violated".
var properties = []struct{ check, name string }{
	{"durable", "Durability"}, {"linearizable", "Linearizability"}, {"replicas", "Agreement of replicas"}, {"recovers", "Recovery"},
}

// violated returns "Durability violated" for the check durable.
func violated(c check.Result) string {
	if c.Missing != nil {
		return "Durability violated"
	}
	for _, p := range properties {
		if IsCheck(c, p.check) {
			return p.name + " violated"
		}
	}
	return "Violated: " + c.Name
}

// keysNamed is how many keys a sentence names.
const keysNamed = 5

// keys returns "keys 30 and 41", or "keys 1, 2, 3, 4, 5 and 7 more".
func keys(all []string) string {
	if len(all) == 1 {
		return "key " + all[0]
	}
	if len(all) > keysNamed {
		all = append(slices.Clone(all[:keysNamed]), fmt.Sprintf("%d more", len(all)-keysNamed))
	}
	return "keys " + list(all, "")
}

// IsCheck reports whether the check is the named one, whatever workload stands before its name.
func IsCheck(c check.Result, name string) bool {
	return c.Name == name || strings.HasSuffix(c.Name, " "+name)
}
