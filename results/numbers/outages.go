package numbers

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/outage"
	"github.com/reckon-bench/reckon/reckon/stats"
	"github.com/reckon-bench/reckon/results"
)

// partCounts counts the operations of one client, member or region.
type partCounts struct {
	ops  results.Ops
	good [3]results.Share // by phase
}

func (s *partCounts) add(r *Reading, o *history.Row, rated, good bool) {
	s.ops.Offered++
	switch o.Outcome {
	case history.OK:
		s.ops.OK++
	case history.Failed:
		s.ops.Failed++
	default:
		s.ops.Unknown++
	}
	in := &s.good[r.phaseOf(o.Due, o.Return)]
	if rated {
		in.Offered++
	}
	if good {
		in.Good++
	}
}

// loadCounts holds the counts of all parts of the load.
type loadCounts struct {
	offered                   bool
	clients, members, regions map[string]*partCounts
	keepAlives, reads         bool          // there were some
	lockWait                  time.Duration // the longest
}

// countLoad counts the operations of every part in one pass. limit is the latency limit of the SLO.
func (r *Reading) countLoad(limit time.Duration) *loadCounts {
	s := &loadCounts{
		clients: map[string]*partCounts{}, members: map[string]*partCounts{}, regions: map[string]*partCounts{},
	}
	for _, c := range r.Info.ClientsIn(r.H) {
		s.clients[c] = &partCounts{}
	}
	for i, o := range r.H.Rows() {
		if o.Stage != history.Load {
			continue
		}
		if s.offered, s.reads = true, s.reads || o.Kind == history.Read; !o.Plain() {
			op := r.H.At(i)
			s.lockWait = max(s.lockWait, op.LockWait())
			s.keepAlives = s.keepAlives || op.Verb == history.KeepAlive
		}
		client, via := r.H.Hosts(i)
		rated, good := r.isMeasured(o) && !r.cancelledAtEnd(o, limit), r.withinSLO(i, o, limit)
		countsFor(s.clients, client).add(r, o, rated, good)
		if via != "" {
			countsFor(s.members, via).add(r, o, rated, good)
		}
		if region := r.Info.Regions[client]; region != "" {
			countsFor(s.regions, region).add(r, o, rated, good)
		}
	}
	return s
}

// outages returns the service of every part.
func (r *Reading) outages(s *loadCounts, service outage.Parts) results.Outages {
	out := results.Outages{Clients: []results.Part{}, Members: []results.Part{}, Regions: []results.Part{}, LocalReads: r.Info.LocalReads}
	if !r.Loaded || !s.offered {
		return out
	}
	if len(s.members) > 0 {
		for _, m := range r.Info.Used {
			countsFor(s.members, m)
		}
	}
	out.Reads, out.Writes = r.gap(service.All.Reads), r.gap(service.All.Writes)
	out.Clients, out.Members, out.Regions = r.parts(s.clients, service.Clients), r.parts(s.members, service.Members), r.parts(s.regions, service.Regions)
	leaderless, unread := r.leaderlessSpans(), r.readGaps(service.Members)
	silent := r.statusSilences()
	for i := range out.Members {
		m := &out.Members[i]
		m.Kept = Millis(r.state.away.totalWithin(m.Name, r.at(m.At[0]), r.at(m.At[1])))
		var down []Span
		for _, s := range silent[m.Name] {
			if (r.Info.Leaderless && r.Info.LocalReads) || r.killedIn(m.Name, s.Span) {
				down = append(down, s.Span)
			}
		}
		m.Unable = unionSpans(r.Since(r.end), r.seconds(r.state.out[m.Name]), leaderless, r.seconds(down))
		if at := slices.IndexFunc(service.Members, func(p outage.Part) bool { return p.Name == m.Name }); at >= 0 {
			m.Absences = r.absences(service.Members[at], m.Unable, unread[m.Name])
		}
	}
	out.NoMajority = r.seconds(r.state.away[wholeCluster])
	out.Exits = r.exits()
	out.LockWait, out.KeepAlives = Millis(s.lockWait), s.keepAlives && !s.reads
	return out
}

