package topologies

import (
	"fmt"
	"strings"
	"testing"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/link"
)

func TestRegionsWithALinkLatency(t *testing.T) {
	const unused = " [the measured distances of london"
	for _, tc := range []struct{ regions, want string }{
		{"nyc,nyc,london", "nyc 50ms" + unused},
		{"a,a,b", "a 50ms []"},
		{"dc1,dc1,dc2 --client-regions=dc3", "dc3 50ms []"},
		{"zone-a,zone-a,zone-b --client-regions=zone-c", "zone-c 50ms []"},
		{"a,a,b --client-regions=london", "london 50ms" + unused},
		{"london,london,frankfurt --client-regions=office", "office 50ms" + unused},
		{"london,london,frankfurt", "these regions have measured distances"},
		{"nyc,nyc,londn", `did you mean "london"`},
		{"office,office,plant --client-regions=ofice", `did you mean "office"`},
		{"a,a,b --client-regions=londn", "unknown region"},
		{"a,a,b --client-regions=c1", "unknown region"},
	} {
		w := parseWAN(t, "--link-latency=50ms --wan-regions="+tc.regions)
		l, err := w.Layout()
		got := fmt.Sprint(err)
		if err == nil {
			delay := l.Links[link.Path{From: "c1", To: "n3"}].Delay
			got = fmt.Sprintln(l.Regions["c1"], delay, w.Warnings(reckon.Setting{}))
		}
		if !strings.Contains(got, tc.want) {
			t.Errorf("%s: got %q, want %q", tc.regions, got, tc.want)
		}
	}
}

func TestRegionsThatTheirCloudLacksAreRefused(t *testing.T) {
	for _, regions := range []string{"us-east-1,europe-west1", "office,us-east-1", "us-east-1,ap-northeast-2"} {
		err := parseWAN(t, "--wan-regions="+regions).Contradiction()
		if !strings.Contains(fmt.Sprint(err), "give --link-latency or --wan-matrix") {
			t.Errorf("%s: got %v, want a refusal", regions, err)
		}
	}
}

func TestRoundTripsWithoutAMatrixAreRefused(t *testing.T) {
	const halved = "would take 132ms; for round trips of 66ms, leave it out and write --link-latency 33ms"
	const accepted = "<nil>"
	for line, want := range map[string]string{
		"--wan-unit=rtt --link-latency=66ms":                     halved,
		"--wan-unit=rtt --link-latency=66ms --wan-regions=a,b,c": halved,
		"--wan-unit=rtt":                                   "take 40ms; for round trips of 20ms, leave it out and halve",
		"--wan-unit=rtt --link-latency=0":                  accepted,
		"--wan-unit=one-way --link-latency=66ms":           accepted,
		"--wan-unit=rtt --wan-matrix=public-cloud":         accepted,
		"--wan-unit=rtt --wan-regions=tokyo,london,dallas": accepted,
		"--wan-unit=rtt --wan-regions=us-east-1,eu-west-1": accepted,
		"--link-latency=66ms":                              accepted,
	} {
		if _, err := parseWAN(t, line).Layout(); err != nil {
			t.Errorf("%s: got %v, want the layout of a stored run", line, err)
		}
		if err := parseWAN(t, line).Contradiction(); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s: got %v, want %s", line, err, want)
		}
	}
}
