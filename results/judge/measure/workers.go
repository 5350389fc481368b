package measure

import (
	"math"

	"github.com/reckon-bench/reckon/results"
)

// workers returns the measures of the passes of the workloads kibishii and filetree.
func workers() []Measure {
	all := []Measure{
		{
			Name: PassedPasses, Printed: "passes passed", kind: kindTimeoutCount, Higher: true,
			Doc: "passes that every worker completed without damage",
			of:  ofPasses(func(k *results.Kibishii) float64 { return float64(k.ByOutcome().Passed) }),
		},
		{
			Name: "failed passes", Doc: "passes in which a worker had an error or lost its lease",
			of:        ofPasses(func(k *results.Kibishii) float64 { return float64(k.ByOutcome().Failed) }),
			undecided: unfinishedPasses, growsUntilEnd: true,
		},
		{
			Name: "incomplete passes", kind: kindTimeoutCount,
			Doc: "passes in which a worker was absent or behind, or that needed the heal after the load",
			of:  ofPasses(func(k *results.Kibishii) float64 { return float64(k.ByOutcome().Incomplete) }),
		},
		{
			Name: "damaged passes", Doc: "passes that found damage", of: ofPasses(damagedPasses),
		},
		{
			Name: "damaged files", Doc: "files that a pass found missing, corrupted or extra",
			of: ofPasses(damagedFiles),
		},
		{
			Name: "verify passes", kind: kindTimeoutCount, Higher: true,
			Doc: "verify passes in which every worker found its tree intact", of: ofPasses(verifyPasses),
		},
		{
			Name: "verified files", kind: kindTimeoutCount, Higher: true,
			Doc: "files of the trees that were found intact, counted in each verify pass",
			of:  ofPasses(func(k *results.Kibishii) float64 { return float64(k.Files) }),
		},
	}
	for _, p := range phases {
		all = append(all, Measure{
			Name: "pass time" + p.name, Label: "median pass time" + p.label, kind: kindDuration, Quantity: "pass time",
			Control: p.index == 0, needsFault: p.needsFault(), never: "no pass succeeded", growsUntilEnd: p.index != 0,
			of: ofPasses(func(k *results.Kibishii) float64 { return passTime(k, p) }),
		})
	}
	all = append(all, Measure{
		Name: Stall, Short: "stall", kind: kindDuration, growsUntilEnd: true,
		Doc:         "the longest time in which a pass made no progress",
		LeastChange: 2000, // a busy machine stalls the workers too
		of:          ofPasses(func(k *results.Kibishii) float64 { return orNaN(k.Standstill.All) }),
	}, Measure{
		Name: "longest pass", kind: kindDuration, growsUntilEnd: true,
		Doc: "the longest time from the call of a pass to its result, of any outcome",
		of:  ofPasses(func(k *results.Kibishii) float64 { return orNaN(k.Longest.All) }),
	})
	for i := range all {
		all[i].OfWorkers = true
	}
	return needing("the workload kibishii or filetree", all)
}

func ofPasses(of func(*results.Kibishii) float64) func(Outcome) (float64, int) {
	return func(o Outcome) (float64, int) {
		if o.Kibishii == nil {
			return math.NaN(), 0
		}
		return of(o.Kibishii), 0
	}
}

func unfinishedPasses(o Outcome) float64 {
	return float64(o.Kibishii.Generate.Unknown + o.Kibishii.Verify.Unknown)
}

func verifyPasses(k *results.Kibishii) float64 {
	if k.VerifyPassed == nil {
		return math.NaN()
	}
	return float64(*k.VerifyPassed)
}

// damagedFiles returns NaN where nothing was verified: that shows no absence of damage.
func damagedFiles(k *results.Kibishii) float64 {
	n := k.DamagedFiles()
	if n == 0 && k.Files == 0 && k.Verify.OK == 0 {
		return math.NaN()
	}
	return float64(n)
}

func damagedPasses(k *results.Kibishii) float64 {
	if math.IsNaN(damagedFiles(k)) {
		return math.NaN()
	}
	return float64(k.ByOutcome().Damaged)
}

// passTime returns the median time of the phase's passes that succeeded; +Inf where it had passes and none did.
func passTime(k *results.Kibishii, p phase) float64 {
	if t := in(p, k.Time); t != nil {
		return t.P50
	}
	if in(p, k.Standstill) != nil {
		return math.Inf(1)
	}
	return math.NaN()
}
