package main

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/amount"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/stats"
)

// about returns what the tables were made from.
func about(runs []run, left int) string {
	verdicts := map[string]int{}
	for _, r := range runs {
		verdicts[r.verdict.String()]++
	}
	var parts []string
	for _, v := range slices.Sorted(maps.Keys(verdicts)) {
		parts = append(parts, fmt.Sprintf("%d %s", verdicts[v], v))
	}
	text := fmt.Sprintf("These are %d runs: %s, by the guarantees that each store gives.", len(runs), strings.Join(parts, ", "))
	if left > 0 {
		text += fmt.Sprintf(" %d more were inconclusive, mostly because the machine was too busy, and do not count.", left)
	}
	return text + "\n"
}

// grid returns a markdown table with a column for each store. cell gets the runs of a row's store.
func grid(head string, rows []string, runs []run, of func(run) string, cell func([]run) string) string {
	var b strings.Builder
	fmt.Fprintf(&b, "| %s | %s |\n|%s\n", head, strings.Join(stores, " | "), strings.Repeat(" --- |", 1+len(stores)))
	for _, row := range rows {
		cells, any := []string{row}, false
		for _, store := range stores {
			var fit []run
			for _, r := range runs {
				if r.store == store && of(r) == row {
					fit = append(fit, r)
				}
			}
			text := "–"
			if len(fit) > 0 {
				text, any = cell(fit), true
			}
			cells = append(cells, text)
		}
		if any {
			fmt.Fprintf(&b, "| %s |\n", strings.Join(cells, " | "))
		}
	}
	return b.String()
}

// spread returns the median of a number over the runs, with the lowest and the highest.
func spread(runs []run, of func(run) (float64, bool)) string {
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
		return amount.Number(all[0])
	}
	return fmt.Sprintf("%s (%s–%s)", amount.Number(stats.Median(all)), amount.Number(all[0]), amount.Number(all[len(all)-1]))
}

// share returns a proportion in percent with its 95 % interval (Wilson, 1927).
func share(n, of int) string {
	if of == 0 {
		return "–"
	}
	const z = 1.96
	p, m := float64(n)/float64(of), float64(of)
	mid, half := (p+z*z/2/m)/(1+z*z/m), z/(1+z*z/m)*math.Sqrt(p*(1-p)/m+z*z/4/m/m)
	return fmt.Sprintf("%.1f (%.1f–%.1f)", 100*p, 100*max(0, mid-half), 100*min(1, mid+half))
}

func linksOf(r run) string {
	switch {
	case r.fault != "none" || r.rate == few:
		return ""
	case r.topology == "wan":
		return "50 ms between data centres"
	case r.loss == "0":
		return "1 ms"
	}
	return "1 ms, 5 % of the packets lost"
}

// quantile returns that of a sorted sample, with its 95 % interval by order statistics, which
// assumes nothing about the distribution.
func quantile(sorted []float64, q float64) string {
	n := float64(len(sorted))
	at := func(rank float64) float64 { return sorted[int(min(n-1, max(0, rank)))] }
	half := 1.96 * math.Sqrt(n*q*(1-q))
	return fmt.Sprintf("%s (%s–%s)", amount.Number(at(math.Ceil(n*q)-1)), amount.Number(at(math.Floor(n*q-half)-1)), amount.Number(at(math.Ceil(n*q+half)-1)))
}

// few is the rate of the runs that compare numbers of members.
const few = "20"

// latencies compares reads and writes while nothing is wrong.
func latencies(runs []run) string {
	rows := []string{"1 ms", "1 ms, 5 % of the packets lost", "50 ms between data centres"}
	var b strings.Builder
	for _, kind := range []history.Kind{history.Write, history.Read} {
		b.WriteString(grid(fmt.Sprintf("%ss, p50; p99, ms", kind), rows, runs, linksOf, func(fit []run) string {
			var all []float64
			for _, r := range fit {
				all = append(all, r.took[kind]...)
			}
			if len(all) == 0 {
				return "–"
			}
			slices.Sort(all)
			p99, _, _ := strings.Cut(quantile(all, 0.99), " ")
			return quantile(all, 0.5) + "; " + p99
		}) + "\n")
	}
	return b.String()
}

var faultRows = []string{"none", "leader", "kill-n", "isolate", "partial-partition", "majority", "intermittent-full"}

func faultOf(r run) string {
	if r.topology != "wan" || r.repeated {
		return ""
	}
	return r.fault
}

// availability compares what the clients of the member that is worst off get.
func availability(runs []run) string {
	return grid("fault", faultRows[1:], runs, faultOf, func(fit []run) string {
		var good, offered int
		for _, r := range fit {
			good, offered = good+r.good.Good, offered+r.good.Offered
		}
		return share(good, offered) + "; " + spread(fit, func(r run) (float64, bool) { return r.longest / 1000, true }) + " s"
	})
}

// differences compares what members that differ cost: reads that are stale, and writes that are
// overwritten by who had not seen them.
func differences(runs []run) string {
	stale := grid("stale reads, %", faultRows, runs, faultOf, func(fit []run) string {
		n, of := 0, 0
		for _, r := range fit {
			n, of = n+r.stale.Reads-r.stale.Fresh, of+r.stale.Reads
		}
		return share(n, of)
	})
	return stale + "\n" + grid("writes overwritten unseen, %", faultRows, runs, faultOf, func(fit []run) string {
		n, of := 0, 0
		for _, r := range fit {
			n, of = n+r.unseen, of+r.writes
		}
		return share(n, of)
	})
}

// costsOfRuns compares what an operation takes.
func costsOfRuns(runs []run) string {
	members := func(r run) string {
		if r.topology != "simple" || r.fault != "none" || r.rate != few {
			return ""
		}
		return r.nodes
	}
	rows := []string{"3", "5", "9", "25"}
	sent := grid("members; bytes between them for an operation", rows, runs, members, func(fit []run) string {
		return spread(fit, func(r run) (float64, bool) { return r.bytes / float64(r.ops), r.bytes > 0 })
	})
	cpu := grid("nodes; total CPU time per operation, ms", rows, runs, members, func(fit []run) string {
		return spread(fit, func(r run) (float64, bool) { return 1000 * r.cpu / float64(r.ops), r.cpu > 0 })
	})
	return sent + "\n" + cpu
}

// healed lists how long members took to catch up after each heal, in seconds, sorted, and how many
// of them may have taken longer.
func healed(runs []run, store string) (took []float64, cut int) {
	for _, r := range runs {
		if !r.repeated || r.store != store {
			continue
		}
		for _, c := range r.catchUps {
			took = append(took, c.After.Seconds())
			if c.Cut {
				cut++
			}
		}
	}
	slices.Sort(took)
	return took, cut
}

func heals(runs []run) string {
	var b strings.Builder
	b.WriteString("| | heals | p50, s | p90, s | longest, s | still stale when the next cut came |\n| --- | --- | --- | --- | --- | --- |\n")
	for _, store := range stores {
		took, cut := healed(runs, store)
		if n := len(took); n > 0 {
			fmt.Fprintf(&b, "| %s | %d | %s | %s | %s | %d |\n", store, n, quantile(took, 0.5), quantile(took, 0.9), amount.Number(took[n-1]), cut)
		}
	}
	return b.String()
}
