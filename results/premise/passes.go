package premise

import (
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
)

// Bounds on passes. wallClockSlack is how far wall-clock times may differ from the run's clock. extraPassTime is how
// long a pass may take beyond the load and its election timeouts.
const (
	wallClockSlack = 20 * time.Millisecond
	extraPassTime  = time.Minute
)

// checkPasses checks that passes have unique ids and do not overlap, and that each verify follows the last generate.
// Every worker must be in the plan, agree with the pass's lists, and report its start and end. Every generated or
// verified tree must have the planned size.
func (r *validator) checkPasses() {
	if len(r.p.Launchers()) == 0 {
		if len(r.h.Passes)+len(r.eventsOf(history.Worked)) > 0 {
			r.recordDefect(Passes, "%d passes are on record, of a run without workers", len(r.h.Passes))
		}
		return
	}
	byID, number := map[string]*history.Pass{}, int32(0)
	var before *history.Pass
	for i := range r.h.Passes {
		x := &r.h.Passes[i]
		if byID[x.ID] != nil || x.ID == "" {
			r.recordDefect(Passes, "two passes have the id %q", x.ID)
		}
		byID[x.ID] = x
		number = r.checkPassNumber(x, number)
		r.checkPassTimes(x, before)
		r.checkPassLists(x)
		before = x
	}
	r.checkWorkerReports(byID)
}

// checkPassNumber checks that a generate has the next number and a verify has the number of the last generate. It
// returns the pass's number.
func (r *validator) checkPassNumber(x *history.Pass, number int32) int32 {
	if x.Command == "generate" {
		number++
	}
	if (x.Command != "generate" && x.Command != "verify") || x.Number != number || number == 0 {
		r.recordDefect(Passes, "pass %s is %s %d; pass %d was generated last", x.ID, x.Command, x.Number, number)
	}
	return x.Number
}

// checkPassTimes checks that a pass returns after it was called and before the next one is called. Load passes are
// called during the load, and the others after the cluster has settled.
func (r *validator) checkPassTimes(x, before *history.Pass) {
	took := x.Return - x.Call
	longest := r.p.Options.Duration + extraPassTime + retryTimeouts*r.p.Options.FailureTimeout + r.maxLateness()
	if took < 0 || took > longest || x.Stood < 0 || x.Stood > took+wallClockSlack || x.Retries < 0 {
		r.recordDefect(Passes, "pass %s took %v, stood still for %v, with %d retries; it may take %v", x.ID, took, x.Stood, x.Retries, longest)
	}
	if before != nil && x.Call < before.Return-wallClockSlack {
		r.recordDefect(Passes, "pass %s was called at %s, before pass %s returned at %s", x.ID, r.loadTime(x.Call), before.ID, r.loadTime(before.Return))
	}
	// Workers go on until the load's last operation has ended, which can take as long as its timeout. A pass that was
	// decided on during the load asks the store who is there before it is sent.
	from, to := r.loadStart, max(r.loadEnd+time.Second, r.at["settle"])
	switch x.Stage {
	case history.Load.String():
	case history.Final.String():
		from, to = r.at["settle"], r.done
		if at, ok := r.at["final"]; ok {
			to = at
		}
	default:
		r.recordDefect(Passes, "pass %s is of stage %q; passes are of the load and final", x.ID, x.Stage)
	}
	if x.Call < from-time.Second || x.Call > to+wallClockSlack || x.Return > r.done {
		r.recordDefect(Passes, "pass %s is of the %s, from %s to %s, and was called at %s", x.ID, x.Stage, r.loadTime(from), r.loadTime(to), r.loadTime(x.Call))
	}
	if why := x.Error != "" || len(x.Failing) > 0 || len(x.Successful) < len(x.Starting); (x.Outcome == history.OK) == why {
		r.recordDefect(Passes, "pass %s is %s, with the error %q, and %d of its %d workers succeeded", x.ID, x.Outcome, x.Error, len(x.Successful), len(x.Starting))
	}
}

// checkPassLists compares the lists of a pass with what its workers' parts say, and those with the plan.
func (r *validator) checkPassLists(x *history.Pass) {
	by := map[string]*history.PassNode{}
	for i := range x.Nodes {
		n := &x.Nodes[i]
		if by[n.Node] != nil || !r.isClient(n.Node) || (n.Host != n.Node && n.Host != "") {
			r.recordDefect(Passes, "pass %s has a part of %q on %q; workers are on the plan's client hosts, one on each", x.ID, n.Node, n.Host)
		}
		by[n.Node] = n
		r.checkWorkerPart(x, n)
	}
	if c := x.Counts; c != nil && (c.Starting < 0 || c.Completed < 0) {
		r.recordDefect(Passes, "pass %s says that %d started and %d completed", x.ID, c.Starting, c.Completed)
	}
	for _, name := range slices.Concat(x.Starting, x.Completed, x.Successful, x.Failing) {
		if by[name] == nil {
			r.recordDefect(Passes, "pass %s lists %s, and has no part of it", x.ID, name)
		}
	}
	for name, n := range by {
		ok, done := slices.Contains(x.Successful, name), slices.Contains(x.Completed, name)
		switch {
		case x.Outcome == history.OK && (n.State != "success" || slices.Contains(x.Failing, name)):
			r.recordDefect(Passes, "pass %s is ok, and its worker %s is %q", x.ID, name, n.State)
		case x.Outcome == history.OK && !slices.Contains(x.Starting, name):
			r.recordDefect(Passes, "pass %s has a part of %s, which it does not list as started", x.ID, name)
		case (n.State == "success") != ok && x.Outcome != history.Unknown && done:
			r.recordDefect(Passes, "pass %s has worker %s as %q, and lists it as successful: %v", x.ID, name, n.State, ok)
		case done != (n.Completed != 0):
			r.recordDefect(Passes, "pass %s lists %s as completed: %v; its part was completed at %s", x.ID, name, done, r.loadTime(n.Completed))
		}
	}
}

