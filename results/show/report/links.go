package report

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/results"
)

// The page shows planned against measured: every path where there are few hosts, else the worst.

// maxMatrixHosts is the largest number of hosts for which the page shows every path.
const maxMatrixHosts = 12

// maxListedPaths is how many of the worst paths are listed when there are more hosts.
const maxListedPaths = 15

// A linkTable has a row for each host that packets come from and a column for each that they go to.
type linkTable struct {
	Hosts []string
	Rows  []linkRow
}

type linkRow struct {
	From  string
	Cells []linkCell
}

// A linkCell is a path. Class shades it by how far it is off.
type linkCell struct{ Planned, Measured, Loss, Class, Title string }

// linkSummary returns one sentence about all measured paths.
func linkSummary(l results.Links) string {
	if l.Probed == nil || l.Probed.Probed == 0 { // simulated links are as planned
		return "The links were not measured."
	}
	n := 0
	wrong := 0
	var low, high float64
	for _, p := range l.Paths {
		if p.Wrong() != "" {
			wrong++
		}
		if p.Measured == nil || p.Planned == nil {
			continue
		}
		n++
		if n == 1 {
			low = p.Off()
			high = p.Off()
		}
		low = min(low, p.Off())
		high = max(high, p.Off())
	}
	s := fmt.Sprintf("Before the load, %d of %d paths were measured with %s probes in %s s.",
		l.Probed.Probed, l.Probed.Paths, human.Number(float64(l.Probed.Packets)), human.Number(l.Probed.Took))
	if n > 0 {
		s += fmt.Sprintf(" Measured median delay minus the configured value: %s to %s ms.",
			signedMillis(low), signedMillis(high))
	}
	switch wrong {
	case 0:
		return s + " All are within bounds."
	case 1:
		return s + " One path is out of bounds."
	}
	return s + fmt.Sprintf(" %d paths are out of bounds.", wrong)
}

// otherImpairments returns one sentence about duplicated, corrupted and reordered packets, or "" if there were none.
func otherImpairments(l results.Links) string {
	var parts []string
	for _, kind := range []struct {
		verb string
		of   func(results.LinkPath) float64
	}{
		{"duplicated", func(p results.LinkPath) float64 { return p.Duplicated }},
		{"corrupted", func(p results.LinkPath) float64 { return p.Corrupted }},
		{"reordered", func(p results.LinkPath) float64 { return p.Reordered }},
	} {
		sum := 0.
		for _, p := range l.Paths {
			sum += kind.of(p)
		}
		if sum > 0 {
			parts = append(parts, human.Number(sum)+" "+kind.verb)
		}
	}
	if len(parts) == 0 {
		return ""
	}
	return "As configured, " + strings.Join(parts, ", ") + "."
}

// signedMillis formats milliseconds with their sign.
func signedMillis(ms float64) string {
	if math.Abs(ms) < 0.0005 {
		return "0"
	}
	return strings.Replace(fmt.Sprintf("%+.3f", ms), "-", "−", 1)
}

// linkMatrix returns the table of all paths, or nil if there are too many hosts or nothing was measured.
func linkMatrix(l results.Links) *linkTable {
	hosts := map[string]bool{}
	byPath := map[string]results.LinkPath{}
	for _, p := range l.Paths {
		if p.ProbesSent > 0 {
			from, to := p.Ends()
			hosts[from] = true
			hosts[to] = true
			byPath[p.Path] = p
		}
	}
	if len(hosts) == 0 || len(hosts) > maxMatrixHosts {
		return nil
	}
	t := &linkTable{Hosts: slices.SortedFunc(maps.Keys(hosts), link.CompareHosts)}
	for _, from := range t.Hosts {
		row := linkRow{From: from}
		for _, to := range t.Hosts {
			p, ok := byPath[from+">"+to]
			if !ok {
				row.Cells = append(row.Cells, linkCell{Class: "none"})
				continue
			}
			row.Cells = append(row.Cells, linkCellOf(p))
		}
		t.Rows = append(t.Rows, row)
	}
	return t
}

func linkCellOf(p results.LinkPath) linkCell {
	c := linkCell{Planned: "-", Measured: "none arrived", Class: linkClass(p), Title: p.Path + ": " + p.Shape}
	if p.Planned != nil {
		c.Planned = formatDelay(*p.Planned)
	}
	if p.Measured != nil {
		c.Measured = formatDelay(p.Measured.P50)
	}
	if p.ProbesLost > 0 && p.Measured != nil {
		c.Loss = fmt.Sprintf("%.3g%% lost", 100**p.MeasuredLoss)
	}
	if why := p.Wrong(); why != "" {
		c.Title += "; it " + why
	}
	return c
}

// linkClass returns the CSS class for how far the path's delay is from the plan. "near" is within 0.25 ms or 1 %, "off"
// within ten times that, and "far" beyond. A path out of bounds is "wrong".
func linkClass(p results.LinkPath) string {
	if p.Wrong() != "" {
		return "wrong"
	}
	if p.Planned == nil {
		return ""
	}
	unit := max(0.25, *p.Planned/100)
	if p.Jittered {
		return ""
	}
	switch off := math.Abs(p.Off()); {
	case off <= unit:
		return "near"
	case off <= 10*unit:
		return "off"
	}
	return "far"
}

// formatDelay formats a one-way delay for a column in milliseconds: links differ by hundredths.
func formatDelay(ms float64) string { return human.Fixed(ms, 2) }

// A pathRow is a path in a list.
type pathRow struct {
	Path, Shape                  string
	Measured, Class, P99, Off    string
	Loss                         string // planned, and of the probes
	Packets, Lost, Cut, Overflow float64
}

// worstPaths returns the paths that deviate most from the plan: those out of bounds, then those that overflowed, then
// the others by their deviation in delay.
func worstPaths(l results.Links) []pathRow {
	paths := slices.DeleteFunc(slices.Clone(l.Paths), func(p results.LinkPath) bool {
		return p.ProbesSent == 0 && p.Overflow == 0
	})
	slices.SortStableFunc(paths, func(a, b results.LinkPath) int {
		return cmp.Or(cmp.Compare(pathRank(a), pathRank(b)), cmp.Compare(math.Abs(b.Off()), math.Abs(a.Off())))
	})
	var rows []pathRow
	for _, p := range paths[:min(len(paths), maxListedPaths)] {
		c := linkCellOf(p)
		row := pathRow{
			Path: p.Path, Shape: p.Shape, Measured: c.Measured, Class: c.Class, Off: "-", P99: "-", Loss: "-",
			Packets: p.Packets, Lost: p.Lost, Cut: p.Cut, Overflow: p.Overflow,
		}
		if p.Measured != nil {
			row.P99 = formatDelay(p.Measured.P99)
			if p.Planned != nil {
				row.Off = signedMillis(p.Off())
			}
		}
		if p.MeasuredLoss != nil {
			row.Loss = fmt.Sprintf("%.3g%%", 100**p.MeasuredLoss)
			if p.PlannedLoss != nil {
				row.Loss = fmt.Sprintf("%.3g%% / %s", 100**p.PlannedLoss, row.Loss)
			}
		}
		rows = append(rows, row)
	}
	return rows
}

// pathRank is the first sort key of worstPaths.
func pathRank(p results.LinkPath) int {
	switch {
	case p.Wrong() != "":
		return 0
	case p.Overflow > 0:
		return 1
	}
	return 2
}
