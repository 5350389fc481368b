package sim

import (
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/sim/loop"
)

// sampleTraffic records what each path delivers, and its TCP backlog, until the load ends. It schedules no events,
// because they would change the run that a seed gives.
func (s *Simulation) sampleTraffic() {
	read := func() link.TrafficReading {
		return link.TrafficReading{At: s.Loop.Now(), Counters: s.Network.Delivered()}
	}
	interval := link.TrafficInterval(s.plan.Options.Duration, len(s.plan.Hosts))
	last := read()
	sockets := s.Network.Sockets()
	s.Loop.AfterEach(func(loop.Event) {
		if last.At <= s.end-interval/2 && s.Loop.Now() >= min(last.At+interval, s.end) {
			now := read()
			s.Event(now.Since(last, s.plan.Links))
			earlier := sockets
			last = now
			sockets = s.Network.Sockets()
			s.Event(link.NewBacklog(now.At, s.socketsSince(sockets, earlier)))
		}
	})
}

// socketsSince returns the sockets of the planned paths, with the segments that they have sent since earlier.
func (s *Simulation) socketsSince(now, earlier map[link.Path]link.Sockets) map[link.Path]link.Sockets {
	since := map[link.Path]link.Sockets{}
	for path, x := range now {
		if _, planned := s.plan.Links[path]; planned {
			x.Segments -= earlier[path].Segments
			x.Retransmitted -= earlier[path].Retransmitted
			since[path] = x
		}
	}
	return since
}
