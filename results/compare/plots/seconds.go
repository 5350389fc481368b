package plots

import (
	"strings"

	"gonum.org/v1/plot"

	"github.com/reckon-bench/reckon/results/canvas"
)

// showSeconds relabels y axes of milliseconds that exceed a minute, and returns their label. The user's own label and
// limits are in milliseconds, so such axes stay.
func (s *sheet) showSeconds(plots []*plot.Plot, label string) string {
	name, isTime := strings.CutSuffix(label, " (ms)")
	if !isTime || plots[0].Y.Max <= 60e3 || s.y.Label != "" || s.y.Limits.Given() {
		return label
	}
	for _, p := range plots {
		ticks := p.Y.Tick.Marker.Ticks(p.Y.Min, p.Y.Max)
		for i, t := range ticks {
			if t.Label != "" {
				ticks[i].Label = canvas.Number(t.Value / 1e3)
			}
		}
		p.Y.Tick.Marker = plot.ConstantTicks(ticks)
	}
	return withUnit(name, "s")
}
