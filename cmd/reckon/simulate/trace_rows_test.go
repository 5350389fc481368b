package simulate

import (
	"testing"

	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/results"
)

// A heal between two rows would empty the queue of the rate.
func TestATraceCarriesNoMoreThanItsRate(t *testing.T) {
	h, _, s := simulated(t, "etcd simple uniform shape", 1, "leader=n1", "fault-from=n1", "fault-to=n3",
		"fault-trace=time,rate;0s,200kbit;500ms,201kbit;1s,repeat", "payload-size=20000", "write-ratio=1", "rate=20",
		"max-key=3", "duration=11s", "fault-at=2s", "fault-for=8s")
	if s.Verdict != results.StatusValid {
		t.Errorf("got %v, want a valid run: %s", s.Verdict, s.Reason)
	}
	timeline := link.ReadTraffic(h)
	var kB, samples float64
	for i, from := range timeline.From {
		if from >= 3 && from < 9 {
			kB += timeline.Rates[link.Path{From: "n1", To: "n3"}][i]
			samples++
		}
	}
	if kbit := 8 * kB / samples; !(kbit > 150 && kbit < 210) {
		t.Errorf("got %.0f kbit/s, want nearly the trace's 200", kbit)
	}
}
