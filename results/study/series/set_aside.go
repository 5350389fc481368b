package series

import (
	"os"
	"path/filepath"

	"github.com/reckon-bench/reckon/results/judge/verdict"
)

// AttemptWarnings returns a warning for each attempt of the run in dir that was set aside as inconclusive, although it
// found something wrong with the store.
func AttemptWarnings(dir string) (warnings []string) {
	parent := filepath.Dir(filepath.Clean(dir))
	name := filepath.Base(dir)
	above := filepath.Join(parent, "..", AsideDir)
	// The run is directly below the location, or its name has two parts, or it is below Series.Runs.
	places := []string{filepath.Join(parent, AsideDir), filepath.Join(above, filepath.Base(parent)), above}
	for _, aside := range places {
		attempts, _ := os.ReadDir(filepath.Join(aside, name)) // most runs have none
		for _, a := range attempts {
			kept := filepath.Join(aside, name, a.Name())
			s, _ := Summary(kept) // an attempt without a summary has found nothing
			if found := verdict.FoundByAttempt(s); found != "" {
				warnings = append(warnings, verdict.AttemptWarning(found, kept))
			}
		}
	}
	return warnings
}
