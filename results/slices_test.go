package results

import (
	"encoding/json"
	"math"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestSliceValuesSurviveJSON(t *testing.T) {
	for _, want := range []float64{0, 12.5, math.Inf(1)} {
		var written, read SliceValues
		written.Set("{client=c1}", "p99_ms", want)
		text, err := json.Marshal(written)
		require.NoError(t, err, "%v", want)
		require.NoError(t, json.Unmarshal(text, &read))
		got, found := read.Get("{client=c1}", "p99_ms")
		if !found {
			t.Errorf("%s: got no value, want %v", text, want)
		}
		if got != want {
			t.Errorf("%s: got %v, want %v", text, got, want)
		}
	}
}
