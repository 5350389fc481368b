package summary

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/numbers"
)

// A write is acknowledged every second, and has that second as its revision. The second snapshot lags by one write.
func TestWritesNewerThanTheirSnapshot(t *testing.T) {
	const s = time.Second
	h := &history.History{Events: []history.Event{
		history.NewPhase("load").When(0),
		history.NewSalvaged("n1", 2).When(5*s + s/2), history.NewSalvaged("n2", 2).When(6*s + s/2),
		history.NewSalvaged("n1", 11).When(15*s + s/2),
	}}
	for i := range int64(20) {
		write := history.Op{Kind: history.Write, Outcome: history.OK, Return: time.Duration(i) * s, Revision: i}
		read := write
		read.Kind = history.Read
		h.Ops = append(h.Ops, write, read)
	}
	injection := func(at float64, prepares bool) results.Injection {
		return results.Injection{Fault: "restore-snapshot", Acted: &at, Prepares: prepares}
	}
	var l results.LostWrites
	addSnapshots(&l, &results.Summary{Injections: []results.Injection{
		injection(2.5, true), injection(5.2, false), {Fault: "leader", Acted: new(9.0)},
		injection(12.5, true), injection(15.2, false), injection(17, true), injection(19, false),
	}}, reading{numbers.NewReading(h, Info{})})
	assert.Equal(t, []float64{2.5, 12.5}, l.Saved)
	assert.Equal(t, 6, l.Newer)
}
