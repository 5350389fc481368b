package cli

import (
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/plan/trait"
)

// targetOffers are the values that the help of --fault-target can list.
var targetOffers = []struct {
	kind reckon.Targets
	text string
}{
	{reckon.LeaderTarget, "leader"},
	{reckon.NodeTarget, "follower"},
	{reckon.GroupTarget, "followers"},
	{reckon.NodeTarget, "random"},
	{reckon.GroupTarget, "majority"},
	{reckon.AllTarget, "all"},
	{reckon.NodeTarget, "a node such as n2"},
	{reckon.GroupTarget, "a list such as n2,n3"},
	{reckon.ClientTarget, "a client host such as c1"},
}

// NarrowFlags returns the flags as help shows them for these arguments: without the values that one of the faults refuses,
// and hidden if no value is left.
func NarrowFlags(fs *pflag.FlagSet, named []Registration) *pflag.FlagSet {
	faults := slices.DeleteFunc(slices.Clone(named), func(w Registration) bool { return w.Kind != reckon.Faults.Kind })
	narrowed := pflag.NewFlagSet("", pflag.ContinueOnError)
	narrowed.SortFlags = false
	fs.VisitAll(func(original *pflag.Flag) {
		f := *original
		switch {
		case f.Name == "cut" && slices.ContainsFunc(faults, refusesLinkDown):
			f.Usage = "how paths are cut: packets vanish (drop), or connections are reset as well (reset)"
			f.Value = pathCutValue{f.Value}
		case f.Name == "fault-target" && len(faults) > 0:
			f.Usage = targetUsage(faults)
			f.Hidden = f.Hidden || f.Usage == ""
		}
		narrowed.AddFlag(&f)
	})
	return narrowed
}

// pathCutValue is --cut without link-down.
type pathCutValue struct{ pflag.Value }

func (pathCutValue) Choices() []string { return []string{reckon.Drop.String(), reckon.Reset.String()} }
func (v pathCutValue) Type() string    { return strings.Join(v.Choices(), "|") }

// targetUsage returns the help of --fault-target, or "" if the faults have no target in common.
func targetUsage(faults []Registration) string {
	common := ^reckon.Targets(0)
	caveat := ""
	for _, w := range faults {
		common &= trait.TargetsOf(w.Name)
		if trait.Has(w.Name, reckon.LeaderLink) {
			caveat = ". In " + w.Name + ", a target that does not lead is the follower"
		}
	}
	if common == 0 {
		return ""
	}
	var taken []string
	for _, o := range targetOffers {
		if common&o.kind != 0 {
			taken = append(taken, o.text)
		}
	}
	return "which nodes the fault hits: " + strings.Join(taken, ", ") + caveat + " (default: the fault's own target)"
}

// refusesLinkDown reports whether the fault is built in, and cuts only some of a host's paths.
func refusesLinkDown(fault Registration) bool {
	w, err := reckon.Faults.Lookup(fault.Name)
	if err != nil || !w.BuiltIn {
		return false
	}
	fs := new(pflag.FlagSet)
	if reckon.FaultInfoOf(w.New(fs)).Isolates {
		return false
	}
	return fs.Lookup("cut") != nil
}
