package figure

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/results/judge/replay"
)

func TestEachLimitIsDrawnBesideItsBusiestLink(t *testing.T) {
	lines, top := limitLines([]replay.LimitedLink{
		{Name: "n1>n2", Rates: []float64{10, 10}, Limits: []float64{100, 100}},
		{Name: "n1>n3", Rates: []float64{90, 90}, Limits: []float64{100, 100}},
		{Name: "c1>n1", Rates: []float64{70, 5}, Limits: []float64{0, 20}},
	})
	got := ""
	for _, l := range lines {
		got += fmt.Sprintln(l.Text, l.values)
	}
	want := "n1>n3 [90 90]\nlimit of n1>n3 [100 100]\nc1>n1 [70 5]\nlimit of c1>n1 [NaN 20]\n"
	assert.Equal(t, want, got, "got an axis up to %v, and\n%swant\n%s", top, got, want)
	assert.GreaterOrEqual(t, top, 100.0, "got an axis up to %v, and\n%swant\n%s", top, got, want)
}
