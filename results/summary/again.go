package summary

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results"
)

// Read reads the record of a run, and what its plan says.
func Read(dir *results.Dir) (*history.History, Info, error) {
	h, notes, err := dir.History()
	if err != nil {
		return nil, Info{}, err
	}
	p, file, err := dir.Plan()
	if err != nil {
		return nil, Info{}, err
	}
	h, in := Session(h, InfoOf(dir, p, file, notes))
	return h, in, nil
}

// Again recomputes the summary of a recorded run, keeping the recorded results of the checks. It is for summaries that
// were written under older definitions of the numbers. It writes nothing.
func Again(dir *results.Dir) (results.Summary, error) {
	then, err := dir.ReadSummary()
	if err != nil {
		return then, err
	}
	h, info, err := Read(dir)
	if err != nil {
		return then, fmt.Errorf("summarise %s again: %w", dir, err)
	}
	now := Of(h, info, then.Checks)
	if then.Verdict == results.StatusHarness && now.Verdict != results.StatusHarness {
		// The reason was a failed validity check, and those are not run here.
		now.Verdict, now.Reason, now.Harness = then.Verdict, then.Reason, then.Harness
		now.Findings.Doubts = slices.Insert(now.Findings.Doubts, 0, results.DoubtHarness)
		now.Answer = Sentences(now)
	}
	return now, nil
}

// usedMembers returns the members that any client uses.
func usedMembers(s reckon.Setting) (used []string) {
	for _, c := range s.Clients {
		used = append(used, s.Used(c)...)
	}
	slices.SortFunc(used, link.CompareHosts)
	return slices.Compact(used)
}

// InfoOf returns what the summary and the report need to know about a run's plan. notes are those from reading the
// record.
func InfoOf(dir *results.Dir, p *plan.Plan, f results.PlanFile, notes []string) Info {
	in := InfoOfPlan(p, f, notes)
	if end := dir.RunnerEnd(); end != "" {
		in.Defects = append(in.Defects, end)
	}
	return in
}

// InfoOfPlan is like InfoOf, for a record that has no directory.
func InfoOfPlan(p *plan.Plan, f results.PlanFile, notes []string) Info {
	in := Info{
		Words: p.Words.List(), Seed: p.Options.Seed, Duration: p.Options.Duration, ElectionTimeout: p.Options.FailureTimeout,
		Nodes: p.Setting.Nodes, Clients: p.Setting.Clients, Backend: f.Backend, Links: p.Links,
		LagBound: p.Bounds.Lag, LateBound: p.Bounds.Late, Command: f.Command, Notes: notes,
		SLO: p.Options.GoodWithin(), OpTimeout: p.Options.OpTimeout, Used: usedMembers(p.Setting), LocalReads: p.Setting.Eventual, Fronted: p.Front() != nil,
		InFlight: p.Setting.InFlight, Regions: p.Setting.Regions, Session: f.Session, Warmup: p.Options.Warmup,
	}
	if in.Leaderless = p.Setting.Leaderless; in.Leaderless && len(p.Strikes) > 0 {
		in.Notes = append(in.Notes, p.Words.System+" has no leader: a fault of the leader hits a member drawn by the seed, among those that are ready; if none is, it finds \"no leader\"")
	}
	if in.Warmup > 0 {
		in.Notes = append(in.Notes, fmt.Sprintf("a warm-up of %v counts in no latency or throughput", in.Warmup))
	}
	if t, ok := p.Topology.(interface{ Assumptions() []string }); ok {
		in.Notes = append(in.Notes, t.Assumptions()...)
	}
	if p.Setting.InFlight > 0 {
		in.Notes = append(in.Notes, omissionNote(p.Setting.InFlight))
	}
	if f.Observed != nil {
		in.Elsewhere, in.Backend = true, "" // an external cluster's links report nothing
		for _, m := range f.Observed.Members {
			in.Facts = append(in.Facts, Fact{Group: "Members", Name: m.Name, Value: strings.TrimSpace(m.Member + " " + m.Endpoint)})
		}
		in.Notes = append(in.Notes, "not checked, as others use the store as well: whether its replicas agree")
	}
	for _, s := range p.Strikes {
		in.Planned = append(in.Planned, Planned{Fault: s.Fault, Name: s.Name, From: s.From, To: s.To})
	}
	in.Facts = append(in.Facts, Fact{Group: "Machine", Name: "started", Value: f.Started.Format(time.RFC3339)})
	for _, fl := range p.Effective() {
		in.Facts = append(in.Facts, Fact{Group: "Flags", Name: "--" + fl.Name, Value: fl.Value})
	}
	in.Facts = append(in.Facts, facts("Versions", f.Versions)...)
	in.Facts = append(in.Facts, facts("Machine", f.Machine)...)
	if f.Backend == results.Simulated {
		in.Notes = append(in.Notes,
			"simulated: tests the protocol only; database, gRPC, congestion control and CPU time are not modelled")
		return in
	}
	if f.Machine["file_system"] == "tmpfs" {
		in.Notes = append(in.Notes, "the data directories were on tmpfs, where fsync costs nothing: latencies are not those of a disk")
	}
	return in
}

func facts(group string, m map[string]string) (all []Fact) {
	for _, k := range slices.Sorted(maps.Keys(m)) {
		all = append(all, Fact{Group: group, Name: strings.ReplaceAll(k, "_", " "), Value: m[k]})
	}
	return all
}
