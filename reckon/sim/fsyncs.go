package sim

import (
	"time"

	"github.com/reckon-bench/reckon/reckon/lib/flushtime"
	"github.com/reckon-bench/reckon/reckon/sim/loop"
)

// maxFsyncSamples limits the size of the record of a long run.
const maxFsyncSamples = 600

// sampleFsyncs records each node's fsyncs about once a second, until the load ends. Like sampleTraffic, it schedules no
// events.
func (s *Simulation) sampleFsyncs() {
	interval := max(time.Second, s.plan.Options.Duration/maxFsyncSamples)
	next := s.Loop.Now()
	s.Loop.AfterEach(func(loop.Event) {
		if next > s.end || s.Loop.Now() < next {
			return
		}
		next += (s.Loop.Now() - next).Truncate(interval) + interval
		for _, n := range s.Nodes {
			count, total := n.Disk.SyncTime()
			s.Event(flushtime.NewEvent(n.Name, count, total).When(s.Loop.Now()))
		}
	})
}
