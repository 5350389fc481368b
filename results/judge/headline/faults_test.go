package headline

import (
	"strings"
	"testing"

	"github.com/reckon-bench/reckon/results"
)

func TestFaultOnTheLinksOfOneHostNamesIt(t *testing.T) {
	var s results.Summary
	s.Leaders.List = []results.Leadership{{Node: "n1"}}
	for _, tc := range []struct{ linksOf, detail, want string }{
		{"n3", "delayed n3 by 9ms", "slow-link: delayed n3 by 9ms (leader n1)|slow-link on follower n3|slow-link"},
		{"n1", "", "slow-link on leader n1|slow-link"},
		{"n2 n3", "", "slow-link"},
		{"", "", "slow-link"},
	} {
		k := results.Injection{
			Fault: "slow-link", Acted: new(1.0), LinksOf: strings.Fields(tc.linksOf), Detail: tc.detail,
		}
		if got := strings.Join(FaultLabels(&s, k), "|"); got != tc.want {
			t.Errorf("links of %q: got %q, want %q", tc.linksOf, got, tc.want)
		}
	}
}
