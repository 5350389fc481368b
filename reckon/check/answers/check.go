package answers

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/lib/human"
)

// CheckName is the name of the check of the workers' answers.
const CheckName = "worker-answers"

// Input is what Check reads. It may read each part several times.
type Input struct {
	check.Recording
	Answers func(do func(*Answer)) error
	// OneClock is true if the operations were timed by the same clock as the answers.
	OneClock bool
}

// Check compares etcd's answers to the workers with the store's history:
//
//   - A read returned exactly the keys and values at its revision, in order. A put is in the history at its revision.
//   - A transaction succeeded exactly if its conditions held.
//   - No read or write has a revision below one that any client had got before its call.
//   - A watch delivered exactly the events of its range, in order and once, up to its last event or progress notice.
//   - A lease that nobody revoked did not end before its TTL had passed since its last acknowledged renewal was sent.
//
// The history came through a watch too. So if it disagrees with an answer, the result does not say which is wrong.
// Answers beyond the end of the history are not compared with it.
//
// applies is false if there is nothing to compare with: the history is incomplete, or a rebuild of the cluster gave
// out revisions twice. A record that cannot be read is Unknown.
func Check(in Input) (r check.Result, applies bool) {
	log, complete := readChangeLog(in)
	if !complete && in.Err() == nil {
		return r, false
	}
	c := checker{
		log: log, violations: map[guarantee]violation{}, listedBy: map[string]bool{},
		streams: map[streamID]map[int64]*watch{}, leases: map[int64]*lease{},
	}
	var err error
	if c.known, err = readKnownTimes(in, log); err == nil {
		err = in.Answers(c.checkAnswer)
	}
	if err != nil {
		return check.Result{Name: CheckName, Detail: "not decided: read " + File + ": " + err.Error()}, true
	}
	if err := in.Err(); err != nil {
		return check.Result{Name: CheckName, Detail: "not decided: " + err.Error()}, true
	}
	c.checkLeases()
	return c.result(), true
}

// A checker holds the state of Check.
type checker struct {
	log        *changeLog
	known      knownTimes
	streams    map[streamID]map[int64]*watch
	leases     map[int64]*lease
	violations map[guarantee]violation // the first of each guarantee

	reads, writes, events, renewals int
	listedBy                        map[string]bool // the nodes that listed all keys
}

func (c *checker) checkAnswer(a *Answer) {
	if !c.checkConditions(a) {
		return // the rest of the answer describes a branch that etcd may not have taken
	}
	switch a.Kind {
	case Read:
		c.checkRead(a)
	case Wrote:
		c.checkWrite(a)
	case Created, Events, Progress:
		c.checkWatch(a)
	}
	c.trackLeases(a)
}

// A guarantee is what a headline begins with if it is violated.
type guarantee string

const (
	readsAreRight  guarantee = "Wrong read"
	branchIsRight  guarantee = check.WrongBranch
	readsAreFresh  guarantee = "Stale read"
	writesAreKept  guarantee = "Durability violated"
	watchesAreKept guarantee = "Watch guarantee violated"
	leasesAreKept  guarantee = "Lease guarantee violated"
)

type violation struct {
	guarantee guarantee
	at        time.Duration
	brief     string // one clause, with the node if it is known, and the key
	detail    string
}

// add keeps the violation if it is the earliest of its guarantee.
func (c *checker) add(v violation) {
	if first, exists := c.violations[v.guarantee]; !exists || v.at < first.at {
		c.violations[v.guarantee] = v
	}
}

func nodeOf(a *Answer) string { return cmp.Or(a.Node, "the store") }

// result returns the verdict. Its brief is that of the earliest violation, which may have caused the others.
func (c *checker) result() check.Result {
	r := check.Result{Name: CheckName}
	all := slices.SortedFunc(maps.Values(c.violations), func(a, b violation) int {
		return cmp.Or(cmp.Compare(a.at, b.at), cmp.Compare(a.guarantee, b.guarantee))
	})
	if len(all) == 0 {
		r.Verdict = check.Valid
		r.Detail = fmt.Sprintf("%s, %s, %s and %s agree with the store's history; %s listed the workers' keys",
			human.CountOf(c.reads, "read"), human.CountOf(c.writes, "write"), human.CountOf(c.events, "watch event"),
			human.CountOf(c.renewals, "lease renewal"), human.CountOf(len(c.listedBy), "node"))
		if c.reads == 0 {
			r.Verdict = check.Unknown
			r.Detail = "no read of the workers was recorded"
		}
		return r
	}
	var details []string
	for _, v := range all {
		details = append(details, v.detail)
	}
	r.Verdict = check.Invalid
	_, r.StaleRead = c.violations[readsAreFresh]
	r.WrongBranch = all[0].guarantee == branchIsRight
	r.Brief = string(all[0].guarantee) + ": " + all[0].brief
	r.Detail = strings.Join(details, "; ")
	return r
}
