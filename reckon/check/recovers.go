package check

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
)

// Recovers checks that the store recovers once all faults are healed. After the load, with every process running and
// every link as planned, every member must serve within a bound. If the system has a leader, one leader must stay. A
// member serves when it answers a client that uses no other member (operations of the stage history.Probing), and its
// own status reports are compared with that. In older records, which have no such operations, a member that knew a
// leader counts as serving.
//
// The result is Invalid if the store did not recover, or if one of its processes exited by itself: no fault but a kill
// should end a process. It is Unknown instead if the store may not be to blame:
//
//   - a heal was not verified, so a fault may still be active;
//   - the process that exited was started after reckon had failed to heal its node;
//   - the machine stalled the harness for a third of the bound;
//   - the user ran a command on a host, which may have any effect for any time.
//
// It is also Unknown if the record lacks an answered read through some member, or if a member never answered a final
// read. That member may then lack the last writes.
func Recovers(h *history.History) Result { return recovers(h).withName("recovers") }

func recovers(h *history.History) Result {
	if ended := eventOf(h, history.Ended); ended != nil {
		return judgeExit(h, ended)
	}
	if lifted := eventOf(h, history.Lifted); lifted != nil && lifted.Detail == "" {
		return Result{Detail: "the cluster settled only once the links' limits were lifted"}
	}
	if wait := lastVainWait(h); wait != nil {
		return judgeVainWait(h, wait)
	}
	settled := eventOf(h, history.Settled)
	if missing := missingProbeEvidence(h, settled); missing != "" {
		return Result{Detail: "the members are recorded to have settled, but " + missing}
	}
	if unanswered := unansweredFinalReads(h); len(unanswered) > 0 {
		list := strings.Join(unanswered[:min(len(unanswered), maxUnansweredShown)], ", ")
		if more := len(unanswered) - maxUnansweredShown; more > 0 {
			list += fmt.Sprintf(", and %d more", more)
		}
		return Result{Detail: "after the load every member served, but some final reads were never answered: " + list}
	}
	// The final reads begin only after the cluster has settled.
	if _, reachedFinal := h.PhaseStart("final"); !reachedFinal && settled == nil {
		return Result{Detail: "the run ended before recovery could be checked"}
	}
	return Result{Verdict: Valid, Detail: recoveredDetail(h, settled)}
}

// judgeExit returns the result for a run in which a process of the store exited by itself.
func judgeExit(h *history.History, ended *history.Event) Result {
	if typed := eventOf(h, history.Typed); typed != nil {
		return Result{Detail: fmt.Sprintf("%s ended, which a command on a host may have caused, such as %q on %s: %s",
			ended.Subject, typed.Detail, typed.Subject, ended.Detail)}
	}
	if startedUnhealed(h, ended) {
		return Result{Detail: fmt.Sprintf("%s ended, but it was started after its heal had failed: %s",
			ended.Subject, ended.Detail)}
	}
	detail := fmt.Sprintf("%s ended by itself: %s", ended.Subject, ended.Detail)
	return Result{Verdict: Invalid, Detail: detail, Brief: ended.Subject + " crashed"}
}

// startedUnhealed reports whether the process that ended was started after a heal of its node had failed. The order
// matters, because a crash also makes heals fail.
func startedUnhealed(h *history.History, ended *history.Event) bool {
	healFailed := false
	for _, e := range h.Events {
		switch {
		case e.Subject != ended.Subject || e.At > ended.At:
		case e.Kind == history.Missed && e.End == history.EndHealed:
			healFailed = true
		case e.Kind == history.Released && e.State == history.Dead && healFailed:
			return true
		}
	}
	return false
}

// RecoversOnLimitedLinks is Recovers for links with loss, a rate limit or an MTU, which can hold a healthy member back.
// Only a second wait, without those limits, can show that a member is stuck. Otherwise a cluster that did not settle is
// Unknown, and the finding ends with the advice.
func RecoversOnLimitedLinks(h *history.History, advice string) Result {
	r := Recovers(h)
	unsettled := eventOf(h, history.Unsettled)
	lifted := eventOf(h, history.Lifted)
	switch {
	case unsettled == nil || eventOf(h, history.Ended) != nil:
		return r
	case lifted == nil && r.Verdict == Invalid:
		r = Result{Name: r.Name, Detail: "the run did not wait again without the links' limits"}
	case lifted == nil || lifted.Detail != "":
		return r
	}
	what := "no leader stayed"
	if nodes := unsettled.Waived(); len(nodes) > 0 {
		what = strings.Join(nodes, ", ") + " did not serve"
	}
	r.Finding = fmt.Sprintf("%s within %v: %s", what, unsettled.Bound(), advice)
	r.Detail = r.Finding + "; " + r.Detail
	return r
}

// WhyNotRecovered returns what was recorded of the exit or the wait for which Recovers is Invalid, or "".
func WhyNotRecovered(h *history.History) string {
	if e := cmp.Or(eventOf(h, history.Ended), lastVainWait(h)); e != nil {
		return e.Detail
	}
	return ""
}

// judgeVainWait is judgeUnsettled, with a Finding that leaves out the output that the event quotes.
func judgeVainWait(h *history.History, wait *history.Event) Result {
	r := judgeUnsettled(h, wait)
	if wait.Finding != "" {
		unquoted := *wait
		unquoted.Detail = wait.Finding
		r.Finding = judgeUnsettled(h, &unquoted).Detail
	}
	return r
}

// lastVainWait returns the event of the last wait for a cluster that did not settle on its planned links, or nil.
func lastVainWait(h *history.History) *history.Event {
	return cmp.Or(eventOf(h, history.Lifted), eventOf(h, history.Unsettled))
}

