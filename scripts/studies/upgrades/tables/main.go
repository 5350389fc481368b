// Command tables prints the scoreboard of etcd's upgrades.
//
//	tables MATRIX...
//
// Each MATRIX is a result directory of upgrades.yaml.
package main

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/mod/semver"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/machine/files"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results"
)

// variants are the columns of the scoreboard. A run belongs to the last one whose mark is in its command.
var variants = []struct{ name, mark string }{
	{"plain", ""}, {"auth", "--auth"}, {"sessions, watches", "lease"}, {"all killed half-way", "restart-all"},
	{"after a replacement", "replace-member"}, {"after two learners", "add-learner"},
}

// An upgrade is one run of scripts/studies/upgrades/upgrades.yaml.
type upgrade struct {
	from, to string
	column   int
	results.Summary
}

// rowLabel returns the versions as the scoreboard names them, with a mark if etcd does not support the upgrade.
func (u upgrade) rowLabel() string {
	if u.isDowngrade() {
		return u.from + " back to " + u.to
	}
	if minimum := plan.EtcdUpgradeMinimum(u.from, u.to); minimum != "" {
		return u.from + " to " + u.to + " (**unsupported**: " + minimum + " first)"
	}
	if !plan.EtcdUpgradeSupportsAuth(u.from, u.to) {
		return u.from + " to " + u.to + " (**unsupported** with auth)"
	}
	return u.from + " to " + u.to
}

func (u upgrade) isDowngrade() bool { return semver.Compare("v"+u.from, "v"+u.to) > 0 }

// conclusive reports whether the run failed, or changed the version of every node. A run that stopped early, because a
// node was still down, is valid but shows nothing.
func (u upgrade) conclusive() bool {
	return u.Verdict == results.StatusInvalid || (u.Verdict == results.StatusValid && len(u.Findings.Stopped) == 0)
}

// outage returns the longest outage of clients since the first change of version, in milliseconds.
func (u upgrade) outage() (longest float64) {
	i := slices.IndexFunc(u.Injections, func(k results.Injection) bool { return strings.HasSuffix(k.Fault, "grade") })
	for _, d := range u.Findings.Outages {
		if i >= 0 && d.Scope != results.OfMember && d.To() > u.Injections[i].Planned[0] {
			longest = max(longest, d.Length)
		}
	}
	return longest
}

// logError matches the message and the error in a line of etcd's log.
var logError = regexp.MustCompile(`"msg":"([^"]*)","error":"([^"]*)"`)

// failure describes the run's first violation without naming the node. It returns "" if there is none.
func (u upgrade) failure() string {
	for _, c := range u.Checks {
		if c.Verdict != check.Invalid {
			continue
		}
		detail, _, _ := strings.Cut(c.Detail, "\n")
		if !strings.Contains(detail, " ended by itself") {
			return c.Name + " was violated: " + detail
		}
		_, message, _ := strings.Cut(detail, "after: ")
		if m := logError.FindStringSubmatch(message); m != nil {
			message = m[1] + ": " + m[2]
		}
		return "a member ended with `" + message + "`"
	}
	return ""
}

func main() {
	if len(os.Args) < 2 {
		fmt.Fprintln(os.Stderr, "usage: tables MATRIX...")
		os.Exit(2)
	}
	if err := printTables(os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "tables:", err)
		os.Exit(1)
	}
}

func printTables(matrices []string) error {
	var all []upgrade
	repeated := 0
	machine := ""
	for _, m := range matrices {
		dirs := files.Glob(m, "cells/*")
		aside := files.Glob(m, "aside/*/*/plan.json")
		for i := range aside {
			aside[i] = filepath.Dir(aside[i])
		}
		for _, path := range append(dirs, aside...) {
			u, plan, err := readUpgrade(path)
			switch {
			case errors.Is(err, fs.ErrNotExist): // it still runs
			case err != nil:
				return err
			case u.conclusive():
				all = append(all, u)
				machine = fmt.Sprintf("on %s on %s cores (%s)",
					plan.Started.Format("2006-01-02"), plan.Machine["processors"], plan.Machine["processor"])
			case !u.Interrupted:
				repeated++
			}
		}
	}
	if len(all) == 0 {
		return fmt.Errorf("no conclusive run in %s", strings.Join(matrices, ", "))
	}
	fmt.Println(scoreboard(all))
	fmt.Println(`"Down" is the longest outage of clients since the upgrade began.`)
	fmt.Print(totals(all, repeated, machine))
	return nil
}

