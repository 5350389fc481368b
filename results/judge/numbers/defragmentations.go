package numbers

import (
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/results"
)

// readDefragmentations returns the defragmentations that --defrag-every ran, in order.
func readDefragmentations(r *record) (all []results.Defragmentation) {
	for _, e := range r.H.Events {
		if d, ok := e.Defragmentation(); ok {
			all = append(all, results.Defragmentation{
				Member: d.Member, At: r.Since(d.From), Took: human.Millis(d.To - d.From), Failed: d.Failed,
			})
		}
	}
	return all
}

// defragmentingMember returns the member that was defragmented longest between from and to, in seconds since the start
// of the load. It returns "" if all defragmentations together cover less than half of that time. If only is not empty,
// other members are ignored.
func defragmentingMember(all []results.Defragmentation, only string, from, to float64) (member string) {
	took := map[string]float64{}
	total := 0.0
	for _, d := range all {
		if overlap := min(to, d.At+d.Took/1e3) - max(from, d.At); overlap > 0 && (only == "" || d.Member == only) {
			total += overlap
			took[d.Member] += overlap
			if took[d.Member] > took[member] {
				member = d.Member
			}
		}
	}
	if total < (to-from)/2 {
		return ""
	}
	return member
}
