package observe

import (
	"context"
	"crypto/tls"
	"net/netip"
	"net/url"
	"slices"
	"sync"

	"github.com/reckon-bench/reckon/reckon"
)

// A direct member is one behind a proxy or a load balancer that answers at its own address too. The load goes where
// people sent it; who leads is asked there.
type direct struct {
	member   reckon.Member
	endpoint Endpoint
	id       uint64
}

// lookBehind finds the members behind endpoints at which several answer, or may: a load balancer that keeps to one
// member looks like that member until it fails.
func (s *Session) lookBehind(ctx context.Context, list []listed) {
	for i, m := range s.members {
		own := slices.ContainsFunc(list, func(l listed) bool { return l.at(s.Endpoints[i].Address) })
		s.members[i].Indirect = m.Down == nil && !own && len(s.others) > 0
	}
	if !slices.ContainsFunc(s.members, func(m Member) bool { return m.Front || m.Indirect }) {
		return
	}
	for _, l := range list {
		if slices.ContainsFunc(s.members, func(m Member) bool { return !m.Front && !m.Indirect && m.ID == l.id }) {
			continue // it is asked already
		}
		for _, text := range l.urls {
			u, err := url.Parse(text)
			if err != nil || isSharedAddress(list, u.Host) || (u.Scheme == "https") != (s.encryption() != nil) {
				continue // a password that people send with TLS goes nowhere without
			}
			n := len(s.behind)
			d := direct{
				member:   reckon.Member{Name: l.name, Addr: netip.AddrFrom4([4]byte{10, behindNet, byte(n >> 8), byte(n)})},
				endpoint: Endpoint{URL: text, Address: u.Host, TLS: s.encryption()}, id: l.id,
			}
			s.behind = append(s.behind, d)
		}
	}
	answers := make([]bool, len(s.behind))
	var all sync.WaitGroup // at once: a firewall may drop what is sent to each
	for i, d := range s.behind {
		all.Go(func() {
			v, err := s.vitals(ctx, d.member)
			answers[i] = err == nil && v.ID == d.id
		})
	}
	all.Wait()
	var found []direct
	for i, d := range s.behind {
		if answers[i] && !slices.ContainsFunc(found, func(f direct) bool { return f.id == d.id }) {
			found = append(found, d)
		}
	}
	s.behind = found
}

// isFront reports whether several members have answered at the endpoint with that name, or a proxy in their place.
func (s *Session) isFront(name string) bool {
	_, turned := s.fronts.Load(name)
	return turned || slices.ContainsFunc(s.members, func(m Member) bool { return m.Front && m.Name == name })
}

// turnsFront takes in which member answered at the endpoint, and reports whether that shows it to be a load balancer.
func (s *Session) turnsFront(name string, id uint64) bool {
	turns := slices.ContainsFunc(s.members, func(m Member) bool { return m.Name == name && m.Indirect && m.ID != id })
	if turns {
		s.fronts.Store(name, true)
	}
	return turns
}

// behindNet is the second byte of the addresses by which members behind others are known in this process. The plan
// uses 1 and 2.
const behindNet = 3

// isSharedAddress reports whether several members name the address, as where a service of Kubernetes is in front of them.
func isSharedAddress(list []listed, address string) bool {
	n := 0
	for _, l := range list {
		if l.at(address) {
			n++
		}
	}
	return n > 1
}

// encryption returns how people want TLS; nil where they named none.
func (s *Session) encryption() *tls.Config {
	for _, e := range s.Endpoints {
		if e.TLS != nil {
			return e.TLS
		}
	}
	return nil
}

// lead asks a member behind others who leads.
func (s *Session) lead(ctx context.Context, d direct) {
	ctx, cancel := context.WithTimeout(ctx, s.statusPatience())
	defer cancel()
	if v, err := s.guest.Vitals(ctx, d.member, s.dial(http2)); err == nil && v.ID == d.id {
		s.told(v)
	}
}

// leaderless drops what an endpoint says of its own leading: each answer may be another member's.
func leaderless(st reckon.Status) reckon.Status {
	st.Leader = false
	st.Term = 0
	return st
}
