package numbers

import (
	"cmp"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/apprecord"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/outage"
)

// appProbes are the probes of one instance, each list in the order of the calls.
type appProbes struct {
	instance        string
	serving, leader []apprecord.Probe
	unprobed        bool
	answers         []results.AppAnswer
}

// maxAnswers bounds the different answers of an instance, which may contain a time or a counter.
const maxAnswers = 10

// addAnswer counts the answer of a failed probe, which came at that second of the load.
func (in *appProbes) addAnswer(text string, at float64) {
	i := slices.IndexFunc(in.answers, func(a results.AppAnswer) bool { return a.Text == text })
	if i >= 0 {
		in.answers[i].Count++
		in.answers[i].Last = at
	} else if len(in.answers) < maxAnswers {
		in.answers = append(in.answers, results.AppAnswer{Text: text, Count: 1, First: at, Last: at})
	}
}

// appNumbers returns what the probes of an application showed, or nil if the run had no application or no load.
func appNumbers(r *record, window faultWindow) *results.App {
	a := &results.App{Exits: []results.AppExit{}}
	var services []string
	instances := map[string][]*appProbes{} // by service
	ready := map[string]*appProbes{}       // by instance
	for _, e := range r.H.Events {
		if e.Kind != apprecord.Kind {
			continue
		}
		if e.Step == apprecord.Measured {
			break
		}
		switch in := ready[e.Subject]; {
		case e.Step == apprecord.Ready:
			service := apprecord.Group(e)
			if instances[service] == nil {
				services = append(services, service)
			}
			ready[e.Subject] = &appProbes{instance: e.Subject}
			instances[service] = append(instances[service], ready[e.Subject])
		case in == nil:
		case e.Step == apprecord.Exited:
			status, line := apprecord.Exit(e)
			a.Exits = append(a.Exits, results.AppExit{
				Instance: e.Subject, At: r.Since(e.At), Status: status, LastLine: line,
			})
		case e.Step == apprecord.Probed:
			in.serving = append(in.serving, apprecord.ProbeOf(e))
			if e.Detail != "" && e.At >= r.loadStart {
				in.addAnswer(e.Detail, r.Since(e.At))
			}
		case e.Step == apprecord.Unprobed:
			in.unprobed = true
		case e.Step == apprecord.LeaderProbe:
			in.leader = append(in.leader, apprecord.ProbeOf(e))
		}
	}
	if len(services) == 0 || !r.Loaded {
		return nil
	}
	for _, name := range services {
		a.Services = append(a.Services, appService(r, window, name, instances[name]))
	}
	a.Observed = appObserved(r)
	return a
}

func appService(r *record, window faultWindow, name string, instances []*appProbes) results.AppService {
	s := results.AppService{Name: name, Unprobed: true}
	probed := outage.Window{Begin: r.measuredFrom(), End: r.measuredFrom()} // until the last probe has returned
	byCall := func(a, b apprecord.Probe) int { return cmp.Compare(a.Call, b.Call) }
	for _, in := range instances {
		s.Unprobed = s.Unprobed && in.unprobed
		slices.SortFunc(in.serving, byCall)
		slices.SortFunc(in.leader, byCall)
		for _, p := range in.serving {
			probed.End = max(probed.End, p.Return+1)
		}
	}
	probed.Fault = probed.End
	if window.FaultFrom >= 0 {
		probed.Fault = window.FaultFrom
	}
	s.Longest = appGap(r, probed, instances...)
	var claimed, proven []history.Span
	for _, in := range instances {
		claims, proofs := apprecord.LeaderTerms(in.leader, probed.End)
		claimed = append(claimed, claims...)
		proven = append(proven, proofs...)
		s.Instances = append(s.Instances, results.AppInstance{
			Name: in.instance, Longest: appGap(r, probed, in), Answers: in.answers,
			Failing: periodSeconds(r, failingPeriods(in.serving, probed.End)), Leading: periodSeconds(r, claims),
		})
	}
	if slices.ContainsFunc(instances, func(in *appProbes) bool { return len(in.leader) > 0 }) {
		s.Leadership = appLeadership(r, instances, claimed, proven)
	}
	return s
}

// appGap returns the longest gap in the instances' service. It treats their probes as the operations of a load. So a
// gap is an outage only if it lasts for ten probes.
func appGap(r *record, w outage.Window, instances ...*appProbes) results.AppGap {
	load := outage.NewLoad(outage.Config{})
	for _, in := range instances {
		for _, p := range in.serving {
			op := history.Op{
				Stage: history.Load, Client: in.instance, Due: p.Call, Call: p.Call, Return: p.Return,
				Outcome: history.Failed,
			}
			if p.OK {
				op.Outcome = history.OK
			}
			if p.Call >= w.Begin {
				load.Add(&op)
			}
		}
	}
	gap := load.Parts(w).All.Longest
	return results.AppGap{
		At: r.Since(max(gap.From, w.Begin)), Length: human.Millis(gap.Length()), Outage: gap.Outage, Unfinished: gap.Open,
	}
}

// appLeadership returns how long no instance claimed to lead, and when several provably did. See apprecord.LeaderTerms.
func appLeadership(r *record, instances []*appProbes, claimed, proven []history.Span) *results.AppLeadership {
	// Leadership is known from when every instance has answered a probe, until the last call.
	known := history.Span{From: r.loadStart, To: r.loadStart}
	for _, in := range instances {
		if len(in.leader) > 0 {
			known.From = max(known.From, in.leader[0].Return)
			known.To = max(known.To, in.leader[len(in.leader)-1].Call)
		}
	}
	overlaps := apprecord.CoveredBy(2, proven, history.Span{From: r.loadStart, To: known.To})
	return &results.AppLeadership{
		None:     human.Millis(max(0, known.To-known.From) - totalLength(apprecord.CoveredBy(1, claimed, known))),
		Several:  human.Millis(totalLength(overlaps)),
		Overlaps: periodSeconds(r, overlaps),
	}
}

// failingPeriods returns the times from the call of a failed probe to that of the next successful one.
func failingPeriods(probes []apprecord.Probe, end time.Duration) (all []history.Span) {
	for i, p := range probes {
		failedBefore := i > 0 && !probes[i-1].OK
		switch {
		case !p.OK && !failedBefore:
			all = append(all, history.Span{From: p.Call, To: end})
		case p.OK && failedBefore:
			all[len(all)-1].To = p.Call
		}
	}
	return all
}

func totalLength(periods []history.Span) (total time.Duration) {
	for _, p := range periods {
		total += p.To - p.From
	}
	return total
}

// periodSeconds returns the periods in seconds since the start of the load, without what lies before it.
func periodSeconds(r *record, periods []history.Span) [][2]float64 {
	all := [][2]float64{}
	for _, p := range periods {
		if from := max(p.From, r.loadStart); from < p.To {
			all = append(all, [2]float64{r.Since(from), r.Since(p.To)})
		}
	}
	return all
}
