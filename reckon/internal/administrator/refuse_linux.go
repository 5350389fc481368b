package administrator

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"syscall"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/firewall"
)

// refuse has new connections from other hosts refused. That they are, and later that they are not, is
// tried from another member's host.
func (t task) refuse(ctx context.Context) (string, func(context.Context) error, error) {
	system := t.Can.Endpointer
	if system == nil {
		return "", nil, errors.New("it is not known where this store's members listen")
	}
	u, err := url.Parse(system.Endpoints([]reckon.Member{t.m})[0])
	if err != nil {
		return "", nil, err
	}
	from := t.Hosts[t.other()]
	try := func(ctx context.Context) error {
		ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
		defer cancel()
		c, err := from.Dial(ctx, "tcp", u.Host)
		if err == nil {
			err = c.Close()
		}
		return err
	}
	accept, err := firewall.Refuse(t.Hosts[t.m.Name])
	if err != nil {
		return "", nil, err
	}
	if err := try(ctx); !errors.Is(err, syscall.ECONNREFUSED) {
		return "", nil, errors.Join(fmt.Errorf("refuse new connections to %s: one from %s was not refused (%v)", t.m.Name, from.Name(), err), accept())
	}
	return "a new connection from " + from.Name() + " is refused", func(ctx context.Context) error {
		if err := accept(); err != nil {
			return err
		}
		if err := try(ctx); err != nil {
			return fmt.Errorf("accept connections to %s again: %w", t.m.Name, err)
		}
		t.healed("a new connection from " + from.Name() + " is accepted")
		return nil
	}, nil
}

// other returns another member than the task's.
func (t task) other() string {
	for _, m := range t.Members {
		if m.Name != t.m.Name {
			return m.Name
		}
	}
	return t.m.Name
}
