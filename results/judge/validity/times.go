package validity

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
)

// A timeChecker checks the times of operations, and the order of their processes.
type timeChecker struct {
	*runRecord
	*defectList
}

// maxOpDuration returns how long an operation may take: its timeout plus the lateness of a busy machine.
func (c *timeChecker) maxOpDuration() time.Duration {
	return c.plan.Options.OpTimeout + c.maxLateness()
}

// allowedClockSkew returns how far a client program, which uses the wall clock, may seem to run ahead of the schedule.
// reckon's own clients share the schedule's clock.
func (c *timeChecker) allowedClockSkew() time.Duration {
	if c.plan.Options.ClientCmd != "" {
		return time.Second
	}
	return 0
}

// checkTimes checks that each operation is called no earlier than it is due, returns within its timeout and stays
// within its phase. It also checks that the operation's fields are consistent. It reports one defect per operation.
func (c *timeChecker) checkTimes() {
	stages := c.stageSpans()
	hasStoreRevisions := c.hasStoreRevisions()
	for _, o := range c.history.Each() {
		if why := extendedFieldError(o); why != "" {
			c.recordDefect(Times, "%s %s", o, why)
		} else if c.checkOpTimes(o, stages[o.Stage]) && c.checkOpOutcome(o) && c.checkOpMembers(o) {
			c.checkOpResult(o, hasStoreRevisions)
		}
	}
}

// stageSpans returns the span within which the operations of each stage must lie.
func (c *timeChecker) stageSpans() map[history.Stage]history.Span {
	startOrDone := func(phase history.PhaseName) time.Duration {
		if at, ok := c.phaseStart[phase]; ok {
			return at
		}
		return c.done
	}
	return map[history.Stage]history.Span{
		history.Preload: {From: c.phaseStart[history.PhasePreload], To: c.loadStart},
		history.Load:    {From: c.loadStart, To: c.loadEnd + c.maxOpDuration()},
		history.Retry:   {From: c.loadStart, To: c.loadEnd + c.maxOpDuration()},
		history.Final:   {From: startOrDone(history.PhaseFinal), To: startOrDone(history.PhaseCollect)},
		history.Probing: {From: c.loadStart, To: c.probingEnd() + c.maxOpDuration()},
	}
}

// hasStoreRevisions reports whether responses have the store's revision. Recordings of earlier releases lack it.
func (c *timeChecker) hasStoreRevisions() bool {
	for _, o := range c.history.Each() {
		if o.Store != 0 {
			return true
		}
	}
	return false
}

// checkOpTimes checks when the operation was due, was called and returned. It reports whether it found no defect.
func (c *timeChecker) checkOpTimes(o *history.Op, stage history.Span) bool {
	timeout := c.plan.Options.OpTimeout
	if o.Stage != history.Load {
		timeout = c.timeouts.FinalRead // the longest of reckon's own
	}
	switch {
	case o.Return < o.Call:
		c.recordDefect(Times, "%s returned before it was called: %s", o.Client, o)
	case o.Call < o.Due-c.allowedClockSkew():
		c.recordDefect(Times, "%s called an operation before it was due, at %s: %s", o.Client, c.loadTime(o.Due), o)
	case o.Return-o.Call > timeout+c.maxLateness() || (o.Stage != history.Load && o.Call-o.Due > c.maxOpDuration()):
		// A frozen machine can cause this. A longer operation allows more orders, so it proves no violation by itself.
		c.harnessDefect(Times, "an operation whose time-out is %v took %v: %s", timeout, o.Return-o.Due, o)
	case o.Due < stage.From || o.Return > stage.To:
		c.recordDefect(Times, "%s is an operation of the %s, from %s to %s, and was under way outside it",
			o, o.Stage, c.loadTime(stage.From), c.loadTime(stage.To))
	default:
		return true
	}
	return false
}

// checkOpOutcome checks that the operation's kind, outcome and error agree. It reports whether it found no defect.
func (c *timeChecker) checkOpOutcome(o *history.Op) bool {
	mayBeUnobserved := o.Kind == history.Read && o.Outcome == history.OK && c.plan.Options.ClientCmd != ""
	switch {
	case (o.Outcome == history.OK) != (o.Error == ""):
		c.recordDefect(Times, "%s is %s, with the error %q", o, o.Outcome, o.Error)
	case o.Delete && (o.Kind != history.Write || o.Value != ""):
		c.recordDefect(Times, "%s deletes its key, and has a value, or is no write", o)
	case o.Kind == history.Read && o.Outcome == history.Unknown:
		c.recordDefect(Times, "%s: a read that was not answered has failed", o)
	case o.Unobserved && !mayBeUnobserved:
		c.recordDefect(Times, "%s is marked as a read whose answer the client program does not report", o)
	default:
		return true
	}
	return false
}