// judgeUnsettled returns the result for a run whose cluster did not settle within the bound.
func judgeUnsettled(h *history.History, unsettled *history.Event) Result {
	var r Result
	typed := eventOf(h, history.Typed)
	missed := eventOf(h, history.Missed)
	inconclusive := eventOf(h, history.Inconclusive)
	switch stalled := SettlingStall(h); {
	case typed != nil:
		r.Detail = fmt.Sprintf("%s, but a command on a host may still have an effect, such as %q on %s",
			unsettled.Detail, typed.Detail, typed.Subject)
	case inconclusive != nil:
		r.Detail = fmt.Sprintf("%s, but the harness failed: %s", unsettled.Detail, inconclusive.Detail)
	case missed != nil:
		r.Detail = fmt.Sprintf("%s, but a fault was not injected or healed as planned: %s",
			unsettled.Detail, missed.Detail)
	case stalled > 0:
		r.Detail = fmt.Sprintf("the run was so disturbed that the harness itself stood still for %s while it waited: %s",
			formatDuration(stalled), unsettled.Detail)
	case unsettled.Kind == history.Lifted:
		r.Verdict = Invalid
		r.Detail = fmt.Sprintf("%v after the links' limits were lifted, with every fault healed: %s",
			unsettled.Bound(), unsettled.Detail)
	default:
		r.Verdict = Invalid
		r.Detail = fmt.Sprintf("%v after the load, with every process running and every fault healed: %s",
			unsettled.Bound(), unsettled.Detail)
	}
	return r
}

// recoveredDetail returns the explanation of a Valid verdict of Recovers. settled may be nil.
func recoveredDetail(h *history.History, settled *history.Event) string {
	detail := "after the load every member served"
	if e := eventOf(h, history.Collected); e != nil && e.FromBefore() {
		detail = "after the load every endpoint served" // an observed cluster may be behind a load balancer
	}
	if settled != nil && len(settled.Waived()) > 0 {
		detail += " but " + strings.Join(settled.Waived(), ", ") + ", which did not before the run either"
	}
	if settled == nil || settled.Subject != "" {
		detail += ", and one leader stayed"
	}
	return detail
}

// SettlingStall returns how long the machine stalled the harness while it waited in vain for the cluster to settle. It
// returns 0 if the cluster settled, or if the stall took at most a third of the allowed time.
func SettlingStall(h *history.History) time.Duration {
	if unsettled := lastVainWait(h); unsettled != nil {
		if stalled := stallTime(h, unsettled.At); 3*stalled > unsettled.Bound() {
			return stalled
		}
	}
	return 0
}

// stallTime returns how long the harness was stalled between the start of settling and until. The harness samples the
// machine four times a second, so this is the sum of the long gaps between samples.
func stallTime(h *history.History, until time.Duration) (sum time.Duration) {
	const minStall = 2 * time.Second
	last, settling := h.PhaseStart("settle")
	if !settling || eventOf(h, history.Noise) == nil {
		return 0
	}
	for _, e := range h.Events {
		isSample := e.Kind == history.Noise || e.Kind == history.Unsettled || e.Kind == history.Lifted
		if !isSample || e.At <= last || e.At > until {
			continue
		}
		if e.At-last > minStall {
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
	settleStart, _ := h.PhaseStart("settle")
	served := map[string]bool{}
	acknowledged := map[string]history.Span{} // by member: the latest call and the latest return of such writes
	var failed []history.Op
	for _, o := range h.In(history.Probing) {
		if o.Call < settleStart {
			continue
		}
		switch {
		case o.Outcome == history.OK && o.Kind == history.Read:
			served[o.Via] = true
		case o.Outcome == history.OK:
			last := acknowledged[o.Via]
			acknowledged[o.Via] = history.Span{From: max(last.From, o.Call), To: max(last.To, o.Return)}
		case o.Kind == history.Write:
			failed = append(failed, *o)
		}
	}
	if len(served) < settled.Members() {
		return fmt.Sprintf("only of %d of %d a client was answered", len(served), settled.Members())
	}
	// Probes overlap. One that an election has lost is given up long after newer ones were acknowledged.
	for _, o := range failed {
		if last, ok := acknowledged[o.Via]; !ok || (o.Call > last.From && o.Return > last.To) {
			return "the last write through " + o.Via + " was not acknowledged"
		}
	}
	return ""
}

// maxUnansweredShown is how many unanswered final reads a verdict names.
const maxUnansweredShown = 10

// unansweredFinalReads lists the final reads that were never answered: all keys of a member ("n2"), or
// some ("key 7 by n2").
func unansweredFinalReads(h *history.History) []string {
	type request struct{ member, key string }
	answered := map[request]bool{}
	memberAnswered := map[string]bool{}
	var requests []request
	for _, o := range h.In(history.Final) {
		if o.Kind != history.Read {
			continue
		}
		k := request{o.Client, o.Key} // a final read's client is on the member that it asks
		if _, repeated := answered[k]; !repeated {
			requests = append(requests, k)
		}
		answered[k] = answered[k] || o.Outcome == history.OK
		memberAnswered[k.member] = memberAnswered[k.member] || o.Outcome == history.OK
	}
	var unanswered []string
	for _, k := range requests {
		switch {
		case answered[k]:
		case memberAnswered[k.member]:
			unanswered = append(unanswered, fmt.Sprintf("key %s by %s", k.key, k.member))
		case !slices.Contains(unanswered, k.member):
			unanswered = append(unanswered, k.member)
		}
	}
	slices.Sort(unanswered)
	return unanswered
}

// eventOf returns the first event of the kind, or nil.
func eventOf(h *history.History, k history.EventKind) *history.Event {
	for i := range h.Events {
		if h.Events[i].Kind == k {
			return &h.Events[i]
		}
	}
	return nil
}
