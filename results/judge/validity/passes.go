package validity

import (
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/worker"
)

// A passChecker checks the workers' passes.
type passChecker struct {
	*runRecord
	*defectList
}

// Bounds on passes. wallClockSlack is how far wall-clock times may differ from the run's clock. extraPassTime is how
// long a pass may take beyond its timeout.
const (
	wallClockSlack = 20 * time.Millisecond
	extraPassTime  = 30 * time.Second
)

// checkPasses checks that passes have unique ids and do not overlap, and that each verify follows the last generate.
// Every worker must be in the plan, agree with the pass's lists, and report its start and end. Every generated or
// verified tree must have the planned size.
//
// Commands and results travel through the store, which can lose or repeat them. So only what the caller records by
// itself can show a damaged record.
func (p *passChecker) checkPasses() {
	if len(p.plan.Launchers()) == 0 {
		if len(p.history.Passes)+len(p.eventsOf(history.Worked)) > 0 {
			p.recordDefect(Passes, "%d passes are on record, of a run without workers", len(p.history.Passes))
		}
		return
	}
	faults := check.HostFaultsOf(p.history)
	p.checkWorkerExits()
	p.checkWriteErrors(faults)
	p.checkPlantedDamage(faults)
	byID := map[string]*history.Pass{}
	number := int32(0)
	var previous *history.Pass
	for i := range p.history.Passes {
		pass := &p.history.Passes[i]
		if byID[pass.ID] != nil || pass.ID == "" {
			p.recordDefect(Passes, "two passes have the id %q", pass.ID)
		}
		byID[pass.ID] = pass
		number = p.checkPassNumber(pass, number)
		p.checkPassStage(pass)
		p.checkPassTimes(pass, previous)
		p.checkPassLists(pass)
		previous = pass
	}
	p.checkWorkerReports(byID)
}

// checkPassNumber checks that a generate has the next number and a verify has the number of the last generate. It
// returns the pass's number.
func (p *passChecker) checkPassNumber(pass *history.Pass, number int32) int32 {
	if pass.Command == "generate" {
		number++
	}
	if (pass.Command != "generate" && pass.Command != "verify") || pass.Number != number || number == 0 {
		p.recordDefect(Passes, "pass %s is %s %d; pass %d was generated last",
			pass.ID, pass.Command, pass.Number, number)
	}
	return pass.Number
}

// checkPassStage checks that trees are generated before the load if they are generated once, and that no other pass
// precedes the load.
func (p *passChecker) checkPassStage(pass *history.Pass) {
	isEarly := pass.Stage == history.Preload.String()
	mustBeEarly := p.plan.Setting.GeneratesOnce && pass.Command == "generate"
	if isEarly != mustBeEarly {
		p.recordDefect(Passes, "pass %s is a %s of stage %q, which the plan does not have",
			pass.ID, pass.Command, pass.Stage)
	}
}

// checkPassTimes checks that a pass returns after it was called and before the next one is called. Load passes are
// called during the load, those of the preload before it, and the others after the cluster has settled.
func (p *passChecker) checkPassTimes(pass, previous *history.Pass) {
	took := pass.Return - pass.Call
	longest := p.timeouts.Pass + extraPassTime + p.maxLateness()
	badStandstill := pass.Stood < 0 || pass.Stood > took+wallClockSlack
	badDuration := took < 0 || took > longest
	if badDuration || badStandstill || pass.Retries < 0 {
		p.recordDefect(Passes, "pass %s took %v, stalled for %v, with %d retries; it may take %v",
			pass.ID, took, pass.Stood, pass.Retries, longest)
	}
	if previous != nil && pass.Call < previous.Return-wallClockSlack {
		p.recordDefect(Passes, "pass %s was called at %s, before pass %s returned at %s",
			pass.ID, p.loadTime(pass.Call), previous.ID, p.loadTime(previous.Return))
	}
	// Workers continue until the load's last operation has ended, which can take as long as its timeout. A pass that
	// starts during the load first asks the store which workers are present, so it may be called a little later.
	from := p.loadStart
	to := max(p.loadEnd+time.Second, p.phaseStart[history.PhaseSettle])
	switch pass.Stage {
	case history.Load.String():
	case history.Preload.String():
		from = 0
		to = p.done
		if at, ok := p.phaseStart[history.PhaseLoad]; ok {
			to = at
		}
	case history.Final.String():
		from = p.phaseStart[history.PhaseSettle]
		to = p.done
		if at, ok := p.phaseStart[history.PhaseFinal]; ok {
			to = at
		}
	default:
		p.recordDefect(Passes, "pass %s is of stage %q; passes are of the preload, load and final", pass.ID, pass.Stage)
	}
	if pass.Call < from-time.Second || pass.Call > to+wallClockSlack || pass.Return > p.done {
		p.recordDefect(Passes, "pass %s is of the %s, from %s to %s, and was called at %s",
			pass.ID, pass.Stage, p.loadTime(from), p.loadTime(to), p.loadTime(pass.Call))
	}
	failed := pass.Error != "" || len(pass.Failing) > 0 || len(pass.Successful) < len(pass.Starting)
	if (pass.Outcome == history.OK) == failed {
		p.harnessDefect(Passes, "pass %s is %s, with the error %q, and %d of its %d workers succeeded",
			pass.ID, pass.Outcome, pass.Error, len(pass.Successful), len(pass.Starting))
	}
}

