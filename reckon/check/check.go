// Package check judges a history: was it linearizable, did everything that was
// acknowledged survive, do the replicas agree.
//
// The package is pure: it takes a history and returns verdicts. It reads no file, opens no connection, and knows no
// system and no fault. What it cannot decide within its bounds is Unknown, which is never a pass.
package check

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
)

// A Verdict is three-valued. The zero value is Unknown.
type Verdict uint8

const (
	// Unknown: not decided (out of time or memory, or nothing to check).
	Unknown Verdict = iota
	// Valid: the guarantee held in all of the history.
	Valid
	// Invalid: the guarantee was violated, and the evidence shows where.
	Invalid
)

func (v Verdict) String() string {
	switch v {
	case Unknown:
		return "unknown"
	case Valid:
		return "valid"
	case Invalid:
		return "invalid"
	}
	return fmt.Sprintf("Verdict(%d)", uint8(v))
}

// MarshalText encodes the verdict as its name.
func (v Verdict) MarshalText() ([]byte, error) { return []byte(v.String()), nil }

// UnmarshalText decodes a verdict from its name.
func (v *Verdict) UnmarshalText(b []byte) error {
	for _, w := range []Verdict{Unknown, Valid, Invalid} {
		if w.String() == string(b) {
			*v = w
			return nil
		}
	}
	return fmt.Errorf("unknown verdict %q: known are unknown, valid, invalid", b)
}

// Worst returns the worse of the two: invalid, then unknown, then valid.
func (v Verdict) Worst(w Verdict) Verdict {
	rank := [...]int{Unknown: 1, Valid: 0, Invalid: 2}
	if rank[w] > rank[v] {
		return w
	}
	return v
}

// A Result is one check's verdict with its reason and, where it is Invalid,
// its evidence: the smallest set of operations found that proves it.
type Result struct {
	Name string `json:"name"`
	// Kind is set for the checks of a plan. Read it with KindOf.
	Kind     Kind         `json:"kind,omitempty"`
	Verdict  Verdict      `json:"verdict"`
	Detail   string       `json:"detail"`
	Evidence []history.Op `json:"evidence,omitempty"`
	// Finding is the main clause of Detail, for a headline. It has no limit, advice or quoted output. It may be absent
	// if Detail has nothing else.
	Finding string `json:"finding,omitempty"`
	// Remark is what a threshold's Detail says besides Finding and the limit that its name has.
	Remark string `json:"remark,omitempty"`
	// Brief says in one clause what the store did, with a node or a key. It is absent if the store did nothing
	// wrong or suspicious, or if Detail is as short.
	Brief string `json:"brief,omitempty"`
	// StaleRead is true if the violation is a read that returned an older state than one that was known before its call.
	StaleRead bool `json:"stale_read,omitempty"`
	// WrongBranch is true if Brief describes a transaction that reported another branch than its conditions select.
	WrongBranch bool `json:"wrong_branch,omitempty"`
	// Missing lists the acknowledged writes that the store lost; nil where it lost none, or the check
	// does not look for them.
	Missing *Missing `json:"missing,omitempty"`
	// Kept says what became of the acknowledged writes; nil where the check does not follow them all to
	// the end.
	Kept *Kept `json:"kept,omitempty"`
	// Reads says how many answers were older than an acknowledged write; nil where the check does not look.
	Reads *Reads `json:"reads,omitempty"`
	// Leases counts the leases that ended while clients wanted them; nil where the check does not look.
	Leases *Leases `json:"leases,omitempty"`
	// Watchers says how watch streams were affected by a rebuild of the cluster; nil where there was none.
	Watchers *Watchers `json:"watchers,omitempty"`
	// Unfenced counts the writes without a fencing token that took effect too late; nil where none did.
	Unfenced *Unfenced `json:"unfenced,omitempty"`
	// NotGuaranteed says that the system does not give the guarantee: the check is a control, and
	// does not decide the run's verdict.
	NotGuaranteed bool `json:"not_guaranteed,omitempty"`
}

// Kept counts acknowledged writes of which none is missing.
type Kept struct {
	Writes int `json:"writes"`
	// Overwritten counts further writes, which cannot be followed because the store keeps no change log.
	Overwritten int `json:"overwritten,omitempty"`
	// Unseen counts the writes that were overwritten by a member that had not seen them.
	Unseen int `json:"unseen,omitempty"`
	// WithQuorum counts further writes that were lost with a majority's disks. The cluster was then rebuilt from one
	// member or a snapshot, which did not have them.
	WithQuorum int `json:"lost_with_quorum,omitempty"`
}

// Reads counts the answered reads of the load.
type Reads struct {
	Answered int `json:"answered"`
	// Stale counts the reads whose result was certainly older than a write acknowledged before their call.
	Stale int `json:"stale"`
	// Oldest is the longest time from a write's acknowledgement to the call of a read that missed it, in milliseconds.
	Oldest float64 `json:"oldest_ms,omitempty"`
}

