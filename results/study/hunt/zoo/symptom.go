package zoo

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results"
)

// A Symptom is how a bug appears in the result of a run.
type Symptom struct {
	Fault    string `yaml:"fault"`    // a fault that hit the leader
	Evidence string `yaml:"evidence"` // a regular expression that matches the explanation of a failed check
}

// Resembles reports whether the run has the bug's symptom. That does not prove that the bug is its cause.
func (b Bug) Resembles(s results.Summary) bool {
	if b.Symptom == nil {
		return false
	}
	evidence := regexp.MustCompile(b.Symptom.Evidence)
	shown := slices.ContainsFunc(s.Checks, func(r check.Result) bool {
		return r.Verdict == check.Invalid && evidence.MatchString(r.Detail)
	})
	injected := slices.ContainsFunc(s.Injections, func(k results.Injection) bool {
		return k.Fault == b.Symptom.Fault && k.TookLeader
	})
	return shown && injected
}

// Notes returns a note for each known bug that an invalid run of real etcd resembles.
func Notes(p *plan.Plan, s results.Summary) (notes []string) {
	if s.Verdict != results.StatusInvalid || p.Simulated || !strings.HasPrefix(p.Args.System, "etcd") {
		return nil
	}
	for _, b := range All() {
		if b.Resembles(s) {
			notes = append(notes, fmt.Sprintf("this resembles a known bug of etcd, %q; reckon zoo %s reproduces it",
				b.Title, b.Issue))
		}
	}
	return notes
}
