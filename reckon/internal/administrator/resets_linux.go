package administrator

import (
	"bufio"
	"fmt"
	"net/netip"
	"os"
	"strconv"
	"strings"

	"github.com/reckon-bench/reckon/reckon/host"
)

// disconnect resets the member's connections with all other hosts.
func (t task) disconnect() (string, undoFunc, error) {
	h := t.Hosts[t.m.Name]
	var peers []netip.Addr
	for name, other := range t.Hosts {
		if name != t.m.Name {
			peers = append(peers, other.Port().Addr)
		}
	}
	before, err := countResets(h)
	if err != nil {
		return "", nil, err
	}
	n, err := h.Reset(peers...)
	if err != nil {
		return "", nil, err
	}
	after, err := countResets(h)
	// The kernel sends no reset for a connection that is still being opened, or nearly closed.
	if err != nil || n == 0 || after <= before {
		return "", nil, fmt.Errorf("reset the connections of %s: "+
			"%d were closed, and the kernel counts %d more resets (%v)", t.m.Name, n, after-before, err)
	}
	return fmt.Sprintf("%d connections were reset, by the kernel's count", min(n, after-before)), t.noUndo, nil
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
