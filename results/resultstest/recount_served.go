package resultstest

import (
	"cmp"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
)

// A groupClient is one of several clients that are judged together.
type groupClient struct {
	ops     []*history.Op // the wanted ones, as the load counts them and by their turn
	failed  []*history.Op // those of ops that were lost or slow, and not misrouted
	sent    int           // of both kinds, without the misrouted ones
	asked   bool          // some of ops were not misrouted
	outages []away        // its own and those of its region
}

func (g *groupClient) isDown(from, to time.Duration) bool {
	return slices.ContainsFunc(g.outages, func(a away) bool { return a.from < to && from < a.to })
}

// clientsOf returns the clients of the wanted operations, or nil if there is only one.
func (rc *recount) clientsOf(wanted func(*history.Op) bool) (all []*groupClient) {
	byName := map[string]*groupClient{}
	regions := map[string]bool{}
	var kinds []history.Kind
	for _, o := range rc.load {
		own := slices.DeleteFunc([]history.Kind{history.Read, history.Write}, func(k history.Kind) bool {
			return !wanted(&history.Op{Client: o.Client, Kind: k})
		})
		if len(own) == 0 || !counts(o) {
			continue
		}
		kinds = own
		regions[rc.info.Regions[o.Client]] = true
		g := cmp.Or(byName[o.Client], &groupClient{})
		byName[o.Client] = g
		if !rc.misrouted[o] {
			g.sent++
		}
		if felt := asFelt(o); wanted(o) {
			g.ops = append(g.ops, felt)
			g.asked = g.asked || !rc.misrouted[o]
			if !rc.misrouted[o] && (!wasAnswered(o) || felt.Return-turn(felt) >= time.Second/2) {
				g.failed = append(g.failed, felt)
			}
		}
	}
	if len(byName) < 2 {
		return nil
	}
	for name, g := range byName {
		slices.SortStableFunc(g.ops, func(a, b *history.Op) int { return cmp.Compare(turn(a), turn(b)) })
		g.outages = rc.outagesOfKinds(name, kinds)
		if region := rc.info.Regions[name]; region != "" && len(regions) > 1 {
			g.outages = append(g.outages, rc.outagesOfKinds(region, kinds)...)
		}
		all = append(all, g)
	}
	return all
}

// A partOfKind names the reads or the writes of a client or a region, or else the operations that show its service.
type partOfKind struct {
	name   string
	kind   history.Kind
	isKind bool
}

func (rc *recount) outagesOfKinds(part string, kinds []history.Kind) (all []away) {
	if len(kinds) > 1 || !rc.info.LocalReads {
		all = slices.Clone(rc.outagesOf(partOfKind{name: part}))
	}
	if len(kinds) == 1 {
		all = append(all, rc.outagesOf(partOfKind{part, kinds[0], true})...)
	}
	return all
}

func (rc *recount) outagesOf(p partOfKind) []away {
	if _, known := rc.ownOutages[p]; !known {
		wanted := func(o *history.Op) bool { return rc.belongs(o, p.name) && servedAs(o) == p.kind }
		if !p.isKind {
			wanted = rc.servedTo(p.name)
		}
		all, _ := rc.findGaps(wanted)
		rc.ownOutages[p] = slices.DeleteFunc(all, func(a away) bool { return !a.outage })
	}
	return rc.ownOutages[p]
}

// failuresIn counts the client's operations of that time that were lost, or slower than the links explain.
func (rc *recount) failuresIn(g *groupClient, a away) (n int) {
	for _, o := range g.failed {
		if a.from <= turn(o) && turn(o) < a.to &&
			(!wasAnswered(o) || o.Return-turn(o) >= rc.explainedSilence(a, rc.info.NodesIn(rc.h)...)) {
			n++
		}
	}
	return n
}

// servedAnswers returns when served clients got answers while half of the clients, or of their load, were down.
func (rc *recount) servedAnswers(clients []*groupClient) map[time.Duration]bool {
	halfAreDown := func(at time.Duration) bool {
		var balance, load int
		for _, g := range clients {
			side := -1
			if g.isDown(at, at+1) {
				side = 1
			}
			balance = balance + side
			load = load + side*g.sent
		}
		return balance >= 0 || load >= 0
	}
	answers := map[time.Duration]bool{}
	for _, g := range clients {
		for i, o := range g.ops {
			if !wasAnswered(o) || !halfAreDown(turn(o)) || g.isDown(turn(o), o.Return+time.Second/2) {
				continue
			}
			for i > 0 && turn(g.ops[i-1]) == turn(o) {
				i--
			}
			nextTen := away{from: turn(o), to: 1<<63 - 1}
			if i+9 < len(g.ops) {
				nextTen.to = turn(g.ops[i+9]) + 1
			}
			answers[o.Return] = answers[o.Return] || rc.failuresIn(g, nextTen) <= 1
		}
	}
	return answers
}

// sparedSome reports whether some clients had an outage in the gap, and all others missed no answer.
func (rc *recount) sparedSome(a away, clients []*groupClient) bool {
	others := slices.DeleteFunc(slices.Clone(clients), func(g *groupClient) bool { return g.isDown(a.from, a.to) })
	return len(others) < len(clients) && slices.ContainsFunc(others, func(g *groupClient) bool { return g.asked }) &&
		!slices.ContainsFunc(others, func(g *groupClient) bool { return rc.failuresIn(g, a) > 0 })
}
