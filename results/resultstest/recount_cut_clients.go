package resultstest

import (
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
)

// clientCuts returns, by client, the times in which it reached no node while another client did.
func (rc *recount) clientCuts() map[string][]away {
	nodes := rc.info.NodesIn(rc.h)
	clients := rc.info.ClientsIn(rc.h)
	sign := map[history.EventKind]int{history.Degraded: 1, history.Restored: -1}
	cuts := map[[2]string]int{}
	reachesNode := func(client string) bool {
		return slices.ContainsFunc(nodes, func(node string) bool {
			return cuts[[2]string{client, node}]+cuts[[2]string{node, client}] == 0
		})
	}
	all := map[string][]away{}
	for _, e := range rc.h.Events {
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
func (rc *recount) metClientCut(o *history.Op) bool {
	return slices.ContainsFunc(rc.cutClients[o.Client], func(cut away) bool {
		overdue := o.Due + max(500*time.Millisecond, 5*rc.roundTripAt(-1))
		return o.Due < cut.to && cut.from < min(o.Return, overdue)
	})
}

// missesNode reports whether the operation says nothing about the service of its node.
func (rc *recount) missesNode(o *history.Op) bool {
	return rc.judgesNodes && (rc.passedOn[o] || rc.metClientCut(o))
}

// findPassedOn returns the keep-alives that a node answered while it failed other requests. For each, it looks at the
// requests that became due between the node's answers before and after it.
func (rc *recount) findPassedOn() map[*history.Op]bool {
	others := map[string][]*history.Op{}
	found := map[*history.Op]bool{}
	for i := range rc.h.Ops {
		if o := &rc.h.Ops[i]; o.Verb != history.KeepAlive && o.Lock == "" && counts(o) && !rc.metClientCut(o) {
			others[o.Via] = append(others[o.Via], o)
		}
	}
	for i := range rc.h.Ops {
		k := &rc.h.Ops[i]
		if k.Verb != history.KeepAlive || !wasAnswered(k) {
			continue
		}
		before := time.Duration(-1)
		after := never
		for _, o := range others[k.Via] {
			if wasAnswered(o) && o.Return <= k.Return {
				before = max(before, o.Return)
			} else if wasAnswered(o) {
				after = min(after, o.Return)
			}
		}
		failed := 0
		lost := false
		hadBegun := false
		goesOn := false
		for _, o := range others[k.Via] {
			if before <= o.Due && o.Due < after && (!wasAnswered(o) || o.Return-o.Due >= time.Second/2) {
				failed++
				lost = lost || !wasAnswered(o)
				hadBegun = hadBegun || o.Due < k.Return
				goesOn = goesOn || o.Return > k.Return
			}
		}
		found[k] = (lost || failed >= 3) && hadBegun && goesOn
	}
	return found
}

// asClientsSaw returns a recount in which all requests count for their nodes. The outages of clients are derived from
// that.
func (rc *recount) asClientsSaw() *recount {
	all := *rc
	all.judgesNodes = false
	return &all
}
