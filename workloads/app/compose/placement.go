package compose

import (
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strings"
)

// A Placement assigns hosts to a project's services.
type Placement struct {
	project *Project
	members []string
	Hosts   map[string][]string // by service, one for each replica
	// Local has the hosts that stand for the machine on which Compose would run.
	Local []string
	// Leader is listed first by a name for all members. Many clients use only the first address, so a fault on the
	// leader would otherwise reach them by chance.
	Leader string
}

// hostGateway is the address of the machine in extra_hosts.
const hostGateway = "host-gateway"

// Place gives each instance a client host of its own, in the order of the services' names. There must be enough.
func (p *Project) Place(members, clients []string) (*Placement, error) {
	if n := len(p.Etcd); n > 1 && n != len(members) {
		return nil, fmt.Errorf("it has %d etcd services, and each stands for one member; want --number-nodes %d", n, n)
	}
	placed := &Placement{project: p, members: members, Hosts: map[string][]string{}}
	for _, s := range p.Services {
		placed.Hosts[s.Name] = clients[:s.Replicas]
		clients = clients[s.Replicas:]
	}
	return placed, nil
}

// Members returns the members that stand in for the i-th etcd service.
func (p *Placement) Members(i int) []string {
	if len(p.project.Etcd) == 1 {
		first := max(0, slices.Index(p.members, p.Leader))
		return slices.Concat(p.members[first:], p.members[:first])
	}
	return p.members[i : i+1]
}

// hostsByName returns the hosts to which each name resolves for all services.
func (p *Placement) hostsByName() map[string][]string {
	byName := map[string][]string{}
	add := func(hosts []string, names ...string) {
		for _, name := range names {
			byName[name] = append(byName[name], hosts...)
		}
	}
	containerName := func(service string, i int) string { return fmt.Sprintf("%s-%s-%d", p.project.Name, service, i+1) }
	for i, etcd := range p.project.Etcd {
		add(p.Members(i), etcd.Name, containerName(etcd.Name, 0))
		add(p.Members(i), etcd.Aliases...)
	}
	for _, s := range p.project.Services {
		add(p.Hosts[s.Name], s.Name)
		add(p.Hosts[s.Name], s.Aliases...)
		for i, host := range p.Hosts[s.Name] {
			add([]string{host}, containerName(s.Name, i))
		}
	}
	return byName
}

// hostsFile returns /etc/hosts for a replica of the service. addrs has the address of every host.
func (p *Placement) hostsFile(s Service, replica int, addrs map[string]netip.Addr) string {
	byName := p.hostsByName()
	for host := range addrs {
		if byName[host] == nil {
			byName[host] = []string{host}
		}
	}
	var file strings.Builder
	file.WriteString("127.0.0.1 localhost\n::1 localhost\n")
	for _, name := range slices.Sorted(maps.Keys(s.ExtraHosts)) {
		var hosts []string
		for _, target := range s.ExtraHosts[name] {
			if addr, err := netip.ParseAddr(target); err == nil {
				fmt.Fprintln(&file, addr, name)
			}
			if target == hostGateway {
				hosts = append(hosts, p.Local...)
			}
			hosts = append(hosts, byName[target]...)
		}
		byName[name] = hosts
	}
	if s.Hostname != "" { // replicas share it, and each resolves it to itself
		byName[s.Hostname] = p.Hosts[s.Name][replica : replica+1]
	}
	for _, name := range slices.Sorted(maps.Keys(byName)) {
		hosts := byName[name]
		for i := range hosts { // replicas begin with different addresses, as Docker's name server shuffles them
			fmt.Fprintln(&file, addrs[hosts[(i+replica)%len(hosts)]], name)
		}
	}
	return file.String()
}
