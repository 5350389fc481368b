package rules

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/reckon-bench/reckon/reckon/apprecord"
	"github.com/reckon-bench/reckon/reckon/history"
)

// requestFaultTexts has what people read about each fault.
var requestFaultTexts = map[apprecord.RequestFault]struct{ effect, remedy, injected, spared string }{
	apprecord.DropRequests: {
		effect:   "timed out, and was not applied",
		remedy:   "check the error of each request, and repeat the request or exit",
		injected: "requests dropped", spared: "requests not dropped",
	},
	apprecord.DropReplies: {
		effect:   "timed out, but was applied",
		remedy:   "a write that timed out may have been applied: read the key, and recognise your own value or lease",
		injected: "replies lost", spared: "replies not lost",
	},
	apprecord.WatchGap: {
		effect:   "arrived just after a change",
		remedy:   "watch from the revision after that of the read, not from the present",
		injected: "watch gaps", spared: "no watch gap",
	},
}

// suspect returns the injection that most likely caused the problem, or nil. It prefers a request that was never
// repeated with success, then one about the problem's keys, and then the later one. A round from which the application
// recovered explains nothing.
func (j *Judge) suspect(p apprecord.Problem) (found *Injection) {
	best := 1
	isFirstRound := j.StartFailed || !j.HasBaseline()
	for _, in := range j.Injections {
		// An instance that does not serve, or a missing leader, may be waiting for another instance.
		isOthers := p.Keys != "" && p.Instance != apprecord.Whole && p.Instance != in.Instance
		if isOthers || in.AtStart != isFirstRound || (in.Fault == apprecord.WatchGap && p.Rule != apprecord.Updates) {
			continue
		}
		rank := 0
		isAbout := func(r apprecord.Range) bool { return r.Contains(p.Keys) || resembles(r.Key, p.Keys) }
		if slices.ContainsFunc(in.Keys, isAbout) {
			rank++
		}
		if in.Fault != apprecord.WatchGap && j.Senders(in.Kind)[in.Instance].Last() < in.At {
			rank += 2
		}
		if rank >= best {
			found = in
			best = rank
		}
	}
	return found
}

// attribute adds the injection to the problem's evidence and to its command. It returns that evidence.
func (j *Judge) attribute(p *apprecord.Problem, in *Injection) string {
	kind := j.KindOf(in.Kind)
	text := fmt.Sprintf("%q from %s %s", kind, apprecord.Host(in.Instance), requestFaultTexts[in.Fault].effect)
	p.Evidence = append([]apprecord.Evidence{{At: in.At, Text: text}}, p.Evidence...)
	slices.SortStableFunc(p.Evidence, func(a, b apprecord.Evidence) int { return cmp.Compare(a.At, b.At) })
	p.Repeat = []string{"--app-request=" + string(kind)}
	return text
}

// nameRequests adds the suspected request to each of the finding's problems. The rule orphans knows its own, and an
// expired lease fails every request.
func (j *Judge) nameRequests(f apprecord.Finding) apprecord.Finding {
	for i := range f.Problems {
		p := &f.Problems[i]
		in := j.suspect(*p)
		if in == nil || p.Rule == apprecord.Orphans || p.Rule == apprecord.Leases {
			continue
		}
		if cause := j.attribute(p, in); i == 0 {
			f.Detail += "; " + cause
		}
		p.Remedy = requestFaultTexts[in.Fault].remedy
		if in.AtStart && p.Rule == apprecord.Registrations {
			p.What = "did not register"
		} else if in.AtStart && p.Rule == apprecord.Watches {
			p.What = "did not watch"
		}
	}
	return f
}

// explainNotServing returns the problem of an instance that does not serve at the end. It names the last request that
// had failed when the probe began to fail, and those that were held then. A later request cannot be the cause.
func (j *Judge) explainNotServing(in apprecord.Input) []history.Event {
	p := apprecord.Problem{Instance: in.Instance, What: "did not serve"}
	p.Evidence = []apprecord.Evidence{{At: in.At, Text: in.Reason}}
	began := cmp.Or(in.From, in.At)
	suspect := j.suspect(p)
	for _, last := range slices.Backward(j.Injections) {
		if last.At <= began && last != suspect {
			j.attribute(&p, last)
		}
		if last.Until <= began {
			break
		}
	}
	p.Repeat = nil // being the last does not make a request the cause
	if suspect != nil && suspect.At <= began {
		p = j.nameRequests(apprecord.Finding{Problems: []apprecord.Problem{p}}).Problems[0]
	}
	return []history.Event{apprecord.NewProblem(p)}
}

// requestCoverage lists the kinds that each fault affected, and those of this run and of the survey that it did not.
func (j *Judge) requestCoverage() (events []history.Event) {
	for _, f := range slices.Sorted(maps.Keys(j.Rounds)) {
		texts := requestFaultTexts[f]
		injected := j.ConfirmedKinds(f)
		if !slices.ContainsFunc(j.Injections, func(in *Injection) bool { return !in.AtStart }) {
			texts.injected += " at the start"
		}
		names := map[string][]string{}
		for _, k := range slices.Concat(injected, j.Config.Expected.Requests, j.Kinds()) {
			if k = j.KindOf(k); slices.Contains(injected, k) {
				names[texts.injected] = append(names[texts.injected], string(k))
			} else if f.AppliesTo(k) {
				names[texts.spared] = append(names[texts.spared], string(k))
			}
		}
		for _, label := range []string{texts.injected, texts.spared} {
			if kinds := slices.Compact(slices.Sorted(slices.Values(names[label]))); len(kinds) > 0 {
				events = append(events, apprecord.NewCoverage(apprecord.Coverage{Label: label, Names: kinds}))
			}
		}
	}
	return events
}
