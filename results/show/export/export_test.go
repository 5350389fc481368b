package export

import (
	"bytes"
	"encoding/csv"
	"encoding/json"
	"fmt"
	"io"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/parquet-go/parquet-go"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/machine/testenv/golden"
)

const second = time.Second

// small has one of everything: a preload, a read of nothing, one that keeps its answer, what
// failed, what nobody knows, a name that needs quotes.
var small = []history.Op{
	{Stage: history.Preload, Client: "c1", Process: 0, Kind: history.Write, Key: "7", Value: "a", Due: 1 * second, Call: 1 * second, Return: 1*second + 5e6, Outcome: history.OK, Revision: 2, Member: "n1", Via: "n1"},
	{Client: "c1", Process: 0, Kind: history.Read, Key: "7", Value: "a", Due: 2 * second, Call: 2*second + 1e5, Return: 2*second + 3e6, Outcome: history.OK, Revision: 2, Version: 1, Member: "n2", Via: "n2"},
	{Client: "c1", Process: 1, Kind: history.Read, Key: "8", Due: 2*second + 1e6, Call: 2*second + 1e6, Return: 2*second + 3e6, Outcome: history.OK, Member: "n2", Via: "n2"},
	{Client: "c1", Process: 4, Kind: history.Read, Key: "7", Due: 2*second + 2e6, Call: 2*second + 2e6, Return: 2*second + 3e6, Outcome: history.OK, Unobserved: true, Member: "n2", Via: "n2"},
	{Client: "c2", Process: 2, Kind: history.Read, Key: "7", Due: 3 * second, Call: 3 * second, Return: 3*second + 1e6, Outcome: history.Failed, Error: "etcdserver: no leader", Via: "n3"},
	{Client: "c1", Process: 0, Kind: history.Write, Key: "k \"1\"\\\n", Value: "é,1", Due: 2*second + 3e6, Call: 2*second + 3e6, Return: 8 * second, Outcome: history.Unknown, Error: "timed out"},
	{Stage: history.Final, Client: "n1", Process: 3, Kind: history.Read, Key: "7", Value: "a", Due: 9 * second, Call: 9 * second, Return: 9*second + 1e6, Outcome: history.OK, Revision: 2, Version: 1, Member: "n1", Via: "n1"},
}

// others are operations that are no reads or writes of registers.
var others = []history.Op{
	{Client: "c1", Kind: history.Write, Due: 4 * second, Call: 4 * second, Return: 5 * second, Outcome: history.OK, Revision: 3, Member: "n1", Via: "n1", Txn: &history.Txn{
		Then: []history.Action{{Do: history.Put, Key: "7", Value: "b"}}, Held: true, Answers: []history.Answer{{}},
	}},
	{Client: "c1", Kind: history.Write, Due: 4 * second, Call: 4 * second, Return: 5 * second, Outcome: history.OK, Verb: history.Grant, Lease: 9, TTL: 2, Member: "n1", Via: "n1"},
	{Client: "c1", Kind: history.Write, Key: "7", Value: "c", Due: 4 * second, Call: 4 * second, Return: 5 * second, Outcome: history.OK, Revision: 4, Lease: 9, Member: "n1", Via: "n1"},
	{Client: "c1", Kind: history.Read, Key: "7", Due: 4 * second, Call: 4 * second, Return: 5 * second, Outcome: history.OK, Serializable: true, Member: "n1", Via: "n1"},
}

