package summary

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
)

// shortGraceNotes names the nodes that were killed because their grace period was shortened.
func shortGraceNotes(planned []Planned, events []history.Event) (notes []string) {
	killed := map[time.Duration][]string{} // by grace period
	for _, e := range events {
		n, ok := e.InjectionNumber()
		if !ok || !e.Killed() || n >= len(planned) {
			continue
		}
		if grace := planned[n].ShortGrace; grace > 0 && !slices.Contains(killed[grace], e.Subject) {
			killed[grace] = append(killed[grace], e.Subject)
		}
	}
	for _, grace := range slices.Sorted(maps.Keys(killed)) {
		notes = append(notes, fmt.Sprintf("%s got SIGKILL %v after SIGTERM, so that the restarts fit into the load; "+
			"a longer --duration leaves more time to shut down", strings.Join(killed[grace], ", "), grace))
	}
	return notes
}
