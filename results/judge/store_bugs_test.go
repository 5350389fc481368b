package judge

import (
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/summary"
	"github.com/reckon-bench/reckon/results/judge/validity"
	"github.com/reckon-bench/reckon/results/show/scorecard"
)

// bugRecords has short runs of real etcd, each named after its bug in cmd/reckon/e2e/testdata/planted. "restore" is a run
// of unchanged etcd under restore-snapshot, and "none" one with a single key.
const bugRecords = "testdata/bugs/etcd/"

// judgeInMemory returns the summary of the subject with this history.
func (s subject) judgeInMemory(t *testing.T, h *history.History) results.Summary {
	packed := h.Packed()
	return Of(s.p, s.file, packed, slices.Collect(planResults(t.Context(), s.p, packed)))
}

func rowsOf(s results.Summary) string {
	var text strings.Builder
	for _, row := range scorecard.Of(s).Rows {
		text.WriteString(row.Label + " | " + row.Value + " | " + row.Detail + "\n")
	}
	return text.String()
}

func TestBugsOfTheStoreAreReportedAsItsOwn(t *testing.T) {
	for name, want := range map[string]string{
		"acknowledges-early":         `^INVALID  Durability violated: .*key`,
		"skips-puts":                 `^INVALID  Durability violated: .*key`,
		"refuses-a-write-it-applied": `^INVALID  Durability violated: n1 stored a write of key \d+ that had failed\.`,
		"applies-a-write-twice":      `^INVALID  Durability violated: n1 stored one write of key \d+ twice\.`,
		"reads-locally":              `^INVALID  Stale read: n\d .* after .* was (acknowledged|read)\.`,
		"empty-after-restart":        `^INVALID  Stale read: n\d .* after .* was (acknowledged|read)\.`,
		"loses-data-on-failover":     `^INVALID  Durability violated: .*key`,
		"commits-with-a-minority":    `^UNKNOWN  n\d answered \d+ operations without asking a majority\.`,
		"trusts-its-lease":           `^UNKNOWN  n\d answered \d+ operations without asking a majority\.`,
		"none":                       `^VALID`,
		"restore":                    `^VALID`,
	} {
		s := subjectAt(t, bugRecords+name)
		sum := s.judgeInMemory(t, s.honest)
		if !regexp.MustCompile(want).MatchString(sum.Answer) {
			t.Errorf("%s: got %q, want %s", name, sum.Answer, want)
		}
		text := sum.Answer + "\n" + rowsOf(sum)
		for _, wrong := range []string{"inconclusive", "Lost writes unknown", "no check could follow", "…"} {
			if strings.Contains(text, wrong) {
				t.Errorf("%s: the result has %q:\n%s", name, wrong, text)
			}
		}
		if sum.Verdict == results.StatusUnknown && len(sum.Inconclusive) == 0 {
			t.Errorf("%s: the key harness is empty, so a gate would use the numbers", name)
		}
	}
}

// A defect that is not the store's decides as before, even if the store has a bug.
func TestOtherDefectsBesideABug(t *testing.T) {
	driverDied := func(h *history.History) { edit(h, history.Driver, func(int, *history.Event) bool { return false }) }
	healedLate := func(h *history.History) { at(h, history.Healed, 56*time.Second) }
	frozen := func(h *history.History) {
		for i, o := range slices.Backward(h.Ops) {
			if o.Stage == history.Load { // its process sends nothing more
				h.Ops[i].Return += 11 * time.Second
				return
			}
		}
	}
	for _, tc := range []struct {
		record, defect string
		plant          func(*history.History)
		want           results.Status
		wantFindings   bool
	}{
		{"skips-puts", "a driver died", driverDied, results.StatusInconclusive, false},
		{"skips-puts", "a late heal", healedLate, results.StatusInvalid, true},
		{"skips-puts", "a frozen machine", frozen, results.StatusInvalid, true},
		{"commits-with-a-minority", "a driver died", driverDied, results.StatusInconclusive, false},
		{"commits-with-a-minority", "a late heal", healedLate, results.StatusInconclusive, true},
	} {
		s := subjectAt(t, bugRecords+tc.record)
		h := s.history(t)
		tc.plant(h)
		adapt(h)
		sum := s.judgeInMemory(t, h)
		assert.Equal(t, tc.want, sum.Verdict, "tc.record %s, tc.defect %s", tc.record, tc.defect)
		assert.Equal(t, tc.wantFindings, len(sum.StoreFindings) > 0, "tc.record %s, tc.defect %s", tc.record, tc.defect)
	}
}

