package plan

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/link"
)

func TestTimeoutsFollowTheLongestRoundTripOfAsymmetricLinks(t *testing.T) {
	rng := rand.New(rand.NewPCG(2, 2))
	for range 200 {
		links := link.Matrix{}
		var longest time.Duration
		for _, host := range []string{"n2", "n3", "n4", "c1"} {
			there := time.Duration(rng.IntN(1e9))
			back := time.Duration(rng.IntN(1e9))
			path := link.Path{From: "n1", To: host}
			links[path] = link.Shape{Delay: there}
			links[path.Back()] = link.Shape{Delay: back}
			longest = max(longest, there+back)
		}
		alone := link.Matrix{{From: "n1", To: "n2"}: {Delay: longest}}
		if got, want := TimeoutsOf(reckon.Setting{Links: links}, 0), TimeoutsOf(reckon.Setting{Links: alone}, 0); got != want {
			t.Fatalf("%v: got %+v, want %+v", links, got, want)
		}
	}
}
