package overhead

import (
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
)

// emulated offers the load in a run of reckon.
func emulated(b *testing.B, l load) result { return emulatedBy(b, binary(b), l) }

// emulatedBy is emulated with the given build of reckon.
func emulatedBy(b *testing.B, program string, l load) result {
	dir := filepath.Join(b.TempDir(), "run")
	defer os.RemoveAll(dir)
	writes := "1"
	if l.Reads {
		writes = "0"
	}
	args := []string{
		l.system, "simple", "uniform", "none", "--result-location", dir,
		"--number-nodes", strconv.Itoa(l.nodes), "--links", l.links, "--link-latency", l.delay.String(),
		"--duration", l.duration().String(), "--write-ratio", writes, "--payload-size", strconv.Itoa(l.size),
		"--warmup", l.Warmup.String(),
		"--rate", strconv.FormatFloat(l.Rate, 'f', -1, 64),
	}
	meter := startMeter()
	out, err := exec.Command(program, args...).CombinedOutput() // also a run that kept no time is measured
	meter.end()
	o, readErr := recorded(dir, l)
	if readErr != nil {
		b.Fatalf("reckon %s: %v, %v\n%s", strings.Join(args, " "), err, readErr, out)
	}
	return newResult(o, meter, l)
}

// recorded reads what became of the load from the record of a run, not from its summary.
func recorded(dir string, l load) (o offered, err error) {
	run, err := results.Open(dir)
	if err != nil {
		return o, err
	}
	events, err := run.Events()
	if err != nil {
		return o, err
	}
	var epoch time.Time
	var start time.Duration
	for _, e := range events {
		if t, ok := e.Epoch(); ok {
			epoch = t
		}
		if e.Begins("load") {
			start = e.At + l.Warmup
			o.Start = epoch.Add(start)
		}
		switch e.Kind {
		case history.Links:
			o.packets = e.Data["packets"]
			o.late = lateness{p50: e.Data["late_p50_us"], p99: e.Data["late_p99_us"]}
		case history.Driver:
			o.lag = e.Data["lag_p99_us"] / 1000
		}
	}
	_, err = run.EachOp(func(op *history.Op) error {
		if op.Stage != history.Load {
			return nil
		}
		if op.Due < start {
			o.warming++
			return nil
		}
		o.Offered++
		if op.Outcome == history.OK {
			o.Latencies = append(o.Latencies, op.Return-op.Due)
		}
		return nil
	})
	return o, err
}
