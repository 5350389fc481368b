package words

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon"
)

// An offer is a kind of value that a flag's help lists, with an example of it.
type offer struct{ example, text string }

var targetOffers = []offer{
	{"leader", "leader"}, {"follower", "follower"}, {"followers", "followers"}, {"random", "random"},
	{"majority", "majority"}, {"all", "all"}, {"n2", "a node such as n2"}, {"n2,n3", "a list such as n2,n3"},
	{"c1", "a client host such as c1"},
}

// Narrow returns the flags as help shows them for these arguments: without the values that one of the faults refuses,
// and hidden if no value is left.
func Narrow(fs *pflag.FlagSet, named []Word) *pflag.FlagSet {
	faults := slices.DeleteFunc(slices.Clone(named), func(w Word) bool { return w.Kind != reckon.Faults.Kind })
	isRefused := func(flag, value string) bool {
		return slices.ContainsFunc(faults, func(w Word) bool { return refuses(w.Name, flag, value) })
	}
	narrowed := pflag.NewFlagSet("", pflag.ContinueOnError)
	narrowed.SortFlags = false
	fs.VisitAll(func(original *pflag.Flag) {
		f := *original
		switch {
		case f.Name == "cut" && isRefused(f.Name, reckon.LinkDown.String()):
			f.Usage = "how paths are cut: packets vanish (drop), or connections are reset as well (reset)"
			f.Value = pathCutValue{f.Value}
		case f.Name == "fault-target" && len(faults) > 0:
			var taken []string
			for _, o := range targetOffers {
				if !isRefused(f.Name, o.example) {
					taken = append(taken, o.text)
				}
			}
			f.Hidden = f.Hidden || len(taken) == 0
			f.Usage = "which nodes the fault hits: " + strings.Join(taken, ", ") + " (default: the fault's own target)"
		}
		narrowed.AddFlag(&f)
	})
	return narrowed
}

// pathCutValue is --cut without link-down.
type pathCutValue struct{ pflag.Value }

func (pathCutValue) Choices() []string { return []string{reckon.Drop.String(), reckon.Reset.String()} }
func (v pathCutValue) Type() string    { return strings.Join(v.Choices(), "|") }

// refuses reports whether the value of the flag gives the fault an error that it does not have otherwise. It tries two
// sizes of cluster, because an error about the size hides later ones.
func refuses(fault, flag, value string) bool {
	nodes := []string{"n1", "n2", "n3", "n4", "n5"}
	return slices.ContainsFunc([][]string{nodes[:3], nodes}, func(nodes []string) bool {
		err := validate(fault, nodes, flag, value)
		return err != nil && err.Error() != fmt.Sprint(validate(fault, nodes, "", ""))
	})
}

// validate returns the fault's error in a run that has whatever a fault may need. The flag may be "".
func validate(fault string, nodes []string, flag, value string) error {
	w, err := reckon.Faults.Lookup(fault)
	if err != nil {
		return err
	}
	fs := pflag.NewFlagSet(fault, pflag.ContinueOnError)
	f := w.New(fs)
	v, ok := f.(reckon.Validator)
	if !ok {
		return nil
	}
	if t, ok := f.(reckon.Trialer); ok {
		for name, values := range t.Trial().Flags {
			_ = fs.Set(name, strings.Join(values, ",")) // some are flags of other arguments
		}
	}
	s := reckon.Setting{
		Nodes: nodes, Clients: []string{"c1"}, Regions: map[string]string{}, Duration: time.Hour,
		ElectionTimeout: time.Second, Rate: 1,
		HasWorkers: true, HasTrees: true, Administered: true, MovesLeader: true,
	}
	s.Simulated = s.Suffers(f) != nil
	s.HasApp = v.Validate(s) != nil // some faults need an application, and others refuse one
	if flag == "fault-target" {
		s.Target = value
	} else {
		_ = fs.Set(flag, value) // a fault without the flag does not mind it
	}
	return v.Validate(s)
}
