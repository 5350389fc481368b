package kube

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/seed"
)

// The Deployments: one whose pods are there all the time, and one that is changed again and again.
const (
	web     = "web"
	rolling = "rolling"
	// changed is the annotation of pods that says which change they are of.
	changed = "reckon/change"

	deployments = "/apis/apps/v1/namespaces/default/deployments"
)

func deployment(name string, pods int) object {
	labels := object{"app": name}
	return object{
		"apiVersion": "apps/v1", "kind": "Deployment", "metadata": object{"name": name},
		"spec": object{
			"replicas": pods, "selector": object{"matchLabels": labels},
			"template": object{
				"metadata": object{"labels": labels, "annotations": object{changed: "0"}},
				"spec":     object{"containers": []object{{"name": "main", "image": "none"}}},
			},
		},
	}
}

// node is one of the member's share.
func node(name string, m reckon.Member) object {
	room := object{"cpu": "32", "memory": "256Gi", "pods": "110"}
	return object{
		"apiVersion": "v1", "kind": "Node",
		"metadata": object{"name": name, "labels": object{share: m.Name, "kubernetes.io/hostname": name}},
		"status":   object{"allocatable": room, "capacity": room},
	}
}

// populate creates nodes and pods, and waits until the nodes are ready and the pods run.
func (p *Plane) populate(ctx context.Context) error {
	s := p.servers[0]
	for i := range p.Nodes {
		m := p.env.Members[i%len(p.env.Members)]
		if err := s.ask(ctx, http.MethodPost, nodesPath, node(nodeName(i), m), nil); err != nil {
			return fmt.Errorf("create a node: %w", err)
		}
	}
	p.startHeartbeats()
	for name, pods := range map[string]int{web: p.Pods, rolling: 1} {
		if err := s.ask(ctx, http.MethodPost, deployments, deployment(name, pods), nil); err != nil {
			return fmt.Errorf("create a Deployment: %w", err)
		}
	}
	if missing := p.well(ctx); missing != "" {
		return fmt.Errorf("the control plane is not ready: %s; the logs of its components may say why", missing)
	}
	return nil
}

// startHeartbeats renews the nodes' leases until stopHeartbeats, unless the user has asked kwok to renew them.
func (p *Plane) startHeartbeats() {
	if p.Flags.value(Kwok, kwokLeaseFlag, "0") != "0" {
		return
	}
	ctx, cancel := context.WithCancel(context.Background())
	p.cancelHeartbeats = cancel
	for i := range p.Nodes {
		name, member := nodeName(i), i%len(p.env.Members)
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

// well waits until all nodes are ready and all pods run, and returns what is missing when ctx ends.
func (p *Plane) well(ctx context.Context) (missing string) {
	err := p.felt.until(ctx, func() bool {
		ready := 0
		for _, ok := range p.felt.nodes {
			if ok {
				ready++
			}
		}
		running := p.felt.running(web, 0) + p.felt.running(rolling, 0)
		missing = fmt.Sprintf("%d of %d nodes are ready, and %d of %d pods run", ready, p.Nodes, running, p.Pods+1)
		return ready == p.Nodes && running >= p.Pods+1 && len(p.felt.leases) == 2
	})
	if err == nil {
		missing = ""
	}
	return missing
}

// Run changes a Deployment again and again, and records how long it took until a pod of the change ran.
func (p *Plane) Run(ctx context.Context) error {
	for n := 1; ctx.Err() == nil; n++ {
		begun := time.Now()
		due := p.env.Clock.Now()
		if p.change(ctx, n); p.felt.until(ctx, func() bool { return p.felt.running(rolling, n) > 0 }) == nil {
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

// changePatience bounds one attempt to change the Deployment.
const changePatience = 5 * time.Second

// change asks one server after the other until one accepts the change.
func (p *Plane) change(ctx context.Context, n int) {
	patch := object{"spec": object{"template": object{"metadata": object{"annotations": object{changed: fmt.Sprint(n)}}}}}
	for i := n; ctx.Err() == nil; i++ {
		asked, cancel := context.WithTimeout(ctx, changePatience)
		err := p.servers[i%len(p.servers)].as(deployUser).ask(asked, http.MethodPatch, deployments+"/"+rolling, patch, nil)
		cancel()
		if err == nil {
			return
		}
		select {
		case <-time.After(reopenAfter):
		case <-ctx.Done():
		}
	}
}

// recovery bounds how long the control plane may take, once the store has settled, until it is as before the load.
const recovery = time.Minute

// Finish waits until the API servers are ready, which are asked for every object next, and until nodes and pods are
// as before the load; that they are not in time is recorded, and no error. Then nobody else changes the store.
// Components that wait to be started again, which may take minutes, are started at once.
func (p *Plane) Finish(ctx context.Context) error {
	bounded, cancel := context.WithTimeout(ctx, recovery)
	defer cancel()
	for _, c := range slices.Concat(p.apis, p.others) {
		c.Hurry()
	}
	if err := p.serving(bounded); err != nil {
		return err
	}
	if missing := p.well(bounded); missing != "" {
		p.env.Event(history.NewFelt(history.GaveUp, "control plane", missing))
	}
	p.felt.stop()
	p.stopHeartbeats()
	for _, c := range p.others {
		c.Stop()
	}
	return nil
}
