package testbed

import (
	"fmt"
	"net/netip"
	"time"

	"golang.org/x/sys/unix"

	"github.com/reckon-bench/reckon/reckon/admin"
	"github.com/reckon-bench/reckon/reckon/lib/certificate"
)

// Certify creates certificates for all hosts and the observer, in a tmpfs mounted on dir. Only the run's own processes
// see the mount, and it ends with them, so no private key reaches a disk.
func (t *Testbed) Certify(dir string) (certificate.Store, error) {
	const flags = unix.MS_NOSUID | unix.MS_NODEV | unix.MS_NOEXEC
	if err := unix.Mount("reckon-certificates", dir, "tmpfs", flags, "mode=0700,size=16m"); err != nil {
		return "", fmt.Errorf("make a place for certificates: %w", err)
	}
	hosts := map[string]netip.Addr{admin.Observer: netip.AddrFrom4([4]byte{127, 0, 0, 1})}
	for _, h := range t.Plan.Hosts {
		hosts[h.Name] = h.Addr
	}
	if t.Plan.Setting.Certified.RSA {
		return certificate.MakeRSA(dir, hosts, time.Now())
	}
	return certificate.Make(dir, hosts, time.Now())
}
