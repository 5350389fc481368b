package main

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/lib/stats"
)

// describeRuns returns a sentence that counts the runs by verdict.
func describeRuns(runs []run, skipped int) string {
	verdicts := map[string]int{}
	for _, r := range runs {
		verdicts[r.verdict.String()]++
	}
	var parts []string
	for _, v := range slices.Sorted(maps.Keys(verdicts)) {
		parts = append(parts, fmt.Sprintf("%d %s", verdicts[v], v))
	}
	text := fmt.Sprintf("These are %d runs: %s, by the guarantees that each store gives.",
		len(runs), strings.Join(parts, ", "))
	if skipped > 0 {
		text += fmt.Sprintf(" %d more were inconclusive, mostly because the machine was too busy, and do not count.",
			skipped)
	}
	return text + "\n"
}

// storeTable returns a Markdown table with a column for each store. rowOf assigns a run to a row, and cell formats the
// runs of one row and store. Rows without runs are left out.
func storeTable(heading string, rows []string, runs []run, rowOf func(run) string, cell func([]run) string) string {
	table := human.NewMarkdownTable(append([]string{heading}, stores...)...)
	for _, row := range rows {
		cells := []string{row}
		hasRuns := false
		for _, store := range stores {
			var matching []run
			for _, r := range runs {
				if r.store == store && rowOf(r) == row {
					matching = append(matching, r)
				}
			}
			text := "–"
			if len(matching) > 0 {
				text = cell(matching)
				hasRuns = true
			}
			cells = append(cells, text)
		}
		if hasRuns {
			table.AddRow(cells...)
		}
	}
	return table.String()
}

// medianAndRange returns the median of a number over the runs, with the lowest and the highest.
func medianAndRange(runs []run, of func(run) (float64, bool)) string {
	var all []float64
	for _, r := range runs {
		if v, ok := of(r); ok {
			all = append(all, v)
		}
	}
	if len(all) == 0 {
		return "–"
	}
	slices.Sort(all)
	if len(all) == 1 {
		return human.Number(all[0])
	}
	return withBounds(stats.Median(all), all[0], all[len(all)-1])
}

// percentWithInterval returns a proportion in percent with its 95 % interval (Wilson, 1927).
func percentWithInterval(n, of int) string {
	if of == 0 {
		return "–"
	}
	const z = 1.96
	p := float64(n) / float64(of)
	m := float64(of)
	mid := (p + z*z/2/m) / (1 + z*z/m)
	half := z / (1 + z*z/m) * math.Sqrt(p*(1-p)/m+z*z/4/m/m)
	return fmt.Sprintf("%.1f (%.1f–%.1f)", 100*p, 100*max(0, mid-half), 100*min(1, mid+half))
}

// linkRow returns a run's row in the latency tables, or "" if it has none.
func linkRow(r run) string {
	switch {
	case r.fault != "none" || r.rate == scalingRate:
		return ""
	case r.topology == "wan":
		return "50 ms between data centres"
	case r.loss == "0":
		return "1 ms"
	}
	return "1 ms, 5 % of the packets lost"
}

// quantileWithInterval formats a quantile of a sorted sample with its 95 % interval. The interval comes from order
// statistics, so it assumes nothing about the distribution.
func quantileWithInterval(sorted []float64, q float64) string {
	n := float64(len(sorted))
	at := func(rank float64) float64 { return sorted[int(min(n-1, max(0, rank)))] }
	half := 1.96 * math.Sqrt(n*q*(1-q))
	return withBounds(at(math.Ceil(n*q)-1), at(math.Floor(n*q-half)-1), at(math.Ceil(n*q+half)-1))
}

func withBounds(value, low, high float64) string {
	return fmt.Sprintf("%s (%s–%s)", human.Number(value), human.Number(low), human.Number(high))
}

// scalingRate is the --rate of the runs that compare cluster sizes.
const scalingRate = "20"

