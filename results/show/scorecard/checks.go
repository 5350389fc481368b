package scorecard

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/plan/preview"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/headline"
	"github.com/reckon-bench/reckon/results/judge/verdict"
)

// checkRows shows all checks that can fail in one row, and then what each found that did not pass.
func checkRows(r run) []Row {
	if len(r.Checks) == 0 {
		return nil
	}
	var marks []string
	var details []Row
	for _, c := range r.Checks {
		name := checkName(r.Checks, c)
		if !verdict.OnlyMeasured(c) {
			marks = append(marks, checkMark(c)+" "+name)
		}
		if r.verbose || c.Verdict != check.Valid {
			details = append(details, checkRow(name, c))
		}
	}
	return append([]Row{{Label: "checks", Value: strings.Join(marks, "  ")}}, details...)
}

// checkName returns the check's name without its workload, unless another workload has the same check.
func checkName(all []check.Result, c check.Result) string {
	kind := check.KindOf(c)
	ambiguous := func(other check.Result) bool { return other.Name != c.Name && check.KindOf(other) == kind }
	if slices.ContainsFunc(all, ambiguous) {
		return c.Name
	}
	return string(kind)
}

func checkMark(c check.Result) string {
	switch {
	case c.Verdict == check.Valid:
		return "✓"
	case c.NotGuaranteed:
		return "-"
	case c.Verdict == check.Invalid:
		return "✗"
	}
	return headline.UncertainMark
}

// IsMark reports whether a word is the mark of a check. No line may end between a mark and the name that follows it.
func IsMark(word string) bool {
	return slices.Contains([]string{"✓", "-", "✗", headline.UncertainMark}, word)
}

// UnbrokenValue returns the row's value with a no-break space after each mark, for pages.
func (r Row) UnbrokenValue() string {
	words := strings.SplitAfter(r.Value, " ")
	for i, word := range words {
		if mark, ok := strings.CutSuffix(word, " "); ok && IsMark(mark) {
			words[i] = mark + "\u00a0"
		}
	}
	return strings.Join(words, "")
}

func checkRow(name string, c check.Result) Row {
	row := Row{Label: name, Value: c.Verdict.String(), Detail: c.Detail}
	switch {
	case verdict.OnlyMeasured(c):
		row.Value = "measured"
	case c.Verdict == check.Valid:
	case c.NotGuaranteed:
		row.Value = "not promised"
	case c.Verdict == check.Invalid:
		row.Level = Failure
	default:
		row.Level = Warning
	}
	return row
}

// inconclusiveRows shows the validity checks that the run failed, or why its verdict is unknown.
func inconclusiveRows(r run) (rows []Row) {
	for _, why := range r.Inconclusive {
		label := "inconclusive"
		if slices.Contains(r.StoreFindings, why) {
			label = "store"
		}
		rows = append(rows, Row{Label: label, Detail: why, Level: Warning})
	}
	if r.TooBusy {
		remedy := "stop other work, or lower --rate; --retry-harness 2 repeats such a run"
		if quota := verdict.ExhaustedQuota(r.Summary); quota != "" && !r.Findings.Starved() {
			remedy = "raise " + quota + " (docker run --cpus, or a pod's CPU limit), or lower --rate"
		}
		rows = append(rows, Row{Label: "remedy", Detail: remedy})
	}
	if r.Verdict == results.StatusUnknown && len(r.StoreFindings) == 0 {
		rows = append(rows, Row{Label: "unknown", Detail: r.Reason, Level: Warning})
	}
	return rows
}

// warningRows shows why the numbers may be wrong, and the faults that may have tested nothing.
func warningRows(r run) (rows []Row) {
	warn := func(text string) { rows = append(rows, Row{Label: "warning", Detail: text, Level: Warning}) }
	evidence := verdict.Overload(r.Summary)
	evidence[results.WarnDisturbed] = disturbanceDetails(r, evidence)
	for _, d := range results.ShownWarnings(r.Findings.WarningKinds) {
		switch {
		case d == results.WarnInconclusive, d == results.WarnLateGenerator && r.TooBusy:
			// the status and its reason say so
		case evidence[d] != "":
			warn(d.Text() + ": " + evidence[d])
		default:
			warn(d.Text())
		}
	}
	if kind := r.Findings.Rare; kind != "" {
		warn("too few " + kind + " to rule out a longer outage of " + kind)
	}
	for _, t := range r.Thresholds {
		if neededPassesOutsideLoad(r, t) {
			warn("only passes outside the load met " + t.Name)
		}
	}
	for _, k := range r.Injections {
		if len(k.StillDown) > 0 {
			warn(fmt.Sprintf("%s still did not answer when %q was marked as over",
				strings.Join(k.StillDown, ", "), k.Fault))
		}
	}
	all := injections(r.Injections)
	nodes := []string{}
	for _, m := range r.Outages.Members {
		nodes = append(nodes, m.Name)
	}
	masked := preview.OverlapWarnings(all, plannedTime(r.Warmup))
	for _, text := range slices.Concat(r.Warnings, masked, preview.EarlyReturns(all, nodes)) {
		warn(text)
	}
	for _, i := range r.Findings.Stopped {
		k := r.Injections[i]
		warn(fmt.Sprintf("fault %d (%s) was abandoned: %s", i+1, k.Fault, k.Missed))
	}
	return rows
}

// injections returns what was done by the faults that were injected at their planned times.
func injections(injections []results.Injection) (all []preview.Injection) {
	for _, k := range injections {
		if k.InEffect == nil || k.Triggered != nil || k.Marked {
			continue
		}
		in := preview.Injection{Fault: k.Fault, From: plannedTime(k.Planned[0]), To: plannedTime(k.Planned[1])}
		in.Entry = k.Entry
		in.AllNodes = k.AllNodes
		switch {
		case k.Action != nil && k.Action.Kind == results.Paused:
			for _, host := range k.Action.Hosts {
				in.Targets = append(in.Targets, []string{host})
			}
		case k.Action != nil && k.Action.Kind != results.Partitioned:
			in.Killed = k.Action.Hosts
		case len(k.LinksOf) > 0:
			in.Targets = [][]string{k.LinksOf}
		}
		for _, node := range k.Impaired {
			in.Targets = append(in.Targets, []string{node})
		}
		all = append(all, in)
	}
	return all
}

// plannedTime converts a time of the summary, in seconds, to a duration.
func plannedTime(seconds float64) time.Duration { return time.Duration(seconds * float64(time.Second)) }

func noteRows(r run) (rows []Row) {
	for _, note := range r.Notes {
		if !slices.Contains(r.Warnings, note) {
			rows = append(rows, Row{Label: "note", Detail: note})
		}
	}
	return rows
}
