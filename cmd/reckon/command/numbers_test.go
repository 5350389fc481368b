package command

import (
	"bytes"
	"cmp"
	"encoding/csv"
	"maps"
	"testing"

	"github.com/spf13/pflag"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/sim"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge"
	"github.com/reckon-bench/reckon/results/judge/summary"
	"github.com/reckon-bench/reckon/results/resultstest"
	"github.com/reckon-bench/reckon/results/study/matrix"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
	"github.com/reckon-bench/reckon/results/study/matrix/report"
)

// TestNumbersOfEveryFault works every number and finding of summary.json out again from the raw operations, on a
// simulated run of every fault. Real runs have the same done to them by TestFaults.
func TestNumbersOfEveryFault(t *testing.T) {
	if testing.Short() {
		t.Skip("make test-real runs it")
	}
	t.Parallel()
	for _, w := range reckon.RealFaults() {
		if w.Name == "kill-worker" || w.Name == "corrupt-data" || w.Name == cli.ScheduleFault() {
			continue // the first two need workers, which cannot be simulated; the last is faults of a file
		}
		t.Run(w.Name, func(t *testing.T) {
			nodes := "5"
			if w.Name == "chained" {
				nodes = "3"
			}
			flags := plan.Flags{"number-nodes": {nodes}, "duration": {"15s"}, "rate": {"60"}, "number-clients": {"2"}}
			topology := "simple"
			if reckon.FaultInfoOf(w.New(pflag.NewFlagSet(w.Name, pflag.ContinueOnError))).Only == reckon.RealOnly {
				t.Skip("only real clusters support it: TestFaults has it")
			}
			if w.Name == "starve" {
				t.Skip("simulated nodes have no process that could be limited")
			}
			if w.Name == "lost-flush" {
				t.Skip("no store survives it: TestEveryFaultIsInjected of the simulator wants it found")
			}
			if f, ok := w.New(pflag.NewFlagSet(w.Name, pflag.ContinueOnError)).(reckon.Trialer); ok {
				topology = cmp.Or(f.Trial().Topology, topology)
				if w.Name == "cut" || w.Name == "shape" { // which do what their flags say
					maps.Copy(flags, f.Trial().Flags)
				}
			}
			h, info, s := simulated(t, topology, w.Name, flags)
			for _, wrong := range resultstest.Recount(h, info, s) {
				t.Error(wrong)
			}
			t.Log(s.Answer)
		})
	}
}

// simulated carries out a plan in virtual time, and summarises its record.
func simulated(t *testing.T, topology, fault string, flags plan.Flags) (*history.History, summary.Info, results.Summary) {
	t.Helper()
	p, err := plan.New(plan.Args{System: "etcd", Topology: topology, Workload: "uniform", Fault: fault}, flags)
	require.NoError(t, err)
	run, err := sim.New(p)
	require.NoError(t, err)
	defer run.Close()
	require.NoError(t, run.RunPlan())
	file := results.PlanFile{Backend: results.Simulated}
	s := judge.Of(p, file, &run.History, run.Verdicts(t.Context()))
	return &run.History, summary.InfoOfPlan(p, file, nil), s
}

// matrixRow returns the fields of the run in matrix.csv, by column.
func matrixRow(t *testing.T, s results.Summary) map[string]string {
	t.Helper()
	c := &index.Cell{Cell: &matrix.Cell{Name: "1", Flags: plan.Flags{}}}
	c.Outcome = index.Judge(c, s)
	table, err := report.CSV(&index.Index{Cells: []*index.Cell{c}})
	require.NoError(t, err)
	rows, err := csv.NewReader(bytes.NewReader(table)).ReadAll()
	require.NoError(t, err, "%s", table)
	require.Len(t, rows, 2, "%s", table)
	row := map[string]string{}
	for i, name := range rows[0] {
		row[name] = rows[1][i]
	}
	return row
}
