package kube

import (
	"context"
	"fmt"
	"net/http"
	"net/netip"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/worker"
)

// A kubelet probes the components, and kills one that fails too often in a row. These are the settings of startupProbe
// and livenessProbe in kubeadm's manifests.
const (
	probeInterval   = 10 * time.Second
	probeTimeout    = 15 * time.Second
	probeFailures   = 8
	startupFailures = 24               // until it has answered once
	probeGrace      = 30 * time.Second // from SIGTERM to SIGKILL
)

// The ports on which the controller manager and the scheduler serve their health checks.
const controllerPort, schedulerPort = 10257, 10259

// healthURL returns the URL by which the component beside the member is probed; "" for kwok.
func (c Config) healthURL(component string, m reckon.Member) string {
	at := func(port uint16) string { return "https://" + netip.AddrPortFrom(m.Addr, port).String() }
	return map[string]string{
		APIServer:  at(apiServerPort) + c.Liveness,
		controller: at(controllerPort) + "/healthz",
		scheduler:  at(schedulerPort) + "/livez",
	}[component]
}

// probe probes the process until it exits, and terminates it after too many failures in a row.
func (c *component) probe(p worker.Process) {
	if c.healthURL == "" {
		return
	}
	ctx, cancel := context.WithCancel(context.Background())
	go func() { <-p.Done(); cancel() }()
	// It sends no token, like a kubelet: the controller manager would have to ask an API server about it.
	s := &server{url: c.healthURL, http: httpClient(c.env.Dial(c.host))}
	defer s.close()
	tick := time.NewTicker(probeInterval)
	defer tick.Stop()
	for failed, threshold := 0, startupFailures; ; {
		select {
		case <-tick.C:
		case <-ctx.Done():
			return
		}
		probeCtx, cancel := context.WithTimeout(ctx, probeTimeout)
		err := s.call(probeCtx, http.MethodGet, "", nil, nil)
		cancel()
		if failed++; err == nil {
			failed = 0
			threshold = probeFailures
		}
		if failed < threshold {
			continue
		}
		if c.TerminateFor(p, fmt.Sprintf("by its kubelet, after %d probes failed", failed), probeGrace) {
			return
		}
	}
}
