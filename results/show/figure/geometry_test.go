package figure

import (
	"fmt"
	"image/color"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results/resultstest"
	"github.com/reckon-bench/reckon/results/show/canvas"
)

// A drawnBox is a filled rectangle of an SVG file. from and to are seconds, and y is its middle in points.
type drawnBox struct{ from, to, y, height float64 }

var (
	boxPattern  = regexp.MustCompile(`"M([\d.]+),([\d.]+)L([\d.]+),[^L]+L[^,]+,([\d.]+)L[^"LM]*Z" style="fill:#(\w+)`)
	textPattern = regexp.MustCompile(`<text x="([\d.]+)" y="-([\d.]+)"[^>]*>([^<]*)</text>`)
)

func number(s string) float64 {
	x, _ := strconv.ParseFloat(s, 64) // the patterns match only numbers
	return x
}

// labelAt returns where the last text s of a figure begins.
func labelAt(t *testing.T, svg, s string) (x, y float64) {
	t.Helper()
	for _, m := range slices.Backward(textPattern.FindAllStringSubmatch(svg, -1)) {
		if m[3] == s {
			return number(m[1]), number(m[2])
		}
	}
	t.Fatalf("the figure has no text %q", s)
	return 0, 0
}

// boxesOf returns the figure's boxes of a colour. It reads their times off the labels of the axis, as people do.
func boxesOf(t *testing.T, svg string, c color.Color) (all []drawnBox) {
	t.Helper()
	at15, _ := labelAt(t, svg, "15")
	at25, _ := labelAt(t, svg, "25")
	half := canvas.Text(canvas.TextSize, c).Width("15").Points() / 2
	second := func(x string) float64 { return 15 + 10*(number(x)-at15-half)/(at25-at15) }
	r, g, b, _ := c.RGBA()
	for _, m := range boxPattern.FindAllStringSubmatch(svg, -1) {
		if y0, y1 := number(m[2]), number(m[4]); m[5] == fmt.Sprintf("%02X%02X%02X", r>>8, g>>8, b>>8) {
			all = append(all, drawnBox{second(m[1]), second(m[3]), (y0 + y1) / 2, math.Abs(y1 - y0)})
		}
	}
	return all
}

// boxesIn returns the boxes of a colour in the lane of that name, from left to right.
func boxesIn(t *testing.T, svg, lane string, c color.Color) []drawnBox {
	t.Helper()
	_, baseline := labelAt(t, svg, lane)
	all := slices.DeleteFunc(boxesOf(t, svg, c), func(b drawnBox) bool { return math.Abs(b.y-baseline-2) > 3 })
	slices.SortFunc(all, func(a, b drawnBox) int { return int(1e3 * (a.from - b.from)) })
	return all
}

func (b drawnBox) covers(from, to float64) bool {
	return math.Abs(b.from-from) < 0.02 && math.Abs(b.to-to) < 0.02
}

// withFinalVerify returns a run with workers whose final verify ends in those states.
func withFinalVerify(states ...string) *view {
	h, info := killedLeader.Run()
	final := history.Pass{
		Command: "verify", Stage: "final", Number: 3, Outcome: history.OK,
		Call: resultstest.LoadAt + 33*time.Second, Return: resultstest.LoadAt + 34*time.Second,
	}
	for i, state := range states {
		final.Nodes = append(final.Nodes, history.PassNode{Node: fmt.Sprint("c", i+1), State: state})
	}
	h.Passes = append(resultstest.Worked(), final)
	return viewOf(h, info)
}

func TestPassesStandAtTheirTimes(t *testing.T) {
	v := withFinalVerify("success", "lost")
	for _, f := range []*canvas.Figure{v.passes(), v.overview()} {
		svg := string(f.SVG(canvas.Page))
		for _, c := range []struct {
			worker string
			color  color.Color
			spans  [][2]float64 // a zero span is the final verify
		}{
			// In the last two, it waits for etcd after its work.
			{"c1", canvas.Green, [][2]float64{{1, 1.3}, {2, 2.2}, {3, 3.4}, {9.5, 9.63}, {12, 12.13}}},
			{"c1", canvas.Red, [][2]float64{{21, 21.26}, {22, 22.26}, {}}},
			{"c1", canvas.White, [][2]float64{{25, 29.05}}},
			{"c1", canvas.Orange, nil},
			{"c2", canvas.Orange, [][2]float64{{12, 17.05}, {}}},
			{"c2", canvas.Red, nil},
		} {
			got := boxesIn(t, svg, c.worker, c.color)
			if !slices.EqualFunc(got, c.spans, func(b drawnBox, want [2]float64) bool {
				return b.covers(want[0], want[1]) || (want == [2]float64{} && b.from > 30 && b.to > b.from)
			}) {
				t.Errorf("%s, %s in %v: got %.2f, want %v", f.Name, c.worker, c.color, got, c.spans)
			}
		}
		if green := boxesIn(t, svg, "c1", canvas.Green); len(green) > 1 && green[1].height < 2*green[0].height {
			t.Errorf("%s: a verified pass looks like a generated one: %.2f", f.Name, green[:2])
		}
	}
}

