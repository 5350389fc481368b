package results

import "cmp"

// DefinitionsVersion is the version of what the numbers of a summary mean. It rises where the
// meaning of one changes: summaries of different versions are not compared, but made anew.
//
//  1. What summaries say that have no version.
//  2. Gaps end where the load ends. A time to recover is looked for while its fault lasts, and is
//     zero where no gap was above the usual. An operation is "during" if any part of it is.
//  3. A gap is a time in which fewer than half of the operations that became due were acknowledged
//     (package outage), and no longer one between two acknowledgements. That of a member ends where
//     nobody asked it any more. A time to recover also counts where service came back only after the heal.
//  4. Slow is not down, a few waiting operations are no outage, and trouble before the first fault sets no yardstick.
//     The longest gap is an outage where there was one. A member is down from its last answer to its next, also
//     while nobody asks it. Good is never more lenient than the clients' time limit.
const DefinitionsVersion = 4

// A Gap is the longest outage of some operations; where there was none, the longest time in which fewer than half
// of those that became due were acknowledged.
type Gap struct {
	Length float64    `json:"longest_gap_ms"`
	At     [2]float64 `json:"longest_gap_s"` // from, to
	// Lasted: the gap had not ended when the load did.
	Lasted bool `json:"lasted"`
	// Usual is how long a gap is at least to be an outage; shorter waits are latency. Null where no
	// operation was due.
	Usual *float64 `json:"usual_gap_ms"`
	// Down is how long all outages lasted together.
	Down    float64      `json:"down_ms"`
	Outages [][2]float64 `json:"outages_s"` // each from, to; in order of time
	// Possible are those that were possibly outages: too few operations were due to be sure, and none was answered.
	Possible [][2]float64 `json:"possibly_s,omitempty"`
	// Pauses are those of the load in and before the outages, also the possible ones; absent for members.
	Pauses []Pause `json:"pauses,omitempty"`
	// Answered is, for each of Outages, as in Outage; absent for members.
	Answered []float64 `json:"answered_ratios,omitempty"`
}

// A Pause says for how long no operation became due in the outage that began at From, and just before it.
type Pause struct {
	From   float64 `json:"from_s"`
	In     float64 `json:"in_ms"`
	Before float64 `json:"before_ms"`
}

// Measured reports whether any operation was due. Else the numbers are 0, and null in JSON.
func (g *Gap) Measured() bool { return g != nil && (g.Usual != nil || g.Length > 0) }

// Outage reports whether the longest gap is an outage. It also handles summaries of the first definitions, which do
// not list outages.
func (g *Gap) Outage() bool {
	if g == nil || g.Usual == nil {
		return false
	}
	if g.Outages == nil {
		return g.Length >= *g.Usual
	}
	return len(g.Outages) > 0
}

// DownAtEnd reports whether the last outage, which need not be the longest, lasted to the end of the load. load is the
// duration of the load in seconds.
func (g *Gap) DownAtEnd(load float64) bool {
	return g != nil && len(g.Outages) > 0 && g.Outages[len(g.Outages)-1][1] >= load
}

// Unended reports whether the longest outage, or a later one, lasted to the end of the load, so that the downtime is
// unknown. load is the duration of the load in seconds.
func (g *Gap) Unended(load float64) bool {
	return (g != nil && g.Lasted && g.Outage()) || g.DownAtEnd(load)
}

