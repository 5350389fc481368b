package results

import (
	"regexp"
	"strings"

	"github.com/reckon-bench/reckon/reckon/check"
)

// lastWithoutFindings is the version of the definitions in b2770565, the last release whose results had only Detail.
const lastWithoutFindings = 16

// limitClause matches the limit in a threshold's detail, such as ", the limit is 1,000 ms".
var limitClause = regexp.MustCompile(`[,;] the limit is (?:[^,;]|,\d)*`)

// upgradeFindings reads the findings and remarks of an older summary from its details.
func upgradeFindings(s *Summary) {
	if s.Definitions > lastWithoutFindings {
		return
	}
	for _, all := range [][]check.Result{s.Thresholds, s.ReplacedThresholds} {
		for i, t := range all {
			if t.Finding == "" {
				rest := strings.ReplaceAll(limitClause.ReplaceAllString(t.Detail, ";"), ";, and ", "; ")
				rest = strings.TrimSuffix(strings.ReplaceAll(rest, ";;", ";"), ";")
				all[i].Finding, all[i].Remark, _ = strings.Cut(rest, "; ")
			}
		}
	}
	for i, c := range s.Checks {
		first, _, hasMore := strings.Cut(c.Detail, "; ")
		if hasMore && c.Verdict == check.Unknown && c.Finding == "" {
			s.Checks[i].Finding = first
		}
	}
}
