package repository_test

import (
	"bytes"
	"encoding/csv"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/lib/stats"
)

// A study is the rows of a matrix.csv, each by the names of the columns.
type study []map[string]string

func readStudy(t *testing.T, path string) (s study) {
	t.Helper()
	text, err := os.ReadFile(path)
	require.NoError(t, err)
	records, err := csv.NewReader(bytes.NewReader(text)).ReadAll()
	require.NoError(t, err, "%s: want a header and runs", path)
	require.GreaterOrEqual(t, len(records), 2, "%s: want a header and runs", path)
	for _, record := range records[1:] {
		row := map[string]string{}
		for i, name := range records[0] {
			row[name] = record[i]
		}
		s = append(s, row)
	}
	return s
}

// where returns the rows that have one of the values in the column.
func (s study) where(column string, values ...string) study {
	return slices.DeleteFunc(slices.Clone(s), func(row map[string]string) bool {
		return !slices.Contains(values, row[column])
	})
}

func (s study) numbers(t *testing.T, column string) (all []float64) {
	t.Helper()
	for _, row := range s {
		v, err := strconv.ParseFloat(row[column], 64)
		require.NoError(t, err, "%s of %s", column, row["name"])
		all = append(all, v)
	}
	return all
}

func (s study) medianSeconds(t *testing.T, column string) float64 {
	t.Helper()
	return stats.Median(s.numbers(t, column)) / 1000
}

func (s study) sum(t *testing.T, columns ...string) (total int) {
	t.Helper()
	for _, column := range columns {
		for _, v := range s.numbers(t, column) {
			total += int(v)
		}
	}
	return total
}

// numbersOf returns the numbers of a text in order, without their thousands separators.
func numbersOf(text string) []string {
	return regexp.MustCompile(`\b\d+(\.\d+)?\b`).FindAllString(strings.ReplaceAll(text, ",", ""), -1)
}

// share matches a count and its total, as in "0 of 54".
var share = regexp.MustCompile(`\b(\d[\d,]*)\s+of\s+(\d[\d,]*\b)`)

// sharesOf returns the counts with their totals, as in "0/54".
func sharesOf(text string) (all []string) {
	for _, m := range share.FindAllStringSubmatch(text, -1) {
		all = append(all, strings.ReplaceAll(m[1]+"/"+m[2], ",", ""))
	}
	return all
}

// quotes reports whether one paragraph or bullet of the page has all the numbers, in any order and with any words.
// A count must stand before its total.
func quotes(page, numbers string) bool {
	return slices.ContainsFunc(regexp.MustCompile(`\n\n|\n- `).Split(page, -1), func(paragraph string) bool {
		shares := sharesOf(paragraph)
		if slices.ContainsFunc(sharesOf(numbers), func(s string) bool { return !slices.Contains(shares, s) }) {
			return false
		}
		left := numbersOf(paragraph)
		for _, n := range numbersOf(numbers) {
			i := slices.Index(left, n)
			if i < 0 {
				return false
			}
			left = slices.Delete(left, i, i+1)
		}
		return true
	})
}

func TestQuotesIgnoresWordsButNotNumbers(t *testing.T) {
	for page, want := range map[string]bool{
		"2,091 passes took 1.6 s, and 1.6 s.":     true,
		"In 1.6 or 1.6 s,\nwe made 2091.":         true,
		"2,091 passes took 1.6 s, and 1.7 s.":     false,
		"2,091 passes took 1.6 s, and 11.6 s.":    false,
		"- 2,091 passes\n- took 1.6 s, and 1.6 s": false,
	} {
		if got := quotes(page, "2091 1.6 1.6"); got != want {
			t.Errorf("%q: got %t, want %t", page, got, want)
		}
	}
}

func TestQuotesKeepsACountBeforeItsTotal(t *testing.T) {
	for page, want := range map[string]bool{"in 0 of\n54 runs": true, "in 54 of 0 runs": false} {
		if got := quotes(page, "0 of 54 partitions"); got != want {
			t.Errorf("%q: got %t, want %t", page, got, want)
		}
	}
}

func TestReadmeQuotesTheMainStudy(t *testing.T) {
	all := readStudy(t, "docs/studies/main-faults.csv")
	etcd := all.where("system", "etcd")
	kills := etcd.where("fault", "leader")
	partitions := []string{"partial-partition", "intermittent-partial", "intermittent-full"}
	cuts := etcd.where("fault", partitions...)
	var missed, rejoins []float64 // the medians of the rows
	for _, topology := range []string{"star", "wan"} {
		for _, fault := range partitions {
			row := cuts.where("topology", topology).where("fault", fault)
			missed = append(missed, stats.Median(row.numbers(t, "missed_slo_%")))
			rejoins = append(rejoins, row.medianSeconds(t, "rejoin_ms"))
		}
	}
	const outage, stall = "longest_outage_ms", "longest_stall_ms"
	longest := func(s study, column string) float64 { return slices.Max(s.numbers(t, column)) / 1000 }

	assertQuotes(t, "README.md",
		fmt.Sprintf("a median outage of %.1f s, and the longest took %.1f s",
			kills.medianSeconds(t, outage), longest(kills, outage)),
		fmt.Sprintf("%.0f to %.0f %% missed the SLO", slices.Min(missed), slices.Max(missed)),
		fmt.Sprintf("median rejoins within %.0f s, and the longest %.0f s", slices.Max(rejoins), longest(cuts, "rejoin_ms")),
		fmt.Sprintf("all %d runs were valid", len(all)))
	require.Len(t, all.where("verdict", "valid"), len(all), "README.md says that all runs were valid")

	assertQuotes(t, "docs/studies/scenarios.md",
		fmt.Sprintf("median outages of %.1f s and %.1f s, and the longest of %d took %.1f s",
			kills.where("topology", "star").medianSeconds(t, outage),
			kills.where("topology", "wan").medianSeconds(t, outage), len(kills), longest(kills, outage)),
		fmt.Sprintf("an outage in %d of %d partitions, and %.0f to %.0f %% missed the SLO",
			len(cuts)-len(cuts.where("downtime_ms", "0")), len(cuts), slices.Min(missed), slices.Max(missed)),
		fmt.Sprintf("median rejoins of %.1f to %.1f s, and the longest %.1f s and %.1f s",
			slices.Min(rejoins), slices.Max(rejoins),
			longest(cuts.where("fault", "partial-partition"), "rejoin_ms"), longest(cuts, "rejoin_ms")),
		fmt.Sprintf("%d of %d passes passed, with median stalls of %.1f s and %.1f s", all.sum(t, "passed_passes"),
			all.sum(t, "passed_passes", "failed_passes", "incomplete_passes", "damaged_passes"),
			kills.medianSeconds(t, stall), etcd.where("fault", "none").medianSeconds(t, stall)))
}

// assertQuotes fails the test unless the page at path quotes the numbers of each statement.
func assertQuotes(t *testing.T, path string, statements ...string) {
	t.Helper()
	page, err := os.ReadFile(path)
	require.NoError(t, err)
	for _, want := range statements {
		if !quotes(string(page), want) {
			t.Errorf("no paragraph or bullet of %s has the numbers of %q", path, want)
		}
	}
}
