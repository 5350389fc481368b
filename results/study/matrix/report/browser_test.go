package report

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/show/pagetest"
	"github.com/reckon-bench/reckon/results/study/matrix"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
)

var pictures = flag.String("pictures", "", "keep pictures of the page in this directory, to be looked at")

// varied returns an index of cells with every kind of outcome.
func varied() *index.Index {
	var cells []*matrix.Cell
	for _, system := range []string{"etcd", "etcd-no-pre-vote"} {
		for _, fault := range []string{"leader", "pause", "partial-partition"} {
			for r := range 4 {
				n := len(cells) + 1
				cells = append(cells, &matrix.Cell{Number: n, Order: n, Name: fmt.Sprintf("%02d", n), Repeat: r + 1, Seed: uint64(n),
					Args:  plan.Args{System: system, Topology: "simple", Workload: "uniform", Fault: fault},
					Flags: plan.Flags{"etcd-flag": {strings.Repeat("snapshot-catchup-entries=100,", 5) + system}}})
			}
		}
	}
	x := &index.Index{File: "varied.yaml", Seed: 1, Jobs: 1, Dimensions: matrix.Dimensions(cells), Cells: index.Cells(cells), Notes: []string{"a note"}, Figures: []string{"plots/ttr-by-fault.svg"}}
	for i, c := range x.Cells {
		ttr := 900 + 70*float64(i)
		s := results.Summary{Verdict: results.StatusValid, Reason: "All checks passed.", Ops: results.Ops{Offered: 900, OK: 880, Failed: 20}}
		s.Unavailability.TTR = []*float64{&ttr}
		s.Unavailability.Censored = []bool{false}
		s.Unavailability.LongestGap = ttr
		s.Latency.All = &results.Quantiles{N: 880, P50: 20, P99: 300, P999: ttr}
		s.Findings.Outages = []results.Downtime{{Scope: results.OfAll, Length: ttr}}
		switch i {
		case 3:
			s.Verdict = results.StatusInvalid
			s.Reason = "Durability violated: 1 acknowledged write lost (key 7)."
			s.Checks = []check.Result{{Name: "durable", Verdict: check.Invalid, Detail: "key 7"}}
		case 4:
			s.Verdict = results.StatusInvalid
			s.Reason = "Violated: running."
			s.Checks = []check.Result{{Name: "running", Verdict: check.Invalid, Detail: "n1 ended by itself: exit status 3, after:\n    panic: <out> of *luck*"}}
		case 5:
			s.Verdict = results.StatusInconclusive
			s.Reason = "Inconclusive: the load generator lagged."
		case 8:
			s.Unavailability.TTR = []*float64{nil}
			s.Unavailability.Censored = []bool{true}
		}
		if i < 22 {
			c.State, c.Outcome = index.Finished, index.Judge(c, s)
			c.Outcome.Report = true
		}
	}
	x.Settle()
	return x
}

func TestThePageInABrowser(t *testing.T) {
	b := pagetest.Start(t)
	page, err := plainPage(varied())
	require.NoError(t, err)
	path := filepath.Join(t.TempDir(), index.PageFile)
	require.NoError(t, os.WriteFile(path, page, 0o666))
	for name, w := range pagetest.Windows() {
		t.Run(name, func(t *testing.T) {
			p := b.Open(t, "file://"+path, w)
			pagetest.Get[int](p, `(() => { document.querySelectorAll("details").forEach(d => d.open = true); return 0; })()`)
			if *pictures != "" {
				p.Picture(filepath.Join(*pictures, "matrix-"+strings.ReplaceAll(name, " ", "-")+".png"))
			}
			p.Check()
		})
	}
	p := b.Open(t, "file://"+path, pagetest.Window{Width: 1200, Height: 800})
	const cutOff = `(() => {
		document.querySelectorAll("details").forEach(d => d.open = true);
		return [...document.querySelectorAll("table")].filter(t => t.getBoundingClientRect().right > 1200).length;
	})()`
	if n := pagetest.Get[int](p, cutOff); n > 0 {
		t.Errorf("%d tables are cut off at 1200 px", n)
	}
	const brokenWords = `(() => {
		document.querySelector("#results table").style.width = "1px"; // as if it had many more columns
		return [...document.querySelectorAll("td[data-of=fault]")].filter(td => {
			const word = document.createRange();
			td.textContent = "intermittent";
			word.selectNodeContents(td);
			return word.getClientRects().length > 1;
		}).length;
	})()`
	if n := pagetest.Get[int](p, brokenWords); n > 0 {
		t.Errorf("%d names of faults are broken inside a word", n)
	}
}
