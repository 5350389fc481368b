package compose

import (
	"fmt"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"github.com/compose-spec/compose-go/v2/types"

	"github.com/reckon-bench/reckon/reckon/worker"
)

// A Port is a published port of a service.
type Port struct {
	Published, Target uint16
	UDP               bool
}

// publishedPorts returns the ports whose number on the machine the file gives. Of a range, that is the first.
func publishedPorts(s types.ServiceConfig) (ports []Port) {
	for _, port := range s.Ports {
		first, _, _ := strings.Cut(port.Published, "-")
		if n, err := strconv.ParseUint(first, 10, 16); err == nil && n > 0 {
			ports = append(ports, Port{Published: uint16(n), Target: uint16(port.Target), UDP: port.Protocol == "udp"})
		}
	}
	return ports
}

func (e Etcd) serves(port Port) bool { return slices.Contains(e.ClientPorts, port.Target) }

// noteUnservedPorts names the published ports of etcd that do not lead to the cluster.
func (p *Project) noteUnservedPorts(in *interpolations) {
	for _, etcd := range p.Etcd {
		var unserved []string
		for _, port := range etcd.Ports {
			if !etcd.serves(port) {
				unserved = append(unserved, in.hide(fmt.Sprint(port.Published)))
			}
		}
		if len(unserved) > 0 {
			p.note(etcd.Name, "these published ports are not served, because they lead to no known client port: "+
				strings.Join(unserved, ", "))
		}
	}
}

// portConflicts returns a refusal for each served port that another service has published already.
func (p *Project) portConflicts(in *interpolations) (refusals []string) {
	owners := map[Port]string{}
	claim := func(service string, port Port) {
		port.Target = 0
		if owner, taken := owners[port]; taken && owner != service {
			refusals = append(refusals, fmt.Sprintf("%s: port %s (%s publishes it too; give each its own)",
				service, in.hide(fmt.Sprint(port.Published)), owner))
		}
		owners[port] = service
	}
	for _, etcd := range p.Etcd {
		for _, port := range etcd.Ports {
			if etcd.serves(port) {
				claim(etcd.Name, port)
			}
		}
	}
	for _, s := range p.Services {
		for _, port := range s.Ports {
			claim(s.Name, port)
		}
	}
	return refusals
}

// Redirects returns the redirects of a client host. All hosts reach the nodes on the client ports of the file's etcd.
// The Local hosts also have the published ports on their localhost. addrs has the address of every host.
func (p *Placement) Redirects(host string, addrs map[string]netip.Addr) (all []worker.Redirect) {
	at := func(host string, port uint16) netip.AddrPort { return netip.AddrPortFrom(addrs[host], port) }
	publish := func(port Port, to netip.AddrPort) {
		if slices.Contains(p.Local, host) {
			from := netip.AddrPortFrom(netip.AddrFrom4([4]byte{127, 0, 0, 1}), port.Published)
			all = append(all, worker.Redirect{From: from, To: to, UDP: port.UDP})
		}
	}
	for i, etcd := range p.project.Etcd {
		members := p.Members(i)
		for _, port := range etcd.ClientPorts {
			for _, member := range members {
				if port != memberPort {
					all = append(all, worker.Redirect{From: at(member, port), To: at(member, memberPort)})
				}
			}
		}
		for _, port := range etcd.Ports {
			if etcd.serves(port) {
				publish(port, at(members[0], memberPort))
			}
		}
	}
	for _, s := range p.project.Services {
		for _, port := range s.Ports {
			publish(port, at(p.Hosts[s.Name][0], port.Target))
		}
	}
	return all
}
