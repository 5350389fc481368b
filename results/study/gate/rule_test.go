package gate

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
)

func TestTheNightAfterRedOnesSaysHowFarItHasRecovered(t *testing.T) {
	t.Parallel()
	const gone, partly = "The regression is gone: outage.", "Passes again, but is not back to normal: outage."
	nights := letters{
		'g': outagesOf(0.9, 0.95, 1, 1.2, 1.3), 'w': outagesOf(3, 3.1, 3.2, 3.3, 3.4),
		'n': outagesOf(0.9, 1, 1.15, 1.2, 1.3), 'a': together(outagesOf(3, 3.1, 3.2, 3.3, 3.4), accept),
	}
	for _, tc := range []struct{ nights, statuses, want string }{
		{"gggwwg", "000110", gone},
		{"gggwn", "00010", partly},
		{"gggwng", "000100", gone},
		{"gggwgg", "000100", ""},
		{"gggwaw", "000100", ""},
		{"gggng", "00000", ""},
	} {
		w := &nightly{TB: t}
		story{tc.nights, gating("outage"), tc.nights, nights, tc.statuses, ""}.check(w)
		headline := w.kept[len(w.kept)-1].Baseline.Headline()
		if _, got, _ := strings.Cut(headline, ". "); got != tc.want {
			t.Errorf("%s: got %q, want it to end with %q", tc.nights, headline, tc.want)
		}
	}
}

func TestAWorseNightBeginsNoBaseline(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		night func(*settings)
		want  int // runs in the new row's baseline, two nights later
	}{
		"good":     {func(*settings) {}, 10},
		"worse":    {tripleTimeout, 5},
		"accepted": {together(tripleTimeout, accept), 10},
	} {
		w := &nightly{TB: t, seed: 1}
		var nights []*index.Index
		for night := range 6 {
			nights = append(nights, w.next(func(_ int, s *settings) {
				s.rates = "200, 400"
				s.repeats = 5
				if night < 3 {
					s.rates = "200"
				}
				if night == 3 {
					tc.night(s)
				}
			}))
		}
		isNewRow := func(c index.Change) bool { return strings.HasSuffix(c.Configuration, "leader rate=400") }
		changes := nights[5].Baseline.Changes
		if got := changes[slices.IndexFunc(changes, isNewRow)].Runs[0]; got != tc.want {
			t.Errorf("%s: got %d runs in the baseline, want %d", name, got, tc.want)
		}
		says := describe(nights[3])
		if got, want := strings.Contains(says, "Not compared, and a night that is worse"), name == "worse"; got != want {
			t.Errorf("%s: got the note: %t, want %t, in\n%s", name, got, want, says)
		}
		if got := nights[4].Worst().Exit(); got != 0 {
			t.Errorf("%s: got the status %d on the next night, want 0", name, got)
		}
	}
}

// Under a partial partition, about half of the runs leave 0.3 % unanswered, and the others 7 %.
func TestANightInTheWorseOfTwoModesPasses(t *testing.T) {
	t.Parallel()
	shares := func(percent ...float64) func(*settings) {
		return func(s *settings) {
			rest := percent
			s.change = func(v *numbers) {
				v.errorPercent = rest[0] + float64(s.seed)/1000
				rest = rest[1:]
			}
		}
	}
	nights := letters{
		'g': shares(0.3, 0.3, 0.3, 7, 7.1), 'l': shares(0.3, 0.3, 0.3, 0.3, 0.3),
		'm': shares(0.3, 0.3, 6.9, 7, 7.1),
		'h': shares(6.8, 6.9, 7, 7.1, 7.2), 'w': shares(14, 14, 15, 15, 15),
	}
	for _, st := range []story{
		{name: "both modes are usual", nights: "gggh", want: "0000"},
		{name: "the worse mode doubles", nights: "gggw", want: "0001"},
		{name: "the worse mode is rare", nights: "gllh", want: "0001"},
		{name: "the median lies between them", nights: "ggmmh", want: "00000"},
		{name: "a run in the better mode ends a streak", nights: "ggggghmhg", want: "000000000"},
		{name: "only the worse mode is left", nights: "gggggggggg" + "hhhg", want: "0000000000" + "0440"},
		{name: "also after few good nights", nights: "ggghhg", want: "000040"},
	} {
		st.letters = nights
		st.check(&nightly{TB: t})
	}
}

func TestOneRunOfTheMedianLatencyIsLargeAtTwice(t *testing.T) {
	t.Parallel()
	oneRun := func(s *settings) {
		s.repeats = 1
		s.noise = 0.001
	}
	nights := letters{'g': medianOf(100), 'n': medianOf(190), 'w': medianOf(220)}
	story{"less", oneRun, "ggn", nights, "000", ""}.check(&nightly{TB: t})
	story{"more", oneRun, "ggw", nights, "004", "Undecided: p50"}.check(&nightly{TB: t})
}

// No night of these is significant or large by itself.
func TestASmallRegressionDoesNotCreepIn(t *testing.T) {
	t.Parallel()
	nights := letters{'g': outagesOf(1, 1.1, 1.3, 1.5, 2.4), 'w': outagesOf(1.4, 1.6, 1.85, 2.1, 3.4)}
	w := &nightly{TB: t}
	story{"it stays", gating("outage"), "gggggggggg" + "wwwwwwg", nights, "0000000000" + "0011110", ""}.check(w)
}

// With --keep 1, the history has only the last night and those that it needs.
func TestTheNeededNightsAreEnough(t *testing.T) {
	t.Parallel()
	for seed := range uint64(testenv.Sized(20, 1)) {
		all := &nightly{TB: t, seed: seed}
		few := &nightly{TB: t, seed: seed}
		for i, n := range generate(rand.New(rand.NewPCG(seed, 0)), testenv.Sized(nights, 25)) {
			adjust := func(_ int, s *settings) {
				s.targetOnly = true
				s.repeats = 5
				s.draw = drawElection
				s.timeout = n.timeout
				s.request.Accept = n.accept
				s.request.Measures = []string{measure.Outage}
			}
			if n.missing {
				continue
			}
			want := all.next(adjust)
			got := few.next(adjust)
			if got.Worst() != want.Worst() {
				t.Fatalf("seed %d, night %d: got %s, want %s", seed, i+1, got.Reason, want.Reason)
			}
			few.kept = slices.DeleteFunc(few.kept, func(n *night) bool {
				return n.Index != got && !slices.Contains(got.Baseline.Needed, n.path)
			})
		}
	}
}
