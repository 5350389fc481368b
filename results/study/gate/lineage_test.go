package gate

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/results/study/archive"
	"github.com/reckon-bench/reckon/results/study/matrix"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
)

// versions runs each letter as a version of etcd. Those after m have three times the outage.
func versions(names string) func(*settings) {
	return func(s *settings) {
		s.systems = "etcd@" + strings.Join(strings.Split(names, ""), ", etcd@")
		inRuns(func(r *archive.Record) {
			if r.Plan.Args.System > "etcd@m" {
				setOutage(r, 3*r.Summary.Unavailability.LongestGap)
			}
		})(s)
	}
}

func TestAReplacedVersionContinuesItsHistory(t *testing.T) {
	t.Parallel()
	otherFile := func(s *settings) { s.file = "other.yaml" }
	noGate := func(s *settings) { s.request.Gate = false }
	notPaired := func(s *settings) { // as older releases stored the night
		s.storedBaseline = func(b *index.Baseline) { *b = index.Baseline{Gate: true, Needed: []string{}, WithoutHistory: 1} }
	}
	nights := letters{
		'a': versions("a"), 'b': versions("b"), 'x': versions("x"), 'y': versions("y"),
		'X': together(versions("x"), accept), 'o': together(versions("x"), otherFile),
		'O': together(versions("x"), notPaired),
		'1': versions("ax"), '2': versions("by"), '3': versions("yb"), '4': versions("xb"), '5': versions("bc"),
		'A': together(versions("bc"), accept), 'n': together(versions("bc"), noGate),
		'e': func(s *settings) { versions("x")(s); s.systems = "etcd-no-pre-vote@x" },
	}
	for _, st := range []story{
		{name: "a worse version", nights: "aaaxx", want: "00011", says: "since the night c4"},
		{name: "the built-in one is replaced", nights: "gggx", want: "0001"},
		{name: "a good one, and then a worse one", nights: "aaabx", want: "00001", says: "since the night c5"},
		{name: "a rollback", nights: "aaaxax", want: "000101"},
		{name: "the next version is no better", nights: "aaaxy", want: "00011", says: "since the night c4"},
		{name: "accepted", nights: "aaaxXxy", want: "0001000"},
		{name: "two at once", nights: "1112", want: "0000"},
		{name: "in the order of the file", nights: "1113", want: "0001"},
		{name: "one stays, and moves", nights: "1114", want: "0000"},
		{name: "side by side", nights: "aaa11", want: "00000", says: "No history for 1"},
		{name: "and then alone", nights: "aaa1xx", want: "000000"},
		{name: "another file", nights: "aaaoa", want: "00000"},
		{name: "another system", nights: "aaae", want: "0000"},
		{name: "an older release began a new baseline", nights: "aaaOxx", want: "000000"},
		{name: "two for one", nights: "aaa55A5", want: "0004400", says: "which earlier version to compare with etcd@b"},
		{name: "one for two", nights: "111bb", want: "00044"},
		{name: "that is undone", nights: "aaa5aa", want: "000400"},
		{name: "it outlasts the old nights", nights: "a" + strings.Repeat("5", 33), want: "0" + strings.Repeat("4", 33)},
		{name: "without a gate", nights: "aaan5", want: "00004"},
	} {
		st.letters = nights
		st.check(&nightly{TB: t, seed: 1})
	}
}

func TestAnUnpairedNightCanBeAcceptedAfterLaterOnes(t *testing.T) {
	w := &nightly{TB: t, seed: 1}
	nights := letters{'a': versions("a"), '5': versions("bc")}
	story{name: "before", nights: "aa55", letters: nights, want: "0044"}.check(w)
	n := w.kept[2]
	if !strings.HasSuffix(n.Baseline.AcceptCommand, "--accept") {
		t.Errorf("got the command %q, want one that accepts the night", n.Baseline.AcceptCommand)
	}
	n.Baseline.Accept = true
	c := newComparer(n)
	c.earlier = w.kept[:2]
	w.must(c.compare(nil))
	story{name: "after", nights: "5", letters: nights, want: "0"}.check(w)
}

func TestShardsPairTheVersionsOfTheirWholeFile(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct {
		before, now string
		want        map[string]int // the number of earlier runs, by system
	}{
		{"ax", "by", map[string]int{"etcd@b": 3, "etcd@y": 3}}, {"a", "ax", map[string]int{"etcd@a": 3, "etcd@x": 0}},
	} {
		for i := range 2 {
			w := &nightly{TB: t, seed: 1}
			var x *index.Index
			for _, names := range []string{tc.before, tc.before, tc.before, tc.now} {
				x = w.next(func(n int, s *settings) {
					s.targetOnly = true
					s.repeats = 1
					versions(names)(s)
					if n == 4 {
						s.shard = matrix.Shard{Index: i + 1, Of: 2}
					}
				})
			}
			want := tc.want[x.Cells[0].Args.System]
			var got index.Change
			if len(x.Baseline.Changes) > 0 {
				got = x.Baseline.Changes[0]
			}
			assert.Len(t, x.Cells, 1,
				"%s, then shard %d of %s: want %d similar earlier runs", tc.before, i+1, tc.now, want)
			assert.Equal(t, want, got.Runs[0],
				"%s, then shard %d of %s: want %d similar earlier runs", tc.before, i+1, tc.now, want)
			assert.False(t, got.Waiting,
				"%s, then shard %d of %s: want %d similar earlier runs", tc.before, i+1, tc.now, want)
			assert.Zero(t, x.Worst().Exit(),
				"%s, then shard %d of %s: want %d similar earlier runs", tc.before, i+1, tc.now, want)
		}
	}
}

// Two jobs may share a directory and the name of their file, as in 3.5/nightly.yaml and 3.6/nightly.yaml.
func TestVersionsThatTakeTurnsStayApart(t *testing.T) {
	t.Parallel()
	w := &nightly{TB: t, seed: 1}
	var x *index.Index
	for _, name := range []string{"a", "b", "a", "b", "a"} {
		x = w.next(func(_ int, s *settings) {
			s.targetOnly = true
			s.repeats = 1
			versions(name)(s)
		})
	}
	changes := x.Baseline.Changes
	if assert.NotEmpty(t, changes, "want a comparison with the 2 earlier runs of etcd@a") {
		assert.Equal(t, 2, changes[0].Runs[0], "want a comparison with the 2 earlier runs of etcd@a")
	}
}
