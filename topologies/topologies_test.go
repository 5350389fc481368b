package topologies_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"
	"github.com/google/go-cmp/cmp"
	"github.com/spf13/pflag"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/link"
	_ "github.com/reckon-bench/reckon/topologies"
)

func TestSpreadClients(t *testing.T) {
	for args, want := range map[string]string{
		"--number-clients 2":                                                                     "n1 n1 n2 n2 n3 n3",
		"--number-clients 2 --spread-clients":                                                    "n1 n2 n3 n1 n2 n3",
		"--spread-clients --wan-regions dc1,dc1,dc2":                                             "n1 n3 n2",
		"--spread-clients --wan-regions dc1,dc1,dc2 --number-clients 2":                          "n1 n3 n2 n3 n1 n3",
		"--spread-clients --wan-regions dc1,dc2,dc3 --number-clients 2 --client-regions dc2,dc3": "n2 n3 n2 n3",
	} {
		w, _ := reckon.Topologies.Lookup("wan")
		fs := pflag.NewFlagSet(w.Name, pflag.PanicOnError)
		topology := w.New(fs)
		_ = fs.Parse(strings.Fields(args))
		l, err := topology.Layout()
		var nearest []string
		for _, c := range l.Clients {
			nearest = append(nearest, l.Nearest[c])
		}
		got := strings.Join(nearest, " ")
		assert.Equal(t, want, got, args)
		assert.NoError(t, err, args)
	}
}

// Example:
//
//	layout wan --number-nodes=2
func TestLayouts(t *testing.T) {
	datadriven.RunTest(t, "testdata/layouts.txt", func(t *testing.T, d *datadriven.TestData) string {
		if d.Cmd != "layout" {
			d.Fatalf(t, "unknown command %s", d.Cmd)
		}
		w, err := reckon.Topologies.Lookup(d.CmdArgs[0].Key)
		if err != nil {
			return err.Error()
		}
		fs := pflag.NewFlagSet(w.Name, pflag.ContinueOnError)
		topology := w.New(fs)
		if err := fs.Parse(strings.Fields(d.Input)); err != nil {
			return err.Error()
		}
		l, err := topology.Layout()
		if err != nil {
			return err.Error()
		}
		var b strings.Builder
		fmt.Fprintf(&b, "nodes %v clients %v\n", l.Nodes, l.Clients)
		for _, c := range l.Clients {
			fmt.Fprintf(&b, "%s beside %s\n", c, l.Nearest[c])
		}
		b.WriteString(l.Links.Table())
		return b.String()
	})
}

// What a flag says of itself makes the same layout again, without any file: a recorded plan is made
// of it.
func TestFlagsPrintWhatTheyTake(t *testing.T) {
	for _, line := range []string{
		"",
		"--link-rate=2.5mbit --link-burst=1,25 --link-duplicate=0.5 --link-corrupt=1 --link-reorder=2",
		"--link-rate=1500 --link-burst=0.3,20,90,0.1 --link-jitter=3 --link-distribution=pareto",
		"--link-distribution=testdata/delays.txt",
		"--link-distribution=testdata/delays.txt --link-latency=0.3s --link-loss=7",
		"--link-distribution=testdata/delays.txt --link-latency=20ms",
		"--link-jitter=12.5%",
		"--link-jitter=10% --wan-matrix=public-cloud",
		"--wan-matrix=public-cloud",
		"--wan-regions=tokyo,madrid,osaka",
		"--wan-regions=dc1,dc1,dc2",
		"--wan-matrix=testdata/two.csv --wan-regions=west,east,west",
		"--wan-matrix=one-way,a,b;a,,0.1;b,33.3333333,7 --number-nodes=2 --link-jitter=0.05",
	} {
		w, err := reckon.Topologies.Lookup("wan")
		require.NoError(t, err)
		first := pflag.NewFlagSet("", pflag.ContinueOnError)
		again := pflag.NewFlagSet("", pflag.ContinueOnError)
		one := w.New(first)
		other := w.New(again)
		require.NoError(t, first.Parse(strings.Fields(line)))
		first.VisitAll(func(f *pflag.Flag) {
			v := f.Value.String()
			if s, ok := f.Value.(pflag.SliceValue); ok {
				v = strings.Join(s.GetSlice(), ",")
			}
			if strings.Contains(v, "testdata") {
				t.Errorf("%s: --%s says %s, which is a file", line, f.Name, v)
			}
			g := again.Lookup(f.Name)
			g.Changed = f.Changed // as plan.json has it, in flags_given
			if v != "" {
				if err := g.Value.Set(v); err != nil {
					t.Errorf("%s: %v", line, err)
				}
			}
		})
		want, err := one.Layout()
		require.NoError(t, err, line)
		got, err := other.Layout()
		require.NoError(t, err, "%s, again", line)
		if d := cmp.Diff(want, got); d != "" {
			t.Errorf("%s: %s", line, d)
		}
	}
}