// checkOpMembers checks the members that received and answered the operation. It reports whether it found no defect.
func (c *timeChecker) checkOpMembers(o *history.Op) bool {
	switch {
	case o.Member != "" && !c.mayUseMember(o, o.Member):
		c.recordDefect(Places, "%s was answered by %s, which is no member that %s uses", o, o.Member, o.Client)
	case o.Via != "" && !c.mayUseMember(o, o.Via):
		c.recordDefect(Places, "%s was sent through %s, which is no member that %s uses", o, o.Via, o.Client)
	case o.Outcome == history.OK && o.Member != "" && o.Via != o.Member:
		c.recordDefect(Places, "%s was sent through %q and answered by %q", o, o.Via, o.Member)
	default:
		return true
	}
	return false
}

// checkOpResult checks that the operation has a value, a revision and a version exactly where it should.
// hasStoreRevisions says whether the recording has the store's revision and the key's creation revision.
func (c *timeChecker) checkOpResult(o *history.Op, hasStoreRevisions bool) {
	if o.Outcome != history.OK {
		if c.hasAnswerFields(o) {
			c.recordDefect(Times, "%s was not answered, and has an answer", o)
		}
		return
	}
	switch {
	case o.Kind == history.Write && o.Version != 0:
		c.recordDefect(Times, "%s has revision %d and version %d", o, o.Revision, o.Version)
	case lacksRevisionOrVersion(o) && c.needsRevision(o):
		c.answerDefect(Times, o.Member, "%s was answered without a revision or version, which the store reports", o)
	case min(o.Revision, o.Version) < 0:
		c.answerDefect(Times, o.Member, "%s has revision %d and version %d", o, o.Revision, o.Version)
	case readsNoSingleValue(o) && o.Revision != 0:
		c.answerDefect(Times, o.Member, "%s has the revision of a value, and read none", o)
	case c.reportsRevisions():
		if why := storeRevisionError(o, hasStoreRevisions); why != "" {
			c.answerDefect(Times, o.Member, "%s %s", o, why)
		}
	}
}

// hasAnswerFields reports whether the operation has a field that only the store's answer sets.
func (c *timeChecker) hasAnswerFields(o *history.Op) bool {
	hasReadValue := o.Kind == history.Read && o.Value != ""
	hasKeyFields := o.Revision != 0 || o.Version != 0
	hasStoreFields := o.Store != 0 || o.Created != 0
	return hasReadValue || hasKeyFields || (hasStoreFields && c.reportsRevisions())
}

// needsRevision reports whether the answer to the operation must have the revision of a value.
func (c *timeChecker) needsRevision(o *history.Op) bool {
	hasValue := o.Kind == history.Write || o.Value != ""
	return hasValue && isSingleKeyOp(o) && c.reportsRevisions()
}

// lacksRevisionOrVersion reports whether the operation has no revision, or is a read without a version.
func lacksRevisionOrVersion(o *history.Op) bool {
	lacksVersion := o.Kind == history.Read && o.Version == 0
	return o.Revision < reckon.FirstRevision || lacksVersion
}

// readsNoSingleValue reports whether the operation is a read that is a transaction, or that found no key.
func readsNoSingleValue(o *history.Op) bool {
	if o.Kind != history.Read {
		return false
	}
	foundNoKey := o.Version == 0 && o.Value == ""
	return o.Txn != nil || foundNoKey
}

// isSingleKeyOp reports whether the operation reads or puts one key.
func isSingleKeyOp(o *history.Op) bool { return o.Txn == nil && o.Verb == history.Data && !o.Delete }

