package observe

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"net/url"
	"slices"
	"strings"
	"sync"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/external"
)

// queryMembers asks every member how it is. Members may be down, as long as others serve: people want to see them come back.
func (s *Session) queryMembers(ctx context.Context) error {
	if err := s.knock(ctx); err != nil {
		return err
	}
	first := slices.IndexFunc(s.members, func(m Member) bool { return m.Down == nil })
	if first < 0 {
		return fmt.Errorf("%s: %w", s.members[0].Endpoint, s.members[0].Down)
	}
	s.names = map[uint64]string{}
	list, err := s.roster(ctx, s.Plan.Members[first]) // some users may not ask, and only people need it
	for _, l := range list {
		s.names[l.id] = l.name
	}
	for i := range s.members {
		if s.members[i].Down == nil {
			s.members[i].Front = errors.Is(err, external.ErrProxy) || s.front(ctx, i, list)
		}
	}
	if err := s.welcome(); err != nil {
		return err
	}
	if err := s.identify(list); err != nil {
		return err
	}
	others := maps.Clone(s.names)
	for _, m := range s.members {
		if !m.Front {
			delete(others, m.ID)
		}
	}
	s.others = slices.Sorted(maps.Values(others))
	s.lookBehind(ctx, list)
	s.monitor = s.newMonitor()
	return nil
}

// knock asks all members at once, so that several that are down take no longer than one.
func (s *Session) knock(ctx context.Context) error {
	s.members = make([]Member, len(s.Plan.Members))
	errs := make([]error, len(s.members))
	var all sync.WaitGroup
	for i, m := range s.Plan.Members {
		all.Go(func() {
			v, err := s.vitals(ctx, m)
			s.members[i] = Member{Name: m.Name, Endpoint: s.Endpoints[i].URL, Vitals: v}
			if isUnreachable(err) {
				s.members[i].Down = err
			} else if err != nil {
				errs[i] = fmt.Errorf("%s: %w", s.Endpoints[i].URL, err)
			}
		})
	}
	all.Wait()
	for _, err := range errs {
		if err != nil {
			return err
		}
	}
	return ctx.Err()
}

// listed is a member as its cluster lists it.
type listed struct {
	id   uint64
	name string
	urls []string // where clients reach it, according to itself
}

// at reports whether the member says that clients reach it there.
func (l listed) at(address string) bool {
	return slices.ContainsFunc(l.urls, func(text string) bool {
		u, err := url.Parse(text)
		return err == nil && same(u.Host, address)
	})
}

// same reports whether both are the same place: by name, or by the addresses of the names.
func same(a, b string) bool {
	hostA, portA, errA := net.SplitHostPort(a)
	hostB, portB, errB := net.SplitHostPort(b)
	if errA != nil || errB != nil || portA != portB {
		return false
	}
	if strings.EqualFold(hostA, hostB) {
		return true
	}
	addressesA, errA := net.LookupHost(hostA)
	addressesB, errB := net.LookupHost(hostB)
	return errA == nil && errB == nil && slices.ContainsFunc(addressesA, func(x string) bool { return slices.Contains(addressesB, x) })
}

// roster returns the members that the cluster has, none where it does not say.
func (s *Session) roster(ctx context.Context, through reckon.Member) (list []listed, err error) {
	ctx, cancel := context.WithTimeout(ctx, s.Patience)
	defer cancel()
	urls, err := s.guest.Addresses(ctx, through, s.dial(http2))
	if err != nil {
		return nil, err
	}
	names, err := s.guest.Names(ctx, through, s.dial(http2))
	for _, id := range slices.Sorted(maps.Keys(names)) {
		list = append(list, listed{id, names[id], urls[id]})
	}
	return list, err
}

// front reports whether not one member but several answer at the endpoint. One that the list gives to a single
// member is that member's own.
func (s *Session) front(ctx context.Context, i int, list []listed) bool {
	own := 0
	for _, l := range list {
		if l.at(s.Endpoints[i].Address) {
			own++
		}
	}
	if own == 1 || len(list) == 1 {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, s.Patience)
	defer cancel()
	// After an error, what answered until then counts.
	ids, _ := s.guest.Answering(ctx, s.Plan.Members[i], s.dial(http2), 2*max(len(list), 2))
	return len(ids) > 1
}

// welcome refuses members that are no place for a guest.
func (s *Session) welcome() error {
	for i, m := range s.members {
		if m.Down != nil {
			continue
		}
		for _, other := range s.members[:i] {
			if other.Down == nil && !other.Front && !m.Front && other.ID == m.ID {
				return fmt.Errorf("--endpoints: %s and %s are the same member: name each once", other.Endpoint, m.Endpoint)
			}
		}
		if m.Learner && !m.Front {
			return fmt.Errorf("--endpoints: %s is a learner, which serves no clients yet: leave it out", m.Endpoint)
		}
		if why := s.reasonNotToWrite(m.Vitals); why != "" {
			return fmt.Errorf("%s: %s; reckon sends no load to a cluster in this state", m.Endpoint, why)
		}
	}
	return nil
}

// identify finds out which members those are that do not answer. An endpoint that none of the cluster's members has
// is a mistake, and no member that is down, unless members are reached by other addresses than their own anyway.
func (s *Session) identify(list []listed) error {
	unheard := slices.DeleteFunc(slices.Clone(list), func(l listed) bool {
		return slices.ContainsFunc(s.members, func(m Member) bool { return m.Down == nil && m.ID == l.id })
	})
	elsewhere := false // members that answer do so at other addresses than the cluster lists
	for i, m := range s.members {
		here := func(l listed) bool { return l.at(s.Endpoints[i].Address) }
		elsewhere = elsewhere || m.Down == nil && !slices.ContainsFunc(list, here)
	}
	for i := range s.members {
		m := &s.members[i]
		if m.Down == nil {
			m.Called = s.names[m.ID]
			continue
		}
		at := slices.IndexFunc(unheard, func(l listed) bool { return l.at(s.Endpoints[i].Address) })
		if at < 0 && elsewhere && len(unheard) == 1 {
			at = 0
		}
		switch {
		case at >= 0:
			m.ID = unheard[at].id
			m.Called = unheard[at].name
			unheard = slices.Delete(unheard, at, at+1)
		case len(list) > 0 && (!elsewhere || len(unheard) == 0):
			return fmt.Errorf("%s: %w, and no member has that address; the cluster has %s",
				m.Endpoint, m.Down, places(list))
		}
	}
	return nil
}

func places(list []listed) string {
	var all []string
	for _, l := range list {
		all = append(all, l.urls...)
	}
	return strings.Join(all, ", ")
}
