package validity

import (
	"cmp"
	"fmt"
	"iter"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/seed"
)

// A loadChecker checks that clients sent the planned operations.
type loadChecker struct {
	*runRecord
	*defectList
}

// A task is the part of an operation that the plan determines.
type task struct {
	due        time.Duration // since the epoch
	kind       history.Kind
	key, value string
	delete     bool
	options    string // describes its transaction, lock, lease and consistency level
	ttl        int64  // of a grant, in seconds; the record has the one that the store granted
}

func (t task) String() string {
	request := strings.TrimSuffix(fmt.Sprintf("%s %s=%s", t.kind, t.key, t.value), "=")
	return strings.TrimSpace(request + " " + t.options)
}

func compareTasks(a, b task) int {
	return cmp.Or(
		cmp.Compare(a.due, b.due), cmp.Compare(a.kind, b.kind), cmp.Compare(a.key, b.key),
		cmp.Compare(a.value, b.value), cmp.Compare(a.options, b.options),
	)
}

// taskOf returns the task of an operation. For a read, it includes the request but not the result.
func taskOf(o *history.Op, due time.Duration) task {
	t := task{due: due, kind: o.Kind, key: o.Key, delete: o.Delete}
	if o.Kind == history.Write {
		t.value = history.Abridge(o.Value)
	}
	if o.Txn != nil {
		t.options = o.Txn.Plan().String()
	}
	if o.Lock != "" { // the plan has the lock's name, and the record has the client's key below that name
		name, _, _ := strings.Cut(strings.TrimPrefix(o.Lock, history.LockPrefix), "/")
		t.options = " under lock " + name
		if o.Paused != 0 {
			t.options += " after a pause" // its length depends on the lease, and was constant in earlier releases
		}
		if o.Txn != nil {
			plan := o.Txn.Plan()
			plan.If = slices.DeleteFunc(plan.If, func(c history.Compare) bool {
				return strings.HasPrefix(c.Key, history.LockPrefix)
			})
			t.options += " " + plan.String()
		}
	}
	if o.Serializable {
		t.options += " serializable"
	}
	if o.Verb != history.Data || o.Lease != 0 {
		t.options += fmt.Sprintf(" %s %x", o.Verb, o.Lease)
	}
	if o.Verb == history.Grant {
		t.ttl = o.TTL
	}
	return t
}

// A sentOp refers to a recorded operation of the load.
type sentOp struct {
	at time.Duration // when it was due; in a closed loop, when it was called
	op int           // its index in the history
}

// sentTask returns the task of an operation that was sent.
func (l *loadChecker) sentTask(x sentOp) task {
	o := l.history.At(x.op)
	if l.plan.Setting.InFlight > 0 { // the plan fixes only the order of a closed-loop load
		return taskOf(&o, l.loadStart)
	}
	return taskOf(&o, o.Due)
}

// checkClients checks that each client's recorded load operations are exactly its planned ones, with their due times.
// For closed-loop clients, which wait for each response, the plan fixes only the order.
func (l *loadChecker) checkClients() {
	byClient := map[string][]sentOp{}
	closedLoop := l.plan.Setting.InFlight > 0
	for i, o := range l.history.Each() {
		mayHaveSent := l.isClient
		if o.Stage == history.Final { // final reads come from the members' hosts
			mayHaveSent = l.isMember
		}
		if !mayHaveSent(o.Client) {
			l.recordDefect(Clients, "%s has an operation of the %s, and the plan gives it none", o.Client, o.Stage)
		}
		if o.Stage == history.Load {
			at := o.Due
			if closedLoop {
				at = o.Call
			}
			byClient[o.Client] = append(byClient[o.Client], sentOp{at, i})
		}
	}
	for i, c := range l.plan.Setting.Clients {
		got := byClient[c]
		slices.SortFunc(got, func(a, b sentOp) int {
			if a.at != b.at || closedLoop {
				return cmp.Compare(a.at, b.at)
			}
			return compareTasks(l.sentTask(a), l.sentTask(b))
		})
		if closedLoop || l.endedEarly {
			l.checkClientOps(c, got, firstTasks(l.plannedTasks(i), len(got)))
			continue
		}
		planned := sortSameDue(l.plannedTasks(i))
		if l.plan.Options.ClientCmd != "" {
			planned = l.distinctDueTimes(planned)
		}
		l.checkClientOps(c, got, planned)
	}
	l.checkDriverReports(byClient)
	l.checkRetries()
}

// firstTasks yields the first n tasks.
func firstTasks(tasks iter.Seq[task], n int) iter.Seq[task] {
	return func(yield func(task) bool) {
		if n == 0 {
			return
		}
		for t := range tasks {
			if n--; !yield(t) || n == 0 {
				return
			}
		}
	}
}