// A Jepsen history has a deletion as a write of nil. What it cannot say is refused, whichever format
// has columns for it: to leave it out, or to call it a write of "", accuses the store.
func TestExportsDoNotAccuse(t *testing.T) {
	deleted := history.Op{Client: "c1", Kind: history.Write, Key: "7", Delete: true, Due: 4 * second, Call: 4 * second, Return: 5 * second, Outcome: history.OK, Revision: 3, Member: "n1", Via: "n1"}
	if got := string(write(t, "edn", runOf([]history.Op{deleted}))); strings.Count(got, `:value ["7" nil]`) != 2 {
		t.Errorf("a deletion is written as\n%s", got)
	}
	columns := strings.Join(header, ",")
	for _, o := range append(others, deleted) {
		if err := Write(io.Discard, "edn", runOf([]history.Op{o})); (err == nil) != o.Delete {
			t.Errorf("edn of %v: %v", &o, err)
		}
		row, err := csv.NewReader(bytes.NewReader(write(t, "csv", runOf([]history.Op{o})))).ReadAll()
		require.NoError(t, err)
		plain := o
		plain.Delete = false
		plain.Txn = nil
		plain.Verb = 0
		plain.Lease = 0
		plain.Serializable = false
		if same := write(t, "csv", runOf([]history.Op{plain})); strings.Contains(string(same), strings.Join(row[1], ",")) {
			t.Errorf("csv (%s) has %v as it has %v", columns, &o, &plain)
		}
		if bytes.Equal(write(t, "reckon-json", runOf([]history.Op{o})), write(t, "reckon-json", runOf([]history.Op{plain}))) {
			t.Errorf("reckon-json has %v as it has %v", &o, &plain)
		}
	}
}

func runOf(ops []history.Op) Run {
	return Run{
		Epoch: time.Unix(1_700_000_000, 250e6), Load: 2 * second,
		Notices: func(do func(*history.Notice) error) error {
			return do(&history.Notice{Stream: "c1/0", Kind: history.WatchOpened, Key: "k", Prefix: true, From: 2})
		},
		Each: func(do func(*history.Op) error) error {
			for i := range ops {
				if err := do(&ops[i]); err != nil {
					return err
				}
			}
			return nil
		},
	}
}

func write(t *testing.T, format string, r Run) []byte {
	t.Helper()
	var b bytes.Buffer
	require.NoError(t, Write(&b, format, r))
	return b.Bytes()
}

func TestText(t *testing.T) {
	for _, all := range []bool{false, true} {
		for _, format := range []string{"reckon-json", "csv", "edn"} {
			r := runOf(small)
			r.All = all
			got := write(t, format, r)
			path := filepath.Join("testdata", format)
			if all {
				path += "-all"
			}
			golden.Check(t, path, string(got))
		}
	}
}

func TestJSONIsWhatItsReadersKnow(t *testing.T) {
	var all []map[string]any
	require.NoError(t, json.Unmarshal(write(t, "reckon-json", runOf(small)), &all))
	want := map[string]any{
		"kind": "result", "t_submitted": 1700000002.2501, "t_result": 1700000002.253, "result": "Success", "op_kind": "read", "clientid": "c1",
		"other": map[string]any{"target": "n2", "expected_start": 1700000002.25},
	}
	d := cmp.Diff(want, all[0])
	assert.Len(t, all, 5)
	assert.Empty(t, d)
	var none []any
	err := json.Unmarshal(write(t, "reckon-json", runOf(nil)), &none)
	assert.NoError(t, err)
	assert.Empty(t, none)
}

// Parquet holds what CSV holds, whatever the number of rows.
func TestParquetHoldsTheSame(t *testing.T) {
	var ops []history.Op
	for i := range 2500 {
		o := slices.Concat(small, others)[i%(len(small)+len(others))]
		o.Key = fmt.Sprint(i)
		ops = append(ops, o)
	}
	r := runOf(ops)
	r.All = true
	b := write(t, "parquet", r)
	rows, err := parquet.Read[row](bytes.NewReader(b), int64(len(b)))
	require.NoError(t, err)
	type observations struct {
		Revision *int64 `parquet:"revision,optional"`
	}
	seen, err := parquet.Read[observations](bytes.NewReader(b), int64(len(b)))
	if assert.NoError(t, err, "%v: a revision that was not observed is no null", err) {
		assert.NotNil(t, seen[0].Revision, "%v: a revision that was not observed is no null", err)
		assert.Nil(t, seen[2].Revision, "%v: a revision that was not observed is no null", err)
	}
	lines, err := csv.NewReader(bytes.NewReader(write(t, "csv", r))).ReadAll()
	require.NoError(t, err)
	require.Len(t, rows, len(ops), "%d rows and %d lines of %d operations", len(rows), len(lines), len(ops))
	require.Len(t, lines, len(ops)+1, "%d rows and %d lines of %d operations", len(rows), len(lines), len(ops))
	for i, got := range rows {
		text := []string{
			got.Stage, got.Client, fmt.Sprint(got.Process), got.Kind, got.Key, got.Value, time.Unix(0, got.Due).UTC().Format(time.RFC3339Nano),
			fmt.Sprintf("%.9f", got.DueS), fmt.Sprintf("%.9f", got.CallS), fmt.Sprintf("%.9f", got.ReturnS), fmt.Sprintf("%.6f", got.Latency),
			got.Outcome, got.Error, reportedNumber(got.Revision), reportedNumber(got.Version), got.Member, fmt.Sprint(got.Untold), got.Via,
			fmt.Sprint(got.Delete), got.Verb, reportedNumber(got.Lease), fmt.Sprint(got.Local), got.Txn,
		}
		if d := cmp.Diff(lines[i+1], text); d != "" {
			t.Fatalf("row %d (-csv +parquet):\n%s", i, d)
		}
	}
}

