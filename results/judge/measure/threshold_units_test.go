package measure

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/lib/human"
)

// A value can be pasted into a threshold, from a table or with the unit of an axis.
func TestThresholdsAcceptWhatIsPrinted(t *testing.T) {
	for _, m := range All() {
		for _, value := range []float64{0.00002, 0.038, 0.5, 20.6, 1586, 2_500_000} {
			if m.Unit == "%" && (value < 0.1 || value > 100) || m.Unit == "ms" && value < 0.001 {
				continue // it is not printed exactly
			}
			unit, scale := m.Axis(value)
			for _, printed := range []string{human.In(m.Unit, value), human.Number(value*scale) + " " + unit} {
				got, err := ParseThreshold(m.Name + " < " + printed)
				if assert.NoError(t, err, "%s < %s", m.Name, printed) {
					assert.InDelta(t, 1.0, got.Limit/value, 0.01, "%s < %s", m.Name, printed)
				}
			}
		}
	}
	for _, text := range []string{"p99 < 10 ops/s", "throughput > 10 ms", "p99 < 0,500s", "p99 < 1,5s"} {
		if _, err := ParseThreshold(text); err == nil {
			t.Errorf("%s was accepted", text)
		}
	}
}
