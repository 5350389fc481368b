// Package model checks etcd's answers to the workload api. It recomputes each from the store's history, with a model of
// the API that shares no code with etcd.
package model

import (
	"fmt"
	"io"
	"iter"
	"maps"
	"slices"
	"strings"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/protobuf/proto"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/etcdapi"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/human"
)

// CheckName is the name of the check.
const CheckName = string(check.KindAPI)

// Input is what Check reads.
type Input struct {
	// Open opens the record of the requests. Check reads it twice.
	Open    func() (io.ReadCloser, error)
	Clients []string
	Changes iter.Seq[*history.Change]
	Events  []history.Event
	// ElectionTimeout is the longest of any node.
	ElectionTimeout time.Duration
	// OtherLeases is how many leases other workloads asked for.
	OtherLeases int
	// UnrecordedCompactions means that the store may have been compacted without an event.
	UnrecordedCompactions bool
}

// Check compares every answer with the store's history, and requires a cause for every change of the workload's keys.
// It reports the earliest violation. It is Unknown if the record or the history is incomplete. avoided has the names of
// the deviations whose requests were not sent.
func Check(in Input) (r check.Result, avoided []string) {
	c := &checker{in: in, times: newTimeline(in.Events), leases: leases{}, kinds: map[etcdapi.Kind]*tally{}}
	setups, err := c.read(false, c.survey)
	if err != nil {
		return unknownResult("read the requests: %v", err), nil
	}
	for _, client := range in.Clients {
		var ok bool
		if c.setup, ok = setups[client]; !ok {
			return unknownResult("the requests of %s are not on record", client), nil
		}
	}
	return c.judge(), c.setup.Avoided
}

func unknownResult(format string, args ...any) check.Result {
	return check.Result{Name: CheckName, Detail: "not decided: " + fmt.Sprintf(format, args...)}
}

// A checker holds the state of Check.
type checker struct {
	in     Input
	setup  etcdapi.Setup
	store  *store
	times  *timeline
	leases leases
	kinds  map[etcdapi.Kind]*tally

	grants      []grantTime   // in order
	longestLife time.Duration // the highest shortestLife of a granted lease

	// unconfirmed has the writes that may have taken effect, although no answer says at which revision of the history.
	unconfirmed []*etcdapi.Exchange
	first       *violation

	// The progress notifications that streams asked for, and those that watches with progress_notify were due.
	requestedProgress, periodicProgress tally

	answers, refusals, events, fragments, lost int
}

// A tally counts the requests of one kind.
type tally struct{ sent, answered int }

func (c *checker) read(streams bool, do func(*etcdapi.Exchange)) (map[string]etcdapi.Setup, error) {
	record, err := c.in.Open()
	if err != nil {
		return nil, err
	}
	defer record.Close()
	return etcdapi.Read(record, streams, do)
}

// survey is the first pass over an exchange. It collects what the check of other exchanges needs.
func (c *checker) survey(x *etcdapi.Exchange) {
	if x.Node == "" || x.Method == etcdapi.MethodWatch {
		return
	}
	epoch, isInOne := c.times.epochOf(x)
	c.leases.add(x, epoch, isInOne)
	if isInOne && x.Response != nil {
		epoch.add(x)
	}
}

func (c *checker) judge() check.Result {
	var why string
	if c.store, why = readStore(c.in, c.setup.Prefix); why != "" {
		return unknownResult("%s", why)
	}
	c.times.index(c.store.end)
	c.indexGrants()
	if _, err := c.read(true, c.checkExchange); err != nil {
		return unknownResult("read the requests: %v", err)
	}
	if c.first == nil {
		c.first = c.unexplainedChange()
	}
	if v := c.first; v != nil {
		return check.Result{Name: CheckName, Verdict: check.Invalid, Brief: v.brief, Finding: v.brief, Detail: v.detail}
	}
	if why := c.whyUntested(); why != "" {
		return unknownResult("%s", why)
	}
	return check.Result{Name: CheckName, Verdict: check.Valid, Detail: c.describeValid()}
}

// checkExchange is the second pass over an exchange.
func (c *checker) checkExchange(x *etcdapi.Exchange) {
	if x.Node == "" || (c.first != nil && c.first.at <= x.Call) {
		return
	}
	c.count(x)
	v := c.violationOf(x)
	if v != nil && (c.first == nil || v.at < c.first.at) {
		c.first = v
	}
}