// In a Jepsen history a process invokes, and then completes, before it invokes again; indices
// count; time does not go back.
func TestHistoryIsWellFormed(t *testing.T) {
	// Operations that follow each other within the same nanosecond, and last none.
	ops := []history.Op{
		{Process: 1, Key: "a", Call: 5, Return: 5, Outcome: history.OK}, {Process: 1, Key: "b", Call: 5, Return: 9, Outcome: history.OK},
		{Process: 1, Key: "c", Call: 9, Return: 9, Outcome: history.Unknown}, {Process: 2, Key: "d", Call: 5, Return: 9, Outcome: history.Failed},
	}
	lines := strings.Split(strings.TrimSpace(string(write(t, "edn", runOf(ops)))), "\n")
	if len(lines) != 2*len(ops) {
		t.Fatalf("%d lines", len(lines))
	}
	open := map[string]string{}
	for i, l := range lines {
		field := func(name string) string {
			_, rest, _ := strings.Cut(l, name+" ")
			value, _, _ := strings.Cut(rest, ",")
			return strings.TrimSuffix(value, "}")
		}
		process := field(":process")
		key := field(":value")[:4]
		if field(":index") != fmt.Sprint(i) {
			t.Errorf("line %d: %s", i, l)
		}
		invoke := field(":type") == ":invoke"
		assert.False(t, invoke && open[process] != "",
			"line %d, process %s has %q open: %s", i, process, open[process], l)
		assert.False(t, !invoke && open[process] != key,
			"line %d, process %s has %q open: %s", i, process, open[process], l)
		if field(":type") == ":invoke" {
			open[process] = key
		} else {
			open[process] = ""
		}
	}
}

func TestUnknownFormatNamesTheNearest(t *testing.T) {
	err := Write(io.Discard, "parkett", runOf(nil))
	assert.EqualError(t, err, `unknown format "parkett", did you mean "parquet"?; known: `+
		`reckon-json, csv, parquet, etcd-robustness, etcd-watches, edn, openmetrics`)
}

type brokenPipe struct{}

func (brokenPipe) Write([]byte) (int, error) { return 0, io.ErrClosedPipe }

func TestWhatCannotBeWrittenIsAnError(t *testing.T) {
	for _, name := range Formats() {
		if err := Write(brokenPipe{}, name, runOf(small)); err == nil {
			t.Errorf("%s: no error", name)
		}
	}
}

// BenchmarkMillion says how long a million operations take, and the most memory that they hold.
func BenchmarkMillion(b *testing.B) {
	for _, name := range Formats() {
		b.Run(name, func(b *testing.B) {
			r := runOf(nil)
			var most uint64
			r.Each = func(do func(*history.Op) error) error {
				for i := range 1_000_000 {
					o := small[1]
					o.Store = o.Revision // etcd-robustness needs it
					o.Key = fmt.Sprint(i % 100)
					o.Value = fmt.Sprintf("%010d", i)
					if err := do(&o); err != nil {
						return err
					}
					if i%100_000 == 0 {
						var m runtime.MemStats
						runtime.ReadMemStats(&m)
						most = max(most, m.HeapInuse)
					}
				}
				return nil
			}
			for b.Loop() {
				require.NoError(b, Write(io.Discard, name, r))
			}
			b.ReportMetric(float64(most)/1e6, "MB-held")
		})
	}
}
