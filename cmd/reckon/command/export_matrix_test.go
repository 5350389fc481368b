package command

import (
	"bytes"
	"encoding/csv"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// exportedStudy has a warm-up, a failover, and an outage that holds up operations when the load ends.
const exportedStudy = `system: etcd
topology: simple
workload: uniform
fault: [none, leader]
reports: on-demand
flags: {duration: 6s, warmup: 1s, rate: 100}
include:
  - {fault: timeline, flags: {faults: "pause target=n1,n2 at=4s for=2s"}}
`

// runIn runs reckon in the directory, and returns its exit status and its standard error.
func runIn(t *testing.T, dir string, args ...string) (status int, stderr string) {
	t.Helper()
	var b strings.Builder
	cmd := exec.Command("reckon", args...)
	cmd.Dir = dir
	cmd.Stderr = &b
	if err := cmd.Run(); cmd.ProcessState == nil {
		t.Fatal(err)
	}
	return cmd.ProcessState.ExitCode(), b.String()
}

// readNamedRows returns the rows of a CSV file, each by the names of the columns.
func readNamedRows(t *testing.T, path string) (rows []map[string]string) {
	t.Helper()
	data, err := os.ReadFile(path)
	require.NoError(t, err)
	lines, err := csv.NewReader(bytes.NewReader(data)).ReadAll()
	require.NoError(t, err)
	for _, line := range lines[1:] {
		row := map[string]string{}
		for i, name := range lines[0] {
			row[name] = line[i]
		}
		rows = append(rows, row)
	}
	return rows
}

// recountExported computes some columns of matrix.csv from a cell's exported operations, as docs/reference/files.md describes.
func recountExported(ops []map[string]string) map[string]float64 {
	numbers := map[string]float64{}
	for phase, columns := range map[string][2]string{
		"": {"errors_%", "all_p99_ms"}, "during": {"errors_during_%", "during_p99_ms"},
	} {
		var measured, unanswered float64
		var latencies []float64
		for _, o := range ops {
			if o["measured"] != "true" || (phase != "" && o["phase"] != phase) {
				continue
			}
			measured++
			if o["unanswered"] == "true" {
				unanswered++
			} else if o["outcome"] == "ok" {
				ms, _ := strconv.ParseFloat(o["latency_ms"], 64) // a mistake shows in the quantile
				latencies = append(latencies, ms)
			}
		}
		if measured > 0 {
			numbers[columns[0]] = 100 * unanswered / measured
		}
		if len(latencies) > 0 {
			slices.Sort(latencies)
			numbers[columns[1]] = latencies[(99*len(latencies)+99)/100-1]
		}
	}
	return numbers
}

func TestExportOfAMatrixGivesItsNumbers(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(dir, "study.yaml"), []byte(exportedStudy), 0o666))
	expect := func(status int, message string, args ...string) {
		t.Helper()
		got, stderr := runIn(t, dir, args...)
		require.Equal(t, status, got, "reckon %q", args)
		require.Contains(t, stderr, message, "reckon %q", args)
	}
	expect(0, "", "matrix", "study.yaml", "--simulate", "--result-location", "m")
	expect(0, "", "export", "m", "--all", "-o", "ops.csv")

	ops := readNamedRows(t, filepath.Join(dir, "ops.csv"))
	cells := readNamedRows(t, filepath.Join(dir, "m/matrix.csv"))
	isHeldUp := func(o map[string]string) bool { return o["outcome"] == "ok" && o["unanswered"] == "true" }
	if !slices.ContainsFunc(ops, isHeldUp) {
		t.Error("no operation was held up when the load ended")
	}
	for _, cell := range cells {
		own := slices.DeleteFunc(slices.Clone(ops), func(o map[string]string) bool { return o["name"] != cell["name"] })
		if len(own) == 0 {
			t.Fatalf("%s has no operations", cell["name"])
		}
		for column := range strings.FieldsSeq("system topology workload fault faults rate repeat seed run_verdict") {
			got, ok := own[0][column]
			assert.True(t, ok, "%s, %s", cell["name"], column)
			assert.Equal(t, cell[column], got, "%s, %s", cell["name"], column)
		}
		for column, got := range recountExported(own) {
			if strings.HasSuffix(column, "_ms") && slices.ContainsFunc(own, isHeldUp) { // the store stayed down
				got = math.Inf(1)
			}
			want, err := strconv.ParseFloat(cell[column], 64)
			assert.NoError(t, err, "%s, %s: %s", cell["name"], column, cell[column])
			assert.False(t, got != want && math.Abs(got-want) > 0.001,
				"%s, %s: got %v, want %s", cell["name"], column, got, cell[column])
		}
	}

	expect(2, "edn holds only one run", "export", "m", "--format", "edn")
	require.NoError(t, os.RemoveAll(filepath.Join(dir, "m", cells[0]["dir"])))
	expect(0, "not finished: 1 of 3 cells", "export", "m", "-o", "rest.parquet")
	require.NoError(t, os.Remove(filepath.Join(dir, "m", cells[2]["dir"], "ops.jsonl")))
	expect(3, cells[2]["name"], "export", "m", "-o", "damaged.csv")
	if _, err := os.Stat(filepath.Join(dir, "damaged.csv")); err == nil {
		t.Error("a failed export left its file")
	}
}

func TestFlagKeepsItsDashesIfAColumnHasItsName(t *testing.T) {
	got := strings.Join(cellColumns([]string{"lease", "name", "rate"}), " ")
	if want := "name system topology workload fault --lease --name rate repeat seed run_verdict"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
