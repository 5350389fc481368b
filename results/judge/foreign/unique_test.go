package foreign

import (
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/check"
)

// randomUnique returns a history of a register whose written values differ. Some reads return any value.
func randomUnique(rng *rand.Rand, initial string) History {
	h := random(rng, 3+rng.IntN(9), 1+rng.IntN(5), []string{"read", "write"}, 1)
	state := initial
	for i := range h {
		o := &h[i]
		switch {
		case o.Do == "write":
			o.Value = strconv.Itoa(i)
			if !o.Unknown || rng.IntN(2) == 0 {
				state = o.Value
			}
		case rng.IntN(5) > 0:
			o.Value = state
		default:
			o.Value = []string{initial, "", strconv.Itoa(rng.IntN(len(h))), strconv.Itoa(rng.IntN(i + 1))}[rng.IntN(4)]
		}
	}
	return h
}

func TestConstructedOrderAgreesWithPorcupine(t *testing.T) {
	rng := rand.New(rand.NewPCG(5, 6))
	seen := map[check.Verdict]int{}
	for n := range 4000 {
		initial := []string{"", "first"}[n%2]
		h := randomUnique(rng, initial)
		want := asPorcupine(h, initial)
		seen[want]++
		got, proof := h.constructOrder(initial, time.Minute)
		if got != want {
			t.Fatalf("got %v, want %v, for a register that begins with %q:\n%v", got, want, initial, h)
		}
		if want == check.Invalid {
			isSmallest(t, proof, initial)
		}
	}
	assert.GreaterOrEqual(t, seen[check.Valid], 500, "the histories are too much alike")
	assert.GreaterOrEqual(t, seen[check.Invalid], 500, "the histories are too much alike")
}

// In an outage, hundreds of writes to one key overlap. A search would try their orders.
func TestOverlappingUniqueWritesAreDecided(t *testing.T) {
	const n = 1000
	var h History
	for i := range int64(n) {
		value := strconv.FormatInt(i, 10)
		readAt := 10 * (2*n - i) // the writes take effect in reverse order
		h = append(h,
			Op{Process: int(i), Do: "write", Value: value, Call: i, End: 30 * n},
			Op{Process: n, Do: "read", Value: value, Call: readAt, End: readAt + 1},
			Op{Process: n + 1 + int(i), Do: "write", Value: "unread", Call: i, End: 30 * n})
	}
	stale := Op{Process: n, Do: "read", Value: "7", Call: 40 * n, End: 40*n + 1}
	for want, h := range map[check.Verdict]History{check.Valid: h, check.Invalid: append(slices.Clone(h), stale)} {
		got, err := h.Judge(Promise{Model: "register"}, 10*time.Second)
		require.NoError(t, err, got.Detail)
		require.Equal(t, want, got.Verdict, got.Detail)
		if want == check.Invalid && got.Evidence[len(got.Evidence)-1].Call != stale.Call {
			t.Errorf("got the evidence %v, want it to end with %v", got.Evidence, stale)
		}
	}
}
