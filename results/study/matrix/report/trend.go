package report

import (
	"cmp"
	"fmt"
	"html/template"
	"math"
	"strings"

	"github.com/reckon-bench/reckon/results/study/matrix/index"
)

// sparkline draws a trend as one bar for each result, from zero. An unbounded value is higher than all others.
func sparkline(t *index.Trend) template.HTML {
	const width, height, finiteHeight, maxStep = 160.0, 32.0, 26.0, 10.0
	largest := 0.0
	for _, p := range t.Points {
		if !math.IsInf(p.Value, 0) {
			largest = max(largest, p.Value)
		}
	}
	var b strings.Builder
	fmt.Fprintf(&b, `<svg class="trend" width="%g" height="%g" role="img" aria-label="The last %d results">`,
		width, height, len(t.Points))
	step := min(maxStep, width/float64(len(t.Points)))
	for i, p := range t.Points {
		class := "good"
		bar := min(height, max(1, finiteHeight*p.Value/cmp.Or(largest, 1)))
		if p.Worse {
			class = "worse"
		}
		fmt.Fprintf(&b, `<rect class="%s" x="%.1f" y="%.1f" width="%.1f" height="%.1f"><title>%s</title></rect>`,
			class, float64(i)*step, height-bar, 0.8*step, bar, template.HTMLEscapeString(p.Text))
	}
	return template.HTML(b.String() + "</svg>")
}
