package host

import (
	"errors"
	"fmt"
	"io/fs"
	"os"

	"github.com/reckon-bench/reckon/reckon/machine/resources"
)

// A setting is a sysctl of a network namespace. Settings that the kernel does not have are skipped.
type setting struct{ path, value string }

const pingGroups = "ipv4/ping_group_range"

// allowPingForAllGroups lets every group open ICMP sockets, as Docker does, and reports whether that worked. The kernel
// silently allows no group if the bounds are in the reverse order outside the user namespace.
func allowPingForAllGroups() bool {
	path := "/proc/sys/net/" + pingGroups
	all := fmt.Sprintf("0\t%d\n", highestGID())
	if os.WriteFile(path, []byte(all), 0) != nil {
		return false
	}
	got, err := os.ReadFile(path)
	return err == nil && string(got) == all
}

// applySysctls configures the calling thread's network namespace, which must be new and used by
// nobody else.
func applySysctls() error {
	if err := resources.SetTCPBuffers(resources.TCPBuffers()); err != nil {
		return err
	}
	settings := []setting{
		// IPv6 sends packets of its own accord, which would draw from the links' random streams.
		{"ipv6/conf/all/disable_ipv6", "1"},
		// A connection must not inherit what an earlier one learned under another fault.
		{"ipv4/tcp_no_metrics_save", "1"},
		// Probes listen on a well-known port; this lets them do so without a capability.
		{"ipv4/ip_unprivileged_port_start", "0"},
	}
	if !allowPingForAllGroups() {
		settings = append(settings, setting{pingGroups, "0 0"})
	}
	for _, s := range settings {
		err := os.WriteFile("/proc/sys/net/"+s.path, []byte(s.value), 0)
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return fmt.Errorf("set sysctl net/%s: %w", s.path, err)
		}
	}
	return nil
}
