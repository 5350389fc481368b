package numbers_test

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/summary"
)

// The writes of c1 fail from 10 s to 15 s. That is an outage of all writes, unless c1 was down anyway and no other
// client tried to write.
func TestOutageOfTheOnlyWriter(t *testing.T) {
	const from, to, end = 10 * time.Second, 15 * time.Second, 30 * time.Second
	send := func(client string, kind history.Kind, served bool) []history.Op {
		ops := slices.Concat(
			load(client, "", 0, from, true), load(client, "", from, to, served), load(client, "", to, end, true))
		for i := range ops {
			ops[i].Kind = kind
		}
		return ops
	}
	c2Reads := slices.Repeat(send("c2", history.Read, true), 5) // so that most operations are served
	c1Reads := slices.Repeat(send("c1", history.Read, true), 3)
	for _, c := range []struct {
		name   string
		others []history.Op
		listed bool
	}{
		{"c1 is cut off", send("c1", history.Read, false), false},
		{"c1 can read", c1Reads, true},
		{"c2 cannot write either", append(send("c1", history.Read, false), send("c2", history.Write, false)...), true},
	} {
		h := &history.History{
			Ops:    slices.Concat(send("c1", history.Write, false), c2Reads, c.others),
			Events: []history.Event{history.NewPhase("load"), history.NewPhase("drain").When(end)},
		}
		s := summary.Of(h, summary.Info{Duration: end, ElectionTimeout: time.Second, Clients: []string{"c1", "c2"}}, nil)
		listed := slices.ContainsFunc(s.Findings.Outages, func(d results.Downtime) bool {
			return d.Scope == results.OfAll && d.Kind == "writes"
		})
		if len(s.Findings.Outages) == 0 {
			t.Errorf("%s: no outage is listed", c.name)
		}
		assert.Equal(t, c.listed, listed, "%s: %+v", c.name, s.Findings.Outages)
		assert.True(t, s.Outages.Writes.Outage(),
			"%s: an outage of all writes is listed: %v, want %v; outages: %+v", c.name, listed, c.listed, s.Findings.Outages)
	}
}