// checkClientOps compares a client's recorded operations with its planned tasks. Both must be sorted.
func (l *loadChecker) checkClientOps(client string, got []sentOp, planned iter.Seq[task]) {
	n := 0
	for want := range planned {
		if n >= len(got) {
			l.recordDefect(Clients, "%s did not send %s, due at %s; its record ends after %d operations",
				client, want, l.loadTime(want.due), n)
			return
		}
		sent := l.sentTask(got[n])
		if sent.ttl != want.ttl && sent.options == want.options {
			l.harnessDefect(Clients, "%s has a lease of %d s at %s, where its plan has %d s",
				client, sent.ttl, l.loadTime(sent.due), want.ttl)
			sent.ttl = want.ttl
		}
		if sent != want {
			l.recordDefect(Clients, "%s sent %s, due at %s, where its plan has %s, due at %s",
				client, sent, l.loadTime(sent.due), want, l.loadTime(want.due))
			return
		}
		n++
	}
	if n < len(got) {
		sent := l.sentTask(got[n])
		l.recordDefect(Clients, "%s sent %s, due at %s, after the end of its plan", client, sent, l.loadTime(sent.due))
	}
}

// plannedTasks yields the client's tasks in order: the streams of all workloads, merged.
func (l *loadChecker) plannedTasks(client int) iter.Seq[task] {
	return func(yield func(task) bool) {
		var streams []func() (reckon.Op, bool)
		for _, w := range l.plan.Workloads {
			rng := seed.Stream(l.plan.Options.Seed, fmt.Sprintf("workload %s client %d", w.Name, client))
			pull, stop := iter.Pull(w.Value.Ops(l.plan.Setting, client, rng))
			defer stop()
			streams = append(streams, pull)
		}
		var heads []task
		var sources []func() (reckon.Op, bool) // the stream of each head
		for _, pull := range streams {
			if t, ok := l.nextTask(pull); ok {
				heads = append(heads, t)
				sources = append(sources, pull)
			}
		}
		for len(heads) > 0 {
			i := 0
			for j := range heads {
				if compareTasks(heads[j], heads[i]) < 0 {
					i = j
				}
			}
			if !yield(heads[i]) {
				return
			}
			if t, ok := l.nextTask(sources[i]); ok {
				heads[i] = t
			} else {
				heads = slices.Delete(heads, i, i+1)
				sources = slices.Delete(sources, i, i+1)
			}
		}
	}
}

// sortSameDue sorts tasks that have the same due time, in the order used for recorded operations.
func sortSameDue(tasks iter.Seq[task]) iter.Seq[task] {
	return func(yield func(task) bool) {
		var batch []task
		flush := func() bool {
			slices.SortFunc(batch, compareTasks)
			for _, t := range batch {
				if !yield(t) {
					return false
				}
			}
			batch = batch[:0]
			return true
		}
		for t := range tasks {
			if len(batch) > 0 && batch[0].due != t.due && !flush() {
				return
			}
			batch = append(batch, t)
		}
		flush()
	}
}

// nextTask returns the next task of a stream, or false if none is due before the load ends.
func (l *loadChecker) nextTask(next func() (reckon.Op, bool)) (task, bool) {
	op, ok := next()
	if !ok || op.Due >= l.plan.Options.Duration {
		return task{}, false
	}
	return taskOf(&op, l.loadStart+op.Due), true
}

// distinctDueTimes rounds due times to distinct whole microseconds since the start of the load. A client program gets
// such times, because they identify its operations.
func (l *loadChecker) distinctDueTimes(tasks iter.Seq[task]) iter.Seq[task] {
	return func(yield func(task) bool) {
		last := -time.Microsecond
		for t := range tasks {
			due := max((t.due - l.loadStart).Round(time.Microsecond), last+time.Microsecond)
			last = due
			t.due = l.loadStart + due
			if !yield(t) {
				return
			}
		}
	}
}

// maxHistogramMicros is the largest dispatch lag that a load driver's histogram holds.
const maxHistogramMicros = 60e6

// checkDriverReports compares each load driver's report with the record: the number of operations sent, and the largest
// dispatch lag, to the precision of the driver's histogram.
func (l *loadChecker) checkDriverReports(byClient map[string][]sentOp) {
	reports := l.eventsOf(history.Driver)
	l.checkExactlyOnce(Clients, "the report of the load driver", subjects(reports), l.plan.Setting.Clients)
	lag := map[string]time.Duration{}
	for _, o := range l.history.Each() {
		if o.Stage == history.Load {
			lag[o.Client] = max(lag[o.Client], o.Call-o.Due)
		}
	}
	for _, e := range reports {
		if e.OpsSent() != len(byClient[e.Subject]) {
			l.recordDefect(Clients, "%s sent %d operations, %d are on record",
				e.Subject, e.OpsSent(), len(byClient[e.Subject]))
		}
		l.checkAscending(Clients, e, "lag_p50_us", "lag_p99_us", "lag_max_us")
		recorded := float64(lag[e.Subject].Nanoseconds()) / 1e3
		reported := e.Data["lag_max_us"]
		differs := reported < recorded*0.99-1 || reported > recorded*1.01+1 // by more than 1 % and 1 µs
		if len(byClient[e.Subject]) > 0 && recorded < maxHistogramMicros && differs {
			l.harnessDefect(Clients, "%s says that it was at most %.0f µs late, and by its operations it was %.0f µs",
				e.Subject, reported, recorded)
		}
	}
}

