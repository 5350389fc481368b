package cluster

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"sync"
	"syscall"
	"time"

	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/machine/host"
)

const (
	dialedPaths = 8 // at most, to verify one fault
	dialTimeout = 2 * time.Second
	// redialEvery is the time between two attempts on a path. TCP repeats a lost SYN only after a second.
	redialEvery = 50 * time.Millisecond
)

// A refusal is a set of paths on which new connections are refused.
type refusal struct {
	Seen string // how it was verified

	network *Connections
	paths   []link.Path
	blocked blocked
	accepts []func() error
	removed sync.Once
}

// blocked returns those of the paths on which another fault may keep a connection from being answered.
type blocked func([]link.Path) map[link.Path]bool

// Refuse answers new connections on the paths with a RST. Open ones continue.
func (c *Connections) Refuse(ctx context.Context, paths []link.Path, blocked blocked) (*refusal, error) {
	r := &refusal{network: c, paths: paths, blocked: blocked}
	c.countRefused(paths, 1)
	sources := map[string][]netip.Addr{}
	for _, p := range paths {
		sources[p.To] = append(sources[p.To], c.hosts[p.From].Port().Addr)
	}
	for name, from := range sources {
		accept, err := host.RefuseFrom(c.hosts[name], from)
		if err != nil {
			return nil, errors.Join(err, r.removeRules())
		}
		r.accepts = append(r.accepts, accept)
	}
	candidates := r.reachablePaths()
	if len(candidates) == 0 { // the host of a killed node still answers
		candidates = paths
	}
	p, err := c.dialAny(ctx, candidates, syscall.ECONNREFUSED)
	if err != nil {
		return nil, errors.Join(fmt.Errorf("no new connection was refused: %w", err), r.removeRules())
	}
	r.Seen = fmt.Sprintf("a new connection from %s to %s is refused", p.From, p.To)
	return r, nil
}

// End accepts connections again, and returns how that was verified.
func (r *refusal) End(ctx context.Context) (seen string, err error) {
	if err := r.removeRules(); err != nil {
		return "", err
	}
	p, err := r.network.dialAny(ctx, r.openPaths(), nil)
	switch {
	case err == nil:
		return fmt.Sprintf("a new connection from %s to %s is accepted", p.From, p.To), nil
	case errors.Is(err, errNoPath), len(r.openPaths()) == 0: // another fault may have begun during the dial
		return "other faults still prevent these connections", nil
	}
	return "", fmt.Errorf("accept connections again: %w", err)
}

// removeRules removes the refusal from the firewalls. Calling it again does nothing.
func (r *refusal) removeRules() (err error) {
	r.removed.Do(func() {
		for _, accept := range r.accepts {
			err = errors.Join(err, accept())
		}
		r.network.countRefused(r.paths, -1)
	})
	return err
}

func (c *Connections) countRefused(paths []link.Path, change int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, p := range paths {
		c.refused[p] += change
	}
}

func (r *refusal) reachablePaths() []link.Path {
	blocked := r.blocked(r.paths)
	return slices.DeleteFunc(slices.Clone(r.paths), func(p link.Path) bool { return blocked[p] })
}

// openPaths returns the reachable paths that no fault refuses.
func (r *refusal) openPaths() []link.Path {
	paths := r.reachablePaths()
	r.network.mu.Lock()
	defer r.network.mu.Unlock()
	return slices.DeleteFunc(paths, func(p link.Path) bool { return r.network.refused[p] > 0 })
}

var errNoPath = errors.New("there is no path to try")

// dialAny dials on several of the paths at once, and again until they answer, since they may lose packets. It returns
// the first path whose attempt ends with want, which is nil for success.
func (c *Connections) dialAny(ctx context.Context, paths []link.Path, want error) (link.Path, error) {
	ctx, cancel := context.WithTimeout(ctx, dialTimeout)
	defer cancel()
	type attempt struct {
		path link.Path
		err  error
	}
	unanswered := slices.Clone(link.ProbeSpread(paths, dialedPaths))
	ended := make(chan attempt)
	dialAll := func() {
		for _, p := range unanswered {
			go func() {
				select {
				case ended <- attempt{p, c.dial(ctx, p)}:
				case <-ctx.Done():
				}
			}()
		}
	}
	redial := time.NewTicker(redialEvery)
	defer redial.Stop()
	err := errNoPath
	for dialAll(); len(unanswered) > 0; {
		select {
		case <-redial.C:
			dialAll()
		case <-ctx.Done():
			return link.Path{}, fmt.Errorf("dial on %s: %w", unanswered[0], ctx.Err())
		case a := <-ended:
			if errors.Is(a.err, want) {
				return a.path, nil
			}
			unanswered = slices.DeleteFunc(unanswered, func(p link.Path) bool { return p == a.path })
			err = a.err
			if err == nil {
				err = fmt.Errorf("%s could connect to %s", a.path.From, a.path.To)
			}
		}
	}
	return link.Path{}, err
}

// dial connects to a listener of its own, so the result does not depend on what runs on the host.
func (c *Connections) dial(ctx context.Context, p link.Path) error {
	var listener net.Listener
	to := c.hosts[p.To]
	err := to.Do(func() (err error) {
		listener, err = net.Listen("tcp4", netip.AddrPortFrom(to.Port().Addr, 0).String())
		return err
	})
	if err != nil {
		return err
	}
	defer listener.Close()
	conn, err := c.hosts[p.From].Dial(ctx, "tcp4", listener.Addr().String())
	if err != nil {
		return err
	}
	return conn.Close()
}
