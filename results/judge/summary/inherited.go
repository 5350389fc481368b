package summary

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/flags"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/machine/resources"
	"github.com/reckon-bench/reckon/reckon/plan"
)

// inheritedNotes names what the machine, and not the plan, has decided for a run on real hosts.
func inheritedNotes(p *plan.Plan, machine map[string]string) (notes []string) {
	if missing := machine[link.CongestionMissingKey]; missing != "" {
		notes = append(notes, fmt.Sprintf("the kernel lacks the congestion control %s, so TCP used %s: "+
			"with loss or a rate limit, other machines give other results", missing, machine[link.CongestionMachineKey]))
	}
	environment := machine[resources.EnvironmentKey]
	isLab := machine["name"] == resources.LabName && environment == resources.LabEnvironment
	if environment != "" && !isLab {
		notes = append(notes, "the run's processes inherited "+environment+" from the environment")
	}
	// Records with this key show whether the buffer was full. For older ones it is estimated from the plan.
	_, isSampled := machine[resources.NetemSendBufferKey]
	buffer := resources.SendBuffer(machine, "")
	mayBeFull := bytesInFlight(p) > float64(buffer)/2 // the kernel uses about half for its own bookkeeping
	if !isSampled && buffer > 0 && buffer < resources.MaxBuffer && mayBeFull {
		notes = append(notes, sendBufferNote(buffer))
	}
	return notes
}

func sendBufferNote(bytes uint64) string {
	return fmt.Sprintf("TCP's send buffer of %s may have limited this load; root gets %s",
		flags.Size(bytes), flags.Size(resources.MaxBuffer))
}

// limitNotes names the limits that the record shows to be reached by accident, or not reached as planned.
func (r reading) limitNotes() (notes []string) {
	for _, e := range r.H.Events {
		note := ""
		if bytes := link.FullBuffer(e); bytes > 0 {
			note = sendBufferNote(bytes)
		} else if e.Kind == resources.UnreachedKind {
			note = fmt.Sprintf("%s never reached the limit that starve set on its %s", e.Subject, e.Detail)
		}
		if note != "" && !slices.Contains(notes, note) {
			notes = append(notes, note)
		}
	}
	return notes
}

// bytesInFlight estimates how many bytes of values one connection must send before the first is acknowledged.
func bytesInFlight(p *plan.Plan) float64 {
	var roundTrip time.Duration
	for path, shape := range p.Links {
		roundTrip = max(roundTrip, shape.Delay+p.Links[path.Back()].Delay)
	}
	rate := p.Setting.Rate
	for _, s := range p.Setting.Spikes {
		rate = max(rate, s.Rate)
	}
	values := rate * roundTrip.Seconds()
	if p.Setting.InFlight > 0 {
		values = float64(p.Setting.InFlight)
	}
	size, _ := strconv.ParseFloat(strings.Join(p.Flags["payload-size"], ""), 64) // 0 for a workload without that flag
	return size * max(values, 1)
}
