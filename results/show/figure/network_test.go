package figure

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"gonum.org/v1/plot/vg"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/results/judge/summary"
	"github.com/reckon-bench/reckon/results/resultstest"
	"github.com/reckon-bench/reckon/results/show/canvas"
)

func layersOf(m link.Matrix) map[link.Path]history.Layer {
	links := map[link.Path]history.Layer{}
	for _, l := range m.Layers() {
		links[link.Path{From: l.From, To: l.To}] = l
	}
	return links
}

// networkOf returns the hosts and links of a topology with its flags.
func networkOf(t *testing.T, args string) summary.Info {
	t.Helper()
	s := planOf(t, "none "+args).Setting
	return summary.Info{Nodes: s.Nodes, Clients: s.Clients, Links: s.Links, Regions: s.Regions}
}

func TestLinksAreDescribedOnce(t *testing.T) {
	const matrix = "wan wan-matrix=one-way,a,b,c;a,,10,30;b,10,,40;c,30,50, "
	for args, want := range map[string]string{
		"simple link-loss=1 link-rate=2mbit": "20 ms one way between any two hosts\nloss 1%, rate 2 Mbit/s []",
		"wan link-latency=7.5":               "7.5 ms one way between regions []",
		"wan wan-regions=a,a":                "0 ms inside a region []",
		"simple number-nodes=15":             "20 ms one way between any two hosts\n3 hosts not drawn []",
		matrix:                               "one-way delays in ms [10 30 40–50]",

		matrix + "wan-regions=a,a,b,b,c":                        "one-way delays in ms [10 30 40–50]",
		matrix + "wan-regions=a,a client-regions=c link-loss=2": "30 ms one way between regions\nloss 2% []",
	} {
		l := newNetworkLayout(networkOf(t, args), nil)
		var labels []string
		for _, x := range l.delayLabels {
			labels = append(labels, x.text)
		}
		if got := fmt.Sprint(l.description(), " ", labels); got != want {
			t.Errorf("%s: got %q, want %q", args, got, want)
		}
	}
}

func TestNothingInADiagramOverlaps(t *testing.T) {
	names := strings.Fields("washington-dc tokyo sao-paulo london sydney dallas osaka madrid toronto frankfurt")
	for seed := range uint64(100) {
		rng := rand.New(rand.NewPCG(seed, 0))
		regions := slices.Clone(names[:2+rng.IntN(8)])
		for range rng.IntN(4) {
			regions = append(regions, regions[rng.IntN(len(regions))])
		}
		args := fmt.Sprintf("wan wan-regions=%s number-clients=%d", strings.Join(regions, ","), 1+rng.IntN(2))
		if seed%4 == 0 {
			args += " client-regions=tokyo,frankfurt"
		}
		l := newNetworkLayout(networkOf(t, args), nil)
		n := len(l.sites)
		got := len(l.delayLabels)
		assert.False(t, n > 5 && got > 0, "%s: got %d labels for %d regions", args, got, n)
		assert.False(t, n > 2 && n <= 5 && got != n*(n-1)/2, "%s: got %d labels for %d regions", args, got, n)
		var texts, areas []vg.Rectangle
		for _, s := range l.sites {
			texts = append(texts, s.name.box)
			areas = append(areas, s.box)
		}
		for _, x := range l.delayLabels {
			areas = append(areas, x.box)
		}
		for _, v := range l.vertices {
			texts = append(texts, v.box)
		}
		for _, boxes := range [][]vg.Rectangle{texts, areas} {
			for i, a := range boxes {
				for _, b := range boxes[:i] {
					if max(a.Min.X, b.Min.X) < min(a.Max.X, b.Max.X) && max(a.Min.Y, b.Min.Y) < min(a.Max.Y, b.Max.Y) {
						t.Errorf("%s: %.0f overlaps %.0f", args, a, b)
					}
				}
			}
		}
	}
}

func TestAffectedHostsAreDrawn(t *testing.T) {
	cut := func(hosts, others string) reachability {
		return reachability{links: layersOf(link.Cut(strings.Fields(hosts), strings.Fields(others)))}
	}
	const many, ten = "simple number-nodes=15 number-clients=2", "n1 n2 n3 n4 n5 n6 n7 n8 n9 n10 "
	for _, c := range []struct {
		args  string
		state reachability
		want  string // clients beside their nodes are in brackets
	}{
		{many, reachability{leader: "n15", dead: []string{"n14"}}, ten + "n14 n15 2 clients"},
		{many, reachability{leader: "n2", paused: []string{"n13", "c2"}}, ten + "n11 n13 c1 c2"},
		{many, cut("n15", ten+"n11 n12 n13 n14 c1 c2"), ten + "n11 n15 2 clients"},
		{"simple number-clients=9", cut("c2", "n1 n2 n3"), "n1 n2 n3 8 clients c2"},
		{"wan", cut("n1", "n2 n3 c1 c2 c3"), "n1 [c1] n2 [c2] n3 [c3]"},
		{"wan", cut("c2", "n3"), "n2 c2 n1 [c1] n3 [c3]"},
	} {
		var names []string
		for _, v := range newNetworkLayout(networkOf(t, c.args), []reachability{c.state}).vertices {
			names = append(names, v.name())
			if v == v.site.beside {
				names[len(names)-1] = "[" + v.name() + "]"
			}
		}
		if got := strings.Join(names, " "); got != c.want {
			t.Errorf("%s: got %s, want %s", c.args, got, c.want)
		}
	}
}

func TestNetworkHasAtMostFourPanels(t *testing.T) {
	scene := resultstest.Scene{Ops: 900, Duration: 9 * time.Second, Seed: 1}
	count := func(f *canvas.Figure, text string) int {
		if f == nil {
			return 0
		}
		return strings.Count(string(f.SVG(canvas.Page)), ">"+text+"<")
	}
	first, later := viewOf(scene.ManyFaults()).network()
	assert.Equal(t, 4, count(first, "n1"), "six states")
	assert.Equal(t, 3, count(later, "n1"), "six states")
	v := viewOf(scene.None())
	first, later = v.network()
	assert.Equal(t, 1, count(first, "n1"), "no fault: want one with a leader")
	assert.Equal(t, 1, count(first, "leads"), "no fault: want one with a leader")
	assert.Nil(t, later, "no fault: want one with a leader")
	v.Info.Leaderless = true
	if first, _ := v.network(); count(first, "leads") > 0 {
		t.Error("a leaderless system is drawn with a leader")
	}
	v.Info.Elsewhere = true
	if first, _ := v.network(); first != nil {
		t.Error("the unknown network of an external cluster is drawn")
	}
}

func TestALinkIsLabelledWithItsOwnImpairments(t *testing.T) {
	const pairs = "from,to,rtt,jitter,loss,rate;a,b,40;a,c,40,3,5,10mbit;c,a,40,3,1;b,c,40"
	l := newNetworkLayout(networkOf(t, "wan link-mtu=1400 wan-matrix="+pairs), nil)
	got := []string{l.description()}
	for _, x := range l.delayLabels {
		got = append(got, x.text)
	}
	if want := []string{"one-way delays in ms\nmtu 1400", "20", "20 ±3\nloss 1–5%\n10 Mbit/s", "20"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
