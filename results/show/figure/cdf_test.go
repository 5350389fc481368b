package figure

import (
	"math"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"gonum.org/v1/plot/vg/draw"
	"gonum.org/v1/plot/vg/recorder"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results/show/canvas"
)

func TestCurveEndsBelowTheUnansweredShare(t *testing.T) {
	p := canvas.NewPlot()
	p.X.Min = 0
	p.X.Max = 200
	p.Y.Min = 0
	p.Y.Max = 3
	for _, c := range []struct {
		answered, unanswered int
		share                float64
	}{{100, 0, 0.995}, {99, 1, 0.99}, {50, 50, 0.5}, {0, 100, 0}} {
		curve := quantileCurve{unanswered: c.unanswered}
		for i := range c.answered {
			curve.sorted = append(curve.sorted, time.Duration(i+1)*time.Millisecond)
		}
		var drawn recorder.Canvas
		curve.Plot(draw.NewCanvas(&drawn, 200, 300), p)
		path := drawn.Actions[len(drawn.Actions)-1].(*recorder.Stroke).Path
		end := path[len(path)-1].Pos
		share := 1 - math.Pow(10, -end.Y.Points()/100)
		assert.InDelta(t, c.share, share, 1e-6, "%+v: the curve ends at %v ms and a share of %v", c, end.X, share)
		assert.Equal(t, c.unanswered > 0, end.X == 200,
			"%+v: the curve ends at %v ms and a share of %v", c, end.X, share)
	}
}

func TestCDFCountsUnansweredOperations(t *testing.T) {
	h, info := killedLeader.None()
	for i := range 7 {
		h.Ops[len(h.Ops)/2+i].Outcome = history.Failed
	}
	if svg := string(viewOf(h, info).cdf().SVG(canvas.Column)); !strings.Contains(svg, ", 7 unanswered)<") {
		t.Error("the legend does not count the unanswered operations")
	}
}
