package screen

import (
	"cmp"
	"fmt"
	"io"
	"strings"

	"github.com/reckon-bench/reckon/reckon/amount"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/text"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/summary"
)

// Summary prints the result of the run in dir, and where its report is.
func Summary(out io.Writer, dir *results.Dir, s results.Summary) {
	Result(out, s)
	fmt.Fprintf(history.PrintableWriter(out), "\nreport: %s\n", dir.Path("report.html"))
}

// Result prints the result of a run: what happened, the verdict, and then what they come of.
func Result(out io.Writer, s results.Summary) {
	out = history.PrintableWriter(out)
	if s.Answer != "" {
		fmt.Fprintf(out, "\n%s\n", s.Answer)
	}
	fmt.Fprintf(out, "\n%s  %s\n", strings.ToUpper(s.Verdict.Word()), strings.TrimPrefix(s.Reason, "Inconclusive: "))
	w := Table(out)
	for _, h := range s.Harness[min(len(s.Harness), 1):] { // the verdict has the first
		fmt.Fprintf(w, "  inconclusive\t%s\n", OneLine(h))
	}
	for _, n := range s.Notes {
		fmt.Fprintf(w, "  note\t%s\n", OneLine(n))
	}
	for _, c := range s.Checks {
		fmt.Fprintf(w, "  %s\t%s\t%s\n", c.Name, c.Verdict, OneLine(c.Explanation()))
	}
	w.Flush()
	fmt.Fprintln(out)
	w = Table(out)
	if s.Ops.Offered > 0 || s.Kibishii == nil {
		printOps(w, s)
	}
	if s.Kibishii != nil {
		printPasses(w, s.Kibishii)
	}
	for i, st := range s.Strikes {
		fmt.Fprintf(w, "  fault %d\t%s\n", i+1, OneLine(strikeLine(s, i, st)))
	}
	w.Flush()
}

func printOps(w io.Writer, s results.Summary) {
	fmt.Fprintf(w, "  operations\t%s offered: %s ok, %s failed, %s unknown\n",
		amount.Count(s.Ops.Offered), amount.Count(s.Ops.OK), amount.Count(s.Ops.Failed), amount.Count(s.Ops.Unknown))
	if p, f := s.Stages.Preload, s.Stages.Final; p.Offered+f.Offered > 0 {
		fmt.Fprintf(w, "  outside the load\t%s of the preload, %s final reads; the checks judge these too\n", amount.Count(p.Offered), amount.Count(f.Offered))
	}
	for i, e := range s.Errors[:min(len(s.Errors), errorsShown)] {
		name := map[bool]string{true: "errors"}[i == 0]
		served := map[bool]string{true: " (an answer, so it counts as service)"}[e.Served]
		fmt.Fprintf(w, "  %s\t%s %s: %s%s\n", name, amount.Count(e.N), e.Outcome, OneLine(e.Text), served)
	}
	rest := 0
	for _, e := range s.Errors[min(len(s.Errors), errorsShown):] {
		rest += e.N
	}
	if rest > 0 {
		fmt.Fprintf(w, "  \t%s with other errors, which summary.json has\n", amount.Count(rest))
	}
	for _, l := range []struct {
		name string
		l    *results.Quantiles
	}{{"all", s.Latency.All}, {"before", s.Latency.Before}, {"during", s.Latency.During}, {"after", s.Latency.After}} {
		if l.l != nil {
			fmt.Fprintf(w, "  latency %s\tp50 %s  p90 %s  p99 %s  p99.9 %s  max %s\n", l.name,
				amount.Length(l.l.P50), amount.Length(l.l.P90), amount.Length(l.l.P99), amount.Length(l.l.P999), amount.Length(l.l.Max))
		}
	}
	if s.Watch != nil {
		l := s.Watch.Late.All
		fmt.Fprintf(w, "  watch streams\tp50 %s  p90 %s  p99 %s  p99.9 %s  max %s after the acknowledgement; %s\n",
			amount.Length(l.P50), amount.Length(l.P90), amount.Length(l.P99), amount.Length(l.P999), amount.Length(l.Max),
			latestWords(s.Watch))
	}
	if s.Ops.Offered > 0 {
		printOutages(w, s)
	}
}

