package scorecard_test

import (
	"archive/zip"
	"cmp"
	"io/fs"
	"math"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
	_ "github.com/reckon-bench/reckon/faults"
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/judge/summary"
	"github.com/reckon-bench/reckon/results/resultstest"
	"github.com/reckon-bench/reckon/results/show/scorecard"
	_ "github.com/reckon-bench/reckon/systems/etcd"
	_ "github.com/reckon-bench/reckon/topologies"
	_ "github.com/reckon-bench/reckon/workloads"
	_ "github.com/reckon-bench/reckon/workloads/kube"
)

// A recordedRun is a run of real etcd in testdata/runs.zip. Its plan.json has its command. To keep it small, it lacks
// the samples of the machine and the nodes, its logs have only the elections, and its summary has only the checks.
type recordedRun struct {
	results.Summary
	history *history.History
	info    summary.Info
}

func openRecordedRun(t *testing.T, name string) recordedRun {
	t.Helper()
	must := func(err error) {
		t.Helper()
		require.NoError(t, err)
	}
	archive, err := zip.OpenReader("testdata/runs.zip")
	must(err)
	defer archive.Close()
	files, err := fs.Sub(archive, name)
	must(err)
	path := t.TempDir()
	must(os.CopyFS(path, files))
	dir, err := results.Open(path)
	must(err)
	p, file, err := dir.Plan()
	must(err)
	h, _, err := dir.History()
	must(err)
	stored, err := dir.ReadSummary()
	must(err)
	s := judge.Of(p, file, h, stored.Checks)
	gap, _ := measure.FailoverGap(s)
	s.Elections = results.OpenLogs(dir, h.Events, false).Failovers(s, gap)
	return recordedRun{s, h, summary.InfoOfPlan(p, file, nil)}
}

func (r *recordedRun) hold(t *testing.T, text string) check.Result {
	t.Helper()
	threshold, err := measure.ParseThreshold(text)
	require.NoError(t, err)
	verdict, detail := threshold.Apply(measure.From(r.Summary), time.Second)
	return check.Result{Name: text, Verdict: verdict, Detail: detail}
}

func (r *recordedRun) seconds(at time.Duration) float64 {
	start, _ := r.history.PhaseStart("load")
	return (at - start).Seconds()
}

func (r *recordedRun) terminal() string {
	var out strings.Builder
	cli.Result(&out, r.Summary, false)
	return strings.TrimSpace(out.String())
}

func TestRowsAgreeWithRealRecords(t *testing.T) {
	for name, want := range map[string]struct{ has, lacks string }{
		"main": {`failover +to n\d`, `\n  (lost writes|stale reads|damaged files|passes passed|leader changes)`},

		"leader-balanced":     {`not answering +n1`, `waiting for|p99 all|slower than`},
		"leader-pinned":       {`(?s)lost the lease: c1, ended at.*without progress, as seen from c1`, `waiting for`},
		"leader-on-leader":    {`waiting for n1 \d+\.\d+ s, catching up [\d.]+ ms`, ``},
		"pause-balanced":      {`not answering +n1`, `through n`},
		"pause-pinned":        {`outage +[\d.]+ s +c1`, `waiting for`},
		"isolate-balanced":    {`not answering +n1`, `through n[23]`},
		"isolate-pinned":      {`outage +\S+ s +c1`, `through n[23]`},
		"client-cut-pinned":   {`outage +[\d.]+ s +c2`, `not answering|rejoin|through n`},
		"client-cut-balanced": {`outage +\S+ s +c2`, `not answering|rejoin|through n`},
		"only-client-cut":     {`not answering .* all clients were cut off`, `through n`},
		"kill-pinned":         {`longest stall +≥13\.4 s +without progress, as seen from c1`, `of the workers`},
		"no-majority":         {`(?s)1 after the load.*44 of 44 writes .* only after its end`, `through n`},
		"slow-links":          {`2 of 2 passes passed`, `did not answer`},
		"slow-nodes":          {`throughput +[\d.]+ +[01](\.\d+)? `, `waiting for`},
	} {
		t.Run(name, func(t *testing.T) {
			r := openRecordedRun(t, name)
			text := r.terminal()
			if r.Verdict != results.StatusValid {
				t.Errorf("got the verdict %s, want valid", r.Verdict)
			}
			if !regexp.MustCompile(want.has).MatchString(text) {
				t.Errorf("the card lacks %q", want.has)
			}
			if want.lacks != "" && regexp.MustCompile(want.lacks).MatchString(text) {
				t.Errorf("the card has %q", want.lacks)
			}
			for _, wrong := range resultstest.Recount(r.history, r.info, r.Summary) {
				t.Error(wrong)
			}
			for _, row := range scorecard.Of(r.Summary).Rows {
				r.checkNodes(t, row)
				r.checkTimes(t, row)
				r.checkValue(t, row)
			}
			r.checkThroughput(t)
			if t.Failed() {
				t.Log(text)
			}
		})
	}
}

