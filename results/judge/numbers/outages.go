package numbers

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/lib/stats"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/plan/trait"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/outage"
)

// partCounts counts the operations of one client, member or region.
type partCounts struct {
	ops       results.Ops
	withinSLO [3]results.Share // by phase
}

// loadCounts holds the counts of all parts of the load.
type loadCounts struct {
	clients, members, regions       map[string]*partCounts
	hasOps, hasReads, hasKeepAlives bool
	maxLockWait                     time.Duration
}

// countLoad counts the operations of every part in one pass. limit is the latency limit of the SLO.
func (r *Reading) countLoad(limit time.Duration) *loadCounts {
	counts := &loadCounts{
		clients: map[string]*partCounts{}, members: map[string]*partCounts{}, regions: map[string]*partCounts{},
	}
	for _, c := range r.Info.ClientsIn(r.H) {
		counts.clients[c] = &partCounts{}
	}
	for i, o := range r.H.Rows() {
		if o.Stage != history.Load {
			continue
		}
		counts.hasOps = true
		counts.hasReads = counts.hasReads || o.Kind == history.Read
		if !o.Plain() {
			op := r.H.At(i)
			counts.maxLockWait = max(counts.maxLockWait, op.LockWait())
			counts.hasKeepAlives = counts.hasKeepAlives || op.Verb == history.KeepAlive
		}
		client, via := r.H.Hosts(i)
		count := func(byName map[string]*partCounts, name string) {
			c := countsFor(byName, name)
			countOp(&c.ops, o.Outcome)
			r.countInShare(&c.withinSLO[r.phaseOf(o.Due, o.Return)], i, o, limit)
		}
		count(counts.clients, client)
		if via != "" {
			count(counts.members, via)
		}
		if region := r.Info.Regions[client]; region != "" {
			count(counts.regions, region)
		}
	}
	return counts
}

// outages returns the service of every part.
func (r *Reading) outages(counts *loadCounts, service outage.Parts) results.Outages {
	out := results.Outages{
		Clients: []results.Part{}, Members: []results.Part{}, Regions: []results.Part{}, LocalReads: r.Info.LocalReads,
	}
	if !r.Loaded || !counts.hasOps {
		return out
	}
	if len(counts.members) > 0 {
		for _, m := range r.Info.Used {
			countsFor(counts.members, m) // list members that received nothing too
		}
		for m := range r.state.keptOut {
			countsFor(counts.members, m) // and those that no client uses, if a fault kept them from serving
		}
	}
	out.Reads, out.Writes = r.gap(service.All.Reads), r.gap(service.All.Writes)
	out.Clients = r.parts(counts.clients, service.Clients)
	for i, c := range out.Clients {
		out.Clients[i].CutOff = r.spanSeconds(r.state.cutClients[c.Name])
	}
	out.Members = r.parts(counts.members, r.serviceOfNodes())
	out.Regions = r.parts(counts.regions, service.Regions)
	r.addMemberAbsences(out.Members, r.serviceOfNodes())
	out.NoMajority = r.spanSeconds(r.state.noMajority[wholeCluster])
	out.Exits = r.exits()
	out.LockWait, out.KeepAlives = human.Millis(counts.maxLockWait), counts.hasKeepAlives && !counts.hasReads
	return out
}

// addMemberAbsences sets when each member was unable to serve, and what faults did to it during its outages.
func (r *Reading) addMemberAbsences(members []results.Part, service []outage.Part) {
	readGaps := r.readGaps(service)
	for i := range members {
		m := &members[i]
		m.Kept = human.Millis(r.state.noMajority.totalWithin(m.Name, r.instantAt(m.At[0]), r.instantAt(m.At[1])))
		m.Unable = spansFrom(r.Info.Warmup.Seconds(), r.unable[m.Name])
		if j := slices.IndexFunc(service, func(p outage.Part) bool { return p.Name == m.Name }); j >= 0 {
			m.Absences = r.absences(service[j], m.Unable, readGaps[m.Name])
		}
	}
}