// Tables as people have them: any first cell with --wan-unit, units, dashes, a byte order mark, and
// no times between regions that nobody uses.
func TestTablesOfRegions(t *testing.T) {
	const pair = "--number-nodes=2 --wan-regions=a,b "
	for _, c := range []struct{ flags, text, want string }{
		{pair, "\uFEFFrtt,a,b\na,-,68.2ms\nb,68.2 ms,-\n", "34.1ms"},
		{pair + "--wan-unit=rtt", "from\\to,a,b\na,-,10\nb,10,-\n", "5ms"},
		{pair + "--wan-unit=one-way", "from\\to,a,b\na,-,10\nb,10,-\n", "10ms"},
		{pair, "from\\to,a,b\na,-,10\nb,10,-\n", "add --wan-unit rtt or one-way"},
		{pair, "rtt,a,b,c\na,-,10,\nb,10,-,-\n", "5ms"},
		{pair, "Our regions;;\n\nRTT;A;B\na;;12,5\nb;12,5;\nTotal;12,5;12,5\n", "6.25ms"},
		{pair, "rtt (s),a,b\na,—,0.068\nb,0.068,n/a\nc,1,about 2\n", "34ms"},
		{pair, "\xFF\xFER\x00T\x00T\x00\t\x00a\x00\t\x00b\x00\n\x00a\x00\t\x00\t\x004\x00\n\x00b\x00\t\x004\x00\n\x00", "2ms"},
		{"--wan-regions=são-paulo,B ", "rtt,São-Paulo,b\nSão-Paulo,,10\nb,10,\n", "5ms"},
		{pair, "rtt,a,b\na,,about 10\nb,10,\n", `--wan-matrix: "about 10" from a to b: want milliseconds`},
		{pair, "rtt (s),a,b\na,,1000\nb,10,\n", `"1000s" from a to b: want milliseconds`},
		{pair, "rtt (ms);a;b\na;;1,5E+01\nb;1,5E+01;\n", "7.5ms"},
		{pair, "Round trips in seconds\nrtt (ms),a,b\na,,8\nb,8,\n", "4ms"},
		{pair, "Measured in US for 60 seconds\nrtt,a,b\na,,8\nb,8,\n", "4ms"},
		{pair, "| rtt | a | b |\n| --- | --: | --: |\n| **a** | | 90 |\n| **b** | 90 | |\n", "45ms"},
		{pair, "Our links:\n\n| From | To | RTT (ms) |\n|---|---|---|\n| a | b | 90 |\n\nAs of May.\n", "45ms"},
		{pair + "--wan-unit=one-way", "One-way delays,,\nµs,a,b\na,,8000\nb,8000,\n", "8ms"},
		{pair, "rtt,a,b\n,s,s\na,,0.008\nb,0.008,\n", "4ms"},
		{pair, "rtt (ms),a,b\na,,0.008\nb,0.008,\n", "4µs"},
		{pair, "rtt,a,b\na,0.02,0.3\nb,0.3,0.02\n", "150µs"}, // zones of one region
		{pair, "rtt,a,b\na,,\nb,10,\n", "no time from a to b, only the reverse"},
		{"--number-nodes=3", "rtt,a,b,c\na,-,10,\nb,10,-,-\n", "no time from a to c"},
	} {
		path := filepath.Join(t.TempDir(), "table.csv")
		require.NoError(t, os.WriteFile(path, []byte(c.text), 0o666))
		w, err := reckon.Topologies.Lookup("wan")
		require.NoError(t, err)
		fs := pflag.NewFlagSet("", pflag.ContinueOnError)
		wan := w.New(fs)
		if err := fs.Parse(append(strings.Fields(c.flags), "--wan-matrix="+path)); err != nil {
			t.Errorf("%q: %v", c.text, err)
			continue
		}
		l, err := wan.Layout()
		got := fmt.Sprint(l.Links[link.Path{From: "n1", To: "n2"}].Delay, err)
		if err := fs.Set("wan-matrix", fs.Lookup("wan-matrix").Value.String()); err != nil { // as recorded
			t.Errorf("%q: %v", c.text, err)
		}
		if l, err = wan.Layout(); fmt.Sprint(l.Links[link.Path{From: "n1", To: "n2"}].Delay, err) != got {
			t.Errorf("%q: %s, and %v as recorded", c.text, got, err)
		}
		if !strings.Contains(got, c.want) {
			t.Errorf("%q with %s: %s, want %s", c.text, c.flags, got, c.want)
		}
	}
}