func readUpgrade(path string) (u upgrade, plan results.PlanFile, err error) {
	dir, err := results.Open(path)
	if err != nil {
		return u, plan, err
	}
	if plan, err = dir.ReadPlan(); err != nil {
		return u, plan, err
	}
	if u.Summary, err = dir.ReadSummary(); err != nil {
		return u, plan, err
	}
	u.from = plan.Versions["etcd_built_in"]
	u.to = plan.Versions["etcd_built_in"]
	if p := plan.Prepared; p != nil {
		if u.from = cmp.Or(p.Version, u.from); p.Next != nil {
			u.to = p.Next.Version
		}
	}
	for i, c := range variants {
		if strings.Contains(plan.Command, c.mark) && !strings.Contains(plan.Command, c.mark+"=false") {
			u.column = i
		}
	}
	return u, plan, nil
}

// scoreboard returns the table, and below it what went wrong in each cell with a failure.
func scoreboard(all []upgrade) string {
	slices.SortStableFunc(all, func(a, b upgrade) int {
		if a.isDowngrade() != b.isDowngrade() {
			if a.isDowngrade() {
				return 1
			}
			return -1
		}
		return semver.Compare("v"+a.from, "v"+b.from)
	})
	headings := []string{"from, to"}
	for _, v := range variants {
		headings = append(headings, v.name)
	}
	table := human.NewMarkdownTable(headings...)
	var notes strings.Builder
	for len(all) > 0 {
		versions, _, _ := strings.Cut(all[0].rowLabel(), " (")
		row := all[0].rowLabel()
		cells := make([][]upgrade, len(variants))
		for ; len(all) > 0 && all[0].rowLabel() == row; all = all[1:] {
			cells[all[0].column] = append(cells[all[0].column], all[0])
		}
		scores := []string{row}
		for i, runs := range cells {
			scores = append(scores, scoreCell(runs))
			notes.WriteString(failureNotes(versions+", "+variants[i].name, runs))
		}
		table.AddRow(scores...)
	}
	return table.String() + notes.String()
}

// scoreCell returns a cell of the table.
func scoreCell(runs []upgrade) string {
	if len(runs) == 0 {
		return ""
	}
	failed := 0
	down := 0
	longest := 0.0
	sessions := 0
	for _, u := range runs {
		if u.Verdict == results.StatusInvalid {
			failed++
		}
		if ms := u.outage(); ms > 0 {
			down = down + 1
			longest = max(longest, ms)
		}
		if l := u.Findings.Leases; l != nil {
			sessions += l.N
		}
	}
	text := fmt.Sprintf("no failure in %d", len(runs))
	if failed > 0 {
		text = fmt.Sprintf("**%d of %d failed**", failed, len(runs))
	}
	if down > 0 {
		text += "; down " + human.Length(longest)
	}
	if 0 < down && down < len(runs) {
		text += fmt.Sprintf(" (in %d)", down)
	}
	if sessions > 0 {
		text += fmt.Sprintf("; sessions ended: %d", sessions)
	}
	return text
}

// failureNotes returns a paragraph for each thing that went wrong in the runs of the cell.
func failureNotes(cell string, runs []upgrade) (text string) {
	times := map[string]int{}
	for _, u := range runs {
		if why := u.failure(); why != "" {
			lost := "Whether a write was lost is not known"
			if l := u.Findings.Lost; l != nil {
				lost = fmt.Sprintf("Writes lost: %d", l.N)
			}
			times[why+". "+lost]++
		}
	}
	for _, why := range slices.Sorted(maps.Keys(times)) {
		text += fmt.Sprintf("\n**%s**, in %d of %s: %s.\n", cell, times[why], human.CountOf(len(runs), "run"), why)
	}
	return text
}

// totals returns a paragraph with the number of runs and writes, and where they were measured.
func totals(all []upgrade, repeated int, machine string) string {
	passed := 0
	writes := 0
	lost := 0
	busy := 0
	for _, u := range all {
		if l := u.Findings.Lost; l != nil && u.Verdict == results.StatusValid {
			passed = passed + 1
			writes = writes + l.Of
			lost = lost + l.N
		}
		if slices.Contains(u.Findings.WarningKinds, results.WarnBusy) {
			busy++
		}
	}
	text := fmt.Sprintf("The %d runs without a failure lost %d of %s acknowledged writes.\n"+
		"Measured %s. %d inconclusive attempts were repeated.\n", passed, lost, human.Count(writes), machine, repeated)
	if busy > 0 {
		text += "The machine was busy, so the outages are longer than on an idle one.\n"
	}
	return text
}
