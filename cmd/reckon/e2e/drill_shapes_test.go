package e2e_test

import (
	"bytes"
	"compress/gzip"
	"flag"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/apprecord"
	"github.com/reckon-bench/reckon/reckon/apprecord/rules"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/series"
	"github.com/reckon-bench/reckon/workloads/app/drillcases"
)

var recordsDir = flag.String("drill-records", "", "directory for the records of TestNightlyDrillJudgesEachShape")

func TestNightlyDrillJudgesEachShape(t *testing.T) {
	needAllDrills(t)
	for _, c := range drillcases.All {
		t.Run(c.Name(), func(t *testing.T) {
			t.Parallel()
			needService(t)
			status := 0
			if c.Failure != "" {
				status = 1
			}
			app := "drilled --ttl 5 --host {host} --shape " + c.Program
			if args, ok := strings.CutPrefix(c.Program, "svc "); ok {
				app = needServices(t) + args
			}
			run := onlyRun(t, wantDrill(t, []string{
				"--app", app, "--number-clients", strconv.Itoa(c.Instances),
				"--app-setup", "sh -c 'etcdctl put /app/cfg/a 1 && etcdctl put /app/routes/a 1'", "--only", c.Scenario,
			}, status))
			s, err := series.Summary(run)
			require.NoError(t, err, "the rules were not judged")
			require.NotNil(t, s.App, "the rules were not judged")
			require.NotNil(t, s.App.Observed, "the rules were not judged")
			matches := func(r results.AppRule) bool {
				return regexp.MustCompile(c.Failure + c.Warning).MatchString(r.Detail + "\n" + r.Remedy)
			}
			if rules := s.App.Observed.Rules; !slices.ContainsFunc(rules, matches) {
				t.Errorf("no rule matches %s: %+v", c.Failure+c.Warning, rules)
			}
			if *recordsDir == "" {
				return
			}
			if err := os.WriteFile(filepath.Join(*recordsDir, c.Name()+".jsonl.gz"), appRecord(t, run), 0o666); err != nil {
				t.Error(err)
			}
		})
	}
}

// onlyRun returns the run of a drill with one scenario.
func onlyRun(t *testing.T, drill string) string {
	t.Helper()
	runs, _ := filepath.Glob(filepath.Join(drill, "cells", "*"))
	if len(runs) != 1 {
		t.Fatalf("the drill has the runs %q", runs)
	}
	return runs[0]
}

func appRecord(t *testing.T, run string) []byte {
	t.Helper()
	record, err := os.ReadFile(filepath.Join(run, apprecord.RecordFile))
	require.NoError(t, err)
	return record
}

// wantReplayAgrees expects the application's record to give the events that the run derived live, and to have no value.
func wantReplayAgrees(t *testing.T, run string) {
	t.Helper()
	dir, err := results.Open(run)
	require.NoError(t, err)
	live, err := dir.Events()
	require.NoError(t, err)
	live = slices.DeleteFunc(live, func(e history.Event) bool { return !rules.IsDerived(e) })
	record := appRecord(t, run)
	_, replayed, err := rules.Replay(bytes.NewReader(record))
	require.NoError(t, err, "replayed")
	require.Equal(t, live, replayed, "replayed")
	unpacked, _ := gzip.NewReader(bytes.NewReader(record)) // Replay has read it
	text, _ := io.ReadAll(unpacked)
	assert.False(t, bytes.Contains(text, []byte("s3cret")),
		"want the names of the keys in the record, and not their values")
	assert.True(t, bytes.Contains(text, []byte("svc/")),
		"want the names of the keys in the record, and not their values")
}
