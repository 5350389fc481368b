package results

import (
	"slices"

	"github.com/reckon-bench/reckon/reckon/check"
)

// A Summary has the verdict and the numbers of a run, for scripts and for the report. In JSON it is
// a contract: keys are added, never renamed. Times whose name ends in _s are seconds, and
// instants count from the start of the load; _ms is milliseconds and _us microseconds. Null stands for
// what did not happen or was not measured.
type Summary struct {
	// Definitions is the version of what the numbers mean, DefinitionsVersion as they were made.
	Definitions int `json:"definitions"`
	// Answer is the status and the headline of the scorecard, as one line for people.
	Answer      string   `json:"answer"`
	Findings    Findings `json:"findings"`
	Verdict     Status   `json:"verdict"`
	Reason      string   `json:"reason"` // one sentence: why it is this verdict
	Interrupted bool     `json:"interrupted"`
	Seed        uint64   `json:"seed"`
	Words       []string `json:"words"`
	Duration    float64  `json:"duration_s"` // planned length of the load
	// Warmup is the beginning of the load, and part of Duration. Operations that were due in it are checked and counted
	// in Ops and in outages, but not in latency, throughput or the shares within the SLO.
	Warmup float64 `json:"warmup_s,omitempty"`

	Checks  []check.Result `json:"checks"`
	Harness []string       `json:"harness"` // why the run is inconclusive, if it is
	Notes   []string       `json:"notes"`   // what a reader should know, though it changes no verdict
	// TooBusy is true if the run is inconclusive only because the load generator or the links did not keep time.
	TooBusy bool `json:"too_busy,omitempty"`
	// Thresholds are the limits of the command line, by their text: Valid where the run kept within it.
	Thresholds []check.Result `json:"thresholds,omitempty"`

	Ops            Ops            `json:"ops"`
	Writes         *Writes        `json:"acknowledged_writes,omitempty"` // where a check followed them
	Reads          *check.Reads   `json:"answered_reads,omitempty"`      // where a check looked how old the answers were
	Latency        Latency        `json:"latency_ms"`
	Throughput     Throughput     `json:"throughput"`
	Strikes        []Strike       `json:"strikes"`
	Unavailability Unavailability `json:"unavailability"`
	Outages        Outages        `json:"outages"`
	Degradation    *Degradation   `json:"degradation"`     // null where no operation was sent
	Watch          *Watching      `json:"watch,omitempty"` // where watch streams were to have events
	Stages         Stages         `json:"stages"`
	Errors         []ErrorCount   `json:"errors"`               // of the load, the most frequent first
	Kibishii       *Kibishii      `json:"kibishii,omitempty"`   // where the run had workers
	Kubernetes     *Kubernetes    `json:"kubernetes,omitempty"` // where the run had a control plane
	App            *App           `json:"app,omitempty"`        // where the run had a user's application
	Leaders        Leaders        `json:"leaders"`
	// from the first strike to the last heal; null where nothing struck
	InFault *Stretch `json:"in_fault"`
	// from the last heal to the end of the load; null where nothing was healed before
	AtHeal *Stretch `json:"at_heal"`

	Links    Links      `json:"links"`
	Typed    []Typed    `json:"typed,omitempty"`    // commands that people ran on hosts at a prompt
	Captured []Captured `json:"captured,omitempty"` // packets, host by host, where they were recorded
	Load     Load       `json:"load"`
	// those of --defrag-every; the fault defrag has its own among Strikes
	Defragmentations []Defragmentation `json:"defragmentations,omitempty"`
	// the machine's noise in percent: steal_pct, busy_pct, psi_cpu_pct, psi_io_pct and psi_memory_pct
	Host map[string]Level `json:"host"`
	// what members counted, by member and by the system's own name of each metric
	Members map[string]map[string]Metric `json:"members"`
	// Resources is what the nodes used; absent where they report no metrics.
	Resources *Resources `json:"resources,omitempty"`

	Phases    []PhaseAt `json:"phases"`
	FaultFrom *float64  `json:"fault_from_s"` // the first strike that did anything began to act; "before" ends here
	FaultTo   *float64  `json:"fault_to_s"`   // the last heal; "after" begins here
	LoadEnd   float64   `json:"load_end_s"`
	// from the last heal (where nothing struck, from the end of the load) until every member served
	// and one leader stayed; null where that never came
	Settle *float64 `json:"settle_s"`
}

