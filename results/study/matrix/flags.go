package matrix

import (
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"

	"github.com/spf13/pflag"
	"go.yaml.in/yaml/v3"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/flags"
	"github.com/reckon-bench/reckon/reckon/plan"
)

// knownFlags returns the names of the flags that some run understands, without those that the matrix gives to each cell.
func (p *parser) knownFlags() []string {
	set := map[string]bool{}
	if p.isStored {
		for _, name := range plan.FormerFlags() {
			set[name] = true
		}
	}
	for _, f := range everyFlag() {
		set[f.Name] = true
	}
	delete(set, "seed")
	delete(set, plan.LeaderFlag)
	delete(set, plan.BlockFlag)
	return sortedKeys(set)
}

// failUnknownFlag reports a key that is no flag. If the first error was of this kind, it adds the key to that error.
func (p *parser) failUnknownFlag(k *yaml.Node, what string, known []string) {
	const maxNamed = 20
	_, today := plan.WithCurrentNames(nil, []string{k.Value})
	switch named := len(p.unknownFlags); {
	case today[0] != k.Value:
		p.fail(k, "%s: %q is now called %q", what, k.Value, today[0])
	case p.err == nil:
		p.fail(k, "%s: unknown key %q%s (reckon list --all names every flag)",
			what, k.Value, flags.DidYouMean(k.Value, known))
	case named == 0 || named > maxNamed || slices.Contains(p.unknownFlags, k.Value):
		return
	case named == maxNamed:
		p.err = fmt.Errorf("%w; and more", p.err)
	default:
		p.err = fmt.Errorf("%w; line %d: unknown key %q%s", p.err, k.Line, k.Value, flags.DidYouMean(k.Value, known))
	}
	p.unknownFlags = append(p.unknownFlags, k.Value)
}

// everyFlag returns the flags of all registrations and runs.
func everyFlag() []*pflag.Flag {
	return slices.Concat(flagsIn(plan.OptionFlags()), flagsOf(&reckon.Systems), flagsOf(&reckon.Topologies), flagsOf(&reckon.Workloads), flagsOf(&reckon.Faults))
}

func flagsIn(fs *pflag.FlagSet) (all []*pflag.Flag) {
	fs.VisitAll(func(f *pflag.Flag) { all = append(all, f) })
	return all
}

func flagsOf[T any](c *reckon.Catalogue[T]) (all []*pflag.Flag) {
	for _, w := range c.All() {
		all = append(all, flagsIn(w.Flags())...)
	}
	return all
}

// Files returns the names of the files that flags of the cells read, such as that of --wan-matrix.
// Programs are none of them.
func Files(cells []*Cell) []string {
	kinds := map[string][]string{} // of the flags that read files: what else their values may be, and FILE
	for _, f := range everyFlag() {
		if k := strings.Split(f.Value.Type(), "|"); strings.EqualFold(k[len(k)-1], "file") {
			kinds[f.Name] = k
		}
	}
	found := map[string]bool{}
	for _, c := range cells {
		for name, values := range c.Flags {
			for _, v := range values {
				if k := kinds[name]; k == nil || found[v] || slices.Contains(k, v) {
					continue
				}
				if info, err := os.Stat(v); err == nil && !info.IsDir() { // else it is the content of one
					found[v] = true
				}
			}
		}
	}
	return sortedKeys(found)
}

func sortedKeys[V any](m map[string]V) []string { return slices.Sorted(maps.Keys(m)) }
