package check

import (
	"strings"

	"github.com/reckon-bench/reckon/reckon/history"
)

// Backups checks that each snapshot which arrived has the size and the hash that its member stated. It is Unknown if
// none arrived.
func Backups(h *history.History) Result {
	r := Result{Name: "backups", Detail: "no snapshot has arrived"}
	arrived := 0
	for _, e := range h.Events {
		hasArrived, isDamaged := e.Backup()
		if isDamaged {
			r.Verdict = Invalid
			r.Brief = e.Subject + " sent a damaged snapshot"
			r.Detail = r.Brief + ": " + strings.TrimPrefix(e.Detail, string(e.End)+": ")
			return r
		}
		if hasArrived {
			arrived++
		}
	}
	if arrived > 0 {
		r.Verdict = Valid
		r.Detail = count(arrived, "snapshot") + " had the stated size and hash"
	}
	return r
}
