package sim

import (
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/sim/loop"
	"github.com/reckon-bench/reckon/reckon/sim/node"
)

// sampleTraffic records what each path delivers, and its TCP backlog, until the load ends. It schedules no events,
// because they would change the run that a seed gives.
func (s *Simulation) sampleTraffic() {
	read := func() link.TrafficReading {
		return link.TrafficReading{At: s.Loop.Now(), Counters: s.Network.Delivered()}
	}
	interval, last := link.TrafficInterval(s.plan.Options.Duration, len(s.plan.Hosts)), read()
	sockets := s.Network.Sockets()
	s.Loop.AfterEach(func(loop.Event) {
		if last.At <= s.end-interval/2 && s.Loop.Now() >= min(last.At+interval, s.end) {
			now := read()
			s.Event(now.Since(last, s.plan.Links))
			earlier := sockets
			last, sockets = now, s.Network.Sockets()
			s.Event(link.NewBacklog(now.At, s.socketsSince(sockets, earlier)))
		}
	})
}

// sampleWait records the paths' TCP backlog until the wait for the cluster to settle is over.
func (s *Simulation) sampleWait(timeout time.Duration) {
	interval, sockets := link.WaitSampleInterval(timeout), s.Network.Sockets()
	due := s.Loop.Now() + interval
	s.Loop.AfterEach(func(loop.Event) {
		if s.service.Over() || s.Loop.Now() < due {
			return
		}
		earlier := sockets
		sockets = s.Network.Sockets()
		due += interval
		sample := link.NewBacklog(s.Loop.Now(), s.socketsSince(sockets, earlier))
		s.service.waitSamples = append(s.service.waitSamples, sample)
		s.Event(sample)
	})
}

// socketsSince returns the sockets of the planned paths, with the segments that they have sent since earlier.
func (s *Simulation) socketsSince(now, earlier map[link.Path]link.Sockets) map[link.Path]link.Sockets {
	since := map[link.Path]link.Sockets{}
	for path, x := range now {
		if _, planned := s.plan.Links[path]; planned {
			x.Segments -= earlier[path].Segments
			x.Retransmitted -= earlier[path].Retransmitted
			x.IsUnread = slices.ContainsFunc(s.Nodes, func(n *node.Node) bool { return n.Name == path.To && n.Frozen() })
			since[path] = x
		}
	}
	return since
}