// unableSpans returns when each member was unable to serve. See results.Part.Unable.
func (r *Reading) unableSpans() map[string][][2]float64 {
	leaderless, silences, kills := r.leaderlessSpans(), r.statusSilences(), r.killTimes()
	all := map[string][][2]float64{}
	for _, m := range r.state.members {
		var down []Span
		for _, s := range silences[m] {
			if (r.Info.Leaderless && r.Info.LocalReads) || killedIn(kills[m], s.Span) {
				down = append(down, s.Span)
			}
		}
		all[m] = unionSpans(r.Since(r.recordEnd), r.spanSeconds(r.state.keptOut[m]), leaderless, r.spanSeconds(down))
	}
	return all
}

// killDetectionLag is how long after a kill the member may be recorded as not answering.
const killDetectionLag = 100 * time.Millisecond

// killTimes returns when faults killed each member, in order. It returns nil if the load goes to front servers.
func (r *Reading) killTimes() map[string][]time.Duration {
	if r.Info.Fronted {
		return nil
	}
	kills := map[string][]time.Duration{}
	for _, e := range r.H.Events {
		if e.Kind == history.Held && e.State == history.Dead {
			kills[e.Subject] = append(kills[e.Subject], e.At)
		}
	}
	for _, times := range kills {
		slices.Sort(times)
	}
	return kills
}

// killedIn reports whether one of a member's kills is at the start of the span, or during it. The span is one in which
// the member did not answer status requests. A killed member is unable to serve until it has started again.
func killedIn(kills []time.Duration, s Span) bool {
	i, _ := slices.BinarySearch(kills, s.From-killDetectionLag)
	return i < len(kills) && kills[i] < s.To
}

// exits returns the processes that exited under faults.
func (r *Reading) exits() (all []results.Exit) {
	starting := map[string]bool{} // by member: it has not answered since its process ended
	for _, e := range r.H.Events {
		switch i, ofFault := e.Strike(); {
		case e.Kind == history.Held && ofFault && i < len(r.strikes):
			if e.State == history.Dead || r.strikes[i].Restarted == e.Subject {
				starting[e.Subject] = true
			}
		case e.Kind == history.Up:
			starting[e.Subject] = false
		case e.Exited():
			at := r.Since(e.At)
			all = append(all, results.Exit{
				Member: e.Subject, At: at, Why: e.Detail, AtStart: starting[e.Subject],
				Strike: r.faultBehindExit(e.Subject, at),
			})
			r.blameDisk(&all[len(all)-1])
			starting[e.Subject] = true
		}
	}
	return all
}

// blameDisk adds the active faults of the member's disk as further possible causes of its exit.
func (r *Reading) blameDisk(e *results.Exit) {
	for _, fault := range trait.FaultsWith(trait.DiskErrors) {
		i := slices.IndexFunc(r.strikes, func(k results.Strike) bool {
			return k.Fault == fault && k.InForce(e.At) && slices.Contains(k.Troubled, e.Member)
		})
		switch {
		case i < 0:
		case e.Strike == nil:
			e.Strike = &i
		case r.strikes[*e.Strike].Fault != fault:
			e.Others = append(e.Others, i)
		}
	}
}

// faultBehindExit returns the index of the node fault that best explains the member's exit at the given time. It
// prefers a fault that had just restarted the member, then one that had just begun, then any active one. It returns nil
// if none of these groups has exactly one fault.
func (r *Reading) faultBehindExit(member string, at float64) *int {
	var active, recent []int
	for i, k := range r.strikes {
		if !k.InForce(at) || k.Clock || !slices.Contains(k.Troubled, member) {
			continue
		}
		active = append(active, i)
		if at-*k.Acted < results.JustThen {
			recent = append(recent, i)
		}
	}
	restarted := slices.DeleteFunc(slices.Clone(recent), func(i int) bool { return r.strikes[i].Restarted != member })
	for _, candidates := range [][]int{restarted, recent, active} {
		if len(candidates) == 1 {
			return &candidates[0]
		}
	}
	return nil
}

// spanSeconds returns the spans in seconds since the start of the load. An open span ends with the record.
func (r *Reading) spanSeconds(spans []Span) (all [][2]float64) {
	for _, s := range spans {
		all = append(all, [2]float64{r.Since(s.From), r.Since(min(s.To, r.recordEnd))})
	}
	return all
}

