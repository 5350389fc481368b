package canvas

import (
	"math"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"gonum.org/v1/plot"
)

// Texts of a record are drawn as they are written in Go: nothing in them controls who reads the file.
func TestTextCannotBreakADrawing(t *testing.T) {
	const hostile = "n1\x1b[2J\x00 </text><script>"
	f := &Figure{
		Title: hostile, Panels: []Panel{{Plot: plot.New(), Y: hostile, Height: 80, Legend: []Entry{{Text: hostile, Mark: MarkLine, Color: Black}}}},
		Faults: []Label{{From: 0, To: 1, Text: hostile}}, Leaders: []Label{{From: 0, To: 1, Text: hostile}},
	}
	for name, svg := range map[string]string{"SVG": string(f.SVG(Page)), "inline": f.Inline()} {
		assert.False(t, strings.ContainsAny(svg, "\x1b\x00"), "%s: %s", name, svg)
		assert.NotContains(t, svg, "<script", name)
		assert.Contains(t, svg, `n1\x1b[2J`, name)
	}
}

// On a page a dot is a link with a name, and neither can end the element that it stands in.
func TestDotsAreLinks(t *testing.T) {
	p := NewPlot()
	LogAxis(&p.X, 100, 1000)
	never := Never(&p.X)
	p.Y.Max = 1
	p.Add(DotPlot{{X: 200, Link: `cells/a"><b>/report.html`, Text: "a </title> run"}, {X: never, Shape: Wedge, Link: "b", Text: "never"}})
	svg := Chart{Title: "runs", Panels: []ChartPanel{{Plot: p, Height: 50}}}.Inline()
	for _, want := range []string{`<a href="cells/a&#34;&gt;&lt;b&gt;/report.html"><title>a &lt;/title&gt; run</title>`, `<a href="b"><title>never</title>`, `role="group"`, ">unbounded</text>"} {
		if !strings.Contains(svg, want) {
			t.Errorf("no %s in %s", want, svg)
		}
	}
	if strings.Count(svg, "<a ") != strings.Count(svg, "</a>") {
		t.Errorf("a link has no end: %s", svg)
	}
}

// The lowest panel is 84 pt high, and a label takes 8 of them.
func TestLabelsOfLogAxesDoNotOverlap(t *testing.T) {
	for lo := 1.0; lo < 10; lo++ {
		for hi := lo + 1; hi < 150*lo; hi++ {
			last := 0.0
			for _, x := range (logTicks{}).Ticks(lo, hi) {
				if x.Label == "" {
					continue
				}
				if last > 0 && 84*math.Log(x.Value/last)/math.Log(hi/lo) < 8 {
					t.Fatalf("from %v to %v, the labels %v and %v overlap", lo, hi, last, x.Value)
				}
				last = x.Value
			}
		}
	}
}

func TestLastTickIsNotClipped(t *testing.T) {
	p := NewPlot()
	LogAxis(&p.X, 1, 10000)
	svg := Chart{Panels: []ChartPanel{{Plot: p, Height: 50}}}.Inline()
	m := regexp.MustCompile(`<text x="([0-9.]+)"[^>]*>10000<`).FindStringSubmatch(svg)
	if m == nil {
		t.Fatalf("no tick 10000 in %s", svg)
	}
	left, err := strconv.ParseFloat(m[1], 64)
	right := left + Text(TextSize, Black).Width("10000").Points()
	assert.NoError(t, err, "want at most %v", PaperWidth)
	assert.LessOrEqual(t, right, PaperWidth, "want at most %v", PaperWidth)
}

func TestCloseTicksOnYLoseTheirLabels(t *testing.T) {
	for across := range 2 {
		p := NewPlot()
		p.X.Tick.Marker = plot.ConstantTicks{}
		p.Y.Min = 0
		p.Y.Max = 100
		p.Y.Tick.Marker = plot.ConstantTicks{{Value: 1, Label: "1"}, {Value: 2, Label: "2"}, {Value: 50, Label: "50"}}
		svg := Chart{Across: across, Panels: []ChartPanel{{Plot: p, Height: 100}}}.Inline()
		for label, want := range map[string]bool{"1": true, "2": false, "50": true} {
			if got := strings.Contains(svg, ">"+label+"</text>"); got != want {
				t.Errorf("across %d: has the label %s: got %v, want %v", across, label, got, want)
			}
		}
	}
}
