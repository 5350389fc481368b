package cluster

import (
	"bufio"
	"fmt"
	"net/netip"
	"os"
	"strconv"
	"strings"

	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/machine/host"
)

// Reset closes one end of each of the paths' connections, which sends a RST to the other. That is the end on the target
// host if there is one, and otherwise the end that accepted the connection. It returns what was observed.
func (c *Connections) Reset(paths []link.Path, target string) (seen string, err error) {
	sockets, err := c.socketsOn(paths)
	if err != nil {
		return "", err
	}
	ends := map[host.FilteredConnection]bool{}
	hosts := map[string]bool{}
	for _, preferred := range []func(socket) bool{
		func(s socket) bool { return s.host == target },
		func(s socket) bool { return s.accepted },
	} {
		for _, s := range sockets {
			if preferred(s) && !ends[s.otherEnd()] {
				ends[s.FilteredConnection] = true
				hosts[s.host] = true
			}
		}
	}
	total := 0
	for name := range hosts {
		count, err := resetEnds(c.hosts[name], ends)
		if err != nil {
			return "", err
		}
		total += count
	}
	if total == 0 {
		return "", errNoConnection
	}
	return fmt.Sprintf("%d connections were reset, by the kernel's count", total), nil
}

// resetEnds closes those of the ends that the host has, and returns how many resets the kernel confirms. It counts none
// for a connection that is still being opened, or nearly closed.
func resetEnds(h *host.Host, ends map[host.FilteredConnection]bool) (int, error) {
	before, err := countResets(h)
	if err != nil {
		return 0, err
	}
	closed, err := h.ResetFunc(func(local, remote netip.AddrPort) bool {
		return ends[host.FilteredConnection{Local: local, Remote: remote}]
	})
	if err != nil {
		return 0, err
	}
	after, err := countResets(h)
	return min(closed, after-before), err
}

// countResets returns how many connections of the host have been reset since it was made (EstabResets of
// RFC 4022).
func countResets(h *host.Host) (n int, err error) {
	err = h.Do(func() error {
		f, err := os.Open("/proc/thread-self/net/snmp")
		if err != nil {
			return err
		}
		defer f.Close()
		var names []string
		lines := bufio.NewScanner(f)
		for lines.Scan() {
			fields := strings.Fields(lines.Text())
			if len(fields) == 0 || fields[0] != "Tcp:" {
				continue
			}
			if names == nil { // the first line has the names, the second the numbers
				names = fields
				continue
			}
			for i, name := range names {
				if name == "EstabResets" && i < len(fields) {
					n, err = strconv.Atoi(fields[i])
					return err
				}
			}
		}
		return fmt.Errorf("/proc/net/snmp has no EstabResets (%v)", lines.Err())
	})
	if err != nil {
		return 0, fmt.Errorf("count the resets of %s: %w", h.Name(), err)
	}
	return n, nil
}
