package sim

import (
	"slices"
	"time"

	"github.com/reckon-bench/reckon/internal/run/traffic"
	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/internal/clusterstate"
	"github.com/reckon-bench/reckon/reckon/sim/internal/loop"
	"github.com/reckon-bench/reckon/reckon/sim/internal/world"
	"github.com/reckon-bench/reckon/reckon/sim/node"
)

// probeInterval is the time between the probes of a node, as in a real run.
const probeInterval = 500 * time.Millisecond

// service tracks which nodes serve clients, from the answers to the load and to probes. A node is probed from a heal
// until it answers, and while the cluster settles. Probes are not recorded.
type service struct {
	nodes        map[string]*nodeService
	leadingSince time.Duration
	settling     bool
}

type nodeService struct {
	answeredCall time.Duration   // of the newest operation that it answered
	failing      bool            // an operation that was called later has failed since
	since        time.Duration   // when it last began to answer again
	heals        []history.Event // of faults that had put it out of service, until it answers
	probed       bool
}

// watchService begins to track the nodes' service.
func (s *Simulation) watchService() {
	s.service.nodes = map[string]*nodeService{}
	for _, n := range s.Nodes {
		s.service.nodes[n.Name] = &nodeService{}
	}
	s.OnEvent = func(e history.Event) {
		switch _, ofFault := e.Strike(); {
		case e.Kind == history.Leads:
			s.service.leadingSince = e.At
		case ofFault && (e.Kind == history.Released || e.Kind == history.Restored):
			for _, n := range s.Nodes {
				s.noteHeal(n, e)
			}
		}
	}
}

// noteHeal begins to wait for the node's next answer, if the heal concerns it and it does not serve.
func (s *Simulation) noteHeal(n *node.Node, heal history.Event) {
	isItsPath := func(l history.Layer) bool { return l.From == n.Name || l.To == n.Name }
	if heal.Subject != n.Name && !slices.ContainsFunc(heal.Overlay, isItsPath) {
		return
	}
	v, m := s.service.nodes[n.Name], world.Member(n)
	if m == nil || heal.State == history.Paused || v.failing || !m.Status().Serves {
		v.heals = append(v.heals, heal)
		s.startProbes(n)
	}
}

// startProbes reads through the node now, and again for as long as its answer is awaited.
func (s *Simulation) startProbes(n *node.Node) {
	v, reader := s.service.nodes[n.Name], s.Clients[len(s.Clients)-1]
	var probe func()
	probe = func() {
		if v.probed = s.service.settling || len(v.heals) > 0; v.probed {
			reader.Ask(n.ID, history.Op{Kind: history.Read, Key: history.ServingKey}, func(op history.Op) {
				op.Via = n.Name // even if it was never sent
				s.noteOutcome(op)
			})
			s.Loop.After(probeInterval, loop.Label{Kind: loop.Scenario, Subject: loop.Nobody}, probe)
		}
	}
	if !v.probed {
		probe()
	}
}

// noteOutcome takes an operation that has ended, and records if its node serves again after a heal.
func (s *Simulation) noteOutcome(op history.Op) {
	v := s.service.nodes[op.Via]
	if v == nil || op.Serializable {
		return
	}
	if op.Outcome != history.OK {
		v.failing = v.failing || op.Call > v.answeredCall
		return
	}
	if v.failing || len(v.heals) > 0 {
		v.since = op.Return
	}
	for _, heal := range v.heals {
		strike, _ := heal.Strike()
		s.Event(history.NewServed(strike, op.Via, op.Return-heal.At))
	}
	v.answeredCall, v.failing, v.heals = max(v.answeredCall, op.Call), false, nil
}

// notServing returns the nodes that have not answered an operation that was called at or after asked, or fail since.
func (s *Simulation) notServing(asked time.Duration) (names []string) {
	for _, n := range s.Nodes {
		if v := s.service.nodes[n.Name]; v.failing || v.answeredCall < asked {
			names = append(names, n.Name)
		}
	}
	return names
}

// settle waits until the cluster has settled; then the watch streams catch up, and end. If it does not settle, the run
// goes on with the nodes that serve, as a real one does.
func (s *Simulation) settle() error {
	begun, timeout, serving := s.Loop.Now(), s.plan.SettleTimeout(), reckon.ServingOf(s.plan.System)
	s.service.settling = true
	for _, n := range s.Nodes {
		s.startProbes(n)
	}
	s.settled = s.answersUnderOneLeader(begun + timeout)
	s.service.settling = false
	for _, v := range s.service.nodes {
		v.heals = nil
	}
	if s.settled {
		s.checked = s.Nodes
		world.AgreeSince(s.World, serving, s.steadySince(serving))
	} else {
		missing, why := s.notServing(begun), "no leader stayed"
		if len(missing) > 0 {
			why = clusterstate.NotReady{Node: missing[0], Missing: "a read through it alone is not answered"}.Error()
		}
		s.Event(traffic.NewBacklog(s.Loop.Now(), s.socketsSince(s.Network.Sockets(), nil)))
		unsettled := history.NewUnsettled(timeout, why).Without(missing...)
		s.checked = slices.DeleteFunc(slices.Clone(s.Nodes), func(n *node.Node) bool {
			return slices.Contains(missing, n.Name)
		})
		if s.Loop.Failure() != nil || !clusterstate.CanCheckData(serving, len(s.checked)) {
			return s.endWith(unsettled)
		}
		s.Event(unsettled)
	}
	s.resting = true
	s.Until(s.Loop.Now()+s.plan.Bounds.Settle, func() bool { return s.streams == 0 })
	return nil
}

// answersUnderOneLeader waits until a leader has stayed, and every member has answered in its term. It reports whether
// that happened by the end. On lossy links the answers take long enough for another election.
func (s *Simulation) answersUnderOneLeader(end time.Duration) bool {
	for s.Settled(end - s.Loop.Now()) {
		term, asked := world.Member(s.Leader()).Status().Term, s.Loop.Now()-2*s.ElectionTimeout
		if !s.Until(end, func() bool { return len(s.notServing(asked)) == 0 }) {
			return false
		}
		if leader := s.Leader(); leader != nil && world.Member(leader).Status().Term == term {
			return true
		}
	}
	return false
}

// steadySince returns since when every node has served, and the same node has led for two election timeouts. That may
// be long before the end of the load.
func (s *Simulation) steadySince(serving reckon.Serving) time.Duration {
	at := s.end - s.plan.Options.Duration
	if !serving.Leaderless {
		at = max(at, s.service.leadingSince+2*s.ElectionTimeout)
	}
	for _, v := range s.service.nodes {
		at = max(at, v.since)
	}
	return min(at, s.Loop.Now())
}
