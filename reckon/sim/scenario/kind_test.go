package scenario

import (
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/sim/world"
)

// The kind of a drawn injection is found again from its call.
func TestKindOf(t *testing.T) {
	d := draw{rand.New(rand.NewPCG(1, 2)), []string{"n1", "n2", "n3", "n4", "n5"}, time.Second, 100 * ms}
	for _, k := range Kinds() {
		for _, e := range d.injections([]Kind{k}, 50) {
			call, err := world.ParseCall(e.Do)
			require.NoError(t, err)
			if got := KindOf(call); got != k && !(k == Split && got == Isolate && !strings.Contains(e.Do, ",")) {
				t.Errorf("%s: kind %q, want %q", e.Do, got, k)
			}
		}
	}
	other, err := world.ParseCall("n1>n2 hold")
	assert.NoError(t, err)
	assert.Empty(t, KindOf(other))
}
