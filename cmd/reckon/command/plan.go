package command

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
	"github.com/reckon-bench/reckon/cmd/reckon/cli/launch"
	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/apprecord"
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/check/answers"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/plan/preview"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/conditions"
)

// autoLinks returns what --links auto selects on the examined machine, in a few words. perfect is true if no link of
// the plan has delay or loss.
func autoLinks(found []launch.Finding, perfect, limitsHosts bool) string {
	hasNetem := launch.MachineHas(found, reckon.KernelLinks)
	hasRates := launch.MachineHas(found, launch.PathRates) && (!limitsHosts || launch.MachineHas(found, launch.HostRates))
	switch {
	case slices.ContainsFunc(found, func(f launch.Finding) bool { return f.Needed && !f.OK }):
		return "nothing: this machine cannot run reckon (see reckon doctor)"
	case hasNetem && hasRates:
		return "netem on this machine"
	case perfect && !limitsHosts && launch.MachineHas(found, reckon.DirectLinks):
		return "direct on this machine, as no link has delay or loss"
	case hasNetem:
		return "userspace: netem cannot limit rates here (see reckon doctor)"
	}
	return "userspace: this machine has no netem (see reckon doctor)"
}

// printPlan prints what a run would do, without doing anything.
func printPlan(cmd *cobra.Command, p *plan.Plan, _ localFlags) error {
	if err := p.PrepareData(cmd.Context()); err != nil {
		return err
	}
	if err := launch.CheckVolumeSize(p); err != nil {
		return err
	}
	if err := launch.CheckLinks(p); err != nil {
		return err
	}
	p.Use(p.Prepared)                       // for the bounds
	out := cli.Printable(cmd.OutOrStdout()) // files of regions and faults come from anywhere
	fmt.Fprintf(out, "seed %d  %s\n", p.Options.Seed, p.Args)
	printHosts(out, p)
	printServices(out, p)
	fmt.Fprintf(out, "\nLinks, one way\n%s", indent(p.Links.Table()))
	for _, n := range preview.Notes(p) {
		cli.Line(out, "note: ", n)
	}
	if p.Options.Links == "auto" { // not part of the plan, which is the same on every machine
		found, err := launch.ProbeCapabilities(reckon.KernelLinks, launch.PathRates, launch.HostRates, reckon.DirectLinks)
		if err != nil {
			return err
		}
		choice := autoLinks(found, p.Links.Perfect(), p.Options.HostRate > 0)
		if err := preview.CheckNetem(p); err != nil {
			choice = "the switch: " + err.Error()
		}
		fmt.Fprintln(cmd.ErrOrStderr(), "--links auto takes", choice)
	}
	if err := launch.CheckCongestionControl(p); err != nil { // the machine of the run may have it
		cli.Line(cmd.ErrOrStderr(), "warning: ", err.Error())
	}
	printTimeline(out, p)

	task := fmt.Sprintf("trying %d faults on a model of %d hosts", len(p.Injections), len(p.Hosts))
	done := cli.Announce(cmd.ErrOrStderr(), cli.Patience, task)
	scenes := preview.Of(p)
	done()
	printPreview(out, p, scenes)
	for _, warning := range append(preview.FlagWarnings(p), preview.Warnings(p)...) {
		cli.Line(out, "warning: ", warning)
	}

	printBounds(out, p)
	printFlags(out, p)
	fmt.Fprintf(out, "\nChecks\n")
	for _, c := range append(p.Checks(), p.OptionalChecks()...) {
		fmt.Fprintf(out, "  %s\n", c.Name)
	}
	if p.Setting.HasTrees {
		fmt.Fprintf(out, "  %s\n", answers.CheckName)
	}
	if p.Setting.HasAPI {
		fmt.Fprintf(out, "  %s\n", check.KindAPI)
	}
	return nil
}

// printHosts prints each host with its address, role and region.
func printHosts(out io.Writer, p *plan.Plan) {
	fmt.Fprintf(out, "\nHosts\n")
	w := cli.Table(out)
	for _, h := range p.Hosts {
		fmt.Fprintf(w, "  %s\t%s\t%s", h.Name, h.Addr, h.Role)
		if region := p.Setting.Regions[h.Name]; region != "" {
			fmt.Fprintf(w, "\t%s", region)
		}
		fmt.Fprintln(w)
	}
	w.Flush()
}

