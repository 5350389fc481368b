package repository_test

import (
	"bytes"
	"encoding/csv"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/reckon-bench/reckon/reckon/stats"
)

// A study is the rows of a matrix.csv, each by the names of the columns.
type study []map[string]string

func readStudy(t *testing.T, path string) (s study) {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	records, err := csv.NewReader(bytes.NewReader(text)).ReadAll()
	if err != nil || len(records) < 2 {
		t.Fatalf("%s: got %d lines and the error %v, want a header and runs", path, len(records), err)
	}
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
		if err != nil {
			t.Fatalf("%s of %s: %v", column, row["name"], err)
		}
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

func TestReadmeQuotesTheMainStudy(t *testing.T) {
	all := readStudy(t, "docs/studies/main-faults.csv")
	etcd := all.where("system", "etcd")
	kills := etcd.where("fault", "leader")
	partitions := []string{"partial-partition", "intermittent-partial", "intermittent-full"}
	cuts := etcd.where("fault", partitions...)
	var missed []float64 // the medians of the rows
	for _, topology := range []string{"star", "wan"} {
		for _, fault := range partitions {
			row := cuts.where("topology", topology).where("fault", fault)
			missed = append(missed, stats.Median(row.numbers(t, "missed_slo_%")))
		}
	}
	const outage, stall = "longest_outage_ms", "longest_stall_ms"

	text, err := os.ReadFile("README.md")
	if err != nil {
		t.Fatal(err)
	}
	readme := strings.Join(strings.Fields(strings.ReplaceAll(string(text), ",", "")), " ")
	for _, want := range []string{
		fmt.Sprintf("%d of %d runs were valid", len(all.where("verdict", "valid")), len(all)),
		fmt.Sprintf("for %.1f s on the star and %.1f s on the WAN",
			kills.where("topology", "star").medianSeconds(t, outage), kills.where("topology", "wan").medianSeconds(t, outage)),
		fmt.Sprintf("longest of these %d outages took %.1f s", len(kills), slices.Max(kills.numbers(t, outage))/1000),
		fmt.Sprintf("an outage in %d of %d runs", len(cuts)-len(cuts.where("downtime_ms", "0")), len(cuts)),
		fmt.Sprintf("%.0f to %.0f %% of a run's requests", slices.Min(missed), slices.Max(missed)),
		fmt.Sprintf("passed %d of %d passes", all.sum(t, "passed_passes"),
			all.sum(t, "passed_passes", "failed_passes", "incomplete_passes", "damaged_passes")),
		fmt.Sprintf("stall for %.1f s when the leader is killed and for %.1f s without a fault",
			kills.medianSeconds(t, stall), etcd.where("fault", "none").medianSeconds(t, stall)),
	} {
		if !strings.Contains(readme, " "+want) {
			t.Errorf("README.md lacks %q, commas aside", want)
		}
	}
}