// A Part describes the service for one client, through one member, or in one region.
//
// Say that a client uses only n2, and that n2 is cut off from 4 s to 14 s: other clients are served
// all the time, so the run has no outage in total, and this client has one of 10 s.
type Part struct {
	Name string `json:"name"`
	// Region is where the client or the member is; "" where the topology has no regions.
	Region string `json:"region,omitempty"`
	Ops    Ops    `json:"ops"`
	Gap
	// Kept is for how much of the longest gap a fault kept the member dead, paused or cut off from a
	// majority; 0 for clients and regions.
	Kept float64 `json:"kept_away_ms"`
	// Absences are a member's outages, also the possible ones, beside what faults did to it.
	Absences []Absence `json:"absences,omitempty"`

	// Unable is when a member did not run, had no majority or no client, or nobody led; each from, to.
	Unable [][2]float64 `json:"unable_s,omitempty"`

	Reads  *Gap            `json:"reads"`  // null where none was offered
	Writes *Gap            `json:"writes"` // likewise
	Good   ByPhase[*Share] `json:"good"`
}

// An Absence is an outage of a member. Times are seconds since the start of the load.
type Absence struct {
	// From and To are those of the outage, with the adjoining times of Part.Unable in which nobody asked the member.
	From   float64 `json:"from_s"`
	To     float64 `json:"to_s"`
	Failed float64 `json:"failed_s"` // when it had first failed: nothing later is the cause
	Kept   float64 `json:"kept_away_ms"`
	// After is how long the outage went on after the last fault had stopped keeping the member away; 0 where none had.
	After float64 `json:"after_fault_ms,omitempty"`
	// Unasked is the longest time in it in which nobody asked the member; 0 below a second.
	Unasked     float64 `json:"unasked_ms,omitempty"`
	UnaskedFrom float64 `json:"unasked_from_s,omitempty"`
	// Widest also has the times around it in which only its status, or an answer of the other kind, showed that it ran.
	Widest [2]float64 `json:"widest_s"`
	// NoReads is for how long of it the member answered no read, where members answer reads alone. Clients send a read
	// to another member if one does not answer, so Part.Reads need not show that.
	NoReads float64 `json:"no_reads_ms,omitempty"`
	// Unable is how much of it lies in Part.Unable.
	Unable float64 `json:"unable_ms,omitempty"`
}

// An Exit is the end of a member's process under a fault that accounts for it, such as a full disk. It violates nothing.
type Exit struct {
	Member string  `json:"member"`
	At     float64 `json:"at_s"`
	Why    string  `json:"why"`
	// AtStart: the member had not answered since its last process ended.
	AtStart bool `json:"at_start,omitempty"`
	// Strike is the one that harmed its disk or process then; absent where several did, and none damaged the disk.
	Strike *int `json:"strike,omitempty"`
	// Others damaged its disk too, so that any of them may be the cause.
	Others []int `json:"other_strikes,omitempty"`
}

// Outages are the outages of parts: of reads and of writes, of each client, through each member,
// and in each region. Unavailability has that of all together, which is none while anybody is
// served.
type Outages struct {
	Reads   *Gap   `json:"reads"` // of all clients; null where none was offered
	Writes  *Gap   `json:"writes"`
	Clients []Part `json:"clients"`
	// Members are those that clients use, by the field via of operations. Empty where no operation has it.
	Members []Part `json:"members"`
	Regions []Part `json:"regions"` // of clients; empty where the topology has none
	// NoMajority are the times in which faults and exits left no majority that ran and was connected: each from, to.
	NoMajority [][2]float64 `json:"no_majority_s,omitempty"`
	// Exits are when members' processes ended under faults, in the order of time.
	Exits []Exit `json:"exits,omitempty"`
	// KeepAlives: all that counts as reads are keep-alives.
	KeepAlives bool `json:"reads_are_keep_alives,omitempty"`
	// LockWait is the longest that an operation waited for another client's lock, which is in no gap.
	LockWait float64 `json:"lock_wait_ms,omitempty"`
	// LocalReads: members answer reads from their own state, so only writes show whether there is service.
	LocalReads bool `json:"local_reads"`
}

// Worst returns the first part with the longest gap, or nil if none was measured.
func Worst(parts []Part) *Part {
	var worst *Part
	for i := range parts {
		if !parts[i].Measured() {
			continue
		}
		if worst == nil || parts[i].Length > worst.Length {
			worst = &parts[i]
		}
	}
	return worst
}

