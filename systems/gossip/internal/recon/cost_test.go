package recon

import (
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	"gonum.org/v1/plot/plotter"
	"gonum.org/v1/plot/vg/draw"

	"github.com/reckon-bench/reckon/results/show/canvas"
)

var figure = flag.String("figure", "", "have BenchmarkCosts draw them into this file")

// BenchmarkCosts measures what each method sends, and draws it into the file that -figure names.
func BenchmarkCosts(b *testing.B) {
	for b.Loop() {
		costs, err := reconciliations()
		require.NoError(b, err)
		if *figure == "" {
			continue
		}
		svg, err := drawCosts(costs)
		if err == nil {
			err = os.WriteFile(*figure, svg, 0o644)
		}
		require.NoError(b, err)
	}
}

// cost is what finding a difference took.
type cost struct {
	method string
	keys   int
	stale  int
	bytes  float64 // all together, both ways
}

var (
	sizesOfSets   = []int{1000, 100_000}
	sizesOfStales = []int{1, 3, 10, 30, 100, 300, 1000, 3000, 10_000}
)

// reconciliations measures what each method sends to find scattered stale keys in sets of two
// sizes. A stale key is two ids: that of the old entry on one side, and that of the new one on the
// other.
func reconciliations() (all []cost, err error) {
	for _, keys := range sizesOfSets {
		for _, stale := range sizesOfStales {
			if stale > keys {
				continue
			}
			for _, method := range Methods {
				c, err := reconcile(method, keys, stale)
				if err != nil {
					return nil, fmt.Errorf("%s, %d of %d keys: %w", method, stale, keys, err)
				}
				all = append(all, c)
			}
		}
	}
	return all, nil
}

func reconcile(method string, keys, stale int) (cost, error) {
	rng := rand.New(rand.NewPCG(uint64(keys), uint64(stale)))
	c := cost{method: method, keys: keys, stale: stale}
	var sides [2]Index
	for i := range sides {
		var err error
		if sides[i], err = New(method, 1, 65536); err != nil {
			return c, err
		}
	}
	var ids [2][]uint64
	for i := range keys {
		id := rng.Uint64()
		for side := range sides {
			if side == 1 && i < stale {
				id = rng.Uint64()
			}
			sides[side].Add(id)
			ids[side] = append(ids[side], id)
		}
	}
	finder := sides[0].Find(0)
	view := sides[1].View()
	err := c.exchange(finder, func() View { return view })
	if errors.Is(err, ErrTooLarge) { // as members do
		slices.Sort(ids[0])
		slices.Sort(ids[1])
		filtered, ok := NewFiltered(sides[0], ids[0])
		if !ok {
			return c, err
		}
		err = c.exchange(filtered, func() View {
			if filtered.Filtering() {
				return Filters(ids[1])
			}
			return view
		})
	}
	return c, err
}

// exchange has the finder ask until it knows the difference.
func (c *cost) exchange(finder Finder, view func() View) error {
	for q := finder.Query(); q != nil; q = finder.Query() {
		a, err := view().Answer(q)
		if err != nil {
			return err
		}
		c.bytes += float64(len(q) + len(a))
		if err := finder.Answered(a); err != nil {
			return err
		}
	}
	return nil
}

var colors = map[string]canvas.Key{
	"riblt": {Text: "riblt", Color: canvas.Blue}, "range": {Text: "range", Color: canvas.Orange},
	"merkle": {Text: "merkle", Color: canvas.Green}, "full": {Text: "full", Color: canvas.Black},
}

// drawCosts draws what each method sends by the number of stale keys: lines for the larger set,
// dashes for the smaller.
func drawCosts(all []cost) ([]byte, error) {
	p := canvas.NewPlot()
	p.Add(canvas.Grid())
	lo := all[0].bytes
	hi := all[0].bytes
	var legend []canvas.Key
	for _, method := range Methods {
		legend = append(legend, colors[method])
		for i, keys := range sizesOfSets {
			var line plotter.XYs
			for _, c := range all {
				if c.method == method && c.keys == keys {
					line = append(line, plotter.XY{X: float64(c.stale), Y: c.bytes})
					lo = min(lo, c.bytes)
					hi = max(hi, c.bytes)
				}
			}
			style := draw.LineStyle{Color: colors[method].Color, Width: 1.2}
			if i == 0 {
				style.Dashes = canvas.Dashes
			}
			p.Add(canvas.Polyline{Pts: line, Style: style})
		}
	}
	canvas.LogAxis(&p.X, 1, float64(sizesOfStales[len(sizesOfStales)-1]))
	canvas.LogAxis(&p.Y, lo, hi)
	p.X.Label.Text = "stale keys; of 100,000 (lines) and of 1,000 (dashes)"
	return canvas.Chart{Name: "reconcile", Title: "What finding a difference sends",
		Panels: []canvas.ChartPanel{{Plot: p, Y: "bytes", Height: 150, Legend: legend}}}.Draw("svg")
}
