// Package server is a replicated key-value store without a leader, to stand beside etcd: what does
// one gain, and what does one give up, by leaving the leader out?
//
// Every member takes reads and writes by itself. New entries are pushed to random members, and
// every member reconciles with random others several times a second, so members that can reach each
// other, directly or through others, become equal. Of concurrent writes of a key the one with the
// later stamp wins (last writer wins, by hybrid logical clocks); the other is lost, by design. A
// client that stays with one member sees its own writes, in order. One that moves between members
// may not.
//
// The parts, each of which knows only those before it:
//
//	codec      fields in bytes
//	hlc        hybrid logical clocks
//	riblt      rateless invertible Bloom lookup tables
//	member     what members tell each other about a member
//	recon      four ways to find the difference of two sets of ids, behind one interface
//	starts     whether a member's disk is an older copy, or lost something
//	stability  which deletions every member has
//	state      the last-writer-wins map
//	records    what a member writes to its disk
//	core       a member as a pure state machine
//	wal        records on disk
//	peer       messages over TCP
//	api        etcd's v3 API
//
// This package puts them together: a [Server] is a core with a disk, a network and clocks. It
// decides nothing. Package gossip does the same in the simulator.
package server

import (
	"cmp"
	"errors"
	"fmt"
	"net"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/dchest/siphash"

	"github.com/reckon-bench/reckon/systems/gossip/internal/core"
	"github.com/reckon-bench/reckon/systems/gossip/internal/recon"
)

// Options configure a member. Fill completes and checks them.
type Options struct {
	Name    string
	Dir     string // of its data
	Cluster string // a name that all members share
	// ListenPeer and ListenClient are addresses to listen on; the others are those at which peers
	// and clients reach the member, where they differ.
	ListenPeer, ListenClient       string
	AdvertisePeer, AdvertiseClient string
	// Initial lists a new cluster's members as NAME=PEERADDRESS, with this one among them. All
	// members are started with the same.
	Initial []string
	Join    []string // peer addresses of members of a cluster to join

	Ack         string
	Reconcile   string
	Durability  string
	Interval    time.Duration // between rounds of anti-entropy
	Contacts    int           // members a round
	Fanout      int           // members to whom a new entry is pushed
	AckTimeout  time.Duration
	MaxOffset   time.Duration
	MaxBytes    int // of entries in memory; 0: no limit
	MaxPending  int // bytes that wait for the disk
	Defect      string
	Logf        func(format string, args ...any)
	CompactSize int64 // bytes of log after which a snapshot is written
}

// Fill sets defaults, and returns an error if the options are invalid.
func (o *Options) Fill() error {
	o.Cluster = cmp.Or(o.Cluster, "gossip")
	o.Ack = cmp.Or(o.Ack, string(core.AckLocal))
	o.Reconcile = cmp.Or(o.Reconcile, recon.Methods[0])
	o.Durability = cmp.Or(o.Durability, string(WALSync))
	o.AdvertisePeer = cmp.Or(o.AdvertisePeer, o.ListenPeer)
	o.AdvertiseClient = cmp.Or(o.AdvertiseClient, o.ListenClient)
	if o.Logf == nil {
		o.Logf = func(string, ...any) {}
	}
	if o.Name == "" || strings.ContainsAny(o.Name, "=, \t\n") || len(o.Name) > 255 {
		return fmt.Errorf("name %q: want 1 to 255 characters, no '=', ',' or space among them", o.Name)
	}
	if o.Dir == "" {
		return errors.New("data directory: want one")
	}
	for _, a := range []struct{ what, address string }{
		{"peer address", o.ListenPeer}, {"client address", o.ListenClient},
		{"advertised peer address", o.AdvertisePeer}, {"advertised client address", o.AdvertiseClient},
	} {
		if err := checkAddress(a.address); err != nil {
			return fmt.Errorf("%s: %w", a.what, err)
		}
	}
	for _, c := range []struct {
		what, value string
		known       []string
	}{
		{"ack", o.Ack, core.Acks}, {"reconcile", o.Reconcile, recon.Methods},
		{"durability", o.Durability, walDurabilities},
	} {
		if !slices.Contains(c.known, c.value) {
			return fmt.Errorf("%s %q: known are %s", c.what, c.value, strings.Join(c.known, ", "))
		}
	}
	return o.checkJoinAndTuning()
}

// checkJoinAndTuning checks how the member finds its cluster, and the tuning.
func (o *Options) checkJoinAndTuning() (err error) {
	if o.Join, err = peerAddresses(o.Join); err != nil {
		return fmt.Errorf("join: %w", err)
	}
	if len(o.Initial) > 0 && len(o.Join) > 0 {
		return errors.New("initial cluster and join: want one of them")
	}
	if o.Defect != "" && !slices.Contains(core.Defects, core.Defect(o.Defect)) {
		return fmt.Errorf("defect %q: known are %v", o.Defect, core.Defects)
	}
	durations := map[string]time.Duration{
		"interval": o.Interval, "ack timeout": o.AckTimeout, "clock offset": o.MaxOffset,
	}
	for what, v := range durations {
		if v < 0 || v > time.Hour {
			return fmt.Errorf("%s %v: must be from 0 to 1h", what, v)
		}
	}
	for what, v := range map[string]int{"contacts": o.Contacts, "fanout": o.Fanout, "memory": o.MaxBytes} {
		if v < 0 {
			return fmt.Errorf("%s %d: must not be negative", what, v)
		}
	}
	_, err = o.initialMembers()
	return err
}

