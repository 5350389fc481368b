package check

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
)

func TestFatesOfAcknowledgedWrites(t *testing.T) {
	h := historyOf(t, `c1/0 write a=1 [1,2] ok; c1/0 write a=2 [3,4] ok; c1/0 write a=3 [5,6] ok
		final n1/0 read a -> 3 [9,10] ok v2
		c1/1 write b=4 [1,2] ok; c1/1 write b=5 [3,4] ok; c1/1 write b=6 [5,6] ok; final n1/0 read b -> 6 [11,12] ok`)
	r := LostUpdate(h)
	expectResult(t, "two keys", &r, Valid, "of 2 keys are of writes that no acknowledged write followed; 1 of 4")
	expectEqual(t, "kept", r.Kept, &Kept{Writes: 4, Unseen: 1, Overwritten: 2})
	h.Ops[3].Version = 3
	expectEqual(t, "without unseen writes", strings.Contains(LostUpdate(h).Detail, ";"), false)
}

func TestKeysThatChangeDuringTheFinalReads(t *testing.T) {
	for _, tc := range []struct {
		call, first int64 // of the read at n1, which returns the old value
		want        Verdict
		detail      string
	}{
		{13, 2, Valid, "2 members agree on 1 key; 1 more"},
		{14, 2, Invalid, "1 key: k"},
		{10, 3, Invalid, "1 key: k"},
	} {
		h := historyOf(t, fmt.Sprintf(`c1/0 write k=b [1,2] unknown
			final n1/0 read k -> a [%d,15] ok @2; final n2/0 read k -> b [12,13] ok @3
			final n1/1 read j -> x [16,17] ok @1; final n2/1 read j -> x [10,11] ok @1`, tc.call))
		h.Ops[1].Store = tc.first
		h.Ops[2].Store = 4
		h.Ops[3].Store = 4
		h.Ops[4].Store = 2
		r := Converges(h, []string{"n1", "n2"})
		expectResult(t, tc, &r, tc.want, tc.detail)
	}
	r := Converges(historyOf(t, "final n1/0 read k [1,2] failed"), []string{"n1"})
	expectResult(t, "no answer", &r, Unknown, "no final read was answered")
}

// The write of b is acknowledged at the heal, at 10 ms. The next fault is injected at 40 ms.
func TestCatchUpAfterAHeal(t *testing.T) {
	for fresh, cut := range map[int]bool{settledReads - 1: true, settledReads: false} {
		text := `c1/0 write k=a [1,2] ok; c1/0 write k=b [3,10] ok; c2/0 read k -> a [9,11] ok
			c2/1 read k -> a [10,11] ok; c2/0 read k -> a [15,16] ok; c2/0 read k -> a [40,41] ok` +
			strings.Repeat("; c2/0 read k -> b [20,21] ok", fresh)
		events := append(faultBetween(0, 10*milli, 10*milli), faultBetween(1, 40*milli, 50*milli)...)
		got := CatchUps(historyOf(t, text, events...))
		expectEqual(t, fresh, got, []CaughtUp{{Heal: 10 * milli, After: 5 * milli, Reads: 2 + fresh, Cut: cut}})
	}
	empty := history.NewDegraded(0, nil, "")
	for _, effect := range []history.Event{history.NewHeld(0, "n1", history.Dead),
		history.NewDegraded(0, make([]history.Layer, 1), "")} {
		expectEqual(t, effect, len(withoutSkipped([]history.Event{effect, empty})), 2)
	}
}

