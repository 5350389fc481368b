package cluster

import (
	"fmt"

	"golang.org/x/sync/errgroup"

	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/machine/host"
)

// Drop makes the paths' established connections lose every further packet. Neither end is told.
//
// verify reads the counters of their sockets. It returns an error if one has received a segment since.
func (c *Connections) Drop(paths []link.Path) (verify func() (seen string, err error), err error) {
	sockets, err := c.socketsOn(paths)
	if err != nil {
		return nil, err
	}
	ends := map[host.FilteredConnection]string{} // with their hosts
	for _, s := range sockets {
		if !s.opening {
			ends[s.FilteredConnection] = s.host
			ends[s.otherEnd()] = s.peer
		}
	}
	if len(ends) == 0 {
		return nil, errNoConnection
	}
	byHost := map[string][]host.FilteredConnection{}
	for connection, name := range ends {
		byHost[name] = append(byHost[name], connection)
	}
	var hosts errgroup.Group // each change of a firewall takes milliseconds
	for name, connections := range byHost {
		hosts.Go(func() error { return host.Drop(c.hosts[name], connections) })
	}
	if err := hosts.Wait(); err != nil {
		return nil, err
	}
	return c.watchSilence(paths, ends)
}

// watchSilence notes the counters of the connections' ends, and returns Drop's verify.
func (c *Connections) watchSilence(paths []link.Path, ends map[host.FilteredConnection]string) (func() (string, error), error) {
	sockets, err := c.socketsOn(paths)
	if err != nil {
		return nil, err
	}
	before := map[host.FilteredConnection]socket{}
	for _, s := range sockets {
		if ends[s.FilteredConnection] != "" {
			before[s.FilteredConnection] = s
		}
	}
	return func() (string, error) {
		now, err := c.socketsOn(paths)
		if err != nil {
			return "", err
		}
		var open, sent uint32
		for _, s := range now {
			old, dropped := before[s.FilteredConnection]
			if !dropped || old.cookie != s.cookie {
				continue
			}
			if s.received != old.received {
				return "", fmt.Errorf("%s received %d segments from %s on a dropped connection",
					s.host, s.received-old.received, s.peer)
			}
			open = open + 1
			sent = sent + s.sent - old.sent
		}
		return fmt.Sprintf("%d connections were dropped; their %d remaining sockets have since sent %d segments and "+
			"received none", len(ends)/2, open, sent), nil
	}, nil
}
