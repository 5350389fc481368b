package data

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results/show/canvas"
	"github.com/reckon-bench/reckon/results/show/figure"
	"github.com/reckon-bench/reckon/workloads/data/damage"
	"github.com/reckon-bench/reckon/workloads/data/tree"
)

// showDamage prints one finding per line, and returns a short result such as "ok". name is the tree's directory,
// or "." if there is only one tree.
func showDamage(out io.Writer, name string, r *damage.Report) (result string) {
	for _, d := range r.Damage {
		if name != "." {
			d.Path = name + "/" + d.Path
		}
		fmt.Fprintln(out, d)
	}
	if r.More > 0 {
		fmt.Fprintf(out, "and %d more\n", r.More)
	}
	result = "ok"
	if !r.OK() {
		result = fmt.Sprintf("DAMAGED (%s)", cmp.Or(countKinds(r.Kinds), fmt.Sprint(int64(len(r.Damage))+r.More)))
	}
	if len(r.Skipped) > 0 {
		result += ", without " + strings.Join(r.Skipped, " and ")
	}
	return result
}

// countKinds returns a text such as "1 missing, 3 content, 4750 time", with the worst kind first.
func countKinds(counts map[damage.Kind]int64) string {
	worseFirst := func(a, b damage.Kind) int { return cmp.Or(int(b.Severity()-a.Severity()), cmp.Compare(a, b)) }
	var parts []string
	for _, kind := range slices.SortedFunc(maps.Keys(counts), worseFirst) {
		parts = append(parts, fmt.Sprint(counts[kind], " ", kind))
	}
	return strings.Join(parts, ", ")
}

// showDamagedFiles returns the files with wrong bytes, in the order in which they were found. name is
// as for Damage.
func showDamagedFiles(name string, r *damage.Report, v *tree.View) (all []figure.DamagedFile) {
	indexOf := map[string]int{}
	for _, d := range r.Damage {
		if d.Source == "" {
			continue
		}
		i, ok := indexOf[d.Path]
		if !ok {
			i = len(all)
			indexOf[d.Path] = i
			f := figure.DamagedFile{Name: damage.Printable(d.Path)}
			if name != "." {
				f.Name = name + "/" + f.Name
			}
			if e, ok := v.Resolve(d.Path); ok {
				f.Size = v.Size(e)
			}
			all = append(all, f)
		}
		all[i].Wrong = append(all[i].Wrong, history.WrongBytes{Off: d.Off, Len: d.Len, From: d.Source})
	}
	return all
}

// showFindings is like WrongBytes, and also writes the counts of all findings below the plot.
func showFindings(to string, files []figure.DamagedFile, counts map[damage.Kind]int64) error {
	f := figure.WrongBytes(files)
	if len(counts) > 0 {
		f.Panels[0].Plot.X.Label.Text += "\nall findings: " + countKinds(counts)
		f.Panels[0].Height += canvas.SmallSize
	}
	if err := os.WriteFile(to, f.SVG(canvas.Page), 0o644); err != nil {
		return fmt.Errorf("draw wrong bytes: %w", err)
	}
	return nil
}
