package numbers

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
)

// writeOf returns an acknowledged write of key k at the revision.
func writeOf(revision int64, call, returned float64) []history.Op {
	return opsOf(call, returned, history.Op{
		Kind: history.Write, Outcome: history.OK, Key: "k", Value: fmt.Sprint("v", revision),
		Revision: revision, Store: revision,
	})
}

// withChangesOfK adds a change log in which k changes at each revision from 2 to last.
func withChangesOfK(r *Reading, last int64) *Reading {
	for revision := int64(2); revision <= last; revision++ {
		r.H.Changes = append(r.H.Changes,
			history.Change{Key: "k", Value: fmt.Sprint("v", revision), Revision: revision})
	}
	return r
}

// Revision 2 is acknowledged at 2 s, revision 3 never, and revision 4 at 6 s.
func TestStaleSerializableReads(t *testing.T) {
	for _, tc := range []struct {
		call   float64
		store  int64
		oldest float64
	}{{3, 1, 1000}, {2, 1, 0}, {3, 2, 0}, {3, 0, 0}, {8, 1, 6000}, {8, 2, 2000}, {8, 4, 0}} {
		read := opsOf(tc.call, 9, history.Op{Outcome: history.OK, Serializable: true, Key: "k", Store: tc.store})
		others := slices.Concat(withEdit(func(o *history.Op) { o.Serializable = false }, read),
			withEdit(func(o *history.Op) { o.Outcome = history.Failed }, read), inStage(history.Final, read))
		r := withChangesOfK(readingOf(Info{}, slices.Concat(writeOf(2, 1, 2), writeOf(4, 5, 6), read, read, others)), 4)
		var want *results.StaleReads
		if tc.oldest > 0 {
			want = &results.StaleReads{N: 2, Of: 2, Oldest: tc.oldest}
		}
		_, got := r.Allowed()
		expect(t, fmt.Sprintf("%+v", tc), got, want)
		r.H.Events = append(r.H.Events, history.NewSalvaged("n1", 2))
		_, got = r.Allowed()
		expect(t, "after a rebuild", got, nil)
	}
}

// A client gives up on a write at 5 s. It takes effect at revision 3.
func TestWritesThatTookEffectLate(t *testing.T) {
	put := []history.Action{{Do: history.Put, Key: "k", Value: "v3"}}
	single := history.Op{Key: "k", Value: "v3"}
	for _, tc := range []struct {
		name  string
		write history.Op
		call  float64 // of revision 2
		last  int64
		want  *results.LateWrites
	}{
		{"it remains", single, 6, 3, &results.LateWrites{N: 1, Remain: 1}},
		{"it is overwritten", single, 6, 4, &results.LateWrites{N: 1}},
		{"it is concurrent", single, 5, 3, nil},
		{"a transaction", history.Op{Txn: &history.Txn{Then: put}}, 6, 4, &results.LateWrites{N: 1}},
		{"a conditional one", history.Op{Txn: &history.Txn{If: make([]history.Compare, 1), Then: put}}, 6, 4, nil},
	} {
		tc.write.Kind = history.Write
		got, _ := withChangesOfK(readingOf(Info{}, append(opsOf(1, 5, tc.write), writeOf(2, tc.call, 7)...)),
			tc.last).Allowed()
		expect(t, tc.name, got, tc.want)
	}
}

func TestOldestStaleRead(t *testing.T) {
	stale := func(member string, call, returned float64) []history.Op {
		return opsOf(call, returned, history.Op{Outcome: history.OK, Key: "k", Value: "v2", Member: member})
	}
	r := readingOf(Info{}, slices.Concat(writeOf(2, 0, 0.5), writeOf(3, 1, 2),
		stale("n1", 3, 4), stale("n2", 4, 5), stale("n3", 4, 6)), faultEvents(0, 5, 10)...)
	var got results.StaleReads
	r.PlaceStale(&got)
	expect(t, "stale reads", got, results.StaleReads{Member: "n2", Before: 1, OldestBefore: 1000})
}

// The cluster is rebuilt from revision 7 at 10 s.
func TestLostRevocations(t *testing.T) {
	revoke := func(returned float64, store int64, outcome history.Outcome) []history.Op {
		return opsOf(1, returned, history.Op{Kind: history.Write, Verb: history.Revoke, Outcome: outcome, Store: store})
	}
	r := readingOf(Info{}, slices.Concat(
		revoke(10, 8, history.OK), revoke(9, 9, history.OK), revoke(11, 8, history.OK), revoke(9, 7, history.OK),
		revoke(9, 8, history.Unknown), revoke(8, 9, history.OK),
		writeOf(9, 1, 2),
	), eventAt(10, history.NewSalvaged("n1", 7)))
	expect(t, "lost revocations", r.LostRevocations(), 3)
}

