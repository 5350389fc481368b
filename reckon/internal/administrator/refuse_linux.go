package administrator

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"syscall"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/firewall"
)

// refuseConnections makes the member's host refuse new connections from other hosts. Both the fault and the heal are
// verified by dialing from the other members' hosts.
func (t task) refuseConnections(ctx context.Context) (string, undoFunc, error) {
	system := t.Can.Endpointer
	if system == nil {
		return "", nil, errors.New("it is not known where this store's members listen")
	}
	u, err := url.Parse(system.Endpoints([]reckon.Member{t.m})[0])
	if err != nil {
		return "", nil, err
	}
	accept, err := firewall.Refuse(t.Hosts[t.m.Name])
	if err != nil {
		return "", nil, err
	}
	from, err := t.dialFromPeers(ctx, u.Host, syscall.ECONNREFUSED)
	if err != nil {
		return "", nil, errors.Join(fmt.Errorf("refuse new connections to %s: none was refused (%v)", t.m.Name, err),
			accept())
	}
	return "a new connection from " + from + " is refused", func(ctx context.Context) error {
		if err := accept(); err != nil {
			return err
		}
		from, err := t.dialFromPeers(ctx, u.Host, nil)
		if err != nil {
			return fmt.Errorf("accept connections to %s again: %w", t.m.Name, err)
		}
		t.recordHeal("a new connection from " + from + " is accepted")
		return nil
	}, nil
}

// dialFromPeers dials the address from all other members at once, as a partition may cut some of them off. It returns
// the first member whose attempt ends with want, which is nil for success.
func (t task) dialFromPeers(ctx context.Context, address string, want error) (from string, err error) {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	type attempt struct {
		from string
		err  error
	}
	others := slices.DeleteFunc(slices.Clone(t.Members), func(m reckon.Member) bool { return m.Name == t.m.Name })
	ended := make(chan attempt, len(others))
	for _, m := range others {
		go func() {
			c, err := t.Hosts[m.Name].Dial(ctx, "tcp", address)
			if err == nil {
				err = c.Close()
			}
			ended <- attempt{m.Name, err}
		}()
	}
	err = errors.New("there is no other member")
	for range others {
		a := <-ended
		if errors.Is(a.err, want) {
			return a.from, nil
		}
		err = cmp.Or(a.err, fmt.Errorf("%s could connect", a.from))
	}
	return "", err
}

// otherMember returns the name of another member, or that of the task's member if there is no other.
func (t task) otherMember() string {
	for _, m := range t.Members {
		if m.Name != t.m.Name {
			return m.Name
		}
	}
	return t.m.Name
}
