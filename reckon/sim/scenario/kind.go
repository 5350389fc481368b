package scenario

import (
	"strings"

	"github.com/reckon-bench/reckon/reckon/sim/world"
)

// byHook is the kind of injection that calls the hook. Those that share a hook with another are told
// apart by KindOf.
var byHook = map[string]Kind{
	"kill": Kill, "power-cut": PowerCut, "freeze": Freeze, "cut": Isolate, "shape": Lossy, "replay": Replay, "false": False, "twin": Twin, "swap-disks": SwapDisks,
	"disk slow": SlowDisk, "disk slow-syncs": SlowDisk, "disk fill": FullDisk, "disk detach": DeadDisk, "disk fail": FailedDisk, "disk bad-sector": BadSector,
	"clock drift": Drift, "clock jump": Jump,
}

// KindOf returns the kind of injection that makes the call, "" where none does. A split that parts a
// single member from the others is one that isolates it.
func KindOf(c world.Call) Kind {
	who, what, _ := strings.Cut(c.String(), " ")
	switch k := byHook[c.Hook()]; {
	case k == PowerCut && who == "nodes":
		return Blackout
	case k == Isolate && !strings.Contains(who, "<>"):
		return OneWay
	case k == Isolate && strings.Contains(who, ","):
		return Split
	case k == Lossy && strings.Contains(what, "delay="):
		return Slow
	default:
		return k
	}
}
