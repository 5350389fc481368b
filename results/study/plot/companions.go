package plot

import (
	"fmt"
	"strings"

	"github.com/reckon-bench/reckon/reckon/flags"
)

// cutCompanions leaves only the first name in an axis such as "system,balance", and returns the others. These change
// together with the first, so they divide the runs no further.
func cutCompanions(axis *string) (companions []string) {
	names := strings.Split(*axis, ",")
	*axis = names[0]
	for _, name := range names[1:] {
		companions = append(companions, flags.FindAlias(strings.TrimSpace(name)).Flag)
	}
	return companions
}

// checkCompanions returns an error unless each companion varies, and has one value for each value of the axis.
func (l *layout) checkCompanions(axis string, companions []string) error {
	for _, name := range companions {
		if err := l.checkVaries(name); err != nil {
			return err
		}
		if len(groups(l.runs, []string{axis, name})) > len(groups(l.runs, []string{axis})) {
			return fmt.Errorf("plot: %s,%s: runs with the same %[1]s differ in %[2]s; select one value with where",
				axis, name)
		}
	}
	return nil
}
