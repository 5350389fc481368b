package main

import (
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// TestTrials: each store and setting has a row, each fault a column; runs that are inconclusive do not count,
// and losses that nobody could see are no zeros.
func TestTrials(t *testing.T) {
	text := "name state run_verdict program program-root program-set fault fault-target unavailability_ms ttr_censored " +
		"in_fault_gap_ms in_fault_lasted at_heal_gap_ms at_heal_lasted lost_writes stale_reads recovers" + `
a finished valid - - - leader - 1500 false 1500 false 0 false 0 0 valid
b finished valid - - - leader - 2500 true 2500 false 700 true 0 0 valid
c finished invalid nats - - power-cut all 9000 true 7000 true 2000 true 200 3 valid
c finished invalid nats - - power-cut all 8000 false 7000 true 1000 false 100 0 valid
d finished invalid redis - appendfsync=everysec power-cut all 9000 true 7000 true 2000 true - - invalid
d finished valid postgresql debian13 ttl=20,programs=/bin,synchronous=true leader - 9000 false 9000 false 0 false 0 0 valid
d finished valid postgresql debian12 ttl=20 leader - 9000 false 9000 false 0 false 7 0 valid
e finished harness redis - - leader - - - - - - - - - -
f waiting - redis - - leader - - - - - - - - - -`
	var rows [][]string
	for line := range strings.Lines(text) {
		row := strings.Fields(line)
		for i := range row {
			row[i] = strings.TrimSuffix(row[i], "-")
		}
		if len(rows) == 0 {
			row = strings.Fields(line)
		}
		rows = append(rows, row)
	}
	trials, left, err := parseTrials(rows)
	require.NoError(t, err)
	require.Len(t, trials, 7)
	require.Equal(t, 1, left)
	var outages []float64
	for _, trial := range trials[:4] {
		outages = append(outages, trial.outage)
	}
	if want := []float64{1500, 2500, math.Inf(1), 8000}; !slices.Equal(outages, want) {
		t.Errorf("got the outages %v, want %v", outages, want)
	}
	for _, c := range []struct {
		cell func([]trial) string
		want string
	}{
		{lostCell, "| etcd | 0 |  |  |  |  |  |\n| NATS |  |  |  |  |  | up to 200 in 2 of 2 runs |\n| Redis, `appendfsync=everysec` |  |  |  |  |  | ?; 1 of 1 did not come back |\n" +
			"| PostgreSQL, `synchronous=true` | 0 |  |  |  |  |  |\n| PostgreSQL 15, Patroni 3.0.2 | 7 in 1 of 1 run |  |  |  |  |  |\n"},
	} {
		if got := trialTable(trials, c.cell); !strings.HasSuffix(got, c.want) {
			t.Errorf("got\n%swant\n%s", got, c.want)
		}
	}
	_, _, err = parseTrials([][]string{{"state"}, {"finished"}})
	assert.ErrorContains(t, err, "no column", "without columns")
}

// TestRecordOfPasses: the record keeps the runs of earlier passes, and has each run once.
func TestRecordOfPasses(t *testing.T) {
	dir := t.TempDir()
	record := filepath.Join(dir, "stores.csv")
	matrix := func(rows ...string) string {
		path := filepath.Join(dir, "matrix.csv")
		text := "number," + strings.Join(recordColumns, ",") + "\n" + strings.Join(rows, "\n") + "\n"
		require.NoError(t, os.WriteFile(path, []byte(text), 0o666))
		return path
	}
	first := matrix("1,1,a,finished,harness,,,,leader,,,,,,,,,,", "2,2,b,finished,valid,,,,pause,,900,false,,,,,0,0,valid", "3,3,c,waiting,,,,,isolate,,,,,,,,,,")
	_, err := recordTrials(record, []string{first})
	require.NoError(t, err)
	next := matrix("1,1,a,finished,valid,,,,leader,,1500,false,,,,,0,0,valid", "1,4,a,finished,valid,,,,leader,,2500,false,,,,,0,0,valid")
	rows, err := recordTrials(record, []string{next})
	require.NoError(t, err)
	again, err := recordTrials(record, nil)
	assert.NoError(t, err, "it returned %q, and has %q, %v", rows, again, err)
	assert.True(t, slices.EqualFunc(rows, again, slices.Equal), "it returned %q, and has %q, %v", rows, again, err)
	trials, left, err := parseTrials(rows)
	assert.NoError(t, err, "want a of both passes, and b")
	assert.Len(t, trials, 3, "want a of both passes, and b")
	assert.Zero(t, left, "want a of both passes, and b")
}
