package simulate

import (
	"strings"
	"testing"

	"github.com/reckon-bench/reckon/results/judge/headline"
)

func TestTheLabelNamesTheRegionThatWasCutOff(t *testing.T) {
	for flags, want := range map[string]string{
		"wan-regions=a,a,b fault-region=a":     "region a cut off: leader n1 and follower n2",
		"wan-regions=a,a,b fault-region=b":     "region b cut off: follower n3",
		"wan-regions=a,a,b":                    "region a cut off: leader n1 and follower n2",
		"wan-regions=a,a,b,b fault-region=b":   "region b cut off: followers n3, n4",
		"wan-regions=a,a,a,b,c fault-region=a": "region a cut off: leader n1 and followers n2, n3",
	} {
		args := append(strings.Fields(flags), "leader=n1", "link-latency=2ms", "duration=6s", "rate=10")
		_, _, s := simulated(t, "etcd wan uniform cut-region", 1, args...)
		if got := headline.FaultDetail(&s, s.Injections[0]); !strings.HasPrefix(got, want) {
			t.Errorf("%s: got %q, want %q", flags, got, want)
		}
	}
}
