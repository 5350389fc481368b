package numbers

import (
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
)

// A client that a fault cuts off gets no answer from any node. That is an outage of the client, and says nothing about
// the nodes. This file leaves such requests out when nodes are judged.

// recordCutClients notes which clients reach no node while another client does. If none does, the nodes themselves are
// cut off; see faultState.keptOut.
func (f *faultState) recordCutClients(at time.Duration) {
	reachesNode := func(client string) bool {
		return slices.ContainsFunc(f.members, func(node string) bool { return f.areLinked(client, node) })
	}
	anyReaches := slices.ContainsFunc(f.clients, reachesNode)
	for _, client := range f.clients {
		f.cutClients.update(client, anyReaches && !reachesNode(client), at)
	}
}

// metClientCut reports whether a fault cut the client off before the node could answer its request. A request that was
// overdue by then still counts against the node.
func (r *requestIndex) metClientCut(client string, due, ended time.Duration) bool {
	cuts := r.cutClients.overlapping(client, due, ended)
	patience := max(history.MinOutageMillis*time.Millisecond, roundTripsPerAnswer*r.roundTrip)
	return len(cuts) > 0 && cuts[0].From-due < patience
}

// hadClientCut reports whether a fault cut off some of the clients.
func (c *clusterState) hadClientCut() bool { return len(c.state.cutClients) > 0 }

// askersAreCutOff returns a function that reports whether, at an instant, faults cut off every client that ever asks
// the node. The record cannot show the node's return in that time.
func (c *clusterState) askersAreCutOff() func(node string, at time.Duration) bool {
	askers := map[string][]string{}
	if c.hadClientCut() {
		for i, o := range c.rec.H.Rows() {
			client, via := c.rec.H.Hosts(i)
			if (o.Stage == history.Load || o.Stage == history.Probing) && !slices.Contains(askers[via], client) {
				askers[via] = append(askers[via], client)
			}
		}
	}
	return func(node string, at time.Duration) bool {
		isLinked := func(client string) bool { return c.state.cutClients.totalWithin(client, at, at+1) == 0 }
		return askers[node] != nil && !slices.ContainsFunc(askers[node], isLinked)
	}
}
