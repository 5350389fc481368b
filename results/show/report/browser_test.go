package report

import (
	"bytes"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/summary"
	"github.com/reckon-bench/reckon/results/resultstest"
	"github.com/reckon-bench/reckon/results/show/pagetest"
)

var small = resultstest.Scene{Ops: 3000, Duration: 30 * time.Second, Seed: 1, Outage: 1300 * time.Millisecond}

// Every kind of page works, fits and can be read, in wide windows and in those of telephones, light
// and dark.
func TestPagesInABrowser(t *testing.T) {
	b := pagetest.Start(t)
	for name, s := range map[string]struct {
		run    func() (*history.History, summary.Info)
		checks []check.Result
	}{
		"leader":  {small.Run, resultstest.Checks},
		"invalid": {small.Run, []check.Result{resultstest.StaleRead(), resultstest.Checks[1]}},
		"flaps":   {small.Flaps, resultstest.Checks},
		"regions": {small.Regions, resultstest.Checks},
		"passes": {func() (*history.History, summary.Info) {
			h, info := small.Run()
			h.Passes = resultstest.Worked()
			return h, info
		}, resultstest.Checks},
	} {
		h, info := s.run()
		d := render(t, filepath.Join(t.TempDir(), "run"), h, info, s.checks)
		for window, w := range pagetest.Windows() {
			two := name != "leader" || testing.Short()
			one := name != "leader" && testing.Short() // looks suffice
			if two && w.Dark != (w.Width < 600) || one && w.Dark {
				continue
			}
			t.Run(name+" "+window, func(t *testing.T) {
				p := openUnfolded(t, b, d, w)
				if *pictures != "" {
					p.Picture(filepath.Join(*pictures, strings.ReplaceAll(name+" "+window, " ", "-")+".png"))
				}
				p.Check()
			})
		}
	}
}

// openUnfolded opens the run's page with all details unfolded.
func openUnfolded(t *testing.T, b pagetest.Browser, d *results.Dir, w pagetest.Window) *pagetest.Page {
	t.Helper()
	page, err := os.ReadFile(d.Path(results.ReportFile))
	require.NoError(t, err)
	require.NoError(t, d.WriteFile("unfolded.html", bytes.ReplaceAll(page, []byte("<details"), []byte("<details open"))))
	return b.Open(t, "file://"+d.Path("unfolded.html"), w)
}

// In a window of 1200 by 800 pixels, the first screen has the verdict, the headline and all of the overview. No table
// is cut off, whatever texts and however many nodes it has.
func TestFirstScreenAndTables(t *testing.T) {
	b := pagetest.Start(t)
	h, info := small.ManyFaults()
	h.Passes = resultstest.Worked()
	long := strings.Repeat("a_long_name_", 12)
	for i := range h.Events {
		if h.Events[i].Kind == history.Injected {
			h.Events[i].Detail += long
		}
	}
	for n := range 12 {
		sample := map[string]float64{long + "seconds_p99": 0.0123, "bytes": 123456789012}
		h.Events = append(h.Events, history.NewMetrics(fmt.Sprint("n", n+1), sample).When(h.Events[len(h.Events)-1].At))
	}
	stale := resultstest.StaleRead()
	stale.Evidence[0].Key = long
	d := render(t, filepath.Join(t.TempDir(), "run"), h, info, []check.Result{stale})
	p := openUnfolded(t, b, d, pagetest.Window{Width: 1200})
	for _, part := range []string{".word", ".answer", "#figure-overview svg.wide"} {
		bottom := pagetest.Get[float64](p, fmt.Sprintf(`document.querySelector(%q).getBoundingClientRect().bottom`, part))
		assert.Positive(t, bottom, "%s ends at %v pixels", part, bottom)
		assert.LessOrEqual(t, bottom, 800.0, "%s ends at %v pixels", part, bottom)
	}
	const cutOff = `[...document.querySelectorAll(".scroll")].filter(s => s.scrollWidth > s.clientWidth)
		.map(s => s.querySelector("table").ariaLabel)`
	if tables := pagetest.Get[[]string](p, cutOff); len(tables) > 0 {
		t.Errorf("these tables are cut off: %q", tables)
	}
}

// onPage is where a figure shows an instant, by the labels of its axis.
const onPage = `(() => {
	const svg = [...document.querySelectorAll("#figure-%s svg")].find(s => s.getClientRects().length);
	svg.scrollIntoView({block: "center"});
	const ticks = [...svg.querySelectorAll("text")].filter(t => t.closest("[data-x],[data-tick]") && t.getClientRects().length)
		.map(t => { const b = t.getBoundingClientRect(); return [+t.textContent, b.x + b.width / 2]; });
	const [a, b] = [ticks[0], ticks.at(-1)], box = svg.getBoundingClientRect();
	return [a[1] + (%v - a[0]) / (b[0] - a[0]) * (b[1] - a[1]), box.y + box.height / 2];
})()`

