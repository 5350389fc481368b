package apprecord

import (
	"slices"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
)

// CheckName is the name of Check's result.
const CheckName = "app-recovers"

// Check judges whether every instance served again after the cluster had settled.
func Check(h *history.History) check.Result {
	result := func(v check.Verdict, detail string) check.Result {
		return check.Result{Name: CheckName, Verdict: v, Detail: detail}
	}
	var instances, failures []string
	lastServed := map[string]time.Duration{}
	finish := time.Duration(-1) // the phase that follows when the cluster has settled
	for _, e := range h.Events {
		switch {
		case e.BeginsFinishPhase():
			finish = e.At
		case e.Kind != Kind:
		case e.Step == Ready:
			instances = append(instances, e.Subject)
		case e.Step == GaveUp:
			failures = append(failures, e.Subject+" "+e.Detail)
		case e.Step == Probed && ProbeOf(e).OK:
			lastServed[e.Subject] = max(lastServed[e.Subject], ProbeOf(e).Call)
		}
	}
	unseen := slices.IndexFunc(instances, func(name string) bool { return lastServed[name] < finish })
	switch {
	case len(failures) > 0:
		return result(check.Invalid, strings.Join(failures, "; "))
	case len(instances) == 0:
		return result(check.Unknown, "the application was never ready")
	case finish < 0:
		return result(check.Unknown, "the run ended before the cluster had settled")
	case unseen >= 0:
		return result(check.Unknown, "no probe shows that "+instances[unseen]+" served after the cluster had settled")
	}
	return result(check.Valid, "every instance served after the cluster had settled")
}
