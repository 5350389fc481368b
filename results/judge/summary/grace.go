package summary

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/results"
)

var (
	// shortenedGrace matches the name of a rolling restart's injection that has less than the usual grace period.
	shortenedGrace = regexp.MustCompile(`\(SIGKILL after (\S+)\)`)
	// killedNode matches the observed exit status of a process that did not exit in time.
	killedNode = regexp.MustCompile(`of (\S+) is gone \(signal: killed\)`)
)

// shortenedGraceNotes names the nodes that were killed because their grace period was shortened.
func shortenedGraceNotes(faults []results.Strike) (notes []string) {
	killed := map[string][]string{} // by grace period
	for _, k := range faults {
		grace := shortenedGrace.FindStringSubmatch(k.Name)
		node := killedNode.FindStringSubmatch(strings.Join(k.Seen, "\n"))
		if grace != nil && node != nil && !slices.Contains(killed[grace[1]], node[1]) {
			killed[grace[1]] = append(killed[grace[1]], node[1])
		}
	}
	for _, grace := range slices.Sorted(maps.Keys(killed)) {
		notes = append(notes, fmt.Sprintf("%s got SIGKILL %s after SIGTERM, so that the restarts fit into the load; "+
			"a longer --duration leaves more time to shut down", strings.Join(killed[grace], ", "), grace))
	}
	return notes
}