// printTimeline prints the phases and the faults in order of time.
func printTimeline(out io.Writer, p *plan.Plan) {
	fmt.Fprintf(out, "\nTimeline, from the start of the load\n")
	w := cli.Table(out)
	if keys, bytes := p.PreloadSize(); keys > 0 {
		fmt.Fprintf(w, "  before\t\tpreload: %s keys are written, %s of values\n",
			human.Count(keys), human.Size(float64(bytes)))
	}
	if p.FirstLeader != "" {
		fmt.Fprintf(w, "  before\t\t%s becomes the leader\n", p.FirstLeader)
	}
	fmt.Fprintf(w, "  %v\t\tload starts\n", time.Duration(0))
	if warmup := p.Options.Warmup; warmup > 0 {
		fmt.Fprintf(w, "  %v\t\twarm-up ends; the measurement starts\n", warmup)
	}
	for _, s := range faultRows(p.Injections) {
		fmt.Fprintf(w, "  %v\t%v\t%s: %s\n", round(s.From), round(s.To), s.Fault, s.Name)
	}
	fmt.Fprintf(w, "  %v\t\tload ends; every fault is healed, and the cluster settles within %v\n",
		p.Options.Duration, p.SettleTimeout())
	if keys := p.FinalKeys(); keys > 0 {
		fmt.Fprintf(w, "  after\t\tfinal reads: %s keys are read through each node\n", human.Count(keys))
	}
	w.Flush()
}

// printBounds prints the limits on the harness's own errors.
func printBounds(out io.Writer, p *plan.Plan) {
	fmt.Fprintf(out, "\nBounds, beyond which the run is inconclusive\n")
	w := cli.Table(out)
	for _, b := range results.BoundsOf(p) {
		value, _, _ := strings.Cut(b.Value, " (") // plan.json also has the rule that gives it
		fmt.Fprintf(w, "  %s\t%s\n", b.Name, value)
	}
	w.Flush()
}

// printFlags prints every flag that has a value, and marks those that the user set.
func printFlags(out io.Writer, p *plan.Plan) {
	fmt.Fprintf(out, "\nFlags (* given)\n")
	w := cli.Table(out)
	for _, f := range p.Effective() {
		mark := " "
		if f.Given {
			mark = "*"
		}
		value := plan.Secrets{}.Mask(f.Name, f.Value)
		fmt.Fprintf(w, " %s--%s\t%s\n", mark, f.Name, conditions.WithTypedTimelines(value))
	}
	w.Flush()
}

// printServices prints the services of a Compose file, if the plan has one.
func printServices(out io.Writer, p *plan.Plan) {
	var rows [][]string
	for _, w := range p.Workloads {
		if lister, ok := w.Value.(apprecord.Workload); ok {
			rows = append(rows, lister.ServiceTable(p.Setting)...)
		}
	}
	if len(rows) == 0 {
		return
	}
	fmt.Fprintf(out, "\nServices\n")
	table := cli.Table(out)
	for _, row := range rows {
		fmt.Fprintf(table, "  %s\t%s\t%s\n", row[0], row[1], strings.Join(strings.Fields(row[2]), " "))
	}
	table.Flush()
}

// faultRows returns the faults, with three or more consecutive repetitions merged into one row.
func faultRows(all []plan.Injection) (rows []plan.Injection) {
	for len(all) > 0 {
		n := 1
		for n < len(all) && all[n].Fault == all[0].Fault && all[n].Name == all[0].Name {
			n++
		}
		row := all[0]
		if n > 2 {
			row.Name = fmt.Sprintf("%s, for %v; and %s, the last at %v",
				row.Name, round(row.To-row.From), human.CountOf(n-1, "more time"), round(all[n-1].From))
			row.To = all[n-1].To
			rows = append(rows, row)
			all = all[n:]
			continue
		}
		rows = append(rows, row)
		all = all[1:]
	}
	return rows
}

// printPreview draws which nodes are still connected during each fault.
func printPreview(out io.Writer, p *plan.Plan, scenes []preview.Preview) {
	if len(scenes) == 0 {
		return
	}
	fmt.Fprintf(out,
		"\nConnectivity during the faults if %s leads, "+
			"and after it the first node that reaches a majority (✓ connected, ✗ cut, † dead, + degraded by)\n",
		cmp.Or(p.FirstLeader, p.Members[0].Name))
	for i, s := range scenes {
		if i > 0 {
			fmt.Fprintln(out)
		}
		fmt.Fprintf(out, "  %s\n%s", s.Title(), indent(indent(s.String())))
		if s.Quorum != "" {
			fmt.Fprintf(out, "    %s\n", s.Quorum)
		}
	}
}

func round(d time.Duration) time.Duration { return d.Round(time.Millisecond) }

func indent(s string) string {
	var b strings.Builder
	for l := range strings.Lines(s) {
		b.WriteString("  " + l)
	}
	return b.String()
}
