package topologies_test

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/spf13/pflag"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/link"
)

func TestListsOfPairs(t *testing.T) {
	wan, err := reckon.Topologies.Lookup("wan")
	require.NoError(t, err)
	// delays returns those from the first region to the second and back, and the matrix as a plan records it.
	delays := func(matrix string) (got, recorded string) {
		fs := pflag.NewFlagSet("", pflag.ContinueOnError)
		topology := wan.New(fs)
		if err := fs.Parse([]string{"--number-nodes=2", "--wan-matrix", matrix}); err != nil {
			return err.Error(), matrix + fs.Lookup("wan-matrix").Value.String() // which is empty
		}
		l, err := topology.Layout()
		there := link.Path{From: "n1", To: "n2"}
		got = fmt.Sprint(l.Links[there].Delay, l.Links[there.Back()].Delay, err)
		got += fmt.Sprint(l.Assumptions)
		return got, fs.Lookup("wan-matrix").Value.String()
	}
	for text, want := range map[string]string{
		"oslo lima 90ms\nlima oslo 80ms\noslo perth 150ms\n":              "45ms 40ms <nil>",
		"\uFEFF# measured\r\nus-east-1   ap-south-1  0.19 s # far\r\n":    "95ms 95ms <nil>",
		"from to one-way\na b 10\nb a 20\n":                               "10ms 20ms <nil>",
		"from to one-way\na b 10\n":                                       "only the reverse",
		"from,to,rtt (s)\nNew York,Lima,0.2\nLima,Perth,-\nLima,Oslo,-\n": "100ms 100ms <nil>",
		"Round trips in seconds\n\na,b,0.2\nb,c,\n":                       "line 1 says",
		"# RTT in microseconds\na b 9000\n":                               "line 1 says",
		"# RTT in microseconds\n,a,b\na,,9000\nb,8000,\n":                 "line 1 says",
		"from,to,rtt\na,b,soon\nb,c,3\n":                                  `line 2: "soon"`,
		"from,to,loss,rtt,hops\na,b,0,8,3\nb,c,0,30\n":                    "4ms 4ms <nil>",
		"# regions in us and eu\n,a,b\na,0,300\nb,300,0\n":                "line 1 says",
		",a,b\na,0,0.04\nb,0.04,0\n":                                      "look like seconds",
		"rtt (ms),a,b\na,0,0.04\nb,0.04,0\n":                              "20µs 20µs <nil>[]",
		"from;to;ms\na;b;20,5\n":                                          "10.25ms 10.25ms <nil>",
		"From\tTo\tLatency (ms)\na\tb\t20\n":                              "--wan-unit",

		"# rtt of offices in us and japan\n,a,b\na,0,300\nb,300,0\n": "line 1 says",
		"# ping times in us and india\na b 300\n":                    "line 1 says",
		"# ping between nodes in us\na b 300\n":                      `"rtt (ms)" or "rtt (us)"`,
		"# ping between nodes in us\na b 300ms\n":                    "150ms 150ms <nil>[]",
		"# rtt in us and india (ms)\na b 300\n":                      "line 1 says",
		"# between hosts (us)\n,a,b\na,0,300\nb,300,0\n":             "line 1 says",
		"One-way delays\n\na,b,10\nb,a,20\n":                         "line 1 says",
		"from,to,loss,rtt\na,b,0,8\nb,c,0\n":                         "4ms 4ms <nil>",
		"a b 0.04\n":                                                 "look like seconds",
		"a b 0.04ms\n":                                               "20µs 20µs <nil>[]",
		"from,to,rtt (ms)\na,b,0.04\n":                               "20µs 20µs <nil>[]",
		"one-way,a,b\na,,0.04\nb,0.04,\n":                            `"one-way (s)" or "one-way (ms)"`,
		",a,b\na,900,0.04\nb,0.04,900\n":                             "look like seconds",
		",a,b\na,,0\nb,0.3,\n":                                       "0s 150µs <nil>[]",
		",a,b\na,,60000\nb,0,\n":                                     "30s 0s <nil>[]",
		",a,b\na,,60001\nb,0,\n":                                     "want milliseconds, 0 to 60000",
		"ms,a,b\na,,8\nb,8,\n":                                       "--wan-unit",
		"rtt,a,,b\na,,,8\nb,6,,\n":                                   "4ms 3ms <nil>",
		"# RTT in us\na b 300\n":                                     "line 1 says",

		"rtt_ms,to,from\n41.5,Rome,Oslo\n92,New York,Oslo\n":  "20.75ms 20.75ms <nil>",
		"Measured in May\n\nSource;RTT (s);Target\na;0,2;b\n": "100ms 100ms <nil>",
		"day,src_region,rtt,dst_region\n1,a,8,b\n":            "4ms 4ms <nil>",
		"rtt from to\n8 a b\n":                                "4ms 4ms <nil>",
		"day,rtt,from,to\n1,8,a,b\n1,8,a\n":                   "line 3: this is a list of pairs",
		"rtt,source,target\nsource,,8\ntarget,6,\n":           "4ms 3ms <nil>",
	} {
		path := filepath.Join(t.TempDir(), "pairs.txt")
		require.NoError(t, os.WriteFile(path, []byte(text), 0o666))
		got, recorded := delays(path)
		again, _ := delays(recorded)
		assert.Contains(t, got, want, "%q", text)
		assert.Equal(t, got, again, "%q", text)
	}
}

func TestMatricesThatEarlierReleasesRecordedOpen(t *testing.T) {
	wan, err := reckon.Topologies.Lookup("wan")
	require.NoError(t, err)
	for _, end := range []string{"", ";# no unit", ";# ambiguous unit", ";sec,,"} {
		fs := pflag.NewFlagSet("", pflag.ContinueOnError)
		topology := wan.New(fs)
		require.NoError(t, fs.Parse([]string{"--number-nodes=2", "--wan-matrix=rtt,a,b;a,,0.04;b,0.04," + end}))
		l, err := topology.Layout()
		if got := l.Links[link.Path{From: "n1", To: "n2"}].Delay.String(); got != "20µs" {
			t.Errorf("with %q: got %s and %v, want 20µs", end, got, err)
		}
	}
}

func TestOrderOfColumnsDoesNotMatter(t *testing.T) {
	wan, err := reckon.Topologies.Lookup("wan")
	require.NoError(t, err)
	rows := [][]string{{"from", "to", "one-way"}, {"a", "b", "10"}, {"b", "a", "20"}}
	for _, order := range [][3]int{{0, 1, 2}, {0, 2, 1}, {1, 0, 2}, {1, 2, 0}, {2, 0, 1}, {2, 1, 0}} {
		text := ""
		for _, row := range rows {
			text += fmt.Sprintf("%s,%s,%s;", row[order[0]], row[order[1]], row[order[2]])
		}
		fs := pflag.NewFlagSet("", pflag.ContinueOnError)
		topology := wan.New(fs)
		require.NoError(t, fs.Parse([]string{"--number-nodes=2", "--wan-regions=a,b", "--wan-matrix", text}))
		l, err := topology.Layout()
		if got := l.Links[link.Path{From: "n1", To: "n2"}].Delay.String(); got != "10ms" {
			t.Errorf("%s: from a to b: got %s and %v, want 10ms", text, got, err)
		}
	}
}