// Ops counts the operations of the load. Every offered one is in exactly one of the other three.
type Ops struct {
	Offered int `json:"offered"`
	OK      int `json:"ok"`
	Failed  int `json:"failed"`
	Unknown int `json:"unknown"`
}

// Writes says what became of acknowledged writes.
type Writes struct {
	// Followed is of how many the store's own account tells or, without one, the final reads: those that no
	// other write followed.
	Followed int `json:"followed"`
	Lost     int `json:"lost"`
}

// A Strike is one strike of a fault, planned and as it happened.
type Strike struct {
	Fault     string     `json:"fault"`
	Name      string     `json:"name"`                  // what the plan calls it
	Detail    string     `json:"detail"`                // what it acted on
	Planned   [2]float64 `json:"planned_s"`             // from, to
	Triggered *float64   `json:"triggered_s,omitempty"` // when the condition held that it waited for
	// just before it first did something: it may be felt from here on
	Acted    *float64 `json:"acted_s"`
	Struck   *float64 `json:"struck_s"` // in effect, and seen to be
	Healed   *float64 `json:"healed_s"`
	Verified bool     `json:"verified"`         // both its effect and its end were observed
	Missed   string   `json:"missed,omitempty"` // why it was not injected or healed as planned
	// Tried is when it began to act, if it acted for 0.1 s and never reached its effect. The store may have felt that.
	Tried *float64 `json:"tried_s,omitempty"`
	// Stopped: it was not injected, as a member did not serve that it needs to: an operator would have stopped there
	// too.
	Stopped bool `json:"stopped,omitempty"`
	// Did is what it did to hosts; absent where that is several things, or the record does not have it as facts.
	Did *Deed `json:"did,omitempty"`
	// Troubled are the members whose disk, clock or process it harmed without stopping them.
	Troubled []string `json:"troubled,omitempty"`
	// Marked: people did it to a cluster of their own, and said so; Fault is what they called it.
	Marked bool `json:"marked,omitempty"`
	// StillDown are the members that did not answer when people marked its end, and had when it began.
	StillDown []string `json:"still_down,omitempty"`
	// TookLeader: it killed or paused the leader, or cut it off from a majority.
	TookLeader bool `json:"took_leader"`
	// HarmedLeader: it harmed the leader's disk or process without stopping it.
	HarmedLeader bool `json:"harmed_leader,omitempty"`
	// Felled is when a member that it harmed exited, and left no majority or no leader.
	Felled *float64 `json:"exit_s,omitempty"`
	// Clock: it only set a clock.
	Clock bool `json:"clock,omitempty"`
	// Clients: it acted on links of clients.
	Clients bool `json:"hit_clients,omitempty"`
	// LinksOf are the hosts at one end of every path that it impaired.
	LinksOf []string `json:"links_of,omitempty"`
	// Redundant: it only acted on paths that were cut, or of stopped members, from before it until after it.
	Redundant bool `json:"redundant,omitempty"`
	// TookMajority: a majority ran and was connected before it, and none after.
	TookMajority bool `json:"took_majority,omitempty"`
	// Restarted is the member whose process it first started again, before it was in effect, as one whose memory is to be
	// limited; "" where there was none.
	Restarted string `json:"restarted,omitempty"`
	// Nothing: where other faults had left it nobody to act on.
	Nothing bool     `json:"did_nothing,omitempty"`
	Seen    []string `json:"seen,omitempty"` // the observations
	// when each member that the strike had acted on answered clients again after its heal; none
	// that had answered them all along
	Served []ServedAgain `json:"served,omitempty"`
}

// Typed is a command that a person ran on a host. It is not known what it changed there.
type Typed struct {
	At      float64 `json:"at_s"` // when it began; negative before the load
	Took    float64 `json:"took_s"`
	Host    string  `json:"host"`
	Command string  `json:"command"`
	Status  int     `json:"exit_status"`
}