// latencyTables compares the latencies of writes and reads without faults.
func latencyTables(runs []run) string {
	rows := []string{"1 ms", "1 ms, 5 % of the packets lost", "50 ms between data centres"}
	var b strings.Builder
	for _, kind := range []history.Kind{history.Write, history.Read} {
		heading := fmt.Sprintf("%ss, p50; p99, ms", kind)
		b.WriteString(storeTable(heading, rows, runs, linkRow, func(runs []run) string {
			var all []float64
			for _, r := range runs {
				all = append(all, r.latencies[kind]...)
			}
			if len(all) == 0 {
				return "–"
			}
			slices.Sort(all)
			p99, _, _ := strings.Cut(quantileWithInterval(all, 0.99), " ")
			return quantileWithInterval(all, 0.5) + "; " + p99
		}) + "\n")
	}
	return b.String()
}

var faultRows = []string{"none", "leader", "kill-n", "isolate", "partial-partition", "majority", "intermittent-full"}

// faultRow returns a run's row in the tables by fault, or "" if it has none.
func faultRow(r run) string {
	if r.topology != "wan" || r.manyHeals {
		return ""
	}
	return r.fault
}

// availabilityTable compares the worst client's share of served operations.
func availabilityTable(runs []run) string {
	return storeTable("fault", faultRows[1:], runs, faultRow, func(runs []run) string {
		var good, offered int
		for _, r := range runs {
			good = good + r.worstClient.WithinSLO
			offered = offered + r.worstClient.Offered
		}
		return percentWithInterval(good, offered)
	})
}

// stalenessTables compares the shares of stale reads, and of writes that were overwritten unseen.
func stalenessTables(runs []run) string {
	stale := storeTable("stale reads, %", faultRows, runs, faultRow, func(runs []run) string {
		n := 0
		of := 0
		for _, r := range runs {
			n = n + r.stale.Reads - r.stale.Fresh
			of = of + r.stale.Reads
		}
		return percentWithInterval(n, of)
	})
	return stale + "\n" + storeTable("writes overwritten unseen, %", faultRows, runs, faultRow, func(runs []run) string {
		n := 0
		of := 0
		for _, r := range runs {
			n = n + r.unseen
			of = of + r.writes
		}
		return percentWithInterval(n, of)
	})
}

// costTables compares the bytes and the CPU time per operation.
func costTables(runs []run) string {
	members := func(r run) string {
		if r.topology != "simple" || r.fault != "none" || r.rate != scalingRate {
			return ""
		}
		return r.nodes
	}
	rows := []string{"3", "5", "9", "25"}
	sent := storeTable("members; bytes between them for an operation", rows, runs, members, func(runs []run) string {
		return medianAndRange(runs, func(r run) (float64, bool) { return r.bytes / float64(r.ops), r.bytes > 0 })
	})
	cpu := storeTable("nodes; total CPU time per operation, ms", rows, runs, members, func(runs []run) string {
		return medianAndRange(runs, func(r run) (float64, bool) { return 1000 * r.cpu / float64(r.ops), r.cpu > 0 })
	})
	return sent + "\n" + cpu
}

// catchUpTimes returns the sorted seconds that the nodes took to catch up after each heal. censored counts the heals
// after which the next fault came first.
func catchUpTimes(runs []run, store string) (took []float64, censored int) {
	for _, r := range runs {
		if !r.manyHeals || r.store != store {
			continue
		}
		for _, c := range r.catchUps {
			took = append(took, c.After.Seconds())
			if c.Cut {
				censored++
			}
		}
	}
	slices.Sort(took)
	return took, censored
}

// healTable compares the times to catch up after a heal.
func healTable(runs []run) string {
	table := human.NewMarkdownTable("", "heals", "p50, s", "p90, s", "longest, s", "still stale when the next cut came")
	for _, store := range stores {
		took, censored := catchUpTimes(runs, store)
		if n := len(took); n > 0 {
			table.AddRow(store, strconv.Itoa(n), quantileWithInterval(took, 0.5), quantileWithInterval(took, 0.9),
				human.Number(took[n-1]), strconv.Itoa(censored))
		}
	}
	return table.String()
}