func TestSummarisingAgainKeepsTheStoresFindings(t *testing.T) {
	dir := copied(t, bugRecords+"commits-with-a-minority")
	s := subjectAt(t, dir.Path())
	want := s.judgeInMemory(t, s.honest)
	require.NoError(t, dir.WriteSummary(want))
	got, err := summary.Again(dir)
	assert.NoError(t, err)
	assert.Equal(t, results.StatusUnknown, got.Verdict)
	assert.Equal(t, want.Reason, got.Reason)
	assert.True(t, slices.Equal(got.Inconclusive, want.Inconclusive),
		"got %s, %q, %q, %v; want unknown, %q", got.Verdict, got.Reason, got.Inconclusive, err, want.Reason)
}

func TestStreamingKeepsTheStoresFindings(t *testing.T) {
	dir := copied(t, bugRecords+"commits-with-a-minority")
	s := subjectAt(t, dir.Path())
	want := s.judgeInMemory(t, s.honest)
	require.NoError(t, dir.WriteSummary(want))
	got, err := testJudge.Stream(dir)
	assert.NoError(t, err)
	assert.Equal(t, results.StatusUnknown, got.Verdict)
	assert.Equal(t, want.Reason, got.Reason)
	assert.True(t, slices.Equal(got.Inconclusive, want.Inconclusive),
		"got %s, %q, %q, %v; want unknown, %q", got.Verdict, got.Answer, got.Inconclusive, err, want.Reason)
	assert.True(t, strings.HasPrefix(got.Answer, "UNKNOWN"),
		"got %s, %q, %q, %v; want unknown, %q", got.Verdict, got.Answer, got.Inconclusive, err, want.Reason)
}

// The record has a single key, so a damaged value can equal one that is written later.
func TestADamagedValueIsNotBlamedOnTheClocks(t *testing.T) {
	s := subjectAt(t, bugRecords+"none")
	h := s.history(t)
	isLoad := func(kind history.Kind) func(history.Op) bool {
		return func(o history.Op) bool { return o.Stage == history.Load && o.Kind == kind && o.Outcome == history.OK }
	}
	read := &h.Ops[slices.IndexFunc(h.Ops, isLoad(history.Read))]
	for _, o := range h.Ops {
		if isLoad(history.Write)(o) {
			read.Value = o.Value
		}
	}
	if sum := s.judgeInMemory(t, h); sum.Verdict != results.StatusInvalid {
		t.Errorf("got %s: %s; want invalid", sum.Verdict, sum.Reason)
	}
}

// judgeFourWays returns the verdicts on a run's checks in memory, streamed, live and by certificate. The live check
// never says Valid.
func judgeFourWays(t *testing.T, dir *results.Dir) map[string]check.Verdict {
	t.Helper()
	s := subjectAt(t, dir.Path())
	worst := func(checks []check.Result) check.Verdict {
		v := check.Valid
		for _, c := range checks {
			v = v.Worst(c.Verdict)
		}
		return v
	}
	skimmed, err := newSkimmer(dir)
	require.NoError(t, err)
	live := check.Unknown
	if canJudgeLive(s.p) {
		l := check.NewLive(skimmed.Recording, time.Second) // a short window, as the records are short
		if slices.ContainsFunc(s.honest.Ops, func(o history.Op) bool { return l.Take(&o) != nil }) {
			live = check.Invalid
		}
	}
	_, streamed, err := stream(dir, partSize)
	require.NoError(t, err)
	certified, _, err := Certify(s.p, s.honest)
	require.NoError(t, err)
	return map[string]check.Verdict{
		"in memory": worst(s.judgeInMemory(t, s.honest).Checks), "streamed": worst(streamed), "live": live,
		"by certificate": certified.Verdict,
	}
}

