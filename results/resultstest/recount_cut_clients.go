package resultstest

import (
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
)

// clientCuts returns, by client, the times in which it reached no node while another client did.
func (c *recount) clientCuts() map[string][]away {
	nodes, clients := c.info.NodesIn(c.h), c.info.ClientsIn(c.h)
	sign := map[history.EventKind]int{history.Degraded: 1, history.Restored: -1}
	cuts := map[[2]string]int{}
	reachesNode := func(client string) bool {
		return slices.ContainsFunc(nodes, func(node string) bool {
			return cuts[[2]string{client, node}]+cuts[[2]string{node, client}] == 0
		})
	}
	all := map[string][]away{}
	for _, e := range c.h.Events {
		if sign[e.Kind] == 0 {
			continue
		}
		for _, l := range e.Overlay {
			if l.Cut {
				cuts[[2]string{l.From, l.To}] += sign[e.Kind]
			}
		}
		for _, client := range clients {
			if last := len(all[client]) - 1; last >= 0 {
				all[client][last].to = min(all[client][last].to, e.At)
			}
			if !reachesNode(client) && slices.ContainsFunc(clients, reachesNode) {
				all[client] = append(all[client], away{from: e.At, to: never})
			}
		}
	}
	return all
}

// metClientCut reports whether the operation's client was cut off while it waited, before it was overdue.
func (c *recount) metClientCut(o *history.Op) bool {
	return slices.ContainsFunc(c.cutClients[o.Client], func(cut away) bool {
		overdue := o.Due + max(500*time.Millisecond, 5*c.roundTripAt(-1))
		return o.Due < cut.to && cut.from < min(o.Return, overdue)
	})
}

// missesNode reports whether the operation says nothing about the service of its node.
func (c *recount) missesNode(o *history.Op) bool {
	return c.judgesNodes && (o.Verb == history.KeepAlive || c.metClientCut(o))
}

// asClientsSaw returns a recount in which all requests count for their nodes. The outages of clients are derived from
// that.
func (c *recount) asClientsSaw() *recount {
	all := *c
	all.judgesNodes = false
	return &all
}
