package command

import (
	"bytes"
	"cmp"
	"encoding/csv"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/parquet-go/parquet-go"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/show/export"
	"github.com/reckon-bench/reckon/results/study/matrix"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
)

// surfaceOfFiles has the keys and columns of all files that reckon writes for programs: of simulated
// runs, a comparison, a matrix and every export.
func surfaceOfFiles(t *testing.T) surface {
	s := surface{}
	dir := t.TempDir()
	reckon := func(status int, args ...string) []byte {
		t.Helper()
		cmd := exec.Command("reckon", args...)
		cmd.Dir = dir
		var stderr bytes.Buffer
		cmd.Stderr = &stderr
		out, _ := cmd.Output() // its status is below
		if got := cmd.ProcessState.ExitCode(); got != status {
			t.Fatalf("reckon %q: exit status %d, want %d\n%s", args, got, status, stderr.Bytes())
		}
		return out
	}
	runs := map[string]string{
		"wan":        "etcd wan mixed isolate --number-clients 2 --duration 10s",
		"kubernetes": "etcd simple kubernetes,watch,lock,append leader --duration 10s",
		"liar":       "memory-liar simple uniform none --duration 3s --lie-rate 30",
		"gossip":     "gossip simple uniform lossy --duration 9s",
		"watch":      "etcd simple watch leader --duration 8s",
		"follower":   "etcd simple uniform isolate-follower --duration 12s --op-timeout 500ms --seed 1",
		"a":          "etcd simple uniform leader --duration 15s --seed 1",
		"b":          "etcd-no-pre-vote simple uniform leader --duration 15s --seed 1",
	}
	for name, run := range runs {
		status := 0
		if name == "liar" {
			status = 1
		}
		reckon(status, append([]string{"simulate", "--result-location", name}, strings.Fields(run)...)...)
		for _, file := range []string{results.PlanName, results.SummaryFile, results.OpsFile, results.EventsFile, results.ChangesFile, results.WatchesFile} {
			s.addJSON(t, file, filepath.Join(dir, name, file))
		}
	}
	require.NoError(t, os.CopyFS(filepath.Join(dir, "recorded"), os.DirFS("testdata/recorded/50e335c")))
	for name, status := range map[string]int{"kibishii": 1, "leader": 0} { // what only real runs have
		reckon(status, "check", "recorded/"+name)
		for _, file := range []string{results.PassesFile, results.SummaryFile, results.EventsFile} {
			s.addJSON(t, file, filepath.Join(dir, "recorded", name, file))
		}
	}
	cells, _ := filepath.Glob(filepath.Join(dir, "recorded/shard?/cells/*")) // the pattern is well-formed
	for _, cell := range cells {
		reckon(0, "report", cell)
	}
	reckon(0, "merge", "recorded/shard1", "recorded/shard2", "--output", "matrix")
	s.addOutcome(t, filepath.Join(dir, "a", results.SummaryFile))
	s.addJSON(t, "index.json", filepath.Join(dir, "matrix", "index.json"))
	s.addColumns(t, "matrix.csv", filepath.Join(dir, "matrix", "matrix.csv"))
	reckon(0, "compare", "--output", "comparison", "a", "--", "b")
	s.addJSON(t, "comparison.json", filepath.Join(dir, "comparison", "comparison.json"))
	s.addColumns(t, "runs.csv of compare", filepath.Join(dir, "comparison", "runs.csv"))
	s.addColumns(t, "comparison.csv", filepath.Join(dir, "comparison", "comparison.csv"))
	s.addNames(t, "comparison", filepath.Join(dir, "comparison"))
	s.addNames(t, "run", filepath.Join(dir, "a"))
	s.decode(t, "runs --json", bytes.NewReader(reckon(0, "runs", ".", "--json")))
	for _, format := range export.Formats() {
		run := map[string]string{"edn": "a", "etcd-robustness": "a", "etcd-watches": "watch"}[format]
		out := reckon(0, "export", cmp.Or(run, "kubernetes"), "--all", "--format", format)
		switch format {
		case "csv":
			s.columns(t, "export csv", bytes.NewReader(out))
		case "parquet":
			f, err := parquet.OpenFile(bytes.NewReader(out), int64(len(out)))
			require.NoError(t, err)
			for _, field := range f.Schema().Fields() {
				s.add("export parquet", field.Name())
			}
		case "openmetrics":
			for _, m := range regexp.MustCompile(`(?m)^# TYPE (\S+)`).FindAllSubmatch(out, -1) {
				s.add("export openmetrics", string(m[1]))
			}
		case "edn":
			for _, m := range regexp.MustCompile(`[{ ](:[a-z-]+) [^}]`).FindAllSubmatch(out, -1) {
				s.add("export edn", string(m[1]))
			}
		default:
			s.decode(t, "export "+format, bytes.NewReader(out))
		}
	}
	return s
}