// A PartGap is the gap of a part of the load.
type PartGap struct {
	// Part is the client or the region, as in Outages; nil stands for all clients.
	Part *Part
	Kind string // "reads", "writes", or "" for both
	*Gap
}

// Name describes the part: "writes of c2", "london (c3)", "reads".
func (p PartGap) Name() string {
	switch {
	case p.Part == nil:
		return p.Kind
	case p.Kind != "":
		return p.Kind + " of " + p.Part.Place()
	}
	return p.Part.Place()
}

// Place returns the part's name, with its region where it has one: "london (c3)".
func (p *Part) Place() string {
	if p.Region != "" && p.Region != p.Name {
		return p.Region + " (" + p.Name + ")"
	}
	return p.Name
}

// AsGood is the share of the longest outage that a simpler part must have to be named in its place.
const AsGood = 0.92

// Parts returns the gaps of reads, writes, regions, clients, and the reads and writes of these; simpler parts first.
func (o Outages) Parts() []PartGap {
	all := []PartGap{{nil, "writes", o.Writes}, {nil, "reads", o.Reads}}
	groups := [][]Part{o.Clients, o.Regions}
	if len(o.Regions) > 1 && len(o.Regions) < len(o.Clients) {
		groups = [][]Part{o.Regions, o.Clients}
	}
	for _, parts := range groups {
		for i := range parts {
			all = append(all, PartGap{&parts[i], "", &parts[i].Gap})
		}
	}
	for _, parts := range groups {
		for i := range parts {
			all = append(all, PartGap{&parts[i], "writes", parts[i].Writes},
				PartGap{&parts[i], "reads", parts[i].Reads})
		}
	}
	return all
}

// WorstOff returns the part of the load with the longest outage; a simpler one where that was as long, within a
// tenth. Gap is nil where no part had an outage.
func (o Outages) WorstOff() (worst PartGap) {
	all := o.Parts()
	longest := 0.0
	for _, p := range all {
		if p.Outage() {
			longest = max(longest, p.Length)
		}
	}
	for _, p := range all {
		if p.Outage() && p.Length >= AsGood*longest {
			return p
		}
	}
	return PartGap{}
}

// WorseThan returns the result of WorstOff if its outage was longer than total, that of all clients together.
// Otherwise Gap is nil.
func (o Outages) WorseThan(total Gap) PartGap {
	worst := o.WorstOff()
	if worst.Gap != nil && total.Outage() && total.Length >= AsGood*worst.Length {
		return PartGap{}
	}
	return worst
}

// A Share is how many of some operations were good: acknowledged within the limit of Degradation.
type Share struct {
	Good    int     `json:"good"`
	Offered int     `json:"offered"`
	Ratio   float64 `json:"ratio"`
}

// Degradation is how much of the service was good, and for how long less of it than before.
//
// Say that before the fault every second has at least 99 % good operations, that from 10 s on one
// third of them fails, and from 19 s on all are good again: service was degraded from 10 s to 19 s,
// and lost 9 s × (0.99 - 0.67), some 2.9 seconds of service.
type Degradation struct {
	Limit float64 `json:"limit_ms"` // an operation is good if it was acknowledged within it
	// Basis says where the limit comes from: "flag" (--slo), "before" (ten times the median before
	// the fault), "preload" (of the preload), "election timeout", which is the least, or "operation timeout", the most.
	Basis string `json:"limit_from"`

	Good ByPhase[*Share] `json:"good"`
	// Lowest is the first percentile of the shares of good operations in windows of one second
	// before the fault: with up to a hundred such windows, the lowest. 1 where nothing precedes the
	// fault; null where nothing struck.
	Lowest *float64 `json:"lowest_before"`
	// From and To are the beginning of the first window from the fault on whose share was below
	// Lowest, and the end of the last; null where there is none.
	From *float64 `json:"from_s"`
	To   *float64 `json:"to_s"`
	// Degraded is how long all such windows are together; null where nothing struck.
	Degraded *float64 `json:"degraded_ms"`
	// Lost is the area between Lowest and the shares below it, in seconds of service.
	Lost *float64 `json:"lost_s"`
	// Late is the median latency of the operations that became due between the last outage and the
	// heal, where nearly all of them took longer than an outage is at least; else null.
	Late *float64 `json:"late_ms"`
	// Unanswered counts the operations after the last heal that were never answered. Through is the member that more
	// than half of them went through, if there is one.
	Unanswered int    `json:"unanswered_after,omitempty"`
	Through    string `json:"unanswered_through,omitempty"`
	// UnansweredDuring counts the same during the faults.
	UnansweredDuring int `json:"unanswered_during,omitempty"`
	// RefusedDuring counts the good operations during the faults that were told that their lease was gone.
	RefusedDuring int `json:"refused_during,omitempty"`
}