func TestMembersThatForgotKeys(t *testing.T) {
	read := func(key, value string, call float64) []history.Op {
		return opsOf(call, call+1, history.Op{Outcome: history.OK, Member: "n1", Key: key, Value: value})
	}
	had := read("k", "a", 1)
	lacks := read("k", "", 5)
	once := []results.Forgotten{{Member: "n1", Reads: 1, Keys: 1, At: [2]float64{6, 6}}}
	for _, tc := range []struct {
		name string
		ops  []history.Op
		want []results.Forgotten
	}{
		{"three reads of two keys", slices.Concat(had, read("j", "b", 1), lacks, read("k", "", 3), read("j", "", 7)),
			[]results.Forgotten{{Member: "n1", Reads: 3, Keys: 2, At: [2]float64{4, 8}}}},
		{"the first value counts", slices.Concat(read("k", "a", 8), had, read("k", "a", 9), lacks), once},
		{"concurrent reads", slices.Concat(read("k", "a", 4), lacks), nil},
		{"it never had a value", slices.Concat(read("k", "", 1), lacks), nil},
		{"another member", slices.Concat(had, withEdit(func(o *history.Op) { o.Member = "n2" }, lacks)), nil},
		{"no member", withEdit(func(o *history.Op) { o.Member = "" }, had, lacks), nil},
		{"a failed read", slices.Concat(had, withEdit(func(o *history.Op) { o.Outcome = history.Failed }, lacks)), nil},
		{"an empty value", slices.Concat(had, withEdit(func(o *history.Op) { o.Version = 1 }, lacks)), nil},
		{"a transaction", slices.Concat(had, withEdit(func(o *history.Op) { o.Txn = &history.Txn{} }, lacks)), nil},
		{"a final read", slices.Concat(had, inStage(history.Final, lacks)), nil},
		{"a deleted key", slices.Concat(had, lacks, opsOf(9, 10, history.Op{Key: "k", Delete: true})), nil},
		{"a leased key", slices.Concat(had, lacks, opsOf(9, 10, history.Op{Key: "k", Lease: 1})), nil},
	} {
		expect(t, tc.name, readingOf(Info{}, tc.ops).Forgotten(), tc.want)
	}
}

// Revisions 2 to 4 of k are acknowledged at 2, 3 and 4 s. A stream is open from 2 to 10 s.
func TestEventsThatAStreamMissed(t *testing.T) {
	type notice = history.Notice
	for _, tc := range []struct {
		name         string
		opened, last notice
		want         []float64 // when the missed writes were acknowledged
	}{
		{"from a revision", notice{Key: "k", From: 2}, notice{Kind: history.WatchCreated, Store: 4},
			[]float64{2, 3, 4}},
		{"from its creation", notice{Key: "k"}, notice{Kind: history.WatchCreated, Store: 2}, []float64{3, 4}},
		{"after a progress report", notice{Prefix: true}, notice{Kind: history.WatchProgress, Store: 3}, []float64{4}},
		{"after a compaction", notice{Key: "k"}, notice{Kind: history.WatchCanceled, Compacted: 4}, []float64{4}},
		{"another key", notice{}, notice{Kind: history.WatchCreated, Store: 1}, nil},
	} {
		r := withChangesOfK(readingOf(Info{}, slices.Concat(writeOf(2, 1, 2), writeOf(3, 2, 3), writeOf(4, 3, 4))), 4)
		tc.opened.Kind = history.WatchOpened
		tc.opened.At = instant(2)
		tc.last.At = instant(10)
		r.H.Notices = []notice{tc.opened, tc.last}
		var want []Delay
		for _, at := range tc.want {
			want = append(want, Delay{Acked: instant(at), Late: seconds(10 - at)})
		}
		expect(t, tc.name, r.Delays(), want)
	}
}

func TestRevocationIsTheWriteOfItsDeletions(t *testing.T) {
	r := readingOf(Info{}, slices.Concat(
		withEdit(func(o *history.Op) { o.Lease = 7 }, writeOf(2, 1, 2)),
		opsOf(3, 4, history.Op{Kind: history.Write, Verb: history.Revoke, Outcome: history.OK, Lease: 7, Store: 3}),
		opsOf(5, 6, history.Op{Kind: history.Write, Verb: history.KeepAlive, Outcome: history.OK, Lease: 7, Store: 3}),
		opsOf(5, 6, history.Op{Kind: history.Write, Verb: history.Revoke, Outcome: history.OK, Lease: 8, Store: 4}),
	))
	r.H.Changes = []history.Change{{Key: "k", Revision: 3, Deleted: true}, {Key: "j", Revision: 4, Deleted: true}}
	expect(t, "acknowledgements", ackTimes(r.H), map[int64]time.Duration{2: instant(2), 3: instant(4)})
}

// The write is acknowledged at 4 s, just as the stream is opened. The fault lasts from 5 to 10 s.
func TestDelayBelongsToTheFaultThatItOverlaps(t *testing.T) {
	r := withChangesOfK(readingOf(Info{}, writeOf(2, 3, 4), faultEvents(0, 5, 10)...), 2)
	r.H.Notices = []history.Notice{
		{Kind: history.WatchOpened, Member: "n1", At: instant(4)},
		{Kind: history.WatchEvents, Member: "n1", At: instant(6), Changes: r.H.Changes},
	}
	expect(t, "delays during the fault", watchDelays(r.record, r.faultWindow).Late.During.Max, 2000)
	r.H.Events = append(r.H.Events, history.NewSalvaged("n1", 2))
	expect(t, "after a rebuild", r.Delays(), nil)
}
