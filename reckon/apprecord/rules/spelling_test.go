package rules

import (
	"strings"
	"testing"

	"github.com/reckon-bench/reckon/reckon/apprecord"
)

// A program polls two keys, and one of the loops dies. The keys' spelling must not change the verdict.
func TestDeadPollerWhateverItsKey(t *testing.T) {
	for _, keys := range [][2]string{
		{"config/storage", "config/login"},
		{"config/s3", "config/oauth2"},
		{"shop:routes", "shop:limits"},
		{"shop:v1:routes", "shop:v1:limits"},
	} {
		w := newScenario(apprecord.Config{}, func(w *world) {
			for _, key := range keys {
				w.every(key, 2, func() { w.serve("c1", "get", apprecord.Range{Key: key}) })
			}
		})
		delete(w.loops, keys[0])
		if got := w.judge(t, apprecord.Polls, nil); !strings.HasPrefix(got, "broken") {
			t.Errorf("%v: got %q, want broken; it expected %s", keys, got, w.Config.Expected)
		}
	}
}

// An instance comes back, and leads beside the other one until the end.
func TestLastingSplitBrain(t *testing.T) {
	for _, back := range []int64{10, 16, 25} {
		w := newScenario(apprecord.Config{}, nil)
		revoked(w)
		got := w.judge(t, apprecord.Leader, func(w *world, second int64) {
			switch second {
			case 0:
				w.tell(apprecord.Input{Kind: apprecord.LeadersProbed, Service: "app", Leaders: []string{"c2"}})
			case back:
				w.register("c1", 2, "svc/1")
				w.tell(apprecord.Input{Kind: apprecord.LeadersProbed, Service: "app", Leaders: []string{"c1", "c2"}})
			}
		})
		if !strings.HasPrefix(got, "broken") {
			t.Errorf("two leaders from %d s to the end at %v: got %q, want broken", back, w.now-w.Since(), got)
		}
	}
}