// countsFor returns the named counts, and adds them if they are missing.
func countsFor(byName map[string]*partCounts, name string) *partCounts {
	if byName[name] == nil {
		byName[name] = &partCounts{}
	}
	return byName[name]
}

// parts combines the counts and the service of each client, member or region, in the order of their names.
func (r *Reading) parts(counts map[string]*partCounts, service []outage.Part) []results.Part {
	parts := []results.Part{}
	for _, name := range slices.SortedFunc(maps.Keys(counts), link.CompareHosts) {
		c := counts[name]
		p := results.Part{Name: name, Region: r.Info.Regions[name], Ops: c.ops, Good: r.sharesByPhase(c.withinSLO)}
		if i := slices.IndexFunc(service, func(s outage.Part) bool { return s.Name == name }); i >= 0 {
			p.Reads, p.Writes = r.gap(service[i].Reads), r.gap(service[i].Writes)
			if all := r.gap(service[i].Service); all != nil {
				p.Gap = *all
			}
		}
		parts = append(parts, p)
	}
	return parts
}

// sharesByPhase returns the share within SLO of each phase that has operations, and of all phases together.
func (r *Reading) sharesByPhase(by [3]results.Share) (out results.ByPhase[*results.Share]) {
	ratio := func(s results.Share) *results.Share {
		if s.Offered == 0 {
			return nil
		}
		s.Ratio = stats.Round(float64(s.Good)/float64(s.Offered), 6)
		return &s
	}
	var all results.Share
	for _, s := range by {
		all.Good, all.Offered = all.Good+s.Good, all.Offered+s.Offered
	}
	out.All, out.Before, out.During, out.After = ratio(all), ratio(by[Before]), ratio(by[During]), ratio(by[After])
	return out
}

// stages counts the operations of each stage by outcome.
func (r *Reading) stages() (s results.Stages) {
	for _, o := range r.H.Rows() {
		stage := &s.Load
		switch o.Stage {
		case history.Load:
		case history.Preload:
			stage = &s.Preload
		case history.Final:
			stage = &s.Final
		default:
			continue
		}
		stage.Offered++
		switch o.Outcome {
		case history.OK:
			stage.OK++
			if o.Kind == history.Write {
				stage.Writes++
				if !o.Wrote() {
					stage.Idle++
				}
			}
		case history.Failed:
			stage.Failed++
		default:
			stage.Unknown++
		}
	}
	return s
}

// maxErrorKinds is how many distinct errors a summary lists. ops.jsonl has all of them.
const maxErrorKinds = 50

// errorCounts counts the errors of the load by text and outcome. It strips the member's name from the text, so that
// the same error from three members is one entry.
func (r *Reading) errorCounts() []results.ErrorCount {
	type kind struct{ text, outcome string }
	counts := map[kind]*results.ErrorCount{}
	for i, row := range r.H.Rows() {
		if row.Stage != history.Load || row.Outcome == history.OK {
			continue
		}
		o := r.H.At(i)
		k := kind{cmp.Or(strings.TrimPrefix(o.Error, "through "+o.Via+": "), "no reason given"), o.Outcome.String()}
		ms := human.Millis(o.Latency())
		if counts[k] == nil {
			counts[k] = &results.ErrorCount{
				Text: k.text, Outcome: k.outcome, Via: map[string]int{}, Served: o.NoLease(),
				Took: &results.TimeRange{Min: ms, Max: ms},
			}
		}
		took := counts[k].Took
		took.Min, took.Max = min(took.Min, ms), max(took.Max, ms)
		counts[k].N++
		counts[k].Via[o.Via]++
	}
	all := []results.ErrorCount{}
	for _, c := range counts {
		all = append(all, *c)
	}
	slices.SortFunc(all, results.ErrorCount.Compare)
	if len(all) > maxErrorKinds {
		rest := results.ErrorCount{Text: "other errors, each rarer than those above", Via: map[string]int{}}
		for _, c := range all[maxErrorKinds:] {
			rest.N += c.N
			for m, n := range c.Via {
				rest.Via[m] += n
			}
		}
		all = append(all[:maxErrorKinds:maxErrorKinds], rest)
	}
	return all
}