// A RecoveryKind says how service came back from a strike. The zero value is that it was not
// measured: nothing was injected, or nothing was asked of the store afterwards.
type RecoveryKind string

const (
	// RecoveredNoOutage: no gap of the strike was long enough to be an outage.
	RecoveredNoOutage RecoveryKind = "no outage"
	// RecoveredInFault: service came back by itself: while the fault lasted, or by members that it had
	// left a majority.
	RecoveredInFault RecoveryKind = "during"
	// RecoveredAfterHeal: service came back only because of the heal.
	RecoveredAfterHeal RecoveryKind = "after heal"
	// RecoveredFromHeal: the outage came of the heal, and not of the fault itself.
	RecoveredFromHeal RecoveryKind = "from heal"
	// NotRecovered: the load ended before service came back.
	NotRecovered RecoveryKind = "never"
)

// A Recovery is how service came back from one strike.
type Recovery struct {
	Kind RecoveryKind `json:"kind"`
	Gap  *[2]float64  `json:"gap_s"` // from, to; null where there was none
	// AfterHeal is how long after the heal service came back, where it did so only then.
	AfterHeal *float64 `json:"after_heal_ms"`
	// Took is the time to recover, also where the load ended before: then it is at least that long.
	Took *float64 `json:"took_ms"`
	// Prolonged: the strike acted during an outage that belongs to another.
	Prolonged bool `json:"prolonged"`
}

// A StageCount is what was offered in one stage of a run.
type StageCount struct {
	Ops
	Writes int `json:"writes_ok"` // writes that were acknowledged
	// Idle of them changed no key: requests for leases and locks, and transactions that wrote nothing.
	Idle int `json:"writes_without_change,omitempty"`
}

// Stages has the operations of each stage of a run. Figures are of the load alone; checks judge the
// other stages too.
type Stages struct {
	Preload StageCount `json:"preload"`
	Load    StageCount `json:"load"`
	Final   StageCount `json:"final"`
}

// Writes returns how many writes of keys were acknowledged in all stages.
func (s Stages) Writes() (n int) {
	for _, c := range []StageCount{s.Preload, s.Load, s.Final} {
		n += c.Writes - c.Idle
	}
	return n
}

// An ErrorCount is how many operations of the load ended with one error.
type ErrorCount struct {
	Text    string         `json:"text"` // without the member that the operation was sent through
	Outcome string         `json:"outcome"`
	N       int            `json:"n"`
	Via     map[string]int `json:"via"` // by member; "" stands for never sent, or not known
	// Served: it is the store's answer that a lease is gone, which counts as service.
	Served bool `json:"served,omitempty"`
}

// Compare orders errors by count, the most frequent first.
func (e ErrorCount) Compare(f ErrorCount) int {
	return cmp.Or(cmp.Compare(f.N, e.N), cmp.Compare(e.Text, f.Text), cmp.Compare(e.Outcome, f.Outcome))
}
