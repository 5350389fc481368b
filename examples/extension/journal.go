package main

import (
	"context"
	"iter"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
)

func init() {
	reckon.Workloads.Register(reckon.Word[reckon.Workload]{
		Name: "journal",
		Doc:  "appends an entry every 20 ms, each under a new key",
		New:  func(*pflag.FlagSet) reckon.Workload { return journal{} },
	})
	results.RegisterMeasure(results.WorkloadMeasure{
		Workload: "journal",
		Name:     "late entries",
		Doc:      "entries that were not acknowledged within 500 ms",
		Of:       countLateEntries,
	})
}

const (
	interval = 20 * time.Millisecond
	prefix   = "journal/"
)

type journal struct{}

var _ reckon.FinalReader = journal{}

func entryKey(n int) string { return prefix + strconv.Itoa(n) }

// Ops yields one client's writes. The clients take turns.
func (journal) Ops(s reckon.Setting, client int, _ *rand.Rand) iter.Seq[reckon.Op] {
	return func(yield func(reckon.Op) bool) {
		for n := client; ; n += len(s.Clients) {
			op := reckon.Op{Stage: history.Load, Due: time.Duration(n) * interval}
			op.Kind, op.Key, op.Value = history.Write, entryKey(n), "entry "+strconv.Itoa(n)
			if !yield(op) {
				return
			}
		}
	}
}

// Final reads every entry through every node, after the load.
func (journal) Final(s reckon.Setting) iter.Seq[reckon.Op] {
	return func(yield func(reckon.Op) bool) {
		for n := 0; time.Duration(n)*interval < s.Duration; n++ {
			if !yield(reckon.Op{Stage: history.Final, Kind: history.Read, Key: entryKey(n)}) {
				return
			}
		}
	}
}

// Checks verifies that every node has every acknowledged entry.
func (journal) Checks(reckon.Setting) []reckon.Check {
	return []reckon.Check{{Name: "entries kept", Run: checkEntriesKept}}
}

// checkEntriesKept judges only the journal's keys. Another workload of the run may delete its own.
func checkEntriesKept(_ context.Context, h *reckon.History) check.Result {
	isOther := func(op reckon.Op) bool { return !strings.HasPrefix(op.Key, prefix) }
	own := *h
	own.Ops = slices.DeleteFunc(slices.Clone(h.Ops), isOther)
	return check.Set(&own, false)
}

// countLateEntries also counts the entries that got no answer, so a store cannot improve by failing.
func countLateEntries(ops iter.Seq[*history.Op]) (late float64) {
	for op := range ops {
		isLate := op.Outcome != history.OK || op.Latency() > 500*time.Millisecond
		if isLate && strings.HasPrefix(op.Key, prefix) { // a run can have several workloads
			late++
		}
	}
	return late
}
