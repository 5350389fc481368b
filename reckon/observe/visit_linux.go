package observe

import (
	"context"
	"fmt"
	"time"

	"github.com/reckon-bench/reckon/reckon/external"
)

// Visit makes sure that every member answers, that nothing is wrong with the cluster, and that the run's
// keys may be written. Its error is one line for whoever gave the endpoints; nothing is left behind.
func Visit(ctx context.Context, c Config) (*Session, error) {
	g, ok := c.Plan.System.(external.System)
	if !ok {
		return nil, fmt.Errorf("reckon observe does not support system %s", c.Plan.Args.System)
	}
	s := &Session{Config: c, guest: g}
	s.marks.begun = make(chan struct{})
	s.lost = make(chan error, 1)
	if err := g.Enter(c.Access, s.gone); err != nil {
		return nil, err
	}
	if err := s.valid(); err != nil {
		return nil, err
	}
	if err := s.queryMembers(ctx); err != nil {
		return nil, err
	}
	if err := s.checkPreloadFits(); err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, 2*s.Patience)
	defer cancel()
	usual, err := g.Visit(ctx, c.Plan.Members, s.dial(http2))
	if err != nil {
		return nil, err
	}
	s.usual = usual
	return s, nil
}

// Members returns what the cluster said of its members.
func (s *Session) Members() []Member { return s.members }

// Leave removes the run's keys. An error means that they are still there, and end by themselves.
func (s *Session) Leave() error {
	ctx, cancel := context.WithTimeout(context.Background(), leaveWithin)
	defer cancel()
	return s.guest.Leave(ctx)
}

// Swept returns what Leave removed of runs that were killed, for people.
func (s *Session) Swept() []string { return s.guest.Swept() }

const leaveWithin = 30 * time.Second

// gone takes in that keys ended although the run goes on.
func (s *Session) gone(why error) {
	select {
	case s.lost <- why:
	default: // one reason is enough
	}
}
