package preview

import (
	"fmt"

	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/plan"
)

// sharedRateNotes returns a note on the shared queue whose rate the load exceeds the most, if there is one.
func sharedRateNotes(p *plan.Plan) (notes []string) {
	queues := p.Links.SharedQueues()
	if len(queues) == 0 {
		return nil
	}
	leaders := p.Setting.Nodes
	switch {
	case p.Setting.Leaderless:
		leaders = []string{""}
	case p.Options.Leader != "" && p.FirstLeader != "":
		leaders = []string{p.FirstLeader}
	}
	worst := 1.0
	for _, leader := range leaders {
		bits := sharedTraffic(p, leader)
		for _, q := range queues {
			if share := bits[q.Name] / float64(q.Rate); share > worst {
				worst = share
				notes = []string{overloadNote(q, bits[q.Name], leader)}
			}
		}
	}
	return notes
}

func overloadNote(q link.Queue, bits float64, leader string) string {
	load := "the load"
	if leader != "" {
		load = "with the leader on " + leader + " the load"
	}
	return fmt.Sprintf("%s carries %.4g Mbit/s, and %s takes %.4g Mbit/s: operations will queue up, and time out",
		q.Name, float64(q.Rate)/1e6, load, bits/1e6)
}

// sharedTraffic estimates the bits a second that pass each shared queue. The leader sends every written value to each
// follower; it is "" for a system that has none.
func sharedTraffic(p *plan.Plan, leader string) map[link.Path]float64 {
	bits := map[link.Path]float64{}
	add := func(from, to string, amount float64) {
		for _, q := range p.Links[link.Path{From: from, To: to}].Shared.Queues() {
			bits[q.Name] += amount
		}
	}
	for i, client := range p.Setting.Clients {
		t := estimateTraffic(p, i)
		used := p.Setting.Used(client)
		for _, node := range used {
			add(client, node, t.written/float64(len(used)))
			add(node, client, t.read/float64(len(used)))
		}
		for _, follower := range p.Setting.Nodes {
			add(leader, follower, t.written)
		}
	}
	return bits
}
