package plot

import (
	"fmt"
	"math"
	"regexp"
	"strings"
	"testing"
	"unicode"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/compare"
	"github.com/reckon-bench/reckon/results/study/plotspec"
)

func TestLaTeXTableHasTheDrawnMedians(t *testing.T) {
	var all []compare.Run
	for loss, p99s := range map[string][]float64{
		"0": {100, 200, 300, 400, 500, 600}, "1": {1500, 2500, math.Inf(1)}, "5": {4},
	} {
		for _, p99 := range p99s {
			all = append(all, compare.Run{
				Axes: map[string]string{"--link-loss": loss}, Values: map[string]float64{"p99": p99},
			})
			if r := &all[len(all)-1]; loss == "5" {
				r.Values["throughput"] = 1234.5
				r.Findings.WarningKinds = []results.WarningKind{results.WarnBusy}
				r.Unanswered = map[string]float64{"p99": 0.5}
			}
		}
	}
	s := sheetWith(t, all, "--panel=p99", "--panel=throughput", "--panel=p99", "--label=5=a_b")
	const want = plotspec.TableComment + `
\begin{tabular}{lrr@{~}lr@{~}lr@{~}l}
\toprule
packet loss (\%) & runs & \multicolumn{2}{c}{p99 latency (s)} & \multicolumn{2}{c}{throughput (ops/s)} & \multicolumn{2}{c}{unanswered (\%)} \\
\midrule
0 & 6 & 0.350 & [0.100--0.600] & -- &  & 0.0 & [0.0--0.0] \\
1 & 3 & 2.50 & (1.50--no answer) & -- &  & 0.0 & (0.0--0.0) \\
a\_b & 1 & 0.00400 & $^\ast$$^\dagger$ & 1,235 & $^\ast$ & 50.0 & $^\ast$ \\
\bottomrule
\addlinespace[2pt]
\multicolumn{8}{l}{\footnotesize Median [95\% interval].} \\
\multicolumn{8}{l}{\footnotesize Median (range of the runs).} \\
\multicolumn{8}{l}{\footnotesize $^\ast$Has a warning.} \\
\multicolumn{8}{l}{\footnotesize $^\dagger$Leaves out unanswered operations (over 1\%).} \\
\multicolumn{8}{l}{\footnotesize 2 warnings in the caption.} \\
\end{tabular}
`
	if got := s.latex(); got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}

func TestTableMarksTheRowOfAnInvalidRun(t *testing.T) {
	runs := sweepRuns("a", "b")
	runs[1].Verdict = results.StatusInvalid
	table := sheetWith(t, runs, "--panel=p99").medians.latex("")
	var marked []string
	for line := range strings.Lines(table) {
		if label, cells, _ := strings.Cut(line, " & "); strings.Contains(cells, `\S`) {
			marked = append(marked, label)
		}
	}
	assert.Equal(t, "[b]", fmt.Sprint(marked), "want one in b, and its footnote:\n%s", table)
	assert.Contains(t, table, "Has an invalid run.", "want one in b, and its footnote:\n%s", table)
}

func TestTableHasARowForEachPoint(t *testing.T) {
	runs := sweepRuns("lossy --fault-loss=10", "lossy --fault-loss=50 system=b", "none")
	for args, want := range map[string]string{
		"--x=fault-loss --color=system":                 "[no fault etcd] [10 etcd] [50 b]",
		"--x=fault --color=system --columns=fault-loss": "[10 lossy etcd] [50 lossy b] [no fault none etcd]",
	} {
		s := sheetWith(t, runs, append(strings.Fields(args), "--panel=p99")...)
		var got []string
		for _, row := range s.medians.rows {
			got = append(got, fmt.Sprint(row.labels))
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%s: got %q, want %s", args, got, want)
		}
	}
}

func TestEscapeLaTeX(t *testing.T) {
	for text, want := range map[string]string{
		`a_b & 5% \input{x}`: `a\_b \& 5\% \textbackslash{}input\{x\}`,
		"[1] --fast\n*":      `{[}1] -{}-fast {*}`,
		"Zürich Δ 遅":         `Z\"{u}rich $\Delta$ U+9045`,
	} {
		if got := escapeLaTeX(text); got != want {
			t.Errorf("%q: got %s, want %s", text, got, want)
		}
	}
}

// Without the commands that escaping writes, nothing special is left.
func FuzzEscapeLaTeX(f *testing.F) {
	f.Add("\\input{x} ^^5c #$%&_~ é \u1fee \x00\x7f\xff")
	var commands []string
	for _, command := range latexSymbols {
		commands = append(commands, regexp.QuoteMeta(command))
	}
	for _, command := range latexAccents {
		commands = append(commands, regexp.QuoteMeta(command)+`\{[A-Za-z]\}`)
	}
	written := regexp.MustCompile(strings.Join(append(commands, `\{\}-`), "|"))
	f.Fuzz(func(t *testing.T, text string) {
		rest := written.ReplaceAllString(escapeLaTeX(text), "")
		isUnprintable := func(r rune) bool { return r < ' ' || r >= unicode.MaxASCII }
		assert.False(t, strings.ContainsAny(rest, `\{}$&#%_^~`), "%q: %q is left", text, rest)
		assert.False(t, strings.ContainsFunc(rest, isUnprintable), "%q: %q is left", text, rest)
	})
}
