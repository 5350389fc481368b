package results

import (
	"os"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/plan"
)

// SecretFilter returns the filter for the secrets of the run in the directory.
func SecretFilter(run string) *plan.SecretFilter { return newDir(run).filter() }

// withInherited adds the secrets in the environment to the filter, if the run has a user's store or client. Their
// output is public. The filter may be nil.
func (d *Dir) withInherited(filter *plan.SecretFilter) *plan.SecretFilter {
	f, _ := d.ReadPlan() // nothing is started without it
	if strings.Join(slices.Concat(f.Flags["program"], f.Flags["client-cmd"]), "") == "" {
		return filter
	}
	return filter.With(plan.InheritedSecrets(os.Environ()))
}
