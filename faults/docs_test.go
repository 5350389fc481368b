package faults_test

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/reckon/machine/testenv/golden"
	"github.com/reckon-bench/reckon/reckon/plan/trait"
)

const (
	tableBegins = "<!-- The tables are written by go test ./faults -run Documentation -update. -->\n"
	tableEnds   = "<!-- Here they end. -->\n"
)

// The tables in docs/reference/faults.md say what the catalogue says and what the faults do, asked of them.
func TestDocumentation(t *testing.T) {
	golden.CheckPart(t, testenv.Path("docs/reference/faults.md"), tableBegins, tableEnds, tables(rows(t)))
}

// tables returns a table of faults for each group.
func tables(rows map[string][]string) string {
	var b strings.Builder
	for _, g := range trait.Groups {
		table := human.NewMarkdownTable("fault", "what", "needs and takes")
		for _, name := range slices.Sorted(maps.Keys(rows)) {
			if trait.GroupOf(name) == g {
				table.AddRow(rows[name]...)
			}
		}
		fmt.Fprintf(&b, "\n### %s\n\n%s", g.Title, table)
	}
	return b.String() + "\n"
}

// rows returns the cells of each fault's row.
func rows(t *testing.T) map[string][]string {
	all := map[string][]string{}
	for _, w := range reckon.Faults.All() {
		if w.Source == "" && w.Name != "timeline" {
			t.Errorf("%s has no source", w.Name)
		}
		var flags, impairments []string
		link.NewFlags(0).Set.VisitAll(func(f *pflag.Flag) { impairments = append(impairments, "fault-"+f.Name) })
		impairments = append(impairments, "fault-netem")
		ends := []string{"fault-between", "fault-both-ways", "fault-from", "fault-to"}
		w.Flags().VisitAll(func(f *pflag.Flag) {
			switch {
			case f.Name == impairments[0]:
				flags = append(flags, "[impairments](#chosen-links)")
			case f.Name == ends[0]:
				flags = append(flags, "[ends](#chosen-links)")
			case !slices.Contains(impairments, f.Name) && !slices.Contains(ends, f.Name):
				flags = append(flags, "`--"+f.Name+"`")
			}
		})
		if len(flags) > 8 { // it draws other faults
			flags = slices.DeleteFunc(flags, func(f string) bool { return !strings.HasPrefix(f, "`--"+w.Name+"-") })
			flags = append(flags, "its faults' flags")
		}
		nodes, target := nodesAndTargets(w)
		takes := slices.DeleteFunc([]string{needsApp(w), nodes, target, strings.Join(flags, ", ")},
			func(s string) bool { return s == "" })
		if only := reckon.FaultInfoOf(w.New(pflag.NewFlagSet(w.Name, pflag.ContinueOnError))).Only; only != "" {
			w.Doc += fmt.Sprintf(" *(%s only)*", only)
		}
		if trait.Has(w.Name, reckon.Instant) {
			w.Doc += " *(instant)*"
		}
		all[w.Name] = []string{human.MarkdownCode(w.Name), w.Doc, strings.Join(takes, ", ")}
	}
	return all
}

// needsApp returns the text for a fault that needs the workload app, and "" for any other.
func needsApp(w reckon.Word[reckon.Fault]) string {
	t, ok := w.New(pflag.NewFlagSet(w.Name, pflag.ContinueOnError)).(reckon.Trialer)
	if ok && t.Trial().Workload == "app" {
		return "workload `app`"
	}
	return ""
}

// acceptor returns a function that reports whether the fault accepts the target among that many nodes.
func acceptor(w reckon.Word[reckon.Fault]) func(nodes int, target string) bool {
	fs := pflag.NewFlagSet(w.Name, pflag.ContinueOnError)
	f := w.New(fs)
	if trialer, ok := f.(reckon.Trialer); ok && f.(reckon.Validator).Validate(setting(5, time.Minute)) != nil {
		for name, values := range trialer.Trial().Flags { // it can do nothing without flags
			if w.Name != "timeline" && fs.Lookup(name) != nil {
				_ = fs.Set(name, values[0])
			}
		}
	}
	made := setting
	if t, ok := f.(reckon.Trialer); ok && t.Trial().Topology != "" {
		made = func(n int, load time.Duration) reckon.Setting { return apart(setting(n, load)) }
	}
	return func(n int, target string) bool {
		if trait.Has(w.Name, reckon.TargetOrEnds) && target != "" {
			return acceptsInPlaceOfEnds(w, n, target)
		}
		s := made(n, 10*time.Minute)
		s.Target, s.Simulated = target, onlySimulated(f)
		s.HasApp, s.Traced = needsApp(w) != "", needsApp(w) != ""
		s.HasTrees = true
		s.Certified.Members = true
		s.Certified.Clients = true
		return f.(reckon.Validator).Validate(s) == nil
	}
}

// acceptsInPlaceOfEnds reports whether the fault accepts the target with the other flags of its trial.
func acceptsInPlaceOfEnds(w reckon.Word[reckon.Fault], nodes int, target string) bool {
	fs := pflag.NewFlagSet(w.Name, pflag.ContinueOnError)
	f := w.New(fs)
	for name, values := range f.(reckon.Trialer).Trial().Flags {
		if !slices.Contains(trait.EndFlags, name) {
			_ = fs.Set(name, values[0])
		}
	}
	s := setting(nodes, time.Minute)
	s.Target = target
	s.HasTrees = true
	return f.(reckon.Validator).Validate(s) == nil
}

// nodesAndTargets returns how many nodes the fault needs, or "" for any number, and which other targets it accepts.
func nodesAndTargets(w reckon.Word[reckon.Fault]) (nodes, target string) {
	needs := acceptor(w)
	const most = 9
	least := 0
	last := 0
	for n := most; n > 0; n-- {
		if needs(n, "") {
			least = n
			last = max(last, n)
		}
	}
	if least == 0 { // a timeline is nothing without its file
		return "", ""
	}
	switch {
	case least == last:
		nodes = fmt.Sprintf("%d nodes", least)
	case least > 1:
		nodes = fmt.Sprintf("%d+ nodes", least)
	}
	switch {
	case needs(max(least, 3), "majority"):
		target = "`--fault-target` (several)"
	case needs(max(least, 3), "n1"):
		target = "`--fault-target`"
	case needs(max(least, 3), "c1") && needsApp(w) != "":
		target = "`--fault-target c1`"
	}
	return nodes, target
}