// latestWords returns the name of the stream with the latest event, and the number of missing events.
func latestWords(w *results.Watching) string {
	never := ""
	if w.Missing > 0 {
		never = fmt.Sprintf("%s event%s never came", amount.Count(w.Missing), map[bool]string{false: "s"}[w.Missing == 1])
	}
	switch {
	case w.Worst.Member == "": // it is one of those
		return never + ", as on " + w.Worst.Stream
	case never != "":
		never = "; " + never
	}
	return "the latest was " + w.Worst.Stream + never
}

// errorsShown is how many errors are printed; summary.json has more.
const errorsShown = 5

// outagesShown is how many outages and exits are printed; summary.json has more.
const outagesShown = 5

// longOutage is from how many milliseconds on more of a member's outages are printed than its longest.
const longOutage = 3000

// gravest returns the first outages, and beyond them the first of all clients, the long ones of each member and of
// some clients, and those that had not ended; the possible ones last.
func gravest(all []results.Downtime) []results.Downtime {
	var some, possible []results.Downtime
	seen := map[string]int{}
	for i, d := range all {
		seen[d.Of]++
		n, shown := seen[d.Of], i < outagesShown || d.Lasted
		switch d.Scope {
		case results.OfAll:
			shown = shown || n <= 2*outagesShown
		case results.OfMember:
			shown = shown || n == 1 || n <= outagesShown && d.Length >= longOutage
		default:
			shown = shown || n == 1 && d.Length >= longOutage && len(some) < 2*outagesShown
		}
		if shown && d.Possibly {
			possible = append(possible, d)
		} else if shown {
			some = append(some, d)
		}
	}
	return append(some, possible...)
}

// printOutages prints the outages, and how much of the service was left.
func printOutages(w io.Writer, s results.Summary) {
	all := s.Findings.Outages
	if s.Findings.Away() == nil {
		none, gap := summary.None(s)
		fmt.Fprintf(w, "  longest outage\t%s; the longest gap was %s\n", none, amount.Length(gap))
	}
	shown := gravest(all)
	for i, d := range shown {
		name := map[bool]string{true: "outages"}[i == 0]
		if d.Possibly {
			name = "possible outage"
		}
		who := cmp.Or(summary.Name(s, d), "all clients")
		when := summary.When(s, d)
		if faults := summary.Faults(s, d); faults != "" {
			when += "; " + faults
		}
		fmt.Fprintf(w, "  %s\t%s: %s, %s\n", name, who, amount.Length(d.Length), when)
	}
	more := func(n int) {
		if n > 0 {
			fmt.Fprintf(w, "  \t%d more, which summary.json has\n", n)
		}
	}
	if n := len(all) - len(shown); n > 0 {
		fmt.Fprintf(w, "  other outages\t%d more, which summary.json has\n", n)
	}
	for i, at := range s.Findings.Unfelt[:min(len(s.Findings.Unfelt), outagesShown)] {
		fmt.Fprintf(w, "  %s\t%s, from %.2f to %.2f s, outside the outages of all clients\n",
			map[bool]string{true: "no leader or majority"}[i == 0], amount.Length(1e3*(at[1]-at[0])), at[0], at[1])
	}
	more(len(s.Findings.Unfelt) - outagesShown)
	for i, g := range s.Findings.Short[:min(len(s.Findings.Short), outagesShown)] {
		fmt.Fprintf(w, "  %s\t%s: %s, from %.2f to %.2f s; %s answered in it, %s never\n", map[bool]string{true: "slow"}[i == 0],
			cmp.Or(g.Kind, "all clients"), amount.Length(g.Length()), g.At[0], g.At[1], amount.Share(g.Answered), amount.Share(g.Lost))
	}
	more(len(s.Findings.Short) - outagesShown)
	exits := s.Findings.Exits
	for i, e := range exits[:min(len(exits), outagesShown)] {
		fmt.Fprintf(w, "  %s\t%s at %.2f s: %s\n", map[bool]string{true: "exits"}[i == 0], e.Member, e.At, text.Line(e.Why, 240))
	}
	more(len(exits) - outagesShown)
	if d := s.Degradation; d != nil {
		fmt.Fprintf(w, "  within SLO\t%s; the SLO is %s\n", goodWords(summary.Shown(s).Good), amount.Length(d.Limit))
		if d.From != nil && d.Degraded != nil && d.Lost != nil {
			fmt.Fprintf(w, "  degraded\t%s in all, from %.2f to %.2f s; %.2f s of service lost\n", amount.Length(*d.Degraded), *d.From, *d.To, *d.Lost)
		}
	}
}

