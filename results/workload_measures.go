package results

import (
	"fmt"
	"iter"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/reckon-bench/reckon/reckon/history"
)

// A WorkloadMeasure is a number that every run of a workload has. Thresholds, tables, figures, comparisons and gates
// name it like a built-in measure.
type WorkloadMeasure struct {
	Workload string // as it is registered
	Name     string // lower-case words, such as "late entries"
	Doc      string // for reckon list measures
	Unit     string // "ms", "%" for a number from 0 to 100, or "" for a count
	Higher   bool   // the larger number is the better one
	// Of returns a number of at least 0, or NaN if the run has none. ops has the operations of the load after its
	// warm-up, including unanswered ones and those of the run's other workloads. Of may range over them several times,
	// but must not change or keep one. It is called concurrently for different runs.
	//
	// If no operation was answered, Of is not called, and the run gets the worst possible value.
	Of func(ops iter.Seq[*history.Op]) float64
}

// A WorkloadValue is a run's value of a measure that a program registered for one of the run's workloads.
type WorkloadValue struct {
	Name string `json:"name"`
	// Unit is "ms" or "%". It is absent for a count.
	Unit string `json:"unit,omitempty"`
	// Value is null if the measure is unbounded or was not measured.
	Value *float64 `json:"value"`
	// Unbounded is true if the value is worse than any number, as when no operation was answered.
	Unbounded bool `json:"unbounded,omitempty"`
	// Remark says why the run has no value, or the worst possible one.
	Remark string `json:"remark,omitempty"`
}

var (
	workloadMeasures []WorkloadMeasure
	measuresInUse    atomic.Bool
)

// measureNameForm matches the names that thresholds, lists in flags and CSV files can hold without quoting.
var measureNameForm = regexp.MustCompile(`^[a-z][a-z0-9]*( [a-z0-9]+)*$`)

// RegisterMeasure adds a measure. Call it in an init function. It panics if the measure is not valid. If the name is
// taken or the workload is not registered, the program panics before its first command.
func RegisterMeasure(m WorkloadMeasure) {
	var problem string
	switch {
	case measuresInUse.Load():
		problem = "the measures are already in use; register it in an init function"
	case !measureNameForm.MatchString(m.Name):
		problem = `the name must be lower-case words, such as "late entries"`
	case !slices.Contains([]string{"", "ms", "%"}, m.Unit):
		problem = `the unit must be "ms", "%", or "" for a count`
	case m.Of == nil:
		problem = "Of is nil"
	}
	if problem != "" {
		panic(fmt.Sprintf("register measure %q: %s", m.Name, problem))
	}
	workloadMeasures = append(workloadMeasures, m)
}

// WorkloadMeasures returns the registered measures. None can be registered afterwards, so the initialiser of a package
// variable must not call it.
func WorkloadMeasures() []WorkloadMeasure {
	measuresInUse.Store(true)
	return slices.Clone(workloadMeasures)
}

// IsRegistered reports whether this program has the value's measure.
func (v WorkloadValue) IsRegistered() bool {
	return slices.ContainsFunc(WorkloadMeasures(), func(m WorkloadMeasure) bool { return m.Name == v.Name })
}

// checkLimitedMeasures returns an error if a threshold of the run limits a measure that this program lacks.
func checkLimitedMeasures(s *Summary) error {
	for _, t := range s.Thresholds {
		end := max(0, strings.IndexAny(t.Name, "<>="))
		limited := strings.ToLower(strings.TrimSpace(t.Name[:end]))
		for _, v := range s.WorkloadValues {
			if v.Name == limited && !v.IsRegistered() {
				return unregisteredError{"measure", v.Name}
			}
		}
	}
	return nil
}
