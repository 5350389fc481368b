package export

import (
	"encoding/csv"
	"encoding/json"
	"io"
	"strconv"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/human"
)

// header has the names of the columns of csv; parquet has the same.
var header = []string{
	"stage", "client", "process", "kind", "key", "value", "due", "due_s", "call_s", "return_s", "latency_ms",
	"outcome", "error", "revision", "version", "member", "untold", "via",
	"delete", "verb", "lease", "serializable", "txn",
}

// writeCSV writes a row for each operation.
func writeCSV(w io.Writer, r Run) error {
	c := csv.NewWriter(w)
	if err := c.Write(header); err != nil {
		return err
	}
	err := r.each(func(o *history.Op) error {
		row := r.csvFields(o)
		if r.SafeCells {
			row = human.Cells(row)
		}
		return c.Write(row)
	})
	if err != nil {
		return err
	}
	c.Flush()
	return c.Error()
}

// csvFields returns the operation's fields in the order of header.
func (r Run) csvFields(o *history.Op) []string {
	decimals := func(x float64, n int) string { return strconv.FormatFloat(x, 'f', n, 64) }
	return []string{
		o.Stage.String(), o.Client, strconv.Itoa(o.Process), o.Kind.String(), o.Key, o.Value,
		r.Epoch.Add(o.Due).UTC().Format(time.RFC3339Nano),
		decimals(r.since(o.Due), 9), decimals(r.since(o.Call), 9), decimals(r.since(o.Return), 9),
		decimals(o.Latency().Seconds()*1e3, 6),
		o.Outcome.String(), o.Error, reportedNumber(o.Revision), reportedNumber(o.Version), o.Member,
		strconv.FormatBool(o.Unobserved), o.Via,
		strconv.FormatBool(o.Delete), verbOf(o), reportedNumber(o.Lease), strconv.FormatBool(o.Serializable), txnOf(o),
	}
}

// reportedNumber returns the number; "" where the store did not report one.
func reportedNumber(n int64) string {
	if n == 0 {
		return ""
	}
	return strconv.FormatInt(n, 10)
}

// verbOf returns what the operation does with a lease; "" for one on keys.
func verbOf(o *history.Op) string {
	if o.Verb == history.Data {
		return ""
	}
	return o.Verb.String()
}

// txnOf returns the transaction, with its answers, as ops.jsonl has it; "" where the operation is none.
func txnOf(o *history.Op) string {
	if o.Txn == nil {
		return ""
	}
	text, _ := json.Marshal(o.Txn) // it has nothing that cannot be written
	return string(text)
}