// checkPassLists compares the pass's lists of workers with each worker's result, and the results with the plan.
func (p *passChecker) checkPassLists(pass *history.Pass) {
	parts := map[string]*history.PassNode{}
	for i := range pass.Nodes {
		n := &pass.Nodes[i]
		isDuplicate := parts[n.Node] != nil
		isOnOtherHost := n.Host != n.Node && n.Host != ""
		if isDuplicate || isOnOtherHost || !p.isClient(n.Node) {
			p.harnessDefect(Passes,
				"pass %s has a part of %q on %q; workers are on the plan's client hosts, one on each",
				pass.ID, n.Node, n.Host)
		}
		parts[n.Node] = n
		p.checkWorkerPart(pass, n)
	}
	if c := pass.Counts; c != nil && min(c.Starting, c.Completed) < 0 {
		p.harnessDefect(Passes, "pass %s says that %d started and %d completed", pass.ID, c.Starting, c.Completed)
	}
	for _, name := range slices.Concat(pass.Starting, pass.Completed, pass.Successful, pass.Failing) {
		if parts[name] == nil {
			p.harnessDefect(Passes, "pass %s lists %s, and has no part of it", pass.ID, name)
		}
	}
	for _, n := range inOrder(parts) {
		p.checkWorkerListing(pass, n)
	}
}

// checkWorkerListing checks that the pass lists the worker as its result says.
func (p *passChecker) checkWorkerListing(pass *history.Pass, n *history.PassNode) {
	listedStarted := slices.Contains(pass.Starting, n.Node)
	listedCompleted := slices.Contains(pass.Completed, n.Node)
	listedSuccessful := slices.Contains(pass.Successful, n.Node)
	listedFailing := slices.Contains(pass.Failing, n.Node)

	isPassOK := pass.Outcome == history.OK
	succeeded := n.State == "success"
	hasFailed := !succeeded || listedFailing
	isResultKnown := listedCompleted && pass.Outcome != history.Unknown
	switch {
	case isPassOK && hasFailed:
		p.harnessDefect(Passes, "pass %s is ok, and its worker %s is %q", pass.ID, n.Node, n.State)
	case isPassOK && !listedStarted:
		p.harnessDefect(Passes, "pass %s has a part of %s, which it does not list as started", pass.ID, n.Node)
	case isResultKnown && succeeded != listedSuccessful:
		p.harnessDefect(Passes, "pass %s has worker %s as %q, and lists it as successful: %v",
			pass.ID, n.Node, n.State, listedSuccessful)
	case listedCompleted != (n.Completed != 0):
		p.harnessDefect(Passes, "pass %s lists %s as completed: %v; its part was completed at %s",
			pass.ID, n.Node, listedCompleted, p.loadTime(n.Completed))
	}
}

// checkWorkerPart compares one worker's result with the pass and the planned tree.
func (p *passChecker) checkWorkerPart(pass *history.Pass, n *history.PassNode) {
	switch n.State {
	case "success", "failed", "lost", "not completed":
	default:
		p.harnessDefect(Passes, "pass %s has worker %s as %q", pass.ID, n.Node, n.State)
	}
	startedEarly := n.Started != 0 && n.Started < pass.Call-wallClockSlack
	completedEarly := n.Completed != 0 && n.Completed < max(n.Started, pass.Call)-wallClockSlack
	early := startedEarly || completedEarly
	late := max(n.Started, n.Completed) > pass.Return+wallClockSlack && pass.Outcome == history.OK
	if early || late || (n.State == "success" && n.Completed == 0) {
		p.harnessDefect(Passes, "worker %s began pass %s at %s and completed it at %s; it lasted from %s to %s",
			n.Node, pass.ID, p.loadTime(n.Started), p.loadTime(n.Completed), p.loadTime(pass.Call),
			p.loadTime(pass.Return))
	}
	if took := pass.Return - pass.Call; n.Worked < 0 || n.Worked > took+wallClockSlack {
		p.harnessDefect(Passes, "worker %s worked for %v in pass %s, which took %v", n.Node, n.Worked, pass.ID, took)
	}
	if min(n.Files, n.Dirs, n.Bytes, n.Missing, n.Corrupted, n.Extra, n.More, n.Rechecked) < 0 {
		p.harnessDefect(Passes, "worker %s counted less than nothing in pass %s", n.Node, pass.ID)
	}
	named := int64(len(n.Damage)) + n.More
	counted := n.Missing + n.Corrupted + n.Extra
	// A missing directory is named once, and counted with its contents.
	if named > counted || named < min(n.Missing, 1)+n.Corrupted+n.Extra {
		p.harnessDefect(Passes, "worker %s counted %d damages in pass %s, and names %d",
			n.Node, counted, pass.ID, named)
	}
	p.checkTreeSize(pass, n)
}