// staleByLessThanATrip returns copies of the operations, in each of which one read misses the write that was
// acknowledged last before its call. They are those with the shortest time between the two.
func staleByLessThanATrip(h *history.History, copies int) (all [][]history.Op) {
	type candidate struct {
		read int
		age  time.Duration
	}
	var found []candidate
	for i, o := range h.Ops {
		w := slices.IndexFunc(h.Ops,
			func(w history.Op) bool { return w.Kind == history.Write && w.Revision == o.Revision })
		isLatest := o.Stage == history.Load && o.Kind == history.Read && o.Outcome == history.OK &&
			o.Store == o.Revision
		if isLatest && o.Version > 1 && w >= 0 && h.Ops[w].Return < o.Call {
			found = append(found, candidate{i, o.Call - h.Ops[w].Return})
		}
	}
	slices.SortFunc(found, func(a, b candidate) int { return int(a.age - b.age) })
	for _, c := range found[:min(copies, len(found))] {
		ops := slices.Clone(h.Ops)
		o := &ops[c.read]
		before := h.Changes[slices.IndexFunc(h.Changes,
			func(c history.Change) bool { return c.Revision == o.Revision-1 })]
		o.Value = before.Value
		o.Revision = before.Revision
		o.Version = before.Version
		o.Store = before.Revision
		all = append(all, ops)
	}
	return all
}

func withOps(t *testing.T, record string, ops []history.Op) *results.Dir {
	t.Helper()
	dir := copied(t, record)
	var lines []byte
	for i := range ops {
		lines = append(ops[i].AppendJSON(lines), '\n')
	}
	require.NoError(t, dir.WriteFile(results.OpsFile, lines))
	return dir
}

// withOldRevision returns the operations, of which one read has the right value at an old revision of the store. Only
// the check of revisions can see that.
func withOldRevision(t *testing.T, h *history.History) []history.Op {
	ops := slices.Clone(h.Ops)
	i := slices.IndexFunc(ops, func(o history.Op) bool {
		return o.Stage == history.Load && o.Kind == history.Read && o.Outcome == history.OK && o.Store > o.Revision &&
			slices.ContainsFunc(ops, func(w history.Op) bool { return w.Revision == o.Store && w.Return < o.Call })
	})
	if i < 0 {
		t.Fatal("no read can have an older revision")
	}
	ops[i].Store--
	return ops
}

func TestFourWaysOfJudgingAgree(t *testing.T) {
	expect := func(name string, dir *results.Dir, violated bool) (provedLive bool) {
		verdicts := judgeFourWays(t, dir)
		for way, got := range verdicts {
			mayBeUnknown := way == "live" || (name == "restore" && way != "in memory")
			want := check.Valid
			if violated {
				want = check.Invalid
			}
			if got != want {
				assert.Equal(t, check.Unknown, got, "name %s, way %s", name, way)
				assert.True(t, mayBeUnknown, "name %s, way %s", name, way)
			}
		}
		return verdicts["live"] == check.Invalid
	}
	for _, name := range []string{"none", "restore", "commits-with-a-minority", "trusts-its-lease"} {
		expect(name, copied(t, bugRecords+name), false)
	}
	for _, name := range []string{
		"acknowledges-early", "skips-puts", "refuses-a-write-it-applied", "applies-a-write-twice", "reads-locally",
		"empty-after-restart", "loses-data-on-failover",
	} {
		expect(name, copied(t, bugRecords+name), true)
	}
	const copies = 5
	stale := staleByLessThanATrip(subjectAt(t, bugRecords+"none").honest, copies)
	if len(stale) < copies {
		t.Fatalf("got %d stale reads, want %d", len(stale), copies)
	}
	for _, ops := range stale {
		expect("a stale read", withOps(t, bugRecords+"none", ops), true)
	}
	const manyKeys = bugRecords + "trusts-its-lease"
	if !expect("an old revision", withOps(t, manyKeys, withOldRevision(t, subjectAt(t, manyKeys).honest)), true) {
		t.Error("an old revision: the live check found nothing")
	}
}

