package topologies

import (
	"fmt"
	"strings"
	"testing"

	"github.com/spf13/pflag"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/link"
)

func parseWAN(t *testing.T, args string) *wan {
	t.Helper()
	w := &wan{}
	fs := pflag.NewFlagSet("", pflag.ContinueOnError)
	w.bind(fs)
	require.NoError(t, fs.Parse(strings.Fields(args)))
	return w
}

func TestNumberOfHosts(t *testing.T) {
	for clients, ok := range map[int]bool{997: true, 998: false} {
		if err := parseWAN(t, "").validateHosts(clients); (err == nil) != ok {
			t.Errorf("3 nodes and %d clients: got %v", clients, err)
		}
	}
}

func TestNumberOfRegions(t *testing.T) {
	for n, ok := range map[int]bool{maxRegions: true, maxRegions + 1: false} {
		var names, pairs []string
		for i := 1; i < n; i++ {
			names = append(names, fmt.Sprint("r", i))
			pairs = append(pairs, fmt.Sprintf("a,r%d,5", i))
		}
		for _, text := range []string{"rtt,a," + strings.Join(names, ",") + ";a,,5", strings.Join(pairs, ";")} {
			if err := new(matrixValue).Set(text); (err == nil) != ok {
				t.Errorf("%d regions in %.20s: got %v", n, text, err)
			}
		}
	}
}

func TestRegionsMustFitTheNumberOfNodes(t *testing.T) {
	for args, want := range map[string]string{
		"":                                       "<nil>",
		"--wan-regions dc1,dc2":                  "<nil>",
		"--wan-regions dc1,dc2 --number-nodes 2": "<nil>",
		"--wan-regions dc1,dc2 --number-nodes 1": "2 regions, but --number-nodes is 1",
		"--wan-regions dc1":                      "want one region for each node",
		"--wan-regions dc1 --number-nodes 1":     "<nil>",
		"--wan-regions tokio":                    "<nil>", // Layout reports it
	} {
		if got := fmt.Sprint(parseWAN(t, args).Contradiction()); !strings.Contains(got, want) {
			t.Errorf("%s: got %s, want %s", args, got, want)
		}
	}
}

func TestRegionsOfHosts(t *testing.T) {
	for args, want := range map[string]string{
		"--number-nodes 2": "" +
			"map[c1:data centre 1 c2:data centre 2 n1:data centre 1 n2:data centre 2]",
		"--wan-regions dc1,dc2 --client-regions DC2": "map[c1:dc2 n1:dc1 n2:dc2]",
		"--wan-regions dc1,dc2 --client-regions dc3": `--client-regions: unknown region "dc3"`,
	} {
		l, err := parseWAN(t, args).Layout()
		if got := fmt.Sprint(l.Regions, err); !strings.Contains(got, want) {
			t.Errorf("%s: got %s, want %s", args, got, want)
		}
	}
}

func TestNotesOnRegions(t *testing.T) {
	for args, want := range map[string]string{
		"--wan-regions dc1,dc1": "",
		"--wan-regions dc1,dc2": "" +
			"wan-regions: dc1, dc2 are names of your own, 20ms apart one way (--link-latency)",
		"--wan-matrix one-way,a,b;a,,0.1234;b,1.26,": "wan-matrix: 2 regions, delays of 0.123 to 1.3 ms",
		"--wan-matrix rtt,a,b;a,,0;b,0,":             "wan-matrix: 2 regions",
	} {
		if got := strings.Join(parseWAN(t, args).Notes(), "\n"); got != want {
			t.Errorf("%s: got %q, want %q", args, got, want)
		}
	}
}

func TestClientsMayBeWhereNoNodeIs(t *testing.T) {
	const args = "--wan-matrix one-way,a,b,c,d;a,,1,30,;b,1,,20,;c,5,10,,;d,,,, --wan-regions a,b --client-regions "
	l, err := parseWAN(t, args+"C,a,c --link-loss 1").Layout()
	path := link.Path{From: "c2", To: "n2"}
	got := fmt.Sprint(l.Regions, l.Nearest, l.Links[path], l.Links[path.Back()], err)
	if want := "map[c1:a c2:c n1:a n2:b] map[c1:n1 c2:n2] 10ms, loss 1% 20ms, loss 1% <nil>"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	if _, err := parseWAN(t, args+"d").Layout(); !strings.Contains(fmt.Sprint(err), "no time from a to d") {
		t.Errorf("a region without delays: got %v, want an error", err)
	}
}
