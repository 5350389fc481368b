package kube

import (
	"context"
	"fmt"
	"net/http"
	"net/netip"
	"time"

	"github.com/reckon-bench/reckon/reckon"
)

// A kubelet asks the components that kubeadm sets up whether they are alive, and ends one that fails too often in a row
// (startupProbe and livenessProbe in kubeadm's manifests).
const (
	probeEvery      = 10 * time.Second
	probePatience   = 15 * time.Second
	probeFailures   = 8
	startupFailures = 24               // until it has answered once
	probeGrace      = 30 * time.Second // from SIGTERM to SIGKILL
)

// health returns the URL by which the component beside the member is probed; "" for kwok.
func (c Config) health(component string, m reckon.Member) string {
	at := func(port uint16) string { return "https://" + netip.AddrPortFrom(m.Addr, port).String() }
	return map[string]string{
		APIServer: at(port) + c.Liveness, Controller: at(10257) + "/healthz", Scheduler: at(10259) + "/livez",
	}[component]
}

// probe asks the process until it ends, and ends it when it has failed too often.
func (c *component) probe(p reckon.Process) {
	if c.health == "" {
		return
	}
	ctx, cancel := context.WithCancel(context.Background())
	go func() { <-p.Done(); cancel() }()
	// It shows no token, like a kubelet: the controller manager would have to ask an API server about it.
	s := &server{url: c.health, http: httpClient(c.env.Dial(c.host))}
	defer s.close()
	tick := time.NewTicker(probeEvery)
	defer tick.Stop()
	for failed, most := 0, startupFailures; ; {
		select {
		case <-tick.C:
		case <-ctx.Done():
			return
		}
		asked, cancel := context.WithTimeout(ctx, probePatience)
		err := s.ask(asked, http.MethodGet, "", nil, nil)
		cancel()
		if failed++; err == nil {
			failed, most = 0, probeFailures
		}
		if failed >= most && c.Condemn(p, fmt.Sprintf("by its kubelet, after %d probes failed", failed), probeGrace) {
			return
		}
	}
}