func TestStaleReadThatOnlyRevisionsShow(t *testing.T) {
	s := subjectAt(t, bugRecords+"trusts-its-lease")
	h := s.history(t)
	h.Ops = withOldRevision(t, h)
	sum := s.judgeInMemory(t, h)
	want := regexp.MustCompile(
		`^INVALID  Stale read: n\d answered at revision \d+, \S+ \S+ after \d+ was (acknowledged|read)\.`)
	if !want.MatchString(sum.Answer) {
		t.Errorf("got %q, want %s", sum.Answer, want)
	}
	rows := rowsOf(sum)
	assert.Nil(t, sum.Reads, "want at least one stale read:\n%s", rows)
	assert.Contains(t, rows, "stale reads | at least 1", "want at least one stale read:\n%s", rows)
}

// A client program has its own clock, which may explain a stale read. reckon's load drivers have none.
func TestOnlyClientProgramsHaveClockOffsets(t *testing.T) {
	s := subjectAt(t, bugRecords+"none")
	s.p.Options.ClientCmd = "client"
	excused := 0
	for _, ops := range staleByLessThanATrip(s.honest, 5) {
		h := s.history(t)
		h.Ops = ops
		for r := range planResults(t.Context(), s.p, h) {
			if r.Verdict == check.Unknown && strings.Contains(r.Detail, "if the clock of") {
				excused++
			}
		}
	}
	if excused == 0 {
		t.Error("no stale read of a client program was excused by its clock")
	}
}

// Records of earlier releases and of client programs lack the store's revision.
func TestUndecidedRevisionsAreLeftOutUnlessRequired(t *testing.T) {
	for record, want := range map[string]bool{bugRecords + "none": false, "testdata/kinds/lease": true} {
		s := subjectAt(t, record)
		h := s.history(t)
		for i := range h.Ops {
			h.Ops[i].Store = 0
		}
		checks := slices.Collect(planResults(t.Context(), s.p, h))
		if got := slices.ContainsFunc(checks, func(r check.Result) bool { return r.Name == "revisions" }); got != want {
			t.Errorf("%s: revisions is listed: got %t, want %t", record, got, want)
		}
	}
}

// Whatever a check finds in the stories fits a headline, and names a node or a key.
func TestEveryViolationHasABrief(t *testing.T) {
	namesPlace := regexp.MustCompile(`\bn\d\b|\bkey \S+`)
	const maxWords = 18 // the headline puts up to three before it
	found := map[string]bool{}
	for _, record := range []string{"testdata/kinds/etcd", "testdata/kinds/lease", bugRecords + "none"} {
		s := subjectAt(t, record)
		for _, story := range stories {
			h := s.history(t)
			if slices.Contains(validity.Names, validity.Name(story.want)) || !story.tell(h) {
				continue
			}
			adapt(h)
			for r := range planResults(t.Context(), s.p, h) {
				if r.Verdict != check.Invalid {
					continue
				}
				found[r.Name] = true
				assert.Regexp(t, namesPlace, r.Brief, "%s: %s, %q", story.name, r.Name, r.Detail)
				assert.LessOrEqual(t, len(strings.Fields(r.Brief)), maxWords,
					"%s: %s, %q", story.name, r.Name, r.Detail)
			}
		}
	}
	if len(found) < 3 {
		t.Errorf("got violations of %v, want those of at least three checks", found)
	}
}
