package e2e_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/cmd/reckon/cli/clitest"
	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/show/pagetest"
)

const redNight = `system: etcd
topology: simple
workload: uniform
fault: leader
flags: {duration: 12s, fault-at: 3s, fault-for: 7s, rate: 30, link-latency: 50ms}
thresholds: ["outage < 300ms"]
`

// A real matrix misses its threshold, and its pages and exports lead to the election.
func TestRedNight(t *testing.T) {
	needHosts(t)
	dir := t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(dir, "m.yaml"), []byte(redNight), 0o666))
	cmd := exec.Command(commandLink(t), "matrix", "m.yaml", "--result-location=night", "--retry-harness=4")
	cmd.Dir = dir
	if out, err := cmd.CombinedOutput(); cmd.ProcessState.ExitCode() != 1 {
		t.Fatalf("%v, expected exit status 1:\n%s", err, out)
	}
	run := filepath.Join(dir, "night", "cells", "1-etcd-simple-uniform-leader-r1")
	s := clitest.SummaryIn(t, run)
	if len(s.Elections) == 0 {
		t.Fatalf("no election in the outages %+v", s.Findings.Outages)
	}
	t.Run("browser", func(t *testing.T) { followRedCell(t, filepath.Join(dir, "night"), s.Elections[0]) })
	t.Run("promtool", func(t *testing.T) { importIntoPrometheus(t, run, s) })
}

func followRedCell(t *testing.T, night string, e results.Election) {
	p := pagetest.Start(t).Open(t, "file://"+night+"/index.html", pagetest.Window{Width: 1200})
	expect := func(condition string) {
		t.Helper()
		if !pagetest.Get[bool](p, "{ const $ = s => document.querySelector(s); !!("+condition+") }") {
			t.Fatalf("false: %s", condition)
		}
	}
	expect(`getComputedStyle($("a.s")).backgroundColor == getComputedStyle($(".s.invalid")).backgroundColor`)
	expect(`!/harness|1 valid/i.test(document.body.innerText)`)
	p.Do(chromedp.Click(chromedp.CSS("a.s")))
	pagetest.Await(p, `!!document.querySelector("button.whole")`)
	expect(`/FAILED.*outage < 300ms/s.test($(".verdict.invalid").innerText)`)
	expect(`/detection .*, election .*, catching up /.test($(".scorecard:not(#thresholds)").innerText)`)
	expect(`$("figcaption").innerText.includes("zoom")`)

	elected := e.Leader + " became leader"
	p.Do(chromedp.Click(chromedp.CSS(fmt.Sprintf(`#logs li[data-at="%.3f"] a`, e.Elected))))
	pagetest.Await(p, `!!document.querySelector(":target")`)
	expect(fmt.Sprintf(`$(".log :target").checkVisibility() && $(":target").innerText.includes(%q)`, elected))
	p.Check()

	// Zooming to the last quarter of the run hides the fault, and keeps later lines.
	expect(`["End", "+"].map(key => $("svg[tabindex]").dispatchEvent(new KeyboardEvent("keydown", {key})))`)
	expect(`!$(".log").innerText.includes("injected leader") && $(".log > :not([hidden])")`)
	p.Do(chromedp.Click(chromedp.CSS("a[rel=up]")))
	pagetest.Await(p, `!!document.querySelector(".wall")`)
}

func importIntoPrometheus(t *testing.T, run string, s results.Summary) {
	if _, err := exec.LookPath("promtool"); err != nil {
		testenv.Skip(t, "promtool (install prometheus): ", err)
	}
	cmd := exec.Command("sh", "-ec", `reckon export "$0" -o run.om; mkdir -p data/wal
		promtool tsdb create-blocks-from openmetrics run.om data >&2; promtool tsdb dump data`, run)
	cmd.Dir, cmd.Stderr = t.TempDir(), t.Output()
	dump, err := cmd.Output()
	require.NoError(t, err)
	last := map[string]float64{}
	for _, m := range regexp.MustCompile(`(?m)^(\{.*\}) (\S+) \d+$`).FindAllStringSubmatch(string(dump), -1) {
		last[m[1]], _ = strconv.ParseFloat(m[2], 64)
	}
	const fsyncs = "etcd_disk_wal_fsync_duration_seconds"
	for pattern, want := range map[string]float64{
		`reckon_operations_total`:                      float64(s.Ops.Offered),
		`reckon_operations_total.*"ok"`:                float64(s.Ops.OK),
		`reckon_latency_seconds_bucket.*le="30(\.0)?"`: float64(s.Ops.OK),
		`reckon_latency_seconds_bucket.*le="0.05"`:     0, // less than a round trip
		`reckon_fault_active`:                          0,
		fsyncs + `_bucket.*"n2".*Inf`:                  s.Members["n2"][fsyncs+"_count"].Last,
	} {
		sum := 0.0
		found := false
		selector := regexp.MustCompile(pattern)
		for series, value := range last {
			if selector.MatchString(series) {
				sum = sum + value
				found = true
			}
		}
		assert.True(t, found, pattern)
		assert.Equal(t, want, sum, pattern)
	}
	if !regexp.MustCompile(`reckon_fault_active.*"leader".*\} 1 `).Match(dump) {
		t.Error("the fault is never active")
	}
}
