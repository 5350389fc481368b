// Package systems holds the stores that reckon can measure. Each has one file or family of files, and registers itself
// in an init function:
//
//	etcd, etcd-no-pre-vote   etcd.go (what to run), etcd_edition.go and etcd_build.go (another version or binary),
//	                         etcd_client.go (operations), etcd_member.go (questions to one member)
//	memory, memory-liar      memory.go (system and client), memory_server.go (the server)
//	program                  program.go; its file, builds, clients and questions to members are in program_*.go
//
// The processes of a built-in system are reckon's own binary under another name ([EtcdRole], [MemoryRole]). A program
// or test that runs them must therefore call reexec.Init first in main, and return if that reports true. To run the
// built-in etcd, it must also import systems/etcdserver.
//
// The package owns no processes: it says what to run, and queries members and sends them operations
// once they run. It checks nothing, but it alone decides which error of a store means that an
// operation definitely had no effect.
package systems

import (
	"net"
	"net/netip"
	"strconv"

	"github.com/reckon-bench/reckon/reckon"
)

// Every system listens where etcd does, on its host's address.
const (
	clientPort = 2379
	peerPort   = 2380
)

func hostPort(a netip.Addr, port uint16) string {
	return net.JoinHostPort(a.String(), strconv.Itoa(int(port)))
}

// clientAddress returns the address at which the member serves clients.
func clientAddress(m reckon.Member) string { return hostPort(m.Addr, clientPort) }

// clientURL returns the member's client URL without TLS.
func clientURL(m reckon.Member) string { return scheme(false) + clientAddress(m) }