func at(p *pagetest.Page, figure string, t float64) (x, y float64) {
	xy := pagetest.Get[[]float64](p, fmt.Sprintf(onPage, figure, t))
	return xy[0], xy[1]
}

// tip returns what a figure says of the instant that is pointed to, by name.
func tip(p *pagetest.Page, figure string) map[string]string {
	text := pagetest.Get[string](p, fmt.Sprintf(`[...document.querySelectorAll("#figure-%s .tip")].filter(t => !t.hidden).map(t => t.innerText).join("\n")`, figure))
	said := map[string]string{}
	for line := range strings.Lines(text) {
		name, value, _ := strings.Cut(strings.TrimSpace(line), ": ")
		said[name] = value
	}
	return said
}

// Whoever points to a time is told what all figures show there: the numbers are counted again here,
// from the operations.
func TestPointingShowsTheValues(t *testing.T) {
	b := pagetest.Start(t)
	h, info := small.Run()
	d := render(t, filepath.Join(t.TempDir(), "run"), h, info, resultstest.Checks)
	s, err := d.ReadSummary()
	require.NoError(t, err)
	markup, err := os.ReadFile(d.Path(results.ReportFile))
	require.NoError(t, err)
	load, _ := h.PhaseStart("load")
	for _, w := range []pagetest.Window{{Width: 1280}, {Width: 390}} {
		p := openUnfolded(t, b, d, w)
		for _, instant := range []float64{4.3, 12.6, 25.1} {
			x, y := at(p, "throughput", instant)
			p.Do(chromedp.MouseEvent(chromedp.MouseMoved, x, y))
			// The windows are as wide as the caption says, and one begins with the fault.
			from, to := window(t, string(markup), `windows of ([\d.]+) s: ack`, *s.FaultFrom, instant)
			n := 0
			for i := range h.Ops {
				o := &h.Ops[i]
				if r := (o.Return - load).Seconds(); o.Stage == history.Load && o.Outcome == history.OK && r >= from && r < to {
					n++
				}
			}
			near(t, fmt.Sprintf("acknowledged at %v s", instant), tip(p, "throughput")["acknowledged"], "/s", float64(n)/(to-from))
			from, to = window(t, string(markup), `answered operations, in windows of ([\d.]+) s`, *s.FaultFrom, instant)
			var ms []float64
			for i := range h.Ops {
				o := &h.Ops[i]
				due := (o.Due - load).Seconds()
				if due < *s.FaultFrom && o.Return-load >= time.Duration(*s.FaultFrom*1e9) {
					due = *s.FaultFrom
				}
				if o.Stage == history.Load && o.Outcome == history.OK && due >= from && due < to {
					ms = append(ms, float64(o.Return-o.Due)/1e6)
				}
			}
			slices.Sort(ms)
			near(t, fmt.Sprintf("median at %v s", instant), tip(p, "overview")["median"], "ms", ms[(len(ms)+1)/2-1])
			near(t, fmt.Sprintf("p99 at %v s", instant), tip(p, "overview")["p99"], "ms", ms[int(math.Ceil(0.99*float64(len(ms))))-1])
		}
		if said := tip(p, "overview"); !strings.HasPrefix(said["n3"], "leads, term") { // n2 led until it was killed
			t.Errorf("at 25.1 s: %v", said)
		}
	}
}

// Whoever points to a time when a member was dead is told nothing of its disk: n2 flushed it from 5 to 12 s.
func TestPointingBesideTheSamples(t *testing.T) {
	b := pagetest.Start(t)
	h, info := small.Run()
	h.Events = slices.DeleteFunc(h.Events, func(e history.Event) bool { return e.Kind == history.Metrics })
	flushed := func(member string, from, to int) {
		for s := from; s <= to; s++ {
			const flush = "etcd_disk_wal_fsync_duration_seconds"
			sample := map[string]float64{flush + "_count": float64(100 * s), flush + "_sum": float64(s)}
			at := resultstest.LoadAt + time.Duration(s)*time.Second
			h.Events = append(h.Events, history.NewMetrics(member, sample).When(at))
		}
	}
	flushed("n1", 0, 30)
	flushed("n2", 5, 12)
	slices.SortStableFunc(h.Events, func(a, b history.Event) int { return int(a.At - b.At) })
	d := render(t, filepath.Join(t.TempDir(), "run"), h, info, resultstest.Checks)
	p := openUnfolded(t, b, d, pagetest.Window{Width: 1280})
	for instant, want := range map[float64]string{2: "", 8: "10 ms", 20: ""} {
		x, y := at(p, "flushes", instant)
		p.Do(chromedp.MouseEvent(chromedp.MouseMoved, x, y))
		said := tip(p, "flushes")
		assert.Equal(t, "10 ms", said["n1"], "at %v s", instant)
		assert.Equal(t, want, said["n2"], "at %v s", instant)
	}
}

