package kube

import (
	"context"
	"crypto/tls"
	"errors"
	"math/rand/v2"
	"net/http"
	"time"

	"github.com/reckon-bench/reckon/reckon"
)

// A kubelet's defaults for its node's lease. See apimachinery/lease in k8s.io/component-helpers.
const (
	leaseDuration = 40 * time.Second
	renewInterval = 10 * time.Second
	renewJitter   = renewInterval / 25
	renewTimeout  = 10 * time.Second // of one request, with its retries
	renewAttempts = 5
	minBackoff    = 200 * time.Millisecond
	maxBackoff    = 7 * time.Second
)

const nodeLeasesPath = "/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases"

// A heartbeat renews one node's lease as a kubelet does. kwok can renew leases too, but it behaves differently while
// the API server fails: its requests have no timeout, and it waits a whole interval after an error.
type heartbeat struct {
	node    string
	server  *server
	rng     *rand.Rand
	version string // of the lease in the last response; "" before the first
}

// newHeartbeat returns the heartbeat of a node that uses the API server beside the member.
func newHeartbeat(node string, m reckon.Member, dial reckon.Dial, rng *rand.Rand) *heartbeat {
	// As with client-go, there is one HTTP/2 connection. It outlives requests that time out, until a ping fails.
	client := &http.Client{Transport: &http.Transport{
		DialContext:       dial,
		TLSClientConfig:   &tls.Config{InsecureSkipVerify: true}, // API servers sign their own certificates
		ForceAttemptHTTP2: true,
		HTTP2:             &http.HTTP2Config{SendPingTimeout: 30 * time.Second, PingTimeout: 15 * time.Second},
	}}
	s := &server{node: m.Name, url: serverURL(m), token: nodeUser(node), http: client}
	return &heartbeat{node: node, server: s, rng: rng}
}

// run renews the lease until ctx ends. It starts at a random phase, because kubelets do not start together.
func (h *heartbeat) run(ctx context.Context) {
	defer h.server.close()
	for delay := h.randomDuration(renewInterval); sleep(ctx, delay); delay = renewInterval + h.randomDuration(renewJitter) {
		h.renew(ctx)
	}
}

func (h *heartbeat) randomDuration(limit time.Duration) time.Duration {
	return time.Duration(h.rng.Int64N(int64(limit)))
}

// renew updates the lease at its last known resource version. If that fails, it reads the lease and tries again.
func (h *heartbeat) renew(ctx context.Context) {
	if h.version != "" && h.update(ctx) {
		return
	}
	if created := h.refresh(ctx); !created {
		h.update(ctx)
	}
}

// update reports whether one of its attempts renewed the lease. There is no pause between them.
func (h *heartbeat) update(ctx context.Context) bool {
	for attempt := range renewAttempts {
		switch err := h.send(ctx, http.MethodPut, "/"+h.node, h.lease(h.version)); {
		case err == nil:
			return true
		case hasReason(err, reasonConflict):
			h.refresh(ctx)
		case attempt > 0:
			h.server.close() // a kubelet drops its idle connections after repeated failures
		}
	}
	return false
}

// refresh reads the lease, or creates it if there is none. It retries with a back-off until ctx ends.
func (h *heartbeat) refresh(ctx context.Context) (created bool) {
	for backoff := minBackoff; ; backoff = min(2*backoff, maxBackoff) {
		err := h.send(ctx, http.MethodGet, "/"+h.node, nil)
		missing := hasReason(err, reasonNotFound)
		if missing {
			err = h.send(ctx, http.MethodPost, "", h.lease(""))
		}
		if err == nil {
			return missing
		}
		if !sleep(ctx, backoff) {
			return false
		}
	}
}

// send makes a request for the lease, and keeps the version in the response. Like client-go, it tells the server its
// timeout, which limits the time in the server's queue, and it obeys Retry-After.
func (h *heartbeat) send(ctx context.Context, method, path string, body any) error {
	ctx, cancel := context.WithTimeout(ctx, renewTimeout)
	defer cancel()
	for {
		var lease struct{ Metadata objectMeta }
		err := h.server.call(ctx, method, nodeLeasesPath+path+"?timeout="+renewTimeout.String(), body, &lease)
		if err == nil {
			h.version = lease.Metadata.Version
			return nil
		}
		var r *statusError
		if !errors.As(err, &r) || r.retryAfter <= 0 || !sleep(ctx, r.retryAfter) {
			return err
		}
	}
}

// lease returns the node's lease, renewed now.
func (h *heartbeat) lease(version string) object {
	return object{
		"metadata": object{"name": h.node, "resourceVersion": version},
		"spec": object{
			"holderIdentity": h.node, "leaseDurationSeconds": int(leaseDuration.Seconds()),
			"renewTime": time.Now().UTC().Format("2006-01-02T15:04:05.000000Z"),
		},
	}
}

// sleep waits for d. It reports false if ctx ended first.
func sleep(ctx context.Context, d time.Duration) bool {
	select {
	case <-time.After(d):
		return ctx.Err() == nil
	case <-ctx.Done():
		return false
	}
}