// named are the objects of the files whose keys are names that users or machines gave, not words of reckon.
var named = []string{
	"plan.json: flags", "plan.json: links", "plan.json: machine", "plan.json: versions", "summary.json: members", "summary.json: members.*",
	"summary.json: errors[].via", "index.json: cells[].flags",
}

// hostName matches a host in a key. Which hosts appear there depends on who leads.
var hostName = regexp.MustCompile(`\b[nc]\d+\b`)

func (s surface) addJSON(t *testing.T, name, path string) {
	f, err := os.Open(path)
	if os.IsNotExist(err) {
		return // not every run has every file; one that none has is missed by its lines
	}
	require.NoError(t, err)
	defer f.Close()
	s.decode(t, name, f)
}

// decode adds the keys of all values of the stream.
func (s surface) decode(t *testing.T, name string, r io.Reader) {
	t.Helper()
	for d := json.NewDecoder(r); ; {
		var v any
		err := d.Decode(&v)
		if err == io.EOF {
			return
		}
		require.NoError(t, err, name)
		if e, ok := v.(map[string]any); ok && name == results.EventsFile { // whose data depends on its kind
			e[fmt.Sprint("data.", e["kind"])] = e["data"]
			delete(e, "data")
		}
		s.addValue(name, "", v)
	}
}

func (s surface) addValue(file, path string, v any) {
	switch v := v.(type) {
	case map[string]any:
		for key, value := range v {
			if slices.Contains(named, file+": "+path) {
				key = "*"
			}
			below := strings.TrimPrefix(path+"."+hostName.ReplaceAllString(key, "*"), ".")
			s.add(file, below)
			s.addValue(file, below, value)
		}
	case []any:
		for _, value := range v {
			s.addValue(file, path+"[]", value)
		}
	}
}

// addOutcome adds what the index of a matrix has of a run with a fault, which the recorded ones lack.
func (s surface) addOutcome(t *testing.T, path string) {
	var run results.Summary
	b, err := os.ReadFile(path)
	if err == nil {
		err = json.Unmarshal(b, &run)
	}
	require.NoError(t, err)
	b, err = json.Marshal(map[string]any{"cells": []any{map[string]any{"outcome": index.Judge(&index.Cell{Cell: &matrix.Cell{}}, run)}}})
	require.NoError(t, err)
	s.decode(t, "index.json", bytes.NewReader(b))
}

func (s surface) addColumns(t *testing.T, name, path string) {
	f, err := os.Open(path)
	require.NoError(t, err)
	defer f.Close()
	s.columns(t, name, f)
}

func (s surface) columns(t *testing.T, name string, r io.Reader) {
	header, err := csv.NewReader(r).Read()
	require.NoError(t, err, name)
	for _, column := range header {
		s.add(name, column)
	}
}

// addNames adds the names of the directory's files.
func (s surface) addNames(t *testing.T, name, dir string) {
	err := filepath.WalkDir(dir, func(path string, d os.DirEntry, err error) error {
		if err == nil && !d.IsDir() {
			rest, _ := filepath.Rel(dir, path) // it is below it
			s.add("files of a "+name, rest)
		}
		return err
	})
	require.NoError(t, err)
}
