package scorecard

import (
	"cmp"

	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/results/judge/headline"
)

func byFirstInjection(a, b headline.FaultGroup) int { return cmp.Compare(a[0], b[0]) }

// groupSeverity is that of the group's worst injection.
func groupSeverity(r run, g headline.FaultGroup) (worst int) {
	for _, i := range g {
		worst = max(worst, severity(r.Injections[i]))
	}
	return worst
}

// groupRow shows the time from the group's first injection to its last heal, and what the injections did.
func groupRow(r run, g headline.FaultGroup) Row {
	whole := r.Injections[g[0]]
	if len(g) == 1 {
		detail := joinDetails(headline.FaultDetail(r.Summary, whole), describeReclaimed(r, g))
		return Row{Label: "fault", Value: faultSpan(whole), Detail: detail}
	}
	var details []string
	seen := map[string]bool{}
	for _, i := range g {
		k := r.Injections[i]
		detail := headline.FaultAction(r.Summary, k)
		leader := r.Leaders.Leading(*cmp.Or(k.Acted, k.InEffect))
		repeatsWithoutRoles := i != g[0] && leader == "" && k.Detail == whole.Detail
		if !seen[detail] && !repeatsWithoutRoles {
			seen[detail] = true
			details = append(details, detail)
		}
		if whole.Healed != nil && (k.Healed == nil || *k.Healed > *whole.Healed) {
			whole.Healed = k.Healed
		}
	}
	shown := maxListed
	if whole.Action == nil { // such details are whole sentences
		shown = 1
	}
	detail := g.Name(r.Summary)
	if !whole.Control {
		detail += ": " + human.JoinFirst(details, shown)
	}
	return Row{Label: "fault", Value: faultSpan(whole), Detail: joinDetails(detail, describeReclaimed(r, g))}
}

// describeReclaimed returns what the group's compactions or defragmentations reclaimed together, or "" if it has none.
func describeReclaimed(r run, g headline.FaultGroup) string {
	var revisions, bytes int64
	var revisionsText, bytesText string
	for _, i := range g {
		switch k := r.Injections[i].Reclaimed; {
		case k == nil:
		case k.Revisions != nil:
			revisions += *k.Revisions
			revisionsText = "reclaimed " + human.CountOf(int(revisions), "revision")
		case k.Bytes != nil:
			bytes += *k.Bytes
			bytesText = "reclaimed " + human.Size(float64(bytes))
		}
	}
	return joinDetails(revisionsText, bytesText)
}
