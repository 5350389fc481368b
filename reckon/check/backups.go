package check

import (
	"strings"

	"github.com/reckon-bench/reckon/reckon/history"
)

// Backups checks that each snapshot which arrived has the size and the hash that its member stated. It does not apply
// if none arrived.
func Backups(h *history.History) (r Result, applies bool) {
	r = Result{Name: string(KindBackups), Kind: KindBackups}
	arrived := 0
	for _, e := range h.Events {
		hasArrived, isDamaged := e.Backup()
		if isDamaged {
			r.Verdict = Invalid
			r.Brief = e.Subject + " sent a damaged snapshot"
			r.Detail = r.Brief + ": " + strings.TrimPrefix(e.Detail, string(e.End)+": ")
			return r, true
		}
		if hasArrived {
			arrived++
		}
	}
	if arrived == 0 {
		return Result{}, false
	}
	r.Verdict = Valid
	r.Detail = count(arrived, "snapshot") + " had the stated size and hash"
	return r, true
}