// extendedFieldError returns what is wrong with the fields that single-key reads and writes do not need, or "".
func extendedFieldError(o *history.Op) string {
	plain := isSingleKeyOp(o) && !o.Serializable && o.Lease == 0 && o.Lock == ""
	switch {
	case o.Stage != history.Load && o.Stage != history.Retry && !plain:
		return "is no plain read or write, which is all that there is besides the load"
	case o.Verb == history.API && !isWellFormedAPIOp(o):
		return "is a request of the workload api, and has fields that belong to another operation"
	case o.Verb != history.Data && o.Verb != history.API && !isWellFormedLeaseOp(o):
		return "is about a lease, and has more or less than one"
	case o.Txn != nil && !isWellFormedTxnOp(o):
		return "is a transaction, and has fields that belong to another operation"
	case o.Txn != nil && hasStrayTxnField(o.Txn):
		return "is a transaction with a part that has fields of another kind of part"
	}
	return durationFieldError(o)
}

// isWellFormedLeaseOp reports whether a grant, keep-alive or revocation names a lease and has no fields of other
// operations. Only a grant may have a key.
func isWellFormedLeaseOp(o *history.Op) bool {
	hasDataFields := o.Txn != nil || o.Revision != 0 || (o.Key != "" && o.Verb != history.Grant)
	return o.Kind == history.Write && o.Lease != 0 && !hasDataFields
}

// isWellFormedAPIOp reports whether a request of the workload api has its name, and no part of a request or an answer.
func isWellFormedAPIOp(o *history.Op) bool {
	hasRequest := o.Txn != nil || o.Value != "" || o.Lease != 0 || o.Delete
	hasAnswer := o.Revision != 0 || o.Version != 0
	return o.Key != "" && !hasRequest && !hasAnswer
}

// isWellFormedTxnOp reports whether a transaction has no fields of single-key operations, has a result only if it was
// answered, and is of the kind that its actions imply.
func isWellFormedTxnOp(o *history.Op) bool {
	if o.Key != "" || o.Value != "" || o.Version != 0 {
		return false
	}
	if o.Outcome != history.OK && (o.Txn.Held || len(o.Txn.Answers) > 0) {
		return false
	}
	return (o.Kind == history.Write) == o.Txn.Writes()
}

// durationFieldError returns what is wrong with the durations that concern locks and leases, or "".
func durationFieldError(o *history.Op) string {
	if why := lockFieldError(o); why != "" {
		return why
	}
	return leaseFieldError(o)
}

// lockFieldError returns what is wrong with the fields that concern a lock, or "".
func lockFieldError(o *history.Op) string {
	hasLock := o.Lock != ""
	mayMissLock := hasLock && o.Outcome == history.Failed
	waitedWithoutLock := o.Waited != 0 && !hasLock
	isWaitNegative := min(o.Waited, o.Queued) < 0
	isWaitTooLong := o.Queued+o.Waited > max(0, o.Return-o.Call)
	switch {
	case o.Paused != 0 && !hasLock:
		return "stood still with a lock, and has none"
	case o.LockMissed && !mayMissLock:
		return "missed a lock that it did not ask for, or was sent without it"
	case waitedWithoutLock, isWaitNegative, isWaitTooLong:
		return "waited for a lock that it did not ask for, or for longer than it took"
	}
	return ""
}

// leaseFieldError returns what is wrong with the durations that concern a lease, or "".
func leaseFieldError(o *history.Op) string {
	lapsedWithoutRevoking := o.Lapsed != 0 && o.Verb != history.Revoke
	if o.Lapsed < 0 || lapsedWithoutRevoking {
		return "says that a session had lapsed, and revokes none"
	}
	isAnswered := o.Outcome == history.OK
	if isAnswered && o.Verb == history.Grant { // the TTL is the store's; see checkClientOps
		return ""
	}
	isRenewal := isAnswered && o.Verb == history.KeepAlive
	needsTTL := isRenewal || o.Verb == history.Grant
	hasTTL := o.TTL != 0
	if o.TTL < 0 || hasTTL != needsTTL {
		return "has a time to live without a lease, or the other way round"
	}
	return ""
}

// storeRevisionError returns what is wrong with the store's revision and the key's creation revision, or "". recorded
// says whether the recording has these fields. It applies to stores with global revisions.
func storeRevisionError(o *history.Op, recorded bool) string {
	needsStore := recorded && o.Outcome == history.OK && o.Verb != history.API // its own record has the revision
	needsCreated := needsStore && o.Kind == history.Read && o.Version != 0
	switch {
	case (o.Store != 0) != needsStore || (needsStore && o.Store < o.Revision):
		return "has no answer with the store's revision, or one that is too low"
	case (o.Created != 0) != needsCreated || o.Created < 0 || o.Created > o.Revision:
		return "has a revision of creation that cannot be"
	}
	return ""
}

