package command

import (
	"iter"
	"os"
	"time"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
)

// With RECKON_TEST_MEASURE, the command of a script is a user's program. It adds the workload ledger and three
// measures. The variable has the name of the one that panics.
func init() {
	name := os.Getenv("RECKON_TEST_MEASURE")
	if name == "" {
		return
	}
	set, err := reckon.Workloads.Lookup("set")
	if err != nil {
		panic(err)
	}
	reckon.Workloads.Register(reckon.Word[reckon.Workload]{
		Name: "ledger", Aliases: []string{"books"}, Doc: "a user's workload", New: set.New, Arguments: []string{"YEAR"},
		With: func(year string) (string, func(*pflag.FlagSet) reckon.Workload, error) { return year, set.New, nil },
	})
	countLate := func(ops iter.Seq[*history.Op]) (n float64) {
		for o := range ops {
			isLate := o.Outcome != history.OK || o.Latency() > 500*time.Millisecond
			if isLate && o.Key != "" { // the brief form of an operation has no key
				n++
			}
		}
		return n
	}
	results.RegisterMeasure(results.WorkloadMeasure{Workload: "ledger", Name: "late entries", Of: countLate})
	results.RegisterMeasure(results.WorkloadMeasure{Workload: "set", Name: "unanswered errors", Of: countLate})
	results.RegisterMeasure(results.WorkloadMeasure{
		Workload: "ledger", Name: name, Unit: "ms", Of: func(iter.Seq[*history.Op]) float64 { panic("on purpose") },
	})
}
