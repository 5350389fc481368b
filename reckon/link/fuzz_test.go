package link_test

import (
	"bytes"
	"encoding/json"
	"testing"

	"github.com/spf13/pflag"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/link"
)

// FuzzTrace reads files of delays: whatever is taken makes a shape that is valid, and that a plan can
// record and read again.
func FuzzTrace(f *testing.F) {
	for _, text := range []string{"10\n20ms # late\n", "rtt\n1\n2\n3\n", "one-way\n\n5e-3\n900us", "\uFEFFrtt\n1\n9", "NaN\n", "1e308\n2\n", "3599999\n0\n"} {
		f.Add([]byte(text))
	}
	f.Fuzz(func(t *testing.T, text []byte) {
		d, mean, jitter, err := readParts(bytes.NewReader(text))
		if err != nil {
			return
		}
		shape := link.Shape{Delay: mean, Jitter: jitter, Distribution: d}
		err = shape.Validate()
		require.NoError(t, err, "%q makes %v", text, shape)
		b, err := json.Marshal(shape)
		var again link.Shape
		require.NoError(t, err)
		require.NoError(t, json.Unmarshal(b, &again))
		require.Equal(t, shape, again)
	})
}

// FuzzShapeFlags sets every part of a shape: what is taken prints as what makes the same shape.
func FuzzShapeFlags(f *testing.F) {
	f.Add("latency", "20ms", "jitter", "10%")
	f.Add("rate", "2.5mbit", "burst", "1,25")
	f.Add("distribution", "pareto", "jitter", "3")
	f.Add("latency", "9223372036s", "jitter", "1e30%")
	f.Fuzz(func(t *testing.T, a, x, b, y string) {
		if a == "distribution" && len(x) < 200 || b == "distribution" && len(y) < 200 {
			return // it may be a file's name
		}
		one := link.NewFlags(0)
		other := link.NewFlags(0)
		if one.Set.Set(a, x) != nil || one.Set.Set(b, y) != nil || one.Validate() != nil {
			return
		}
		want, err := one.Shape()
		if err != nil {
			return
		}
		if err := want.Validate(); err != nil {
			t.Skip() // the topology says so
		}
		one.Set.Visit(func(p *pflag.Flag) {
			if err := other.Set.Set(p.Name, p.Value.String()); err != nil {
				t.Fatalf("%s %q, from %q %q: %v", p.Name, p.Value, x, y, err)
			}
		})
		got, err := other.Shape()
		require.NoError(t, err, "a %s, x %q, b %s, y %q", a, x, b, y)
		require.Equal(t, want, got, "a %s, x %q, b %s, y %q", a, x, b, y)
	})
}