func TestPassesAreCountedAsInTheSummary(t *testing.T) {
	for state, final := range map[string]string{"success": "verified", "lost": "failed"} {
		v := withFinalVerify("success", state)
		o := v.s.Kibishii.Outcomes
		svg := string(v.passes().SVG(canvas.Column))
		for _, want := range []string{
			"generated (2)", fmt.Sprintf("verified (%d)", o.Passed-2), fmt.Sprintf("failed (%d)", o.Failed),
			fmt.Sprintf("incomplete (%d)", o.Incomplete), "damaged (2)", "result (right): damaged",
		} {
			if !strings.Contains(svg, ">"+want+"<") {
				t.Errorf("c2 ends with %s: the legend lacks %q", state, want)
			}
		}
		v.H.Passes = slices.Delete(v.H.Passes, 5, 7) // those with damage
		if want := "final verify (right): " + final; !strings.Contains(string(v.passes().SVG(canvas.Column)), want) {
			t.Errorf("c2 ends with %s, without damage: the legend lacks %q", state, want)
		}
	}
}

// The first panel has a bar for the outage, and all others shade it at the same times.
func TestOverviewPanelsAlign(t *testing.T) {
	v := withFinalVerify("success", "success")
	f := v.overview()
	svg := string(f.SVG(canvas.Page))
	outage := v.s.Unavailability.Outages[0].At
	fault := v.s.Injections[0]
	shades := slices.DeleteFunc(boxesOf(t, svg, canvas.Pale(canvas.Vermilion)), func(b drawnBox) bool {
		return !b.covers(outage[0], outage[1])
	})
	if want := len(f.Panels) - 1; len(shades) != want {
		t.Errorf("got %d shades of the outage at %v, want one in each of %d panels", len(shades), outage, want)
	}
	bars := boxesIn(t, svg, "outages", canvas.Vermilion)
	if assert.NotEmpty(t, bars, "the outage at %v has the bars %.2f", outage, bars) {
		assert.True(t, bars[0].covers(outage[0], outage[1]), "the outage at %v has the bars %.2f", outage, bars)
	}
	for i := 1; i < len(shades); i++ {
		if above, below := shades[i-1], shades[i]; below.y+below.height/2 > above.y-above.height/2 {
			t.Errorf("panel %d overlaps the one above: %.1f and %.1f", i+2, below, above)
		}
	}
	dead := boxesIn(t, svg, "n2", canvas.Dark)
	if assert.Len(t, dead, 1) {
		assert.InDelta(t, *fault.Acted, dead[0].from, 0.2)
		assert.InDelta(t, *fault.Healed, dead[0].to, 0.2, "want %v to %v s", *fault.Acted, *fault.Healed)
	}
}

func TestOverviewShowsSlowAndDamagedWorkers(t *testing.T) {
	h, info := killedLeader.Run()
	for i, command := range []string{"generate", "verify", "generate"} {
		call := resultstest.LoadAt + time.Duration(1+8*i)*time.Second
		p := history.Pass{Command: command, Number: int32(1 + i/2), Stage: "load", Outcome: history.OK, Call: call}
		for k := 1; k <= 20; k++ {
			p.Return = call + time.Duration(k)*time.Second/4
			p.Nodes = append(p.Nodes, history.PassNode{Node: fmt.Sprint("c", k), State: "success", Completed: p.Return})
		}
		h.Passes = append(h.Passes, p)
	}
	h.Passes[1].Nodes[3].Corrupted = 1
	v := viewOf(h, info)
	svg := string(v.overview().SVG(canvas.Page))
	for _, c := range []struct {
		lane     string
		color    color.Color
		n        int
		from, to float64 // of the first
	}{
		{"c20", canvas.Green, 3, 1, 6}, {"c17", canvas.Green, 3, 1, 5.25}, {"others", canvas.Green, 3, 1, 3.25},
		{"c4", canvas.Green, 1, 1, 2}, {"c4", canvas.Red, 2, 9, 10}, {"c4", canvas.Silver, 1, 17, 18},
	} {
		got := boxesIn(t, svg, c.lane, c.color)
		if assert.Len(t, got, c.n, "%+v", c) {
			assert.True(t, got[0].covers(c.from, c.to), "got %.2f, want %+v", got, c)
		}
	}
	assert.NotContains(t, svg, ">c16<", "c16 must have a lane in the figure of passes, and none in the overview")
	assert.Contains(t, string(v.passes().SVG(canvas.Page)), ">c16<",
		"c16 must have a lane in the figure of passes, and none in the overview")
}