// window returns the window in which the instant lies, of those whose width the page states.
func window(t *testing.T, page, width string, fault, instant float64) (from, to float64) {
	t.Helper()
	m := regexp.MustCompile(width).FindStringSubmatch(page)
	if m == nil {
		t.Fatalf("the page does not say %s", width)
	}
	w, err := strconv.ParseFloat(m[1], 64)
	require.NoError(t, err)
	from = fault + w*math.Floor((instant-fault)/w)
	return from, from + w
}

func near(t *testing.T, what, text, unit string, want float64) {
	t.Helper()
	number, u, _ := strings.Cut(strings.ReplaceAll(text, ",", ""), " ")
	got, err := strconv.ParseFloat(number, 64)
	if u == "s" && unit == "ms" {
		got = 1000 * got
		u = unit
	}
	// three digits
	assert.NoError(t, err, "what %s, text %q", what, text)
	assert.Equal(t, unit, u, "what %s, text %q", what, text)
	assert.InDelta(t, want, got, 0.005*want, "what %s, text %q", what, text)
}

// Dragging over a part of the time shows that part in all figures, and an entry of the legend hides
// its series.
func TestZoomingAndHiding(t *testing.T) {
	b := pagetest.Start(t)
	h, info := small.Run()
	d := render(t, filepath.Join(t.TempDir(), "run"), h, info, resultstest.Checks)
	s, err := d.ReadSummary()
	require.NoError(t, err)
	p := openUnfolded(t, b, d, pagetest.Window{Width: 1280})
	const drawn = `[...document.querySelectorAll("#figure-overview svg.wide path")].map(e => e.getAttribute("d")).join()`
	whole := pagetest.Get[string](p, drawn)
	left, y := at(p, "overview", 9)
	right, _ := at(p, "overview", 13)
	p.Do(chromedp.MouseEvent(chromedp.MousePressed, left, y, chromedp.ButtonLeft), chromedp.MouseEvent(chromedp.MouseMoved, (left+right)/2, y, chromedp.ButtonLeft),
		chromedp.MouseEvent(chromedp.MouseMoved, right, y, chromedp.ButtonLeft), chromedp.MouseEvent(chromedp.MouseReleased, right, y, chromedp.ButtonLeft))
	for _, figure := range []string{"overview", "throughput"} {
		x, _ := at(p, figure, *s.FaultFrom) // its shade begins there
		edge := pagetest.Get[float64](p, fmt.Sprintf(`document.querySelector("#figure-%s svg.wide [data-d] path[style*=opacity]").getBoundingClientRect().x`, figure))
		if math.Abs(x-edge) > 1.5 {
			t.Errorf("%s: the fault began at %.1f, and its shade begins at %.1f", figure, x, edge)
		}
		ticks := pagetest.Get[[]string](p, fmt.Sprintf(`[...document.querySelectorAll("#figure-%s svg.wide [data-tick] text")].map(t => t.textContent)`, figure))
		assert.Contains(t, [][]string{
			{"9", "10", "11", "12", "13"}, {"10", "11", "12"}, {"9", "10", "11", "12"}, {"10", "11", "12", "13"},
		}, ticks, figure)
	}
	if *pictures != "" {
		p.Picture(filepath.Join(*pictures, "zoomed.png"))
	}
	p.Do(chromedp.Click(chromedp.CSS(".whole")))
	if pagetest.Get[string](p, drawn) != whole {
		t.Error("the whole run is not drawn as before")
	}
	const median = `getComputedStyle(document.querySelector("#figure-overview svg.wide [data-s=median]")).display`
	for _, want := range []string{"none", "inline"} {
		p.Do(chromedp.Click(chromedp.CSS(`#figure-overview svg.wide [data-k=median] text`)))
		if got := pagetest.Get[string](p, median); got != want {
			t.Errorf("the median's line: display %s, want %s", got, want)
		}
	}
	p.Check()
}