// checkWorkerPart compares one worker's part with the pass and the planned tree.
func (r *validator) checkWorkerPart(x *history.Pass, n *history.PassNode) {
	switch n.State {
	case "success", "failed", "lost", "not completed":
	default:
		r.recordDefect(Passes, "pass %s has worker %s as %q", x.ID, n.Node, n.State)
	}
	early := (n.Started != 0 && n.Started < x.Call-wallClockSlack) || (n.Completed != 0 && n.Completed < max(n.Started, x.Call)-wallClockSlack)
	late := max(n.Started, n.Completed) > x.Return+wallClockSlack && x.Outcome == history.OK
	if early || late || (n.State == "success" && n.Completed == 0) {
		r.recordDefect(Passes, "worker %s began pass %s at %s and completed it at %s; it lasted from %s to %s", n.Node, x.ID, r.loadTime(n.Started), r.loadTime(n.Completed), r.loadTime(x.Call), r.loadTime(x.Return))
	}
	if n.Files < 0 || n.Dirs < 0 || n.Bytes < 0 || n.Missing < 0 || n.Corrupted < 0 || n.Extra < 0 || n.More < 0 {
		r.recordDefect(Passes, "worker %s counted less than nothing in pass %s", n.Node, x.ID)
	}
	if named := int64(len(n.Damage)) + n.More; named != n.Missing+n.Corrupted+n.Extra {
		r.recordDefect(Passes, "worker %s counted %d damages in pass %s, and names %d", n.Node, n.Missing+n.Corrupted+n.Extra, x.ID, named)
	}
	for _, w := range r.p.Workloads {
		files, dirs, bytes, ok := reckon.TreeOf(w.Value, n.Node, x.Number)
		if !ok {
			continue
		}
		if n.State != "success" {
			if n.Files > files || n.Dirs > dirs || n.Bytes > bytes {
				r.recordDefect(Passes, "worker %s has %d files in pass %s; a planned tree has %d", n.Node, n.Files, x.ID, files)
			}
			continue
		}
		if n.Files != files || n.Dirs != dirs || n.Bytes != bytes {
			r.recordDefect(Passes, "worker %s has %d files, %d directories and %d bytes in pass %s; a planned tree has %d, %d and %d", n.Node, n.Files, n.Dirs, n.Bytes, x.ID, files, dirs, bytes)
		}
	}
}

// checkWorkerReports compares the passes with what workers reported by themselves.
func (r *validator) checkWorkerReports(byID map[string]*history.Pass) {
	type part struct{ node, pass string }
	began, finished := map[part]int{}, map[part]int{}
	killed := map[part]bool{}  // by a strike, before it reported the end of a part that may be stored as done
	doing := map[string]part{} // by worker: the part it reported last
	for _, e := range r.h.Events {
		if e.Kind == history.Verified && e.End == history.EndStruck {
			killed[doing[e.Subject]] = true
		}
		if e.Kind != history.Worked {
			continue
		}
		x, k := byID[e.Pass], part{e.Subject, e.Pass}
		doing[e.Subject] = k
		switch {
		case x == nil:
			r.recordDefect(Passes, "worker %s reports a part in pass %q, which is not on record", e.Subject, e.Pass)
			continue
		case e.At < x.Call-wallClockSlack:
			r.recordDefect(Passes, "worker %s reports at %s that it %s pass %s, which was called at %s", e.Subject, r.loadTime(e.At), e.Step, e.Pass, r.loadTime(x.Call))
		}
		switch e.Step {
		case history.Started:
			began[k]++
		case history.Finished, history.Lost, history.GaveUp:
			if finished[k]++; began[k] == 0 {
				r.recordDefect(Passes, "worker %s reports that it %s pass %s, which it had not begun", e.Subject, e.Step, e.Pass)
			}
		default:
			r.recordDefect(Passes, "worker %s reports %q of pass %s", e.Subject, e.Step, e.Pass)
		}
	}
	for id, x := range byID {
		for _, n := range x.Nodes {
			k := part{n.Node, id}
			ended := finished[k] == 1 || (finished[k] == 0 && killed[k])
			if n.State == "success" && (began[k] != 1 || !ended) {
				r.recordDefect(Passes, "worker %s succeeded in pass %s, and reported %d times that it began and %d times that it ended", n.Node, id, began[k], finished[k])
			}
		}
	}
}
