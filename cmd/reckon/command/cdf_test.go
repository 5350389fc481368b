package command

import (
	"encoding/json"
	"fmt"
	"strings"
	"time"

	"github.com/rogpeppe/go-internal/testscript"
)

// wantCDF implements "cdf CSV CURVE RUN...". It recomputes a curve of a CDF figure from the operations of the runs.
// CURVE is the leading columns of the curve's rows.
func wantCDF(ts *testscript.TestScript, neg bool, args []string) {
	if len(args) < 3 {
		ts.Fatalf("usage: cdf CSV CURVE RUN...")
	}
	var latencies []time.Duration
	for _, run := range args[2:] {
		for line := range strings.Lines(ts.ReadFile(run + "/ops.jsonl")) {
			var op struct {
				Stage, Outcome string
				Due, Return    time.Duration
			}
			ts.Check(json.Unmarshal([]byte(line), &op))
			if op.Stage == "load" && op.Outcome == "ok" {
				latencies = append(latencies, op.Return-op.Due)
			}
		}
	}
	switch err := compareCDF(ts.ReadFile(args[0]), args[1], latencies); {
	case err != nil && !neg:
		ts.Fatalf("%v", err)
	case err == nil && neg:
		ts.Fatalf("curve %s also fits these runs", args[1])
	}
}

// compareCDF checks each point of a curve against the latencies. The table rounds to three decimals.
func compareCDF(table, curve string, latencies []time.Duration) error {
	const rounding = 0.001
	percentUpTo := func(ms float64) float64 {
		n := 0
		for _, d := range latencies {
			if d.Seconds()*1000 <= ms {
				n++
			}
		}
		return 100 * float64(n) / float64(len(latencies))
	}
	last := 0.0
	for line := range strings.Lines(table) {
		point, ok := strings.CutPrefix(line, curve+",")
		if !ok {
			continue
		}
		var ms float64
		if _, err := fmt.Sscanf(point, "%g,%g", &ms, &last); err != nil {
			return err
		}
		// Several operations can have the same latency, so the curve can be anywhere on that step.
		if low, high := percentUpTo(ms-rounding), percentUpTo(ms+rounding); last < low-rounding || last > high+rounding {
			return fmt.Errorf("at %g ms the curve has %g %%, and the record %g to %g %%", ms, last, low, high)
		}
	}
	if last != 100 {
		return fmt.Errorf("the curve ends at %g %%", last)
	}
	return nil
}