// A fault lasts from 10 to 20 ms.
func TestStalenessByPhase(t *testing.T) {
	h := historyOf(t, `c1/0 write k=a [0,0] ok; c1/0 read k -> a [9,9] ok
		c1/0 read k -> a [10,11] ok; c1/0 read k -> a [20,21] ok`, faultBetween(0, 10*milli, 20*milli)...)
	expectEqual(t, "phases", Measure(h).Phases, [3]struct{ Reads, Fresh int }{{1, 1}, {1, 1}, {1, 1}})
	r := Stale(historyOf(t, "c1/0 write k=a [0,1] ok; c1/0 write k=b [2,3] ok; c1/0 read k -> a [20000,20001] ok"))
	expectEqual(t, "detail", r.Detail, "0.0 % of 1 read that followed a write were fresh; at most 1 version behind")
	reads := StaleReads(historyOf(t, `c1/0 write k=a [0,1] ok; c1/1 write k=b [1,3] ok; c1/2 write k=c [2,5] ok
		c1/0 read k -> a [9,10] ok`))
	expectEqual(t, "age", reads, &Reads{Answered: 1, Stale: 1, Oldest: 4})
}

// Operations that share an instant may have happened in either order.
func TestTouchingOperationsAreConcurrent(t *testing.T) {
	const deleted = "c1/0 write k=a [1,2] ok by n1; c1/0 write k= [3,4] ok by n2; "
	fresh := func(h *history.History) Result { return Set(h, true) }
	for _, tc := range []struct {
		check func(*history.History) Result
		text  string
		want  Verdict
	}{
		{fresh, "c1/0 write k=a [1,2] ok; c2/0 read k -> none [2,3] ok; final n1/0 read k -> a [5,6] ok", Valid},
		{LostUpdate, "c1/0 write k=a [1,2] ok; c1/0 write k=b [2,3] ok; final n1/0 read k -> a [5,6] ok", Valid},
		{NoResurrection, deleted + "c2/0 read k -> none [4,5] ok by n1; c2/0 read k -> a [7,8] ok by n1", Valid},
		{NoResurrection, deleted + "c2/0 read k -> none [5,6] ok by n1; c2/0 read k -> a [7,8] ok by n1", Invalid},
		{NoResurrection, deleted + "c2/0 read k -> none [5,6] ok by n2; c2/0 read k -> a [7,8] ok by n2", Valid},
		{NoResurrection, deleted + `c2/1 read k -> a [3,5] ok by n3
			c2/0 read k -> none [5,6] ok by n3; c2/0 read k -> a [7,8] ok by n3`, Valid},
	} {
		r := tc.check(historyOf(t, tc.text))
		expectResult(t, tc.text, &r, tc.want, "")
	}
	stale := StaleReads(historyOf(t,
		"c1/0 write k=a [1,2] ok; c1/0 write k=b [3,4] ok; c2/0 read k -> a [4,5] ok")).Stale
	expectEqual(t, "stale reads at an acknowledgement", stale, 0)
	for at, want := range map[time.Duration]bool{10: false, 11: true, 20: false} {
		p := newValueIndex(&history.History{Events: []history.Event{history.NewHeld(0, "n1", history.BitRot).When(at)}})
		expectEqual(t, fmt.Sprint("a disk fault at ", at), p.lostDisk("n1", 10, 20), want)
	}
}

func TestSequentialProcessesPassTheValidityCheck(t *testing.T) {
	h := historyOf(t, `c1/0 read k -> none [2,3] ok; c1/0 read k -> none [1,2] ok; c1/1 write k=a [1,3] unknown
		c2/1 write k=b [1,3] failed; c2/1 read k [3,4] unknown`)
	r := Linearizable(t.Context(), h, Bounds{})
	expectResult(t, "out of order", &r, Valid, "2 reads answered, 0 writes acknowledged, 1 unknown")
}

func TestSummaryNamesTheFirstUndecidedKey(t *testing.T) {
	r := new(record).summarise(t.Context(), []judgement{
		{done: true, verdict: Valid}, {done: true, reason: "first"}, {done: true, reason: "second"},
	})
	expectResult(t, "three keys", &r, Unknown, "first")
}

