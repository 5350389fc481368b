package check

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
)

// Recovers checks that the store recovers once all faults are healed: after the load, with every
// process running and every link as planned, every member must serve within a bound, and, where the
// system has a leader, one must stay. A member serves when it answers a client that uses no other
// (operations of the stage history.Probing); what it reports about itself is compared with this. In
// older records, which have no such operations, a member that knew a leader counts as serving.
//
// If the store did not recover, the result is Invalid only if every heal was verified: while a
// fault may still act, the store cannot be blamed, nor if the machine kept the harness itself from running
// for a third of the bound. It is Invalid as well if a process of the store
// ended by itself: no fault but a kill makes a program end. Commands that people ran on hosts may
// have any effect, and nobody knows when it ends: after them it is Unknown. It is Unknown if the record does not show
// a read through every member answered, or if a member never answered a final read: what it holds of
// the last writes is not known.
func Recovers(h *history.History) Result {
	r := Result{Name: "recovers"}
	un, missed, ended := eventOf(h, history.Unsettled), eventOf(h, history.Missed), eventOf(h, history.Ended)
	harness, typed := eventOf(h, history.Harness), eventOf(h, history.Typed)
	switch {
	case typed != nil && ended != nil:
		r.Detail = fmt.Sprintf("%s ended, which a command on a host may have caused, such as %q on %s: %s", ended.Subject, typed.Detail, typed.Subject, ended.Detail)
		return r
	case typed != nil && un != nil:
		r.Detail = fmt.Sprintf("%s, but a command on a host may still have an effect, such as %q on %s", un.Detail, typed.Detail, typed.Subject)
		return r
	case ended != nil:
		r.Verdict, r.Detail = Invalid, fmt.Sprintf("%s ended by itself: %s", ended.Subject, ended.Detail)
		return r
	case un != nil && harness != nil:
		r.Detail = fmt.Sprintf("%s, but the harness failed: %s", un.Detail, harness.Detail)
		return r
	case un != nil && missed != nil:
		r.Detail = fmt.Sprintf("%s, but a fault was not injected or healed as planned: %s", un.Detail, missed.Detail)
		return r
	case un != nil && 3*stallTime(h, un.At) > un.Bound():
		r.Detail = fmt.Sprintf("the machine was so busy that the harness itself stood still for %s while it waited: %s",
			formatDuration(stallTime(h, un.At)), un.Detail)
		return r
	case un != nil:
		r.Verdict, r.Detail = Invalid, fmt.Sprintf("%v after the load, with every process running and every fault healed: %s", un.Bound(), un.Detail)
		return r
	}
	settled := eventOf(h, history.Settled)
	if missing := missingProbeEvidence(h, settled); missing != "" {
		r.Detail = "the members are recorded to have settled, but " + missing
		return r
	}
	if silent := unansweredFinalReads(h); len(silent) > 0 {
		r.Detail = "after the load every member served, but some final reads were never answered: " + strings.Join(silent[:min(len(silent), maxUnansweredShown)], ", ")
		if more := len(silent) - maxUnansweredShown; more > 0 {
			r.Detail += fmt.Sprintf(", and %d more", more)
		}
		return r
	}
	if _, asked := h.PhaseStart("final"); asked || settled != nil { // final reads follow settling alone
		r.Verdict, r.Detail = Valid, "after the load every member served"
		if e := eventOf(h, history.Collected); e != nil && e.FromBefore() { // observed: one may be a load balancer
			r.Detail = "after the load every endpoint served"
		}
		if settled != nil && len(settled.Waived()) > 0 {
			r.Detail += " but " + strings.Join(settled.Waived(), ", ") + ", which did not before the run either"
		}
		if settled == nil || settled.Subject != "" {
			r.Detail += ", and one leader stayed"
		}
		return r
	}
	r.Detail = "the run ended before recovery could be checked"
	return r
}

// stallTime returns how long the harness was stalled between the start of settling and until. The harness samples the
// machine four times a second, so this is the sum of the long gaps between samples.
func stallTime(h *history.History, until time.Duration) (sum time.Duration) {
	const long = 2 * time.Second
	last, settling := h.PhaseStart("settle")
	if !settling || eventOf(h, history.Noise) == nil {
		return 0
	}
	for _, e := range h.Events {
		if e.At <= last || e.At > until || (e.Kind != history.Noise && e.Kind != history.Unsettled) {
			continue
		}
		if e.At-last > long {
			sum += e.At - last
		}
		last = e.At
	}
	return sum
}

// missingProbeEvidence describes what the probing operations fail to show about the members' settling. It returns "" if
// they show everything, or if the record predates probing. It does not require a write through each member, because a
// store may be read-only.
func missingProbeEvidence(h *history.History, settled *history.Event) string {
	if settled == nil || settled.Members() == 0 {
		return ""
	}
	begun, _ := h.PhaseStart("settle")
	served, refused := map[string]bool{}, map[string]bool{}
	for _, o := range h.In(history.Probing) {
		if o.Call < begun {
			continue
		}
		switch {
		case o.Outcome == history.OK && o.Kind == history.Read:
			served[o.Via] = true
		case o.Outcome == history.OK:
			delete(refused, o.Via)
		case o.Kind == history.Write:
			refused[o.Via] = true
		}
	}
	if len(served) < settled.Members() {
		return fmt.Sprintf("only of %d of %d a client was answered", len(served), settled.Members())
	}
	for _, m := range slices.Sorted(maps.Keys(refused)) {
		return "no write through " + m + " was acknowledged"
	}
	return ""
}

// maxUnansweredShown is how many unanswered final reads a verdict names.
const maxUnansweredShown = 10

// unansweredFinalReads lists the final reads that were never answered: all keys of a member ("n2"), or
// some ("key 7 by n2").
func unansweredFinalReads(h *history.History) []string {
	type ask struct{ member, key string }
	told, by := map[ask]bool{}, map[string]bool{}
	var asks []ask
	for _, o := range h.In(history.Final) {
		if o.Kind != history.Read {
			continue
		}
		k := ask{o.Client, o.Key} // a final read's client is on the member that it asks
		if _, before := told[k]; !before {
			asks = append(asks, k)
		}
		told[k] = told[k] || o.Outcome == history.OK
		by[k.member] = by[k.member] || o.Outcome == history.OK
	}
	var silent []string
	for _, k := range asks {
		switch {
		case told[k]:
		case by[k.member]:
			silent = append(silent, fmt.Sprintf("key %s by %s", k.key, k.member))
		case !slices.Contains(silent, k.member):
			silent = append(silent, k.member)
		}
	}
	slices.Sort(silent)
	return silent
}

// eventOf returns the first event of the kind, nil where there is none.
func eventOf(h *history.History, k history.EventKind) *history.Event {
	for i := range h.Events {
		if h.Events[i].Kind == k {
			return &h.Events[i]
		}
	}
	return nil
}
