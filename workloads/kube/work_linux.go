package kube

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/seed"
)

// There are two Deployments. One never changes, and the other is rolled out repeatedly.
const (
	steadyDeployment  = "web"
	rollingDeployment = "rolling"
	// rolloutAnnotation holds the number of the rollout that created a pod.
	rolloutAnnotation = "reckon/change"

	deploymentsPath = "/apis/apps/v1/namespaces/default/deployments"
)

func newDeployment(name string, pods int) object {
	labels := object{"app": name}
	return object{
		"apiVersion": "apps/v1", "kind": "Deployment", "metadata": object{"name": name},
		"spec": object{
			"replicas": pods, "selector": object{"matchLabels": labels},
			"template": object{
				"metadata": object{"labels": labels, "annotations": object{rolloutAnnotation: "0"}},
				"spec":     object{"containers": []object{{"name": "main", "image": "none"}}},
			},
		},
	}
}

// newNode returns a Node that the member's kwok process manages.
func newNode(name string, m reckon.Member) object {
	resources := object{"cpu": "32", "memory": "256Gi", "pods": "110"}
	return object{
		"apiVersion": "v1", "kind": "Node",
		"metadata": object{"name": name, "labels": object{shareLabel: m.Name, "kubernetes.io/hostname": name}},
		"status":   object{"allocatable": resources, "capacity": resources},
	}
}

// populate creates nodes and pods, and waits until the nodes are ready and the pods run.
func (p *Plane) populate(ctx context.Context) error {
	s := p.servers[0]
	for i := range p.Nodes {
		m := p.env.Members[i%len(p.env.Members)]
		if err := s.call(ctx, http.MethodPost, nodesPath, newNode(nodeName(i), m), nil); err != nil {
			return fmt.Errorf("create a node: %w", err)
		}
	}
	p.startHeartbeats()
	for name, pods := range map[string]int{steadyDeployment: p.Pods, rollingDeployment: 1} {
		if err := s.call(ctx, http.MethodPost, deploymentsPath, newDeployment(name, pods), nil); err != nil {
			return fmt.Errorf("create a Deployment: %w", err)
		}
	}
	if missing := p.awaitHealthy(ctx); missing != "" {
		return fmt.Errorf("the control plane is not ready: %s; the logs of its components may say why", missing)
	}
	return nil
}

// startHeartbeats renews the nodes' leases until stopHeartbeats, unless the user has asked kwok to renew them.
func (p *Plane) startHeartbeats() {
	if p.Flags.value(kwok, kwokLeaseFlag, "0") != "0" {
		return
	}
	ctx, cancel := context.WithCancel(context.Background())
	p.cancelHeartbeats = cancel
	for i := range p.Nodes {
		name := nodeName(i)
		member := i % len(p.env.Members)
		rng := seed.Stream(p.env.Setting.Seed, "heartbeat of "+name)
		h := newHeartbeat(name, p.env.Members[member], p.env.Dial(p.kubeletHost(member)), rng)
		p.heartbeats.Go(func() { h.run(ctx) })
	}
}

func (p *Plane) stopHeartbeats() {
	if p.cancelHeartbeats != nil {
		p.cancelHeartbeats()
		p.heartbeats.Wait()
	}
}

// awaitHealthy waits until all nodes are ready, all pods run and both leaders are elected. It returns "" then, or the
// current state if ctx ends first.
func (p *Plane) awaitHealthy(ctx context.Context) (missing string) {
	err := p.observer.waitUntil(ctx, func() bool {
		ready := 0
		for _, ok := range p.observer.nodes {
			if ok {
				ready++
			}
		}
		running := p.observer.runningPods(steadyDeployment, 0) + p.observer.runningPods(rollingDeployment, 0)
		const leaders = 2 // the scheduler and the controller manager
		elected := len(p.observer.leases)
		missing = fmt.Sprintf("%d of %d nodes are ready, %d of %d pods run, and %d of %d leaders are elected",
			ready, p.Nodes, running, p.Pods+1, elected, leaders)
		return ready == p.Nodes && running >= p.Pods+1 && elected == leaders
	})
	if err == nil {
		missing = ""
	}
	return missing
}

// Run rolls out a Deployment repeatedly, and records how long each rollout takes until a new pod runs.
func (p *Plane) Run(ctx context.Context) error {
	for n := 1; ctx.Err() == nil; n++ {
		begun := time.Now()
		due := p.env.Clock.Now()
		p.startRollout(ctx, n)
		rolledOut := func() bool { return p.observer.runningPods(rollingDeployment, n) > 0 }
		if p.observer.waitUntil(ctx, rolledOut) == nil {
			p.env.Event(history.NewRolled(n, p.env.Clock.Now()-due))
		} else {
			p.env.Event(history.NewUnrolled(n, p.env.Clock.Now()-due))
		}
		select {
		case <-time.After(p.Change - time.Since(begun)):
		case <-ctx.Done():
		}
	}
	return nil
}

// patchTimeout bounds one attempt to change the Deployment.
const patchTimeout = 5 * time.Second

// startRollout patches the Deployment for rollout n. It tries the servers in turn until one accepts.
func (p *Plane) startRollout(ctx context.Context, n int) {
	metadata := object{"annotations": object{rolloutAnnotation: fmt.Sprint(n)}}
	patch := object{"spec": object{"template": object{"metadata": metadata}}}
	for i := n; ctx.Err() == nil; i++ {
		attemptCtx, cancel := context.WithTimeout(ctx, patchTimeout)
		s := p.servers[i%len(p.servers)].withUser(deployUser)
		err := s.call(attemptCtx, http.MethodPatch, deploymentsPath+"/"+rollingDeployment, patch, nil)
		cancel()
		if err == nil {
			return
		}
		select {
		case <-time.After(retryDelay):
		case <-ctx.Done():
		}
	}
}

// recoveryTimeout limits how long the control plane may take to recover after the store has settled.
const recoveryTimeout = time.Minute

// Finish waits until the API servers are ready for the final reads, and until nodes and pods have recovered. If nodes
// or pods do not recover in time, it records that and returns no error. Components in a restart backoff, which may last
// minutes, are started at once. At the end it stops all but the API servers, so that they no longer change the store.
func (p *Plane) Finish(ctx context.Context) error {
	bounded, cancel := context.WithTimeout(ctx, recoveryTimeout)
	defer cancel()
	for _, c := range slices.Concat(p.apis, p.others) {
		c.SkipBackoff()
	}
	if err := p.awaitServers(bounded); err != nil {
		return err
	}
	if missing := p.awaitHealthy(bounded); missing != "" {
		p.env.Event(history.NewFelt(history.GaveUp, "control plane", missing))
	}
	p.observer.stop()
	p.stopHeartbeats()
	for _, c := range p.others {
		c.Stop()
	}
	return nil
}