// goodWords lists the shares of operations within the SLO by phase: "100 % before, 66.8 % during, 100 %
// after".
func goodWords(g results.ByPhase[*results.Share]) string {
	if g.During == nil && g.After == nil && g.All != nil {
		return amount.Share(g.All.Ratio)
	}
	var parts []string
	for _, p := range []struct {
		name string
		s    *results.Share
	}{{"before", g.Before}, {"during", g.During}, {"after", g.After}} {
		if p.s != nil {
			parts = append(parts, amount.Share(p.s.Ratio)+" "+p.name)
		}
	}
	return strings.Join(parts, ", ")
}

// printPasses prints the results of the workers' passes.
func printPasses(w io.Writer, k *results.Kibishii) {
	fmt.Fprintf(w, "  passes\t%d generated, %d verified, %d failed; %d files of %s right, %d missing, %d corrupted, %d extra\n",
		k.Generate.OK, k.Verify.OK, k.Generate.Failed+k.Verify.Failed, k.Files, amount.Size(float64(k.Bytes)), k.Missing, k.Corrupted, k.Extra)
	for _, p := range []struct {
		name string
		t    *results.PassTime
		s    *float64
	}{{"before", k.Time.Before, k.Standstill.Before}, {"during", k.Time.During, k.Standstill.During}, {"after", k.Time.After, k.Standstill.After}} {
		if p.t != nil {
			fmt.Fprintf(w, "  pass %s\tp50 %s  max %s of %d\n", p.name, amount.Length(p.t.P50), amount.Length(p.t.Max), p.t.N)
		}
		if p.s != nil && (p.t == nil || *p.s > p.t.Max) {
			fmt.Fprintf(w, "  pass %s\tstood still for %s at the longest\n", p.name, amount.Length(*p.s))
		}
	}
}

func strikeLine(s results.Summary, i int, st results.Strike) string {
	if st.Struck == nil {
		line := st.Fault + ": not injected"
		if st.Tried != nil {
			line = fmt.Sprintf("%s: begun at %.2f s, and not completed", st.Fault, *st.Tried)
		}
		if st.Missed != "" {
			line += ": " + st.Missed
		}
		return line
	}
	if st.Nothing && st.Verified { // so there was nothing to heal
		return fmt.Sprintf("%s at %.2f s: %s", st.Fault, *st.Struck, st.Detail)
	}
	line := fmt.Sprintf("%s: %s at %.2f s", st.Fault, cmp.Or(st.Detail, "marked"), *st.Struck)
	if st.Acted != nil && *st.Struck-*st.Acted >= 0.1 {
		line = fmt.Sprintf("%s: %s at %.2f s (confirmed at %.2f s)", st.Fault, st.Detail, *st.Acted, *st.Struck)
	}
	if st.Restarted != "" {
		line += ", for which reckon restarted " + st.Restarted
	}
	switch by, held := summary.StillHeld(s, i); {
	case held:
		line += fmt.Sprintf(", ended at %.2f s without effect, as fault %d lasted", *st.Healed, by+1)
	case st.Healed != nil && st.Marked:
		line += fmt.Sprintf(", marked as over at %.2f s", *st.Healed)
		if len(st.StillDown) > 0 {
			line += ", when " + strings.Join(st.StillDown, ", ") + " still did not answer"
		}
	case st.Healed != nil:
		line += fmt.Sprintf(", %s at %.2f s", st.Did.Undone(), *st.Healed)
	case st.Marked:
		line += ", and not over when the load ended"
	}
	switch {
	case st.Marked: // and seen by nobody but people
	case st.Verified:
		line += ", verified"
	default:
		line += ", not verified"
	}
	if s.Ops.Offered > 0 {
		line += recoveryWords(s, i)
	}
	for _, m := range summary.ServedAgain(s, i) {
		if s.Kubernetes != nil { // and not the API server there
			m.Member = "etcd on " + m.Member
		}
		line += fmt.Sprintf("; %s served again %.2f s later", m.Member, m.After)
	}
	return line
}

// recoveryWords describes how service came back from the strike; "" where that was not measured.
func recoveryWords(s results.Summary, i int) string {
	if words := summary.RecoveryWords(s, i); words != "" {
		return "; time to recover: " + words
	}
	return ""
}
