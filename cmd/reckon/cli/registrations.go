package cli

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/flags"
	"github.com/reckon-bench/reckon/reckon/plan"
)

// A Registration is a registered system, topology, workload or fault.
type Registration struct {
	Kind, Name string
	Aliases    []string
	Forms      []string // ways to write it with an argument
	Doc        string
	Source     string   // where the idea comes from
	Draws      []string // the faults that it draws from
	Flags      *pflag.FlagSet
}

// AllRegistrations returns the registrations of all kinds, in the order in which a run names the kinds.
func AllRegistrations() []Registration {
	return slices.Concat(registrationsOf(&reckon.Systems), registrationsOf(&reckon.Topologies), registrationsOf(&reckon.Workloads), registrationsOf(&reckon.Faults))
}

func registrationsOf[T any](c *reckon.Catalogue[T]) (all []Registration) {
	for _, w := range c.All() {
		fs := pflag.NewFlagSet(w.Name, pflag.ContinueOnError)
		reg := Registration{Kind: c.Kind, Name: w.Name, Aliases: w.Aliases, Forms: w.Forms(), Doc: w.Doc, Flags: fs}
		reg.Source = w.Source
		if fault, ok := any(w.New(fs)).(reckon.Fault); ok {
			info := reckon.FaultInfoOf(fault)
			reg.Draws = info.Candidates
			if info.Only != "" {
				reg.Doc += fmt.Sprintf(" (%s clusters only)", info.Only)
			}
		}
		all = append(all, reg)
	}
	return all
}

// In reports whether r is one of the arguments, which may be comma lists.
func (r Registration) In(args []string) bool {
	for _, list := range args {
		for name := range strings.SplitSeq(list, ",") {
			name, _, _ := strings.Cut(name, "@")
			if name == r.Name || slices.Contains(r.Aliases, name) {
				return true
			}
		}
	}
	return false
}

// AddArgFlags adds every flag that any registration understands to fs. A flag of one name means the same for
// every registration, so the first one is enough to parse it.
func AddArgFlags(fs *pflag.FlagSet) {
	added := pflag.NewFlagSet("", pflag.ContinueOnError)
	add := func(more *pflag.FlagSet) {
		more.VisitAll(func(f *pflag.Flag) {
			if fs.Lookup(f.Name) == nil {
				fs.AddFlag(f)
				added.AddFlag(f)
			}
		})
	}
	add(plan.OptionFlags())
	for _, w := range AllRegistrations() {
		add(w.Flags)
	}
	flags.TrackRepeats(added)
}

// CompleteArgs completes the four arguments of a run, for cobra.
func CompleteArgs(cmd *cobra.Command, args []string, toComplete string) ([]string, cobra.ShellCompDirective) {
	kinds := []string{"system", "topology", "workload", "fault"}
	if len(args) >= len(kinds) {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	kind := kinds[len(args)]
	before := ""
	if i := strings.LastIndexByte(toComplete, ','); i >= 0 && (kind == "workload" || kind == "fault") {
		before = toComplete[:i+1] // a comma list goes on
	}
	var out []string
	for _, w := range AllRegistrations() {
		if w.Kind == kind && strings.HasPrefix(before+w.Name, toComplete) {
			out = append(out, before+w.Name+"\t"+w.Doc)
		}
	}
	return out, cobra.ShellCompDirectiveNoFileComp
}

// FlagNames returns the names of the flags that are not hidden, with their dashes.
func FlagNames(fs *pflag.FlagSet) string {
	var names []string
	fs.VisitAll(func(f *pflag.Flag) {
		if !f.Hidden {
			names = append(names, "--"+f.Name)
		}
	})
	return strings.Join(names, " ")
}
