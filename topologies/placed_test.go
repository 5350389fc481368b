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

func TestAUnitWithoutAMatrixGetsAWarning(t *testing.T) {
	const halved = "round trips take 132ms; for round trips of 66ms, leave it out and write --link-latency 33ms"
	for line, want := range map[string]string{
		"--wan-unit=rtt --link-latency=66ms":                     halved,
		"--wan-unit=rtt --link-latency=66ms --wan-regions=a,b,c": halved,
		"--wan-unit=rtt":                                   "take 40ms; for round trips of 20ms, leave it out and halve",
		"--wan-unit=rtt --link-latency=0":                  "[]",
		"--wan-unit=one-way --link-latency=66ms":           "[]",
		"--wan-unit=rtt --wan-matrix=public-cloud":         "[]",
		"--wan-unit=rtt --wan-regions=tokyo,london,dallas": "[]",
		"--link-latency=66ms":                              "[]",
	} {
		w := parseWAN(t, line)
		l, err := w.Layout()
		if got := fmt.Sprint(w.Warnings(reckon.Setting{})); err != nil || !strings.Contains(got, want) {
			t.Errorf("%s: got %s (%v), want %s", line, got, err, want)
		}
		if got := l.Links[link.Path{From: "n1", To: "n2"}].Delay; want == halved && got.String() != "66ms" {
			t.Errorf("%s: got a delay of %v, want 66ms", line, got)
		}
	}
}
