package e2e_test

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
)

// reportEvery is how often a load driver reports answers through a member that serves.
const reportEvery = 250 * time.Millisecond

// servedAsRecorded holds when members served again, by the summary of a real run, against its
// operations. It must be an answer through the member, and no earlier one since the heal may be of
// the same client: reports of several clients may overtake each other, by any time on a busy
// machine. A member that was held and has answered since is among them.
func servedAsRecorded(t *testing.T, path string, s results.Summary) {
	t.Helper()
	dir, err := results.Open(path)
	require.NoError(t, err)
	h, _, err := dir.History()
	require.NoError(t, err)
	load0, _ := h.PhaseStart("load")
	// answers calls do with the operations that were answered through the member from then on.
	answers := func(member string, from time.Duration, do func(o *history.Op)) {
		for i := range h.Ops {
			o := &h.Ops[i]
			asked := o.Stage == history.Load || o.Stage == history.Probing
			if asked && o.Via == member && o.Outcome == history.OK && o.Return >= from {
				do(o)
			}
		}
	}
	for _, k := range s.Injections {
		for _, m := range k.Served {
			at := load0 + time.Duration(m.At*1e9)
			heal := load0 + time.Duration((m.At-m.After)*1e9) - time.Millisecond
			answered := map[string][]time.Duration{}
			said := "" // by client; whose answer it was
			answers(m.Member, heal, func(o *history.Op) {
				answered[o.Client] = append(answered[o.Client], o.Return)
				if (o.Return - at).Abs() <= 2*time.Microsecond { // the summary's rounding
					said = o.Client
				}
			})
			if said == "" {
				t.Errorf("%s: %s served again at %.6f s by the summary, when no client was answered", k.Name, m.Member, m.At)
				continue
			}
			first := slices.Min(answered[said])
			for _, earlier := range answered[said] { // the first may have been reported before the heal was recorded
				if earlier >= first+reportEvery && earlier < at-2*time.Microsecond {
					t.Errorf("%s: %s served again at %.3f s by the summary, and answered %s at %.3f and %.3f s", k.Name, m.Member, m.At, said, (first - load0).Seconds(), (earlier - load0).Seconds())
					break
				}
			}
		}
	}
	for _, e := range h.Events {
		i, ok := e.InjectionNumber()
		answered := false
		answers(e.Subject, e.At+time.Second, func(*history.Op) { answered = true })
		if !ok || !answered || e.Kind != history.Released || i >= len(s.Injections) {
			continue
		}
		if !slices.ContainsFunc(s.Injections[i].Served, func(m results.ServedAgain) bool { return m.Member == e.Subject }) {
			t.Errorf("%s: %s was released and answered again, and is not said to have", s.Injections[i].Name, e.Subject)
		}
	}
}