func TestDurableComparesVersionsAndReads(t *testing.T) {
	const writes = "c1/0 write k=a [1,2] ok @2; c1/0 write k=b [3,4] ok @3; collected n1 2; "
	for _, tc := range []struct {
		text   string
		want   Verdict
		detail string
	}{
		{"change k=a @2 by n1; change k=b @3 by n1", Valid, ""},
		{"change k=a @2 v1 by n1; change k=b @3 by n1", Invalid, "to version 0"},
		{"change k=a @2 by n1; change k=b @3 v2 by n1", Invalid, "to version 2"},
		{`change k=a @2 by n1; change k=a @2 by n2; change k=b @3 by n1; c1/0 read k -> x [5,6] failed
			final n1/0 read k -> b [7,8] ok; final n1/0 read k [9,10] failed`, Valid, ", 1 were not answered"},
		{"change k=a @2 by n1; change k=b @3 by n1; change j=x @2 by n2", Invalid, "not in n2's record"},
	} {
		r := Durable(historyOf(t, writes+tc.text))
		expectResult(t, tc.text, &r, tc.want, tc.detail)
	}
}

func TestWriteAtARevisionThatWasAlreadyRead(t *testing.T) {
	h := historyOf(t, "c1/0 read j -> x [1,2] ok @3; c1/0 write k=a [5,6] ok @3")
	expectResult(t, "a write", checkRevisionOrder(h), Invalid, "3 ms after revision 3")
}

func TestInvariantsOfASimulation(t *testing.T) {
	done := history.NewPhase("done")
	for want, events := range map[Verdict][]history.Event{
		Unknown: nil, Valid: {done}, Invalid: {history.NewViolated("one leader", 7, ""), done},
	} {
		r := Invariants(&history.History{Events: events})
		expectResult(t, events, &r, want, "")
	}
}

func TestWritesUnderALockAreCounted(t *testing.T) {
	h := locking("+a f:a -a w:a", LockTTL*time.Second)
	h.Ops[2].Paused = 1
	h.Ops = append(h.Ops, history.Op{Lock: h.Ops[0].Lock, Txn: &history.Txn{}},
		history.Op{Outcome: history.OK, Txn: &history.Txn{}})
	r := Lock(h)
	expectResult(t, "counts", &r, Valid, "2 fenced writes")
	expectEqual(t, "unfenced", r.Unfenced, &Unfenced{Writes: 1, Late: 1, Paused: 1})

	h.Ops[2].Call = time.Second
	r = Lock(h)
	expectResult(t, "a lock that is lost early", &r, Invalid, "1 s after it was called")
	h.Events = []history.Event{history.NewSalvaged("n1", 2)}
	r = Lock(h)
	expectResult(t, "the same in a rebuilt cluster", &r, Valid, "")
}

// Settling begins at 0, and may take 9 s.
func TestStallWhileSettling(t *testing.T) {
	const s = time.Second
	for sample, want := range map[time.Duration]time.Duration{2 * s: 0, 3 * s: 0, 4 * s: 4 * s} {
		h := &history.History{Events: []history.Event{
			history.NewPhase("settle"), history.NewNoise(nil).When(sample),
			history.NewUnsettled(9*s, "").When(sample + 2*s),
		}}
		expectEqual(t, sample, SettlingStall(h), want)
		h.Events[1].Kind = history.Up
		expectEqual(t, "without samples", SettlingStall(h), 0)
		h.Events = append(h.Events, history.NewNoise(nil).When(-s), history.NewNoise(nil).When(time.Minute))
		expectEqual(t, "only other events in between", SettlingStall(h), sample+2*s)
	}
}

