package drill

import (
	"cmp"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/apprecord"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/results/show/report"
)

// A Problem is one bug of the application, however many instances, keys and scenarios have shown it.
type Problem struct {
	mistake
	Instances, Keys, Scenarios []string
	tolerated                  []string // the scenarios in which a failure is only a warning

	// The first of the scenarios supplies the rest.
	First  *Result
	Lines  []report.AppProblemLine
	Repeat string // a command
	rule   apprecord.Rule
}

// A mistake is what all sightings of a problem have in common.
type mistake struct {
	service, what string
	Remedy        string
	Warning       bool // it fails no scenario
}

// Title returns text such as "app on c1 and c2 stopped watching cfg/".
func (p *Problem) Title() string {
	var hosts []string
	for _, instance := range p.Instances {
		if host := apprecord.Host(instance); host != "" {
			hosts = append(hosts, host)
		}
	}
	who := p.service
	slices.SortFunc(hosts, link.CompareHosts)
	if len(hosts) > 0 {
		who = apprecord.Instance(who, listNames(hosts, len(hosts)))
	}
	return strings.TrimSpace(who + " " + p.what + " " + listNames(p.Keys, maxTitleNames))
}

// Where returns text such as "cut-off, silent-drop (warning)".
func (p *Problem) Where() string {
	names := slices.Clone(p.Scenarios)
	for i, name := range names {
		if slices.Contains(p.tolerated, name) {
			names[i] += " (warning)"
		}
	}
	return strings.Join(names, ", ")
}

// AllKeys returns the keys if the title leaves some out, and otherwise "".
func (p *Problem) AllKeys() string {
	if len(p.Keys) <= maxTitleNames {
		return ""
	}
	return listNames(p.Keys, len(p.Keys))
}

// Ignore returns the flag that turns off the rule of a failure, or "".
func (p *Problem) Ignore() string {
	if p.Warning || p.rule == "" {
		return ""
	}
	return "--app-ignore " + string(p.rule)
}

// Mark returns the mark before the problem's title.
func (p *Problem) Mark() string {
	if p.Warning {
		return warningMark
	}
	return failedMark
}

// groupProblems returns the failures, and then the warnings. A warning about something that fails elsewhere is part of
// that failure.
func groupProblems(all []*Result) (problems []*Problem) {
	for _, warnings := range []bool{false, true} {
		for _, r := range all {
			for _, s := range r.sightings() {
				if s.warning == warnings {
					problems = addSighting(problems, r, s)
				}
			}
		}
	}
	return joinKeys(problems)
}

func addSighting(problems []*Problem, r *Result, s sighting) []*Problem {
	remedy := cmp.Or(s.Remedy, r.scenario().remedies[s.Rule], s.Rule.Remedy())
	m := mistake{apprecord.Service(s.Instance), s.What, remedy, s.warning}
	i := slices.IndexFunc(problems, func(p *Problem) bool {
		return p.service == m.service && p.what == m.what && p.Keys[0] == s.Keys && (!p.Warning || p.Remedy == remedy)
	})
	if i < 0 {
		i = len(problems)
		problems = append(problems, &Problem{
			mistake: m, Keys: []string{s.Keys}, First: r, Lines: s.Lines, Repeat: r.repeatWith(s.Repeat), rule: s.Rule,
		})
	}
	p := problems[i]
	p.Instances = appendNew(p.Instances, s.Instance)
	p.Scenarios = appendNew(p.Scenarios, r.Name)
	if s.warning && !p.Warning {
		p.tolerated = append(p.tolerated, r.Name)
	}
	return problems
}

// joinKeys joins the problems that differ only in their keys, such as those of one lease.
func joinKeys(problems []*Problem) (joined []*Problem) {
	for _, p := range problems {
		i := slices.IndexFunc(joined, func(q *Problem) bool {
			return q.mistake == p.mistake && q.Repeat == p.Repeat && slices.Equal(q.Scenarios, p.Scenarios)
		})
		if i < 0 {
			joined = append(joined, p)
			continue
		}
		q := joined[i]
		q.Keys = append(q.Keys, p.Keys...)
		q.Instances = appendNew(q.Instances, p.Instances...)
	}
	return joined
}

// appendNew appends the names that the list lacks.
func appendNew(list []string, names ...string) []string {
	for _, name := range names {
		if !slices.Contains(list, name) {
			list = append(list, name)
		}
	}
	return list
}
