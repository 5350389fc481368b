package launch

import (
	"os"
	"slices"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/plan/preview"
	"github.com/reckon-bench/reckon/results/study/series"
)

// CheckOverlaps refuses typed faults that get in each other's way. It accepts a run that another command started,
// because that command drew its faults or its seed. The run's recorded command is then accepted too. fs has the
// command's flags.
func CheckOverlaps(p *plan.Plan, fs *pflag.FlagSet) error {
	if hasManySeeds(fs) {
		return preview.CheckOverlapsOfSeries(p)
	}
	err := preview.CheckOverlaps(p)
	if err != nil && (p.Origin.Cell || os.Getenv(series.MemberVariable) != "") {
		preview.Allow(p)
		return nil
	}
	return err
}

// hasManySeeds reports whether the flags ask for runs with several seeds.
func hasManySeeds(fs *pflag.FlagSet) bool {
	return slices.ContainsFunc([]string{"repeats", "runs", "seeds"}, func(name string) bool {
		f := fs.Lookup(name)
		return f != nil && !slices.Contains([]string{"", "0", "1"}, f.Value.String())
	})
}