// InForce reports whether the fault was injected and not yet healed at the given second of the load.
func (k Strike) InForce(at float64) bool {
	return k.Acted != nil && *k.Acted <= at && (k.Healed == nil || at <= *k.Healed)
}

// CutOff reports whether the host was on the smaller side of its partition from all others.
func (k Strike) CutOff(host string) bool {
	return k.Did != nil && k.Did.Rest == "all others" && slices.Contains(k.Did.Hosts, host)
}

// Stops returns the members that the injection killed, terminated, paused or powered off.
func (k Strike) Stops() []string {
	if k.Did == nil || k.Did.Did == Partitioned {
		return nil
	}
	return k.Did.Hosts
}

// Hit returns the members that the injection stopped or, if it stopped none, those that it affected otherwise.
func (k Strike) Hit() []string {
	if stopped := k.Stops(); stopped != nil {
		return stopped
	}
	return k.Troubled
}

// A Defragmentation is a time during which a member rewrote its database.
type Defragmentation struct {
	Member string  `json:"member"`
	At     float64 `json:"at_s"`
	Took   float64 `json:"took_ms"`
	Failed string  `json:"failed,omitempty"` // why it did not end as it should
}

// ServedAgain is when a member first answered a client after a strike on it was healed.
type ServedAgain struct {
	Member string  `json:"member"`
	At     float64 `json:"at_s"`
	After  float64 `json:"after_heal_s"`
}

// PhaseAt is when the run entered a phase.
type PhaseAt struct {
	Name string  `json:"name"`
	At   float64 `json:"at_s"`
}

// A Stretch describes the service in one part of a run: while faults were in effect, or after the
// last of them was healed. A gap (see Gap) that reaches from one into the other counts in each for its
// part.
type Stretch struct {
	LongestGap float64 `json:"longest_gap_ms"`
	// Lasted says that the longest gap had not ended when the stretch did, and was longer than an
	// election timeout.
	Lasted  bool `json:"lasted"`
	Changes int  `json:"leader_changes"`
	// Unasked: no operation was due in it, so that nothing was measured. LongestGap is null in JSON then.
	Unasked bool `json:"unasked,omitempty"`
}

// Leaders is who led, from the start of the load.
type Leaders struct {
	// Changes counts how often another node, or the same one in another term, was seen to lead
	// after the load began.
	Changes int          `json:"changes"`
	List    []Leadership `json:"list"` // the first may have begun before the load
}

// At returns the last leader observed up to second s of the load, or "" if there was none.
func (l Leaders) At(s float64) (leader string) {
	for _, x := range l.List {
		if x.At <= s && x.Node != "" {
			leader = x.Node
		}
	}
	return leader
}

// Leading is like At, but also returns "" if the last observation found no leader.
func (l Leaders) Leading(s float64) (leader string) {
	for _, x := range l.List {
		if x.At <= s {
			leader = x.Node
		}
	}
	return leader
}

// Leadership is the first sight of a node leading a term. Node "" means that none led any more.
type Leadership struct {
	At   float64 `json:"at_s"`
	Node string  `json:"node"`
	Anew bool    `json:"anew,omitempty"` // it is the first to lead a cluster that was made anew
	Term uint64  `json:"term"`
}

// Load is how well the generator kept to its schedule.
type Load struct {
	// from due to dispatched, in microseconds, over all operations of the load
	Lag *Lateness `json:"lag_us"`
	// InP99 is by how much the p99 of latency before the first fault would be lower without each operation's lag, in
	// milliseconds; absent where nothing was acknowledged then.
	InP99 *float64 `json:"lag_in_p99_ms,omitempty"`
	Bound float64  `json:"lag_bound_us"` // on its p99
	Late  float64  `json:"late_bound_us"`
	// InFlight is how many callers waited for each answer; absent where operations were due at times of their own.
	InFlight int `json:"in_flight,omitempty"`
}

// Level is how high something was during the load.
type Level struct {
	Mean float64 `json:"mean"`
	Max  float64 `json:"max"`
}

// Metric is one of a member's own metrics over the run.
type Metric struct {
	First float64 `json:"first"`
	Last  float64 `json:"last"`
	Max   float64 `json:"max"`
}
