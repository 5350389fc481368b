package etcd

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/admin"
)

var _ admin.Bootstrapper = (*etcd)(nil)

// peerPollInterval is the pause between attempts to connect to a member that does not listen yet.
const peerPollInterval = 5 * time.Millisecond

// FirstMember returns the member that all others ask first whether they have been bootstrapped.
//
// A new member listens, then asks its peers in the order of their URLs until one answers, and only then serves
// (isMemberBootstrapped in etcdserver/cluster_util.go). Members that start together therefore wait for each other, for
// a second per peer. A member that starts alone is refused at once by every peer, and can then answer all of them.
func (e *etcd) FirstMember(members []reckon.Member) reckon.Member {
	return slices.MinFunc(members, func(a, b reckon.Member) int { return strings.Compare(e.peerURL(a), e.peerURL(b)) })
}

// AwaitPeerServer asks the member's peer port for its version. Once the member listens, the request waits until it
// serves.
func (e *etcd) AwaitPeerServer(ctx context.Context, m reckon.Member, dial reckon.Dial) {
	transport := &http.Transport{DialContext: dial, DisableKeepAlives: true}
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, e.peerURL(m)+"/version", nil)
	if err == nil && e.tls.peers() {
		// Peers must show a certificate for the address that they connect from.
		transport.TLSClientConfig, err = e.tls.store.Config(m.Name)
	}
	if err != nil {
		return
	}
	for {
		resp, err := transport.RoundTrip(req)
		if err == nil {
			resp.Body.Close()
		}
		if !errors.Is(err, syscall.ECONNREFUSED) {
			return
		}
		select {
		case <-ctx.Done():
			return
		case <-time.After(peerPollInterval):
		}
	}
}
