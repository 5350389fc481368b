package topologies_test

import (
	"maps"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestZonesHaveTheRoundTripsOfTheirRegions(t *testing.T) {
	for zones, regions := range map[string]string{
		"us-east-1a,EU-WEST-1C,ap-southeast-1":        "us-east-1,eu-west-1,ap-southeast-1",
		"us-east-1a,us-east-1a,eu-west-1b":            "us-east-1,us-east-1,eu-west-1",
		"europe-west1-b,us-east1-c,asia-northeast1-a": "europe-west1,us-east1,asia-northeast1",
		"eastus-1,westeurope-3,eastus2-2":             "eastus,westeurope,eastus2",
	} {
		got, notes := wanWith(t, "--link-loss 1 --wan-regions "+zones)
		want, _ := wanWith(t, "--link-loss 1 --wan-regions "+regions)
		assert.True(t, maps.Equal(got.Links, want.Links),
			"%s: got the links %v and %q, want those of %s", zones, got.Links, notes, regions)
		assert.NotContains(t, notes, "assumed", "%s: %s", zones, regions)
		if first, _, _ := strings.Cut(zones, ","); got.Regions["n1"] != first {
			t.Errorf("%s: got n1 in %s, want it in its zone", zones, got.Regions["n1"])
		}
	}
}

func TestZonesOfOneRegionAreNear(t *testing.T) {
	const (
		near  = "--wan-regions us-east-1a,us-east-1b,eu-west-1a"
		seoul = "--wan-regions ap-northeast-2a,ap-northeast-2b,ap-northeast-2c" // which the matrix lacks
		note  = `"wan-regions: a round trip of 1ms is assumed between the zones of `
	)
	for _, tc := range []struct{ args, want string }{
		{near, "500µs | 500µs | 35.5ms | wire |"},
		{near, note + `us-east-1"`},
		{near + " --wan-matrix aws --link-loss 1", "500µs, loss 1% | 35.5ms, loss 1% | wire |"},
		{near + " --client-regions us-east-1c", "35.5ms | 500µs |"},
		{near + " --link-latency 7ms", "7ms | 7ms | 7ms | wire |"},
		{near + " --wan-matrix from,to,rtt,loss;us-east-1,eu-west-1,90,2", "500µs | 45ms, loss 2% |"},
		{near + " --wan-matrix us-east-1a,us-east-1b,4;us-east-1a,eu-west-1a,8;us-east-1b,eu-west-1a,6", "2ms | 4ms |"},
		{seoul, "500µs | 500µs | 500µs | wire | [" + note + `ap-northeast-2"]`},
		{"--wan-regions dc1-a,dc1-b,rack-1", "20ms | 20ms | 20ms |"},
	} {
		if got, _ := describeWAN(strings.Fields(tc.args)...); !strings.Contains(got, tc.want) {
			t.Errorf("%s: got %s, want %s", tc.args, got, tc.want)
		}
	}
}

// A stored run has its own links, and needs only the hosts of its layout.
func TestZonesThatANewRunRefusesHaveALayout(t *testing.T) {
	for args, want := range map[string]string{
		"--wan-regions us-east-1a,us-east-1b --link-jitter 5": "--link-jitter 5ms: must not exceed the latency, 500µs",
		"--wan-regions us-east-1a,ap-northeast-2a":            `has no times for "ap-northeast-2"`,
		"--wan-regions us-east-1a,office":                     `has no times for "office"`,
	} {
		if got, _ := describeWAN(strings.Fields(args)...); !strings.Contains(got, want) {
			t.Errorf("%s: got %s, want %s", args, got, want)
		}
		if l, _ := wanWith(t, args); l.Regions["n1"] != "us-east-1a" {
			t.Errorf("%s: got the regions %v, want n1 in us-east-1a", args, l.Regions)
		}
	}
}

func TestZonesOfAStoredRunKeepTheirNames(t *testing.T) {
	_, notes := wanWith(t, "--wan-regions us-east-1a,us-east-1b,onprem")
	assert.Contains(t, notes, "us-east-1a, us-east-1b, onprem are names",
		"want the typed names and no round trip between zones")
	assert.NotContains(t, notes, "assumed", "want the typed names and no round trip between zones")
}
