package load

import (
	"encoding/json"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// What several drivers report adds up to what one would have counted, through JSON.
func TestLatenciesAddUp(t *testing.T) {
	var all, sum Latencies
	for driver := range 3 {
		var p Progress
		for i := range 100 {
			d := time.Duration(100*driver+i) * time.Millisecond
			p.Latencies.Add(d)
			all.Add(d)
		}
		b, err := json.Marshal(p)
		require.NoError(t, err)
		var got Progress
		require.NoError(t, json.Unmarshal(b, &got))
		sum.Merge(got.Latencies)
	}
	if sum.Count() != 300 {
		t.Fatalf("%d latencies, want 300", sum.Count())
	}
	for q, want := range map[float64]time.Duration{0.5: 150 * time.Millisecond, 0.99: 296 * time.Millisecond} {
		got := sum.Quantile(q)
		assert.Equal(t, all.Quantile(q), got, "%v", q)
		assert.LessOrEqual(t, (got - want).Abs(), want/50, "%v", q)
	}
}

func TestNoLatencies(t *testing.T) {
	var l Latencies
	l.Merge(Latencies{})
	assert.Zero(t, l.Count())
	assert.Zero(t, l.Quantile(0.5))
	b, err := json.Marshal(Progress{OK: 1})
	require.NoError(t, err)
	var p Progress
	err = json.Unmarshal(b, &p)
	assert.NoError(t, err, "%s is read as %+v, %v", b, p, err)
	assert.Equal(t, 1, p.OK, "%s is read as %+v, %v", b, p, err)
	assert.Zero(t, p.Latencies.Count(), "%s is read as %+v, %v", b, p, err)
}

func FuzzLatencies(f *testing.F) {
	f.Add("2047:3 2063:1")
	f.Add("99999999999999:1 x")
	f.Fuzz(func(t *testing.T, text string) {
		var l, again Latencies
		if l.UnmarshalText([]byte(text)) != nil {
			return
		}
		b, _ := l.MarshalText() // never fails
		err := again.UnmarshalText(b)
		assert.NoError(t, err, "%q became %q", text, b)
		assert.Equal(t, l.Count(), again.Count(), "%q became %q", text, b)
		assert.Equal(t, l.Quantile(0.5), again.Quantile(0.5), "%q became %q", text, b)
	})
}