var nodeName = regexp.MustCompile(`\bn\d\b`)

// checkNodes expects that a row blames only the fault's targets, or nodes that really failed to serve.
func (r *recordedRun) checkNodes(t *testing.T, row scorecard.Row) {
	t.Helper()
	switch row.Label {
	case "unanswered", "failover":
		for _, node := range nodeName.FindAllString(row.Detail, -1) {
			if !slices.Contains(r.Injections[0].Action.Hosts, node) {
				t.Errorf("%+v names %s, which the fault did not hit", row, node)
			}
		}
	case "not answering", "rejoin", "note":
		for _, node := range nodeName.FindAllString(row.Value+" "+row.Detail, -1) {
			if !r.failedToServe(node) {
				t.Errorf("%+v names %s, which served", row, node)
			}
		}
	}
}

// failedToServe reports whether the node kept a request waiting under a fault, and that was no cut of its client alone.
func (r *recordedRun) failedToServe(node string) bool {
	if len(r.Injections) == 0 {
		return false
	}
	k := r.Injections[0]
	return slices.ContainsFunc(r.history.Ops, func(o history.Op) bool {
		failed := o.Outcome != history.OK || o.Return-o.Due > time.Second/2
		excused := k.CutOff(o.Client) && len(r.Outages.Clients) > 1
		return o.Via == node && failed && !excused && k.InForce(r.seconds(o.Due))
	}) || slices.Contains(k.Stops(), node)
}

var rowTime = regexp.MustCompile(`(?:from|at|until) (\d+\.\d) s`)

// checkTimes expects no time before the fault, apart from the operations that were in flight then.
func (r *recordedRun) checkTimes(t *testing.T, row scorecard.Row) {
	t.Helper()
	const inFlight = 0.25 // seconds
	for _, m := range rowTime.FindAllStringSubmatch(row.Detail, -1) {
		if at, _ := strconv.ParseFloat(m[1], 64); r.FaultFrom != nil && at < *r.FaultFrom-inFlight {
			t.Errorf("%+v names a time before the fault at %.2f s", row, *r.FaultFrom)
		}
	}
}

// checkValue expects that a row has the value that a threshold of its name and the headline report.
func (r *recordedRun) checkValue(t *testing.T, row scorecard.Row) {
	t.Helper()
	threshold := map[string]string{
		"downtime": "downtime < 10m", "rejoin": "rejoin < 10m", "longest stall": "stall > 1ms",
		"leader changes": "leader changes >= 0", "passes passed": "passed passes >= 0",
	}[row.Label]
	value, _, _ := strings.Cut(strings.TrimSuffix(row.Value, "?"), " of ")
	if threshold != "" && r.Ops.Offered > 0 && !strings.HasPrefix(value, "≥") {
		if got := r.hold(t, threshold).Detail; !strings.Contains(got, " was "+value+",") {
			t.Errorf("%+v, but the threshold says %q", row, got)
		}
	}
	inHeadline := slices.Contains([]string{"unanswered", "lost writes", "longest stall"}, row.Label)
	printed := row.Value
	if strings.Contains(r.Answer, "still stalled at the end") { // the headline has the mark in words
		printed = strings.TrimPrefix(printed, measure.AtLeastMark)
	}
	if inHeadline && !strings.Contains(r.Answer, printed) {
		t.Errorf("%+v, but the headline is %q", row, r.Answer)
	}
}

// checkThroughput expects that the throughput during the fault is about the rate of the answers in that time.
func (r *recordedRun) checkThroughput(t *testing.T) {
	t.Helper()
	if r.Throughput.During == nil || r.Ops.Offered == 0 {
		return
	}
	from := *r.FaultFrom
	to := min(*r.FaultTo, r.LoadEnd)
	answers := 0.0
	for _, o := range r.history.Ops {
		if at := r.seconds(o.Return); o.Stage == history.Load && o.Outcome == history.OK && from < at && at <= to {
			answers++
		}
	}
	inFlight := r.Throughput.Offered / 2
	if got := *r.Throughput.During * (to - from); math.Abs(got-answers) > inFlight {
		t.Errorf("the throughput during the fault counts %.0f answers, want about %.0f", got, answers)
	}
}

