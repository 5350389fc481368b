package compare

import (
	"regexp"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results/study/archive"
)

// CheckPlans returns the error that Compare would return for runs of the plans, if they differ in more than one thing.
func CheckPlans(a, b *plan.Plan) error {
	runs := func(p *plan.Plan) []Run {
		r := Run{Axes: axesOf(archive.Plan{Args: p.Args, Flags: p.Flags}), given: map[string]bool{}, file: p.Import}
		for _, name := range p.Given {
			r.given["--"+name] = true
		}
		return []Run{r}
	}
	return pair(runs(a), runs(b)).checkComparable()
}

// recordedNotes matches the notes that follow a recorded file of delays or regions. Their text differs between
// versions of reckon, which is no difference between plans.
var recordedNotes = regexp.MustCompile(`(; \d+ delays were read [^;]*);.*|;# (no unit|unused: .*)$`)

// foldFileAxes replaces the differences that configuration files caused by one: the file. A single such difference
// stays, as it says more than the files' names.
func (p *pairing) foldFileAxes(a, b []Run) {
	all := slices.Concat(a, b)
	others := slices.DeleteFunc(slices.Clone(p.compared), func(x Axis) bool {
		return !slices.ContainsFunc(all, func(r Run) bool { return r.withoutFile(x.Name) != a[0].withoutFile(x.Name) })
	})
	withFile := slices.IndexFunc(all, func(r Run) bool { return r.file != nil })
	if withFile < 0 || len(p.compared)-len(others) < 2 {
		return
	}
	x := a[0].fileName()
	y := b[0].fileName()
	if x == y { // it was edited between the runs
		x = x + " of A"
		y = y + " of B"
	}
	p.compared = append(others, Axis{"--" + all[withFile].file.Flag, []string{x}, []string{y}})
}

// withoutFile returns the value that the run would have on the axis without its configuration file.
func (r Run) withoutFile(axis string) string {
	value := r.Axes[axis]
	if r.file == nil {
		return value
	}
	if before, set := r.file.FlagsBefore[strings.TrimPrefix(axis, "--")]; set {
		return strings.Join(before, " ")
	}
	switch axis {
	case "system":
		return r.file.GivenSystem(value)
	case "--" + r.file.Flag:
		return ""
	}
	return value
}

func (r Run) fileName() string {
	if r.file == nil {
		return "none"
	}
	return r.file.File
}
