package measure

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"sync"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/results"
)

// registered returns the measures of [results.RegisterMeasure]. Call it only after all init functions have run.
var registered = sync.OnceValue(func() []Measure {
	rows, err := workloadRows(results.WorkloadMeasures())
	if err != nil {
		panic(err)
	}
	return rows
})

// CheckRegistered panics if a registered measure has a name that is taken, or an unknown workload. A program calls it
// first, so that it does not fail after a long run.
func CheckRegistered() { registered() }

// workloadRows returns a row for each measure, grouped by workload.
func workloadRows(measures []results.WorkloadMeasure) (rows []Measure, err error) {
	byWorkload := func(a, b results.WorkloadMeasure) int { return cmp.Compare(a.Workload, b.Workload) }
	for _, m := range slices.SortedStableFunc(slices.Values(measures), byWorkload) {
		row := workloadRow(m)
		if err := checkWorkload(m.Workload); err != nil {
			return nil, fmt.Errorf("register measure %q: %w", m.Name, err)
		}
		if err := checkNameIsFree(row, rows); err != nil {
			return nil, fmt.Errorf("register measure %q: %w", m.Name, err)
		}
		rows = append(rows, row)
	}
	return rows, nil
}

// checkWorkload returns an error unless a workload is registered under exactly that name.
func checkWorkload(name string) error {
	withoutArgument, _, _ := strings.Cut(name, "@")
	reg, err := reckon.Workloads.Lookup(withoutArgument)
	if err == nil && reg.Name != name {
		return fmt.Errorf("the workload's name is %q, not %q", reg.Name, name)
	}
	return err
}

// checkNameIsFree returns an error if the measure's name or column means something else in a threshold, a scorecard, a
// figure or a CSV file.
func checkNameIsFree(m Measure, others []Measure) error {
	_, isBuiltIn := indexByName[m.Name]
	_, resemblesMeasure := nearestMeasures[m.Name]
	collides := func(other Measure) bool { return other.Quantity == m.Name || other.Column() == m.Column() }
	switch {
	case isBuiltIn, resemblesMeasure, slices.Contains(rowsWithoutMeasure, m.Name):
	case m.Name == EachRecovery, m.Name != currentName(m.Name):
	case slices.ContainsFunc(slices.Concat(all, others), collides):
	default:
		return nil
	}
	return errors.New("the name is taken")
}

func workloadRow(m results.WorkloadMeasure) Measure {
	row := Measure{
		Name: m.Name, Doc: m.Doc, Higher: m.Higher, workload: m.Workload,
		needs: "the workload " + m.Workload, never: "unbounded",
		ofAnswered: &opSet{phase: wholeLoad}, // nothing says that the user's function counts unanswered operations
	}
	if m.Unit == "ms" {
		row.kind = kindDuration
	}
	row.of = func(o Outcome) (float64, int) {
		v := o.workloadValue(m.Name)
		switch {
		case v.Unit != m.Unit: // another version of the program recorded it
			return math.NaN(), 0
		case v.Unbounded:
			return math.Inf(1), 0
		}
		return orNaN(v.Value), 0
	}
	row = group("workload "+m.Workload, []Measure{row})[0]
	row.Unit = m.Unit // a percentage keeps the kind of a count: it may be of lost data, which nothing excuses
	return row
}

// workloadValue returns the stored value of a registered measure, or the zero value if the run has none.
func (o Outcome) workloadValue(name string) results.WorkloadValue {
	for _, v := range o.WorkloadValues {
		if v.Name == name {
			return v
		}
	}
	return results.WorkloadValue{}
}

// IsRegistered reports whether a program registered the measure for a workload.
func (m Measure) IsRegistered() bool { return m.workload != "" }