func TestCardOfTheMainJobIsShort(t *testing.T) {
	r := openRecordedRun(t, "main")
	if text := r.terminal(); strings.Count(text, "\n")+1 > 20 {
		t.Errorf("the card has more than 20 lines:\n%s", text)
	}
	var labels []string
	card := scorecard.Of(r.Summary)
	for _, row := range card.Rows {
		labels = append(labels, row.Label)
	}
	for _, want := range []string{
		"unanswered", "missed SLO", "lost writes", "stale reads", "damaged files", "passes passed", "longest stall",
		"leader changes",
	} {
		if !slices.Contains(labels, want) {
			t.Errorf("the whole card lacks %q: %q", want, labels)
		}
	}
}

func TestThresholdsOnRealRecords(t *testing.T) {
	for _, tc := range []struct {
		record, threshold string
		want              check.Verdict
		warns             bool
	}{
		{"client-cut-pinned", "rejoin < 100ms", check.Valid, false},
		{"client-cut-balanced", "rejoin < 100ms", check.Valid, false},
		{"client-cut-pinned", "member outage < 2s", check.Valid, false},
		{"client-cut-pinned", "client outage < 2s", check.Invalid, false},
		{"isolate-pinned", "member outage < 2s", check.Invalid, false},
		{"slow-nodes", "throughput during > 10", check.Invalid, false},
		{"no-majority", "passed passes > 0", check.Valid, true},
		{"no-majority", "passed passes > 1", check.Invalid, false},
		{"main", "passed passes > 0", check.Valid, false},
	} {
		r := openRecordedRun(t, tc.record)
		got := r.hold(t, tc.threshold)
		r.Thresholds = []check.Result{got}
		warns := strings.Contains(r.terminal(), "only passes outside the load met "+tc.threshold)
		assert.Equal(t, tc.want, got.Verdict, "%+v: got %+v, and a warning: %t", tc, got, warns)
		assert.Equal(t, tc.warns, warns, "%+v: got %+v, and a warning: %t", tc, got, warns)
	}
}

// The cut of c2 lasts from 2 to 6 s. Only that time is left out when its node n2 is judged.
func TestNodeThatHangsAroundACutOfItsClientIsBlamed(t *testing.T) {
	for _, hang := range [][2]float64{{0.5, 4}, {4, 9}} {
		r := openRecordedRun(t, "client-cut-pinned")
		for i := range r.history.Ops {
			o := &r.history.Ops[i]
			if at := r.seconds(o.Due); o.Via == "n2" && hang[0] < at && at < hang[1] {
				o.Outcome = history.Unknown
				o.Return = o.Due + 5*time.Second
			}
		}
		slices.SortStableFunc(r.history.Ops, func(a, b history.Op) int { return cmp.Compare(a.Return, b.Return) })
		s := summary.Of(r.history, r.info, nil)
		down := s.Findings.Members
		if assert.Len(t, down, 1, "n2 hangs from %v to %v s: want its downtime", hang[0], hang[1]) {
			assert.Equal(t, "n2", down[0].Member, "n2 hangs from %v to %v s: want its downtime", hang[0], hang[1])
			assert.GreaterOrEqual(t, down[0].Length, 2000.0,
				"n2 hangs from %v to %v s: want its downtime", hang[0], hang[1])
		}
		r.Summary = s
		if text := r.terminal(); !regexp.MustCompile(`not answering +n2`).MatchString(text) {
			t.Errorf("n2 hangs from %v to %v s, but the card does not name it:\n%s", hang[0], hang[1], text)
		}
	}
}

// Only c2 asks n2. It is cut off from 2 to 10 s, and n2 is paused from 4 to 7 s.
func TestRejoinLeavesOutTheCutOfANodesOnlyClient(t *testing.T) {
	r := openRecordedRun(t, "client-cut-and-pause")
	cut := r.Injections[0]
	pause := r.Injections[1]
	want := 1e3 * (pause.Served[0].At - *cut.Healed)
	got := r.Rejoin
	if assert.NotNil(t, got, "want the %.0f ms from the client's heal to n2's first answer", want) {
		assert.Equal(t, "n2", got.Node, "want the %.0f ms from the client's heal to n2's first answer", want)
		assert.InDelta(t, want, got.Took, 10, "want the %.0f ms from the client's heal to n2's first answer", want)
	}
}

func TestCardSaysHowOldTheVerifiedTreesWere(t *testing.T) {
	r := openRecordedRun(t, "main")
	isVerify := func(row scorecard.Row) bool { return row.Label == "verify passes" }
	rows := scorecard.Of(r.Summary).Rows
	if got, want := rows[slices.IndexFunc(rows, isVerify)].Detail, "each of a new tree"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	r.Kibishii.Once = true
	if got, want := r.terminal(), "of trees generated once, before the load"; !strings.Contains(got, want) {
		t.Errorf("got a card without %q, want it:\n%s", want, got)
	}
}