func checkAddress(address string) error {
	host, port, err := net.SplitHostPort(address)
	if err != nil || port == "" || strings.ContainsAny(host, " /") {
		return fmt.Errorf("%q: want HOST:PORT", address)
	}
	return nil
}

const defaultPeerPort = "2380"

// peerAddresses checks the addresses, and gives the default port to those that are only a host.
func peerAddresses(given []string) (all []string, err error) {
	for _, address := range given {
		host := strings.Trim(address, "[]")
		isName := !strings.ContainsAny(host, ": /") && strings.Trim(host, "0123456789") != "" // a number is a port
		if isName || net.ParseIP(host) != nil {
			address = net.JoinHostPort(host, defaultPeerPort)
		}
		if err := checkAddress(address); err != nil {
			return nil, err
		}
		all = append(all, address)
	}
	return all, nil
}

// isOwnPeerAddress reports whether the member itself serves peers at the address.
func (o *Options) isOwnPeerAddress(address string) bool {
	if address == o.AdvertisePeer {
		return true
	}
	given, givenErr := net.ResolveTCPAddr("tcp", address)
	own, ownErr := net.ResolveTCPAddr("tcp", o.ListenPeer)
	switch {
	case givenErr != nil || ownErr != nil || given.Port != own.Port:
		return false
	case !isWildcard(own.IP):
		return given.IP.Equal(own.IP)
	case isWildcard(given.IP) || given.IP.IsLoopback():
		return true
	}
	local, _ := net.InterfaceAddrs() // without them it is as any other address that nobody answers at
	return slices.ContainsFunc(local, func(l net.Addr) bool {
		n, ok := l.(*net.IPNet)
		return ok && n.IP.Equal(given.IP)
	})
}

// isWildcard reports whether listening on the IP address means listening on all of the machine's.
func isWildcard(ip net.IP) bool { return len(ip) == 0 || ip.IsUnspecified() }

// warnUnreachable logs which advertised addresses are of no use to other machines.
func (o *Options) warnUnreachable() {
	for _, a := range []struct{ flag, address string }{
		{"--advertise-peer", o.AdvertisePeer}, {"--advertise-client", o.AdvertiseClient},
	} {
		host, _, _ := net.SplitHostPort(a.address) // Fill has checked it
		if ip := net.ParseIP(host); host == "" || (ip != nil && ip.IsUnspecified()) {
			o.Logf("other machines cannot reach this member at %s: give %s HOST:PORT", a.address, a.flag)
		}
	}
}

// initialMembers returns the first list of members.
func (o *Options) initialMembers() (list []core.Member, err error) {
	found := len(o.Initial) == 0
	names := map[string]bool{}
	addrs := map[string]bool{}
	for _, s := range o.Initial {
		name, addr, ok := strings.Cut(s, "=")
		if !ok || name == "" || checkAddress(addr) != nil {
			return nil, fmt.Errorf("initial cluster: %q: want NAME=HOST:PORT", s)
		}
		if names[name] || addrs[addr] {
			return nil, fmt.Errorf("initial cluster: %q: name or address is there twice", s)
		}
		names[name] = true
		addrs[addr] = true
		if name == o.Name {
			found = true
			if addr != o.AdvertisePeer {
				return nil, fmt.Errorf("initial cluster: %q: this member is at %s", s, o.AdvertisePeer)
			}
		}
		list = append(list, core.Member{Name: name, Addr: addr})
	}
	if !found {
		return nil, fmt.Errorf("initial cluster: %q is not in it", o.Name)
	}
	if len(list) > core.MaxIndex {
		return nil, fmt.Errorf("initial cluster: %d members: at most %d", len(list), core.MaxIndex)
	}
	return list, nil
}

// config returns the configuration of the core.
func (o *Options) config() (core.Config, error) {
	list, err := o.initialMembers()
	return core.Config{
		Cluster: o.Cluster,
		Self: core.Member{
			Name: o.Name, Addr: o.AdvertisePeer, Client: (&url.URL{Scheme: "http", Host: o.AdvertiseClient}).String(),
		},
		Initial: list, Join: o.Join, Tick: o.Interval, Contacts: o.Contacts, Fanout: o.Fanout,
		Ack: core.Ack(o.Ack), AckTimeout: o.AckTimeout, MaxOffset: o.MaxOffset, Method: o.Reconcile,
		MaxBytes: o.MaxBytes, MaxPending: o.MaxPending, Defect: core.Defect(o.Defect),
	}, err
}

// clusterID marks the data of a cluster on disk.
func clusterID(cluster string) uint64 { return siphash.Hash(0x676f73736970, 3, []byte(cluster)) }
