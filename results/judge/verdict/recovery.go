package verdict

import (
	"fmt"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/apprecord"
	"github.com/reckon-bench/reckon/reckon/check"
)

// excuseFailedRecovery makes failures to recover Unknown if one of the defects may have caused them.
func (r reading) excuseFailedRecovery(checks []check.Result, defects []defect) {
	cause := slices.IndexFunc(defects, func(d defect) bool { return d.tooBusy || d.unhealed })
	if cause < 0 {
		return
	}
	// An application cannot keep its rules under a fault that was not healed. Lag does not explain a lost key or watch.
	unhealed := slices.ContainsFunc(defects, func(d defect) bool { return d.unhealed })
	for i, c := range checks {
		brokeRule := c.Verdict == check.Invalid && check.KindOf(c) == apprecord.RulesCheckName
		if r.isFailedRecovery(c) || (brokeRule && unhealed) {
			checks[i].Verdict = check.Unknown
			checks[i].Finding = "not decided, because " + defects[cause].why
			checks[i].Detail = checks[i].Finding + "; " + c.Detail
		}
	}
}

// isFailedRecovery reports whether the check found only that the store or the application did not serve again. A crash
// of the store is more than that.
func (r reading) isFailedRecovery(c check.Result) bool {
	ofStore := check.KindOf(c) == check.KindRecovers && !r.processExited()
	return c.Verdict == check.Invalid && (ofStore || check.KindOf(c) == apprecord.CheckName)
}

// settlingDefects returns a defect if the machine stalled while the cluster was to settle.
func (r reading) settlingDefects() []defect {
	stalled := check.SettlingStall(r.H).Round(time.Millisecond)
	if stalled == 0 {
		return nil
	}
	why := fmt.Sprintf("reckon stood still for %v while it waited for recovery", stalled)
	return []defect{{why: why, tooBusy: true}}
}
