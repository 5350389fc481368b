package stream

import (
	"math/big"
	"testing"
	"testing/quick"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestPermIsOneToOne(t *testing.T) {
	for _, n := range []uint64{1, 2, 3, 4, 5, 16, 17, 255, 1000, 4097} {
		p := NewDrawPerm(DrawKey(n), n)
		seen := make([]bool, n)
		for x := range n {
			y := p.To(x)
			require.Less(t, y, n, "n %d: %d goes to %d, outside or a second time", n, x, y)
			require.False(t, seen[y], "n %d: %d goes to %d, outside or a second time", n, x, y)
			seen[y] = true
			if back := p.From(y); back != x {
				t.Fatalf("n %d: %d goes to %d and back to %d", n, x, y, back)
			}
		}
	}
}

func TestPermOfManyComesBack(t *testing.T) {
	p := NewDrawPerm(7, 4_000_000_007)
	back := func(x uint64) bool { x %= p.Len(); return p.From(p.To(x)) == x && p.To(x) < p.Len() }
	if err := quick.Check(back, nil); err != nil {
		t.Error(err)
	}
}

// Two keys must not permute alike, nor may a permutation leave things in place.
func TestPermDependsOnItsKey(t *testing.T) {
	const n = 10_000
	a := NewDrawPerm(1, n)
	b := NewDrawPerm(2, n)
	same := 0
	still := 0
	for x := range uint64(n) {
		if a.To(x) == b.To(x) {
			same++
		}
		if a.To(x) == x {
			still++
		}
	}
	// 1 is expected of each
	assert.LessOrEqual(t, same, 20, "%d of %d go to one place under both keys, %d stay", same, n, still)
	assert.LessOrEqual(t, still, 20, "%d of %d go to one place under both keys, %d stay", same, n, still)
}

func TestMulDivIsExact(t *testing.T) {
	exact := func(a, b, c uint64) bool {
		a >>= 1
		if c == 0 || b > c { // else the result might not fit
			return true
		}
		x := new(big.Int).Mul(new(big.Int).SetUint64(a), new(big.Int).SetUint64(b))
		return DrawMulDiv(a, b, c) == x.Div(x, new(big.Int).SetUint64(c)).Uint64()
	}
	if err := quick.Check(exact, &quick.Config{MaxCount: 10_000}); err != nil {
		t.Error(err)
	}
}

func TestRateHitsAsOften(t *testing.T) {
	for _, share := range []float64{0, 0.05, 0.5, 1} {
		r := DrawRateOf(share)
		hits := 0
		for i := range uint64(100_000) {
			if r.Hit(DrawKey(3).At(i)) {
				hits++
			}
		}
		got := float64(hits) / 100_000
		assert.GreaterOrEqual(t, got, share-0.01, "rate %v hits %v", share, got)
		assert.LessOrEqual(t, got, share+0.01, "rate %v hits %v", share, got)
		assert.False(t, share == 1 && hits != 100_000, "rate %v hits %v", share, got)
	}
}

// Known answers: a change of them changes every byte ever generated.
func TestKnownAnswers(t *testing.T) {
	p := NewDrawPerm(12, 1_000_000)
	for _, c := range []struct{ got, want uint64 }{
		{DrawKey(12).At(0), 0x943ff9fc99de8f03},
		{DrawKey(12).Sub(3).At(1 << 40), 0x8a324b3d3d2f4209},
		{p.To(0), 0x1b217},
		{p.To(999_999), 0x99473},
	} {
		if c.got != c.want {
			t.Errorf("%#x, want %#x", c.got, c.want)
		}
	}
}