// What is no table of regions, or may be read in two ways, is refused with what is wanted.
func TestTablesThatAreRefused(t *testing.T) {
	for text, want := range map[string]string{
		"a b 90\nb a 90\na b 91\n": "a second time from a to b",
		"a b 90\nb c 9o\n":         `line 2: "9o" in a list of pairs`,
		"from,to,max_rtt,rtt\noslo,lima,300000000,210.4\nlima,oslo,80000000,210.9\noslo,perth,95000000,290.1\n": "a list of pairs",
		"| rtt | a | b |\n|---|---|---|\n| a | | 3 | 4 |\n| b | 3 |\n":                                          "4 has no region above it",
		"rtt;a;b\na;;1,234\nb;20;\n":                  "cells are separated by ;, and 1,234 is ambiguous",
		"rtt,a,b\na,,1,5\nb,1,\n":                     "5 has no region above it",
		"RTT in ms or in seconds\n,a,b\na,,8\nb,8,\n": `line 1 says "RTT in ms or in seconds"`,
		"rtt,a,,b\na,,7,8\nb,6,,\n":                   "7 has no region above it",
		"rtt,a,b\na,,8\nb,6,\n,1,2\n":                 "does not begin with a region's name",
		"a,b,8\n,c,9\n":                               "want two regions and one time a line",
		"rtt,a,b\nc,1,5\nd,1,\n":                      "found no header row whose regions match the rows",
	} {
		path := filepath.Join(t.TempDir(), "table.csv")
		require.NoError(t, os.WriteFile(path, []byte(text), 0o666))
		w, err := reckon.Topologies.Lookup("wan")
		require.NoError(t, err)
		fs := pflag.NewFlagSet("", pflag.ContinueOnError)
		w.New(fs)
		err = fs.Set("wan-matrix", path)
		assert.ErrorContains(t, err, want, "%q", text)
	}
}

// What was read from a table is printed: its regions, without totals and the like, and their times.
func TestNotesOfATable(t *testing.T) {
	w, err := reckon.Topologies.Lookup("wan")
	require.NoError(t, err)
	fs := pflag.NewFlagSet("", pflag.ContinueOnError)
	wan := w.New(fs)
	require.NoError(t, fs.Set("wan-matrix", "rtt,a,b,c;a,,3,100;b,3.5,,342;c,100,341.25,;Total,1,900,2"))
	got := wan.(reckon.Noter).Notes()
	if assert.Len(t, got, 1) {
		assert.Equal(t, "wan-matrix: 3 regions, round trips of 3 to 342 ms", got[0])
	}
}
