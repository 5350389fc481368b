package measure

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

func TestAHeadingDoesNotMakeACountATime(t *testing.T) {
	m := group("outages", []Measure{{Name: "outages seen", of: func(Outcome) (float64, int) { return 1, 0 }}})[0]
	assert.Empty(t, m.Unit)
	assert.False(t, m.IsOutage(), "got %+v, want a count", m)
	assert.False(t, m.ShowsFailover(), "got %+v, want a count", m)
	o := Outcome{LoadEnd: 10}
	o.Outages.NoMajority = [][2]float64{{2, 6}}
	if limit := (Threshold{Measure: m, Below: true, Limit: 3}); limit.Unattainable(o, time.Second) {
		t.Error("four seconds without a majority rule out a count below 3")
	}
}