// Leases counts leases that clients kept alive.
type Leases struct {
	Kept int `json:"kept_alive"`
	// Ended counts the leases that expired while their clients were renewing them: the last renewal was refused, or
	// never answered.
	Ended int `json:"ended_unasked"`
	// Lapsed counts further leases, which expired after their last keep-alives had got no answer. The record does not
	// show whether their clients were still renewing them by then. It is absent in the summaries of earlier releases.
	Lapsed *int `json:"lapsed,omitempty"`
	// Leaving counts the ended leases that were not to be renewed again or revoked. They only expired sooner than
	// their clients intended.
	Leaving int `json:"ended_in_last_renewal,omitempty"`
	// First and Last are the shortest and the longest time from the start of the preceding fault to such an end, in
	// milliseconds; 0 where a lease ended before any fault.
	First float64 `json:"first_ended_ms,omitempty"`
	Last  float64 `json:"last_ended_ms,omitempty"`
	// Outlived is the longest time for which a key was seen to exist after its lease's time to live, in milliseconds.
	Outlived float64 `json:"outlived_ms,omitempty"`
	// Remain counts keys that were still there in the end, after their lease's time to live.
	Remain int `json:"keys_remain,omitempty"`
	// Overdue is the longest time by which a remaining key had outlived its lease, in milliseconds.
	Overdue float64 `json:"overdue_ms,omitempty"`
	// Denied counts keep-alives that were told that their lease was gone, though it lived on and was renewed afterwards.
	Denied int `json:"wrongly_refused,omitempty"`
}

// Unfenced counts the acknowledged writes under a lock that had no fencing token.
type Unfenced struct {
	Writes int `json:"writes"`
	Late   int `json:"late"` // took effect after their client had lost the lock
	// Paused counts the late writes whose client the workload had paused.
	Paused int `json:"paused"`
}

// Missing are acknowledged writes that are not in the store's own history or, where it keeps none, that are
// newer than what a member answers in the end.
type Missing struct {
	Writes int      `json:"writes"`
	Of     int      `json:"of,omitempty"` // that could be followed; 0: all that were acknowledged
	Keys   []string `json:"keys"`         // of these writes, each once, in order
}

// Control is the prefix of a check's explanation if the system does not give the guarantee.
const Control = "(not guaranteed by this system) "

// Explanation returns Detail, preceded by a note if the system does not give this guarantee.
func (r Result) Explanation() string {
	if r.NotGuaranteed {
		return Control + r.Detail
	}
	return r.Detail
}

// Found returns Finding, or Detail if that is absent.
func (r Result) Found() string { return cmp.Or(r.Finding, r.Detail) }

func (r Result) String() string { return fmt.Sprintf("%s: %s: %s", r.Name, r.Verdict, r.Detail) }

// Bounds limit the time and memory that porcupine may spend on confirming a result. A zero field means the default.
// Bounds never change a result, which has its own proof (see record.judge). They only limit how much of it porcupine
// confirms.
type Bounds struct {
	Key      time.Duration // time to search one key; 1 s
	Total    time.Duration // wall-clock time to search all keys; 5 s
	Memory   int64         // bytes that one search may use; 64 MiB
	Parallel int           // keys judged at a time; GOMAXPROCS
}

// Linearizable reports whether the store behaved as one register per key, each
// operation taking effect at one instant between its call and its return
// (Herlihy & Wing, Linearizability, 1990). Keys start absent. All stages count but history.Probing,
// and all reads but those that asked to be serializable.
//
// It is Unknown if the history fails a validity check (see record.checkValidity), if no read was answered, or if ctx
// ended first. A violation found before that is still reported.
func Linearizable(ctx context.Context, h *history.History, b Bounds) Result {
	r := linearizable(ctx, h, b).withName("linearizable")
	switch r.Verdict {
	case Valid:
		r.Reads = &Reads{Answered: answeredReads(h)} // a stale one would have been a violation
	case Invalid:
		r.Reads = StaleReads(h)
	}
	return r
}

// Durable checks that the store's own history (History.Changes) agrees with the answers that
// clients got:
//
//   - every acknowledged write is there, once, at the revision that was acknowledged;
//   - a write of unknown outcome is there at most once, a failed one never, and there is no change
//     that no client wrote;
//   - each key's revisions rise, and its versions count from 1 without a gap;
//   - what a read answered is there, at the revision and version that it reported;
//   - the final reads agree with the last change of their key.
//
// Changes of several members are several histories, and each must satisfy all of this. One that
// ends at an earlier revision than another has only fallen behind, and is checked up to its end. So
// is one that may not have been collected completely, and one whose member answered no final read.
// Changes of keys that no operation used, and of history.ServingKey, are ignored.
//
// It is Unknown if there is nothing to check: no history, no acknowledged write, or no history that
// is known to be complete.
func Durable(h *history.History) Result { return durable(h).withName("durable") }

// DurableInOrder is Durable for a store with one global revision counter. It also checks that revisions agree with
// real-time order.
func DurableInOrder(h *history.History) Result {
	r := durable(h)
	if disorder := checkRevisionOrder(h); r.Verdict != Invalid && disorder != nil {
		r = *disorder
		if skew := checkCausality(h); skew != nil {
			r = *skew
		}
	}
	return r.withName("durable")
}

// Replicas checks that the members hold the same data: that all of them report (events of kind
// history.Hash) the same hash of the same revision.
//
// Different hashes of one revision are Invalid at any time: a revision is one state. The result is
// Unknown unless there is a revision of which every member reported the hash. Hashes of hosts that
// are not members do not count. If the cluster did not settle, only the members that served must report one.
func Replicas(h *history.History, members []string) Result {
	return replicas(h, members).withName("replicas")
}

func (r Result) withName(name string) Result {
	r.Name = name
	return r
}