// killedIn reports whether a fault killed the member at the start of the span, or during it. The span is one in which
// the member did not answer status requests. A killed member is unable to serve until it has started again.
func (r *Reading) killedIn(member string, s Span) bool {
	return !r.Info.Fronted && slices.ContainsFunc(r.H.Events, func(e history.Event) bool {
		killed := e.Kind == history.Held && e.State == history.Dead && e.Subject == member
		return killed && s.From-100*time.Millisecond <= e.At && e.At < s.To
	})
}

// exits returns the processes that exited under faults.
func (r *Reading) exits() (all []results.Exit) {
	starting := map[string]bool{} // by member: it has not answered since its process ended
	for _, e := range r.H.Events {
		switch i, struck := e.Strike(); {
		case e.Kind == history.Held && struck && i < len(r.strikes):
			starting[e.Subject] = starting[e.Subject] || e.State == history.Dead || r.strikes[i].Restarted == e.Subject
		case e.Kind == history.Up:
			starting[e.Subject] = false
		case e.Exited():
			at := r.Since(e.At)
			all = append(all, results.Exit{
				Member: e.Subject, At: at, Why: e.Detail, AtStart: starting[e.Subject], Strike: r.faultBehindExit(e.Subject, at),
			})
			r.blameDisk(&all[len(all)-1])
			starting[e.Subject] = true
		}
	}
	return all
}

// blameDisk adds the faults of the member's disk that may as well have made it exit.
func (r *Reading) blameDisk(e *results.Exit) {
	for _, fault := range []string{"bad-sector", "bit-rot", "failing-disk", "full-disk"} {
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
	var all, just []int
	for i, k := range r.strikes {
		if !k.InForce(at) || k.Clock || !slices.Contains(k.Troubled, member) {
			continue
		}
		if all = append(all, i); at-*k.Acted < results.JustThen {
			just = append(just, i)
		}
	}
	restarted := slices.DeleteFunc(slices.Clone(just), func(i int) bool { return r.strikes[i].Restarted != member })
	for _, some := range [][]int{restarted, just, all} {
		if len(some) == 1 {
			return &some[0]
		}
	}
	return nil
}

// seconds returns the spans in seconds since the start of the load; one without an end ends with the record.
func (r *Reading) seconds(spans []Span) (all [][2]float64) {
	for _, s := range spans {
		all = append(all, [2]float64{r.Since(s.From), r.Since(min(s.To, r.end))})
	}
	return all
}

func countsFor(of map[string]*partCounts, name string) *partCounts {
	if of[name] == nil {
		of[name] = &partCounts{}
	}
	return of[name]
}

func (r *Reading) parts(of map[string]*partCounts, service []outage.Part) []results.Part {
	parts := []results.Part{}
	for _, name := range slices.SortedFunc(maps.Keys(of), link.CompareHosts) {
		p := results.Part{Name: name, Region: r.Info.Regions[name], Ops: of[name].ops, Good: r.byPhase(of[name].good)}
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

// byPhase returns the shares of the phases that have operations, and that of all.
func (r *Reading) byPhase(by [3]results.Share) (out results.ByPhase[*results.Share]) {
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
		to := &s.Load
		switch o.Stage {
		case history.Load:
		case history.Preload:
			to = &s.Preload
		case history.Final:
			to = &s.Final
		default:
			continue
		}
		to.Offered++
		switch o.Outcome {
		case history.OK:
			to.OK++
			if o.Kind == history.Write {
				if to.Writes++; !o.Wrote() {
					to.Idle++
				}
			}
		case history.Failed:
			to.Failed++
		default:
			to.Unknown++
		}
	}
	return s
}

// maxErrorKinds is how many distinct errors a summary lists. ops.jsonl has all of them.
const maxErrorKinds = 50

// errors counts the errors of the load by text and outcome. It strips the member's name from the text, so that the same
// error from three members is one entry.
func (r *Reading) errors() []results.ErrorCount {
	type kind struct{ text, outcome string }
	counts := map[kind]*results.ErrorCount{}
	for i, row := range r.H.Rows() {
		if row.Stage != history.Load || row.Outcome == history.OK {
			continue
		}
		o := r.H.At(i)
		k := kind{cmp.Or(strings.TrimPrefix(o.Error, "through "+o.Via+": "), "no reason given"), o.Outcome.String()}
		if counts[k] == nil {
			counts[k] = &results.ErrorCount{Text: k.text, Outcome: k.outcome, Via: map[string]int{}, Served: o.NoLease()}
		}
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
