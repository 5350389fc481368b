package command

import (
	"cmp"
	"slices"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
	"github.com/reckon-bench/reckon/reckon/plan"
)

// maxHelpFlags is how many flags of a run -h shows.
const maxHelpFlags = 25

// commonFlags are the flags that most people need, in the order in which help shows them.
var commonFlags = []string{
	"number-nodes", "number-clients", "link-latency", "link-loss", "duration", "rate", "balance", "leader",
	"failure-timeout", "fault-target", "fault-at", "fault-for", cli.FaultsFlag, "slo", "threshold", "repeats", "seed",
	"result-location",
}

// frequentFlags are the flags of arguments that the manual and the examples use most, in that order.
var frequentFlags = []string{
	"cut", "app", "wan-regions", "mtbf", "etcd-flag", "write-ratio", "compose", "program", "etcd-config", "payload-size",
	"ack", "signal", "max-key", "tls", "app-setup", "fault-from", "fault-to", "fault-between", "disk-distribution", "auth",
	"script", "disk-delay", "clock-by", "wan-matrix", "to-version", "fault-region", "fault-netem", "netem",
	"link-rate", "link-jitter", "fault-loss", "fault-latency",
}

// A flagSection is a part of a run's help.
type flagSection struct {
	title    string
	reg      *cli.Registration // of a section that describes an argument, and has no title
	flags    *pflag.FlagSet
	isAlways bool // -h shows all its flags
}

// flagSections returns all flags that the command takes with these arguments. A flag may be in several sections.
func flagSections(cmd *cobra.Command, named []cli.Registration) []flagSection {
	all := []flagSection{{title: "Common flags", flags: cli.NarrowFlags(commonFlagsOf(cmd, named), named), isAlways: true}}
	for _, w := range named {
		all = append(all, flagSection{reg: &w, flags: cli.NarrowFlags(w.Flags, named)})
	}
	local := pflag.NewFlagSet("", pflag.ContinueOnError)
	new(localFlags).bind(local)
	own := pflag.NewFlagSet("", pflag.ContinueOnError)
	rest := cli.NarrowFlags(plan.OptionFlags(), named)
	ownFlags(cmd).VisitAll(func(f *pflag.Flag) {
		if local.Lookup(f.Name) != nil || f.Name == "retry-harness" {
			rest.AddFlag(f)
		} else {
			own.AddFlag(f)
		}
	})
	return append(all,
		flagSection{title: "Flags of this command", flags: own, isAlways: true},
		flagSection{title: "Other flags of every run", flags: rest})
}

// omitRare marks the flags as shown that -h leaves out, and returns their number. The arguments take turns in filling
// the room that the common flags leave, and a fault has two turns.
func (shown shownFlags) omitRare(sections []flagSection) (omitted int) {
	kept := map[string]bool{}
	keep := func(f *pflag.Flag) {
		if !shown[f.Name] && !f.Hidden {
			kept[f.Name] = true
		}
	}
	sections[0].flags.VisitAll(keep)
	for room := true; room && len(kept) < maxHelpFlags; {
		before := len(kept)
		for _, s := range slices.Backward(sections) {
			if s.reg == nil {
				continue
			}
			next := shown.byFrequency(s.flags, kept)
			turns := 1
			if isFault(*s.reg) {
				turns = 2
			}
			for _, f := range next[:min(len(next), turns, maxHelpFlags-len(kept))] {
				keep(f)
			}
		}
		room = len(kept) > before
	}
	for _, s := range sections {
		if s.isAlways {
			s.flags.VisitAll(keep)
		}
	}
	for _, s := range sections {
		for _, f := range shown.byFrequency(s.flags, kept) {
			shown[f.Name] = true
			omitted++
		}
	}
	return omitted
}

// byFrequency returns the visible flags of the set that are neither shown nor kept, the most used first.
func (shown shownFlags) byFrequency(fs *pflag.FlagSet, kept map[string]bool) (all []*pflag.Flag) {
	fs.VisitAll(func(f *pflag.Flag) {
		if !shown[f.Name] && !f.Hidden && !kept[f.Name] {
			all = append(all, f)
		}
	})
	rank := func(f *pflag.Flag) int {
		if i := slices.Index(frequentFlags, f.Name); i >= 0 {
			return i
		}
		return len(frequentFlags)
	}
	slices.SortStableFunc(all, func(a, b *pflag.Flag) int { return cmp.Compare(rank(a), rank(b)) })
	return all
}

// commonFlagsOf returns the common flags that the command takes. Once a whole run is named, it leaves out those that
// the run does not take.
func commonFlagsOf(cmd *cobra.Command, named []cli.Registration) *pflag.FlagSet {
	available := ownFlags(cmd)
	available.AddFlagSet(plan.OptionFlags())
	for _, w := range named {
		available.AddFlagSet(w.Flags)
	}
	if !slices.ContainsFunc(named, isFault) {
		available.AddFlagSet(cmd.Flags())
	}
	common := pflag.NewFlagSet("", pflag.ContinueOnError)
	common.SortFlags = false
	for _, name := range commonFlags {
		if f := available.Lookup(name); f != nil {
			common.AddFlag(f)
		}
	}
	return common
}