// hasStrayTxnField reports whether a comparison or an action sets a field that does not apply to its kind.
func hasStrayTxnField(t *history.Txn) bool {
	return slices.ContainsFunc(t.If, hasStrayCompareField) ||
		slices.ContainsFunc(t.Then, hasStrayActionField) || slices.ContainsFunc(t.Else, hasStrayActionField)
}

func hasStrayCompareField(c history.Compare) bool {
	if c.What == history.ValueOf {
		return c.Number != 0
	}
	return c.Value != ""
}

func hasStrayActionField(a history.Action) bool {
	hasPutFields := a.Value != "" || a.Lease != 0
	hasGetFields := a.Limit != 0 || a.At != 0 || a.Start != ""
	switch a.Do {
	case history.Put, history.Append:
		return hasGetFields
	case history.Get:
		return hasPutFields
	}
	return hasPutFields || hasGetFields
}

// checkProcesses checks that each process id belongs to its client, that the operations of a process do not overlap,
// and that the process ends at its first unknown outcome.
func (c *timeChecker) checkProcesses() {
	// The first pass finds the suspect processes, so that only their operations need to be copied and sorted.
	turns := history.Turns{}
	suspects := map[history.Process][]history.Op{}
	for _, o := range c.history.Each() {
		if free := turns.Take(o); !free || o.Return < o.Call {
			suspects[o.By()] = nil
		}
		if !c.hasValidProcessID(o) {
			c.recordDefect(Process, "process %d is none of %s", o.Process, o.Client)
		}
	}
	if len(suspects) == 0 {
		return
	}
	for _, o := range c.history.Each() {
		if ops, ok := suspects[o.By()]; ok {
			suspects[o.By()] = append(ops, *o)
		}
	}
	byClient := func(a, b history.Process) int {
		return cmp.Or(cmp.Compare(a.Client, b.Client), cmp.Compare(a.Number, b.Number))
	}
	for _, p := range slices.SortedFunc(maps.Keys(suspects), byClient) {
		c.checkSequential(p, suspects[p])
	}
}

// hasValidProcessID reports whether the operation's process id is one that its client may use. Clients do not share
// ids. In a simulated run, clients get ids in the order in which they need them.
func (c *timeChecker) hasValidProcessID(o *history.Op) bool {
	if o.Process < 0 || (o.Process >= history.ProbeProcess) != (o.Stage == history.Probing) {
		return false
	}
	if c.plan.Simulated || (o.Stage != history.Load && o.Stage != history.Preload) {
		return true
	}
	client := slices.Index(c.plan.Setting.Clients, o.Client)
	return client < 0 || o.Process%len(c.plan.Setting.Clients) == client
}

// checkSequential checks that each operation of the process follows one that has returned with a known outcome. It
// sorts ops.
func (c *timeChecker) checkSequential(p history.Process, ops []history.Op) {
	slices.SortFunc(ops, func(a, b history.Op) int {
		return cmp.Or(cmp.Compare(a.Call, b.Call), cmp.Compare(a.Return, b.Return))
	})
	for i := 1; i < len(ops); i++ {
		switch last, o := &ops[i-1], &ops[i]; {
		case last.Outcome == history.Unknown:
			c.recordDefect(Process, "%s/%d goes on after an operation of unknown outcome: %s", p.Client, p.Number, o)
		case o.Call < last.Return:
			c.recordDefect(Process, "%s/%d does two things at once: %s and %s", p.Client, p.Number, last, o)
		}
	}
}

// checkLapses checks that no client gave up a session before it had requested it.
func (c *timeChecker) checkLapses() {
	firstGrant := map[int64]time.Duration{}
	for _, o := range c.history.Each() {
		if at, known := firstGrant[o.Lease]; o.Verb == history.Grant && (!known || o.Call < at) {
			firstGrant[o.Lease] = o.Call
		}
	}
	for _, o := range c.history.Each() {
		if at, known := firstGrant[o.Lease]; known && o.Lapsed > 0 && o.Call-o.Lapsed < at-time.Second {
			c.recordDefect(Times, "%s gave lease %x up %v before it asked for it",
				o.Client, o.Lease, at-o.Call+o.Lapsed)
		}
	}
}