func TestCountsAndDamageOfAPass(t *testing.T) {
	for _, tc := range []struct {
		outcome    history.Outcome
		completed  int
		violations int
	}{{history.OK, 2, 0}, {history.OK, 1, 1}, {history.Failed, 1, 0}, {history.Failed, 3, 1}} {
		var p passChecker
		x := pass("1", "generate", 1)
		x.Outcome = tc.outcome
		x.Counts = &history.PassCounts{Starting: 2, Completed: tc.completed}
		p.checkLists("", &x)
		expectEqual(t, tc, len(p.violations), tc.violations)
	}
	known := []history.Damage{{Path: "a"}}
	for _, tc := range []struct {
		node history.PassNode
		want bool
	}{{history.PassNode{Damage: known}, false}, {history.PassNode{Damage: known, More: 1}, true}, {history.PassNode{},
		true}} {
		p := passChecker{reportedDamage: map[string]bool{nodeKey("", "a"): true}}
		expectEqual(t, tc.node, p.hasNewDamage(&tc.node), tc.want)
	}
	p := passChecker{trees: map[string]tree{"a": {number: 1, files: 3}}}
	x := pass("2", "verify", 2)
	p.checkNode("", &x, &x.Nodes[0])
	expectEqual(t, "the tree of another pass", p.violations, nil)
}

func TestExitAfterAFailedHeal(t *testing.T) {
	failed := history.NewUnseen(0, history.EndHealed, "n1", errors.New("no"))
	started := history.NewReleased(0, "n1", history.Dead)
	for _, tc := range []struct {
		first, second history.Event
		want          Verdict
	}{
		{failed, started, Unknown},
		{failed, history.NewReleased(0, "n1", history.Paused), Invalid},
		{history.NewMissed(0, "n1", "no"), started, Invalid},
	} {
		r := Recovers(&history.History{Events: []history.Event{tc.first, tc.second, history.NewEnded("n1", "")}})
		expectResult(t, tc, &r, tc.want, "")
	}
}

func TestDetailAndEvidenceOfASet(t *testing.T) {
	op := func(call int64, outcome history.Outcome, read bool, elements ...int32) SetOp {
		return SetOp{Interval{call, call + 1, outcome}, read, elements}
	}
	ops := []SetOp{
		op(1, history.Failed, false, 0), op(1, history.OK, false, 0), op(1, history.Failed, false, 0),
		op(2, history.OK, true), op(5, history.OK, true, 0),
	}
	names := []string{"a", "b"}
	r, _ := SetFull(names, ops, true)
	expectEqual(t, "a concurrent read", r.Detail, "1 element known, none lost")
	ops[3].Call = 3
	r, evidence := SetFull(names, ops, true)
	expectEqual(t, "a stale read", []any{r.Verdict, evidence}, []any{Invalid, []int{1, 3}})
	r, _ = SetFull(names, ops, false)
	expectResult(t, "a stale read that is allowed", &r, Valid, "; 1 of them missing")
	r, _ = SetFull(names, append(ops, op(7, history.OK, true, 0, 1)), false)
	expectResult(t, "an unknown element", &r, Invalid, "nobody added it")

	for text, want := range map[string]bool{
		"c1/0 read k -> a [1,2] ok": false, "c1/0 write k=a [1,2] ok; final n1/0 read k -> none [3,4] ok": true,
	} {
		expectEqual(t, text, Set(historyOf(t, text), false).Missing != nil, want)
	}
}

func TestSkewedClocksMakeALostUpdateUnknown(t *testing.T) {
	r := LostUpdate(historyOf(t, `c1/0 write k=a [5,6] ok; c1/0 write k=b [7,8] ok; c2/0 read k -> a [1,2] ok
		final n1/0 read k -> a [9,10] ok`))
	expectResult(t, "an early read", &r, Unknown, "clocks")
}

func TestSessionsOfBothKindsAreCounted(t *testing.T) {
	r := Sessions(historyOf(t, "c1/0 read k -> none [1,2] ok by n1; c1/1 read k -> none [1,2] ok"), true)
	expectResult(t, "one read each", &r, Valid, "")
}

func TestPassThatTouchesARebuildMayBeLost(t *testing.T) {
	for at, violations := range map[time.Duration]int{9: 1, 10: 0, 20: 0, 21: 1} {
		p := passChecker{rebuilds: []history.Event{{At: at}}, reliableUntil: 10}
		p.checkNotLost("", &history.Pass{Call: 10, Return: 20})
		expectEqual(t, at, len(p.violations), violations)
	}
}