func (c *checker) count(x *etcdapi.Exchange) {
	kind := etcdapi.KindOf(x.Name)
	if c.kinds[kind] == nil {
		c.kinds[kind] = &tally{}
	}
	c.kinds[kind].sent++
	isResponse := func(m etcdapi.WatchMessage) bool { return m.Response != nil }
	if x.IsAnswered() || slices.ContainsFunc(x.Stream, isResponse) {
		c.kinds[kind].answered++
	}
}

// violationOf returns what is wrong with the answer, or nil.
func (c *checker) violationOf(x *etcdapi.Exchange) *violation {
	epoch, isInOne := c.times.epochOf(x)
	if x.Method == etcdapi.MethodWatch {
		return c.checkStream(x, epoch)
	}
	refusal, isRefused := x.Refusal()
	flaws := flawsOf(x, c.setup.MaxTxnOps)
	revision := etcdapi.HeaderOf(x.Response).GetRevision()
	switch {
	case isRefused && slices.Contains(flaws, refusal):
		c.refusals++
		return nil
	case refusal == etcdapi.TooManyOps && c.setup.MaxTxnOps == 0: // the limit is not known
		return nil
	case !isRefused && x.Response == nil:
		c.addUnconfirmed(x)
		return nil
	case len(flaws) > 0:
		return wrongOutcome(x, "the refusal "+flaws[0].String())
	case !isInOne, epoch.isLost(revision), isRefused && epoch.isLost(epoch.highestBy(x.Return)):
		c.lost++
		if !isRefused {
			c.addUnconfirmed(x)
		}
		return nil
	case isRefused:
		c.refusals++
		return c.checkRefusal(x, refusal, epoch)
	case revision < 1 || revision > c.store.end:
		return wrongField(x, "header.revision", revision, fmt.Sprintf("from 1 to %d, the history's end", c.store.end))
	}
	c.answers++
	if field := missingID(x.Response); field != "" {
		return wrongField(x, field, 0, "another value")
	}
	if known := epoch.lowestAfter(x.Call); isLinearizable(x) && baseRevision(x) < known {
		return staleAnswer(x, known)
	}
	if op := etcdapi.AsOp(x.Request); op != nil {
		return c.checkKV(x, op, epoch)
	}
	return c.checkLease(x, epoch)
}

// missingID returns the name of an ID that the response's header lacks, or "". The model does not know their values.
func missingID(response proto.Message) string {
	switch h := etcdapi.HeaderOf(response); {
	case h.GetClusterId() == 0:
		return "header.cluster_id"
	case h.GetMemberId() == 0:
		return "header.member_id"
	}
	return ""
}

func (c *checker) addUnconfirmed(x *etcdapi.Exchange) {
	_, isRange := x.Request.(*pb.RangeRequest)
	if etcdapi.AsOp(x.Request) != nil && !isRange {
		x.Response = nil // only the request is needed
		c.unconfirmed = append(c.unconfirmed, x)
	}
}

// enoughRequests is the number of requests of one kind among which a working store answers at least one.
const enoughRequests = 20

func (t tally) isSilent() bool { return t.sent >= enoughRequests && t.answered == 0 }

// whyUntested returns a reason if a part of the API gave no answer that could be checked, or else "".
func (c *checker) whyUntested() string {
	if c.answers == 0 {
		return "no request was answered"
	}
	for _, kind := range slices.Sorted(maps.Keys(c.kinds)) {
		if t := c.kinds[kind]; t.isSilent() {
			return fmt.Sprintf("none of %d requests of the kind %s was answered", t.sent, kind)
		}
	}
	if t := c.kinds[etcdapi.Watch]; t != nil && t.answered >= enoughRequests && c.events == 0 {
		return fmt.Sprintf("none of %d watch streams delivered an event", t.answered)
	}
	if t := c.requestedProgress; t.isSilent() {
		return fmt.Sprintf("none of %d requests for the progress of a watch stream was answered", t.sent)
	}
	if t := c.periodicProgress; t.isSilent() {
		return fmt.Sprintf("none of %d due progress notifications was sent to a watch that asked for them", t.sent)
	}
	return ""
}

func (c *checker) describeValid() string {
	var b strings.Builder
	fmt.Fprintf(&b, "%s, %s and %s agree with the store's history", human.CountOf(c.answers, "answer"),
		human.CountOf(c.refusals, "refusal"), human.CountOf(c.events, "watch event"))
	if c.fragments > 0 {
		fmt.Fprintf(&b, "; %s came in fragments", human.CountOf(c.fragments, "watch response"))
	}
	if c.lost > 0 {
		fmt.Fprintf(&b, "; left out %s whose history a restore may have discarded", human.CountOf(c.lost, "answer"))
	}
	return b.String()
}