// checkTreeSize checks that a worker's tree has the planned size. It may be smaller if the worker did not succeed.
func (p *passChecker) checkTreeSize(pass *history.Pass, n *history.PassNode) {
	for _, w := range p.plan.Workloads {
		files, dirs, bytes, ok := worker.TreeOf(w.Value, n.Node, pass.Number)
		if !ok {
			continue
		}
		if n.State != "success" {
			if n.Files > files || n.Dirs > dirs || n.Bytes > bytes {
				p.harnessDefect(Passes, "worker %s has %d files in pass %s; a planned tree has %d",
					n.Node, n.Files, pass.ID, files)
			}
			continue
		}
		if n.Files != files || n.Dirs != dirs || n.Bytes != bytes {
			p.harnessDefect(Passes,
				"worker %s has %d files, %d directories and %d bytes in pass %s; a planned tree has %d, %d and %d",
				n.Node, n.Files, n.Dirs, n.Bytes, pass.ID, files, dirs, bytes)
		}
	}
}

// checkWorkerReports compares the passes with what workers reported by themselves.
func (p *passChecker) checkWorkerReports(byID map[string]*history.Pass) {
	reports := p.countWorkerReports(byID)
	for id, pass := range inOrder(byID) {
		for _, n := range pass.Nodes {
			part := workerPart{n.Node, id}
			if n.State == "success" && !reports.ranOnce(part) {
				p.harnessDefect(Passes,
					"worker %s succeeded in pass %s, and reported %d times that it began and %d times that it ended",
					n.Node, id, reports.began[part], reports.finished[part])
			}
		}
	}
}

// A workerPart is one worker's part in one pass.
type workerPart struct{ node, pass string }

// workerReports sums up what workers reported by themselves.
type workerReports struct {
	began, finished map[workerPart]int
	killed          map[workerPart]bool // a fault killed the worker, so it may have finished without reporting it
	exited          map[string]bool     // by worker: it ended by itself, with the same effect
}

// ranOnce reports whether the part was begun once, and ended once as far as its worker could report that.
func (w workerReports) ranOnce(part workerPart) bool {
	if w.began[part] != 1 {
		return false
	}
	mayLackReport := w.killed[part] || w.exited[part.node]
	endedUnreported := w.finished[part] == 0 && mayLackReport
	return w.finished[part] == 1 || endedUnreported
}

// countWorkerReports sums up the workers' reports, and records a defect for each that does not fit its pass.
func (p *passChecker) countWorkerReports(byID map[string]*history.Pass) workerReports {
	reports := workerReports{
		began: map[workerPart]int{}, finished: map[workerPart]int{},
		killed: map[workerPart]bool{}, exited: map[string]bool{},
	}
	current := map[string]workerPart{} // by worker: the part it reported last
	for _, e := range p.history.Events {
		isInjection := e.Kind == history.Verified && e.End == history.EndInjected
		switch {
		case isInjection:
			reports.killed[current[e.Subject]] = true
		case e.Kind != history.Worked:
		case e.Step == history.WorkerExited:
			reports.exited[e.Subject] = true
		default:
			current[e.Subject] = workerPart{e.Subject, e.Pass}
			p.countWorkerStep(reports, e, byID[e.Pass])
		}
	}
	return reports
}

// countWorkerStep counts a report that a worker began or ended its part. pass is nil if it is not on record.
func (p *passChecker) countWorkerStep(reports workerReports, e history.Event, pass *history.Pass) {
	if pass == nil {
		p.harnessDefect(Passes, "worker %s reports a part in pass %q, which is not on record", e.Subject, e.Pass)
		return
	}
	if e.At < pass.Call-wallClockSlack {
		p.harnessDefect(Passes, "worker %s reports at %s that it %s pass %s, which was called at %s",
			e.Subject, p.loadTime(e.At), e.Step, e.Pass, p.loadTime(pass.Call))
	}
	part := workerPart{e.Subject, e.Pass}
	switch e.Step {
	case history.Started:
		reports.began[part]++
	case history.Finished, history.Lost, history.GaveUp:
		reports.finished[part]++
		if reports.began[part] == 0 {
			p.harnessDefect(Passes, "worker %s reports that it %s pass %s, which it had not begun",
				e.Subject, e.Step, e.Pass)
		}
	default:
		p.harnessDefect(Passes, "worker %s reports %q of pass %s", e.Subject, e.Step, e.Pass)
	}
}