// checkPreload checks that each client wrote its share of the keys and that every key was acknowledged in the end. A
// key may be written again, with the next attempt's value, only after an unacknowledged write.
func (l *loadChecker) checkPreload() {
	type attempt struct{ client, key, value string }
	outcome := map[attempt]history.Outcome{}
	for _, o := range l.history.Each() {
		if o.Stage != history.Preload {
			continue
		}
		a := attempt{o.Client, o.Key, history.Abridge(o.Value)}
		if _, twice := outcome[a]; twice || o.Kind != history.Write {
			l.recordDefect(Preload, "%s: %s, which the plan does not have, or not twice", o.Client, taskOf(o, 0))
		}
		outcome[a] = o.Outcome
	}
	planned := 0
	for i, c := range l.plan.Setting.Clients {
		for _, w := range l.plan.Preloaders() {
			unacknowledged := map[string]bool{}
			retrying := false
			for n := range reckon.PreloadAttempts {
				for op := range w.Value.Preload(l.plan.Setting, i, n) {
					if retrying && !unacknowledged[op.Key] {
						continue
					}
					result, tried := outcome[attempt{c, op.Key, history.Abridge(op.Value)}]
					if tried {
						planned++
					} else {
						l.recordDefect(Preload, "%s did not write key %s before the load", c, op.Key)
					}
					unacknowledged[op.Key] = tried && result != history.OK
				}
				retrying = true
			}
			for key := range inOrder(unacknowledged) {
				if unacknowledged[key] {
					l.recordDefect(Preload, "the first value of key %s was not acknowledged", key)
				}
			}
		}
	}
	if planned != len(outcome) {
		l.recordDefect(Preload, "%d writes before the load are on record, %d of them planned", len(outcome), planned)
	}
}

// finalTries is the maximum number of attempts at a final read.
const finalTries = 3

// checkFinalReads checks that, once the cluster had settled, every key was read through every member from that member's
// host. A read is retried until it succeeds or has been tried finalTries times.
func (l *loadChecker) checkFinalReads() {
	recorded := l.recordedFinalReads()
	planned := l.plannedFinalReads()
	for _, read := range slices.SortedFunc(maps.Keys(planned), compareFinalReads) {
		l.checkFinalTries(read, recorded[read])
	}
	for _, read := range slices.SortedFunc(maps.Keys(recorded), compareFinalReads) {
		if !planned[read] {
			l.recordDefect(Final, "key %s was read through %s at the end, which the plan does not have",
				read.key, read.member)
		}
	}
}

// A finalRead is the read of one key through one node after the load.
type finalRead struct{ member, key string }

func compareFinalReads(a, b finalRead) int {
	return cmp.Or(cmp.Compare(a.key, b.key), cmp.Compare(a.member, b.member))
}

// recordedFinalReads returns the attempts at each final read. It records a defect for each that is no read through the
// node on its own host.
func (l *loadChecker) recordedFinalReads() map[finalRead][]history.Op {
	reads := map[finalRead][]history.Op{}
	for _, o := range l.history.Each() {
		if o.Stage != history.Final {
			continue
		}
		isFromOtherHost := o.Member != "" && o.Member != o.Client
		if o.Kind != history.Read || isFromOtherHost {
			l.recordDefect(Final, "%s is a %s through %q; final reads ask the member on their own host",
				o.Client, o.Kind, o.Member)
		}
		read := finalRead{o.Client, o.Key}
		reads[read] = append(reads[read], *o)
	}
	return reads
}

// plannedFinalReads returns the final reads that the run must have made.
func (l *loadChecker) plannedFinalReads() map[finalRead]bool {
	if !l.settled && !l.partial {
		return nil
	}
	planned := map[finalRead]bool{}
	for op := range l.plan.Finals(l.plan.Setting) {
		for _, m := range l.plan.Setting.Nodes {
			if !slices.Contains(l.waived, m) {
				planned[finalRead{m, op.Key}] = true
			}
		}
	}
	return planned
}

// checkFinalTries checks that a planned read was tried until it was answered, or finalTries times.
func (l *loadChecker) checkFinalTries(read finalRead, tries []history.Op) {
	slices.SortFunc(tries, func(x, y history.Op) int { return cmp.Compare(x.Call, y.Call) })
	n := len(tries)
	firstAnswer := slices.IndexFunc(tries, func(o history.Op) bool { return o.Outcome == history.OK })
	isAnswered := firstAnswer >= 0
	isRetriedAfterAnswer := isAnswered && firstAnswer < n-1
	switch {
	case !isAnswered && l.partial: // the node may have stopped serving again, until the time was up
	case n == 0:
		l.recordDefect(Final, "key %s was not read through %s at the end", read.key, read.member)
	case isRetriedAfterAnswer, n > finalTries:
		l.recordDefect(Final, "key %s was read %d times through %s at the end", read.key, n, read.member)
	case !isAnswered && n < finalTries:
		l.recordDefect(Final, "key %s was not answered by %s at the end, and asked %d times only",
			read.key, read.member, n)
	}
}
