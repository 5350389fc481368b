package results

import (
	"fmt"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/history"
)

func BenchmarkReadHistory(b *testing.B) {
	for _, n := range []int{100_000, 1_000_000} {
		b.Run(fmt.Sprintf("ops=%d", n), func(b *testing.B) {
			d, err := Create(filepath.Join(b.TempDir(), "run"))
			require.NoError(b, err)
			for i := range n {
				o := op(i)
				o.Value = fmt.Sprintf("%010d", i) // as workloads write them
				require.NoError(b, d.Op(o))
			}
			require.NoError(b, d.Event(history.Event{}))
			require.NoError(b, d.Close())
			for b.Loop() {
				h, _, err := d.History()
				require.NoError(b, err)
				if len(h.Ops) != n {
					b.Fatal(len(h.Ops))
				}
			}
		})
	}
}

func BenchmarkRecord(b *testing.B) {
	d, err := Create(filepath.Join(b.TempDir(), "run"))
	require.NoError(b, err)
	o := op(1)
	for b.Loop() {
		require.NoError(b, d.Op(o))
	}
	require.NoError(b, d.Close())
}
