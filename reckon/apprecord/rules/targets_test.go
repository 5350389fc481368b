package rules

import (
	"strings"
	"testing"

	"github.com/reckon-bench/reckon/reckon/apprecord"
)

func TestKeysToRewrite(t *testing.T) {
	write := func(w *world) {
		w.add("c1", apprecord.Entry{Kind: apprecord.Wrote, Range: apprecord.Range{Key: "cfg/a"}})
	}
	peers := func(w *world) { w.register("c1", 2, "cfg/a"); w.register("c2", 3, "cfg/b") }
	for name, c := range map[string]struct {
		start func(*world)
		want  string
	}{
		"the first":            {func(*world) {}, "cfg/a"},
		"one that it has read": {func(w *world) { w.read("c1", apprecord.Range{Key: "cfg/b"}, 0) }, "cfg/b"},
		"a default it wrote":   {write, "cfg/a"},
		"not its own record":   {func(w *world) { write(w); write(w) }, "cfg/b"},
		"nobody's":             {func(w *world) { w.register("c2", 2, "cfg/a") }, "cfg/b"},
		"a peer's":             {peers, "cfg/b"},
		"its own is expiring":  {func(w *world) { peers(w); w.wait(1); w.revoke(2) }, "cfg/b"},
		"each other's":         {func(w *world) { peers(w); w.watch("c2", 2, config) }, "cfg/a cfg/b"},
		"only its own":         {func(w *world) { w.register("c1", 2, "cfg/a"); w.register("c1", 3, "cfg/b") }, ""},
	} {
		w := startWorld(apprecord.Config{}, func(w *world) { w.put("cfg/b"); c.start(w) }).beginLoad()
		if got := strings.Join(w.KeysToRewrite(), " "); got != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}

func TestBusiestNode(t *testing.T) {
	w := startWorld(apprecord.Config{}, nil)
	w.node = "n2"
	w.watch("c1", 2, config)
	w.watch("c1", 3, config)
	if got := w.BusiestNode(); got != "n2" {
		t.Errorf("%s, want the node with two of three watches", got)
	}
	w.restartNode("n1")
	w.restartNode("n2")
	if got := w.BusiestNode(); got != "n1" {
		t.Errorf("%s, want the node with the lease", got)
	}
}

func TestPeers(t *testing.T) {
	alone := func(w *world) { w.watch("c1", 2, prefix("svc/")) }
	for want, start := range map[[2]string]func(*world){
		{}: nil, {"c1", "c1"}: alone, {"c1", "c2"}: func(w *world) { alone(w); w.register("c2", 2, "svc/2") },
	} {
		watcher, owner := startWorld(apprecord.Config{}, start).beginLoad().Peers()
		if got := [2]string{apprecord.Host(watcher), apprecord.Host(owner)}; got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}
