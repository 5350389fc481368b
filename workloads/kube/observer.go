package kube

import (
	"context"
	"encoding/json"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/worker"
)

// An observer records changes of leases, nodes and pods. It watches them through every API server and uses the first
// report of each change, so a stalled server hides nothing.
type observer struct {
	env     worker.Env
	cancel  context.CancelFunc
	streams sync.WaitGroup

	mu      sync.Mutex
	changed chan struct{}              // closed and replaced whenever any of this changes
	seen    map[string]int64           // the last revision, by path
	leases  map[string]leaseSpec       // by name
	nodes   map[string]bool            // by name: whether it is ready
	pods    map[string]*observedObject // by name
	evicted map[string]bool            // by pod
}

// An observedObject holds the fields that an observer reads from a lease, a node or a pod.
type observedObject struct {
	Meta struct {
		objectMeta
		Deletion string `json:"deletionTimestamp"`
	} `json:"metadata"`
	Spec   leaseSpec `json:"spec"`
	Status struct {
		Phase      string      `json:"phase"`
		Conditions []condition `json:"conditions"`
	} `json:"status"`
}

// leaseSpec is the spec of a lease.
type leaseSpec struct {
	Holder   string    `json:"holderIdentity"`
	Acquired time.Time `json:"acquireTime"`
	Renewed  time.Time `json:"renewTime"`
}

type condition struct {
	Type, Status, Reason string
}

// hasCondition reports whether the object has the condition. An empty reason matches any.
func (o *observedObject) hasCondition(kind, status, reason string) bool {
	for _, c := range o.Status.Conditions {
		if c.Type == kind {
			return c.Status == status && (reason == "" || c.Reason == reason)
		}
	}
	return false
}

// The paths that an observer watches.
const (
	leasesPath = "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases"
	nodesPath  = "/api/v1/nodes"
	podsPath   = "/api/v1/namespaces/default/pods"
)

// A changeHandler applies the change of one object. The caller holds the observer's lock.
type changeHandler func(t *observedObject, removed bool)

// observe watches through the servers until it is stopped.
func observe(all []*server, env worker.Env) *observer {
	ctx, cancel := context.WithCancel(context.Background())
	o := &observer{
		env: env, cancel: cancel, changed: make(chan struct{}), seen: map[string]int64{},
		leases: map[string]leaseSpec{}, nodes: map[string]bool{}, pods: map[string]*observedObject{},
		evicted: map[string]bool{},
	}
	handlers := map[string]changeHandler{leasesPath: o.handleLease, nodesPath: o.handleNode, podsPath: o.handlePod}
	for _, s := range all {
		for path, handle := range handlers {
			o.streams.Go(func() { o.follow(ctx, s, path, handle) })
		}
	}
	return o
}

func (o *observer) stop() {
	o.cancel()
	o.streams.Wait()
}

// follow lists and watches the path through one server until ctx ends. It reconnects after errors.
func (o *observer) follow(ctx context.Context, s *server, path string, handle changeHandler) {
	after := int64(0) // the last revision seen; 0 means that a list is needed
	for ctx.Err() == nil {
		after, _ = o.listAndWatch(ctx, s, path, after, handle) // any error leads to another attempt
		select {
		case <-ctx.Done():
		case <-time.After(retryDelay):
		}
	}
}

// listTimeout bounds how long a list may take.
const listTimeout = 10 * time.Second

// listAndWatch watches from the revision after until the stream is lost. If after is 0, it lists first. It returns the
// revision from which to continue.
func (o *observer) listAndWatch(
	ctx context.Context, s *server, path string, after int64, handle changeHandler,
) (int64, error) {
	if after == 0 {
		var list struct {
			Meta  objectMeta       `json:"metadata"`
			Items []observedObject `json:"items"`
		}
		listCtx, cancel := context.WithTimeout(ctx, listTimeout)
		defer cancel()
		if err := s.call(listCtx, http.MethodGet, path, nil, &list); err != nil {
			return 0, err
		}
		for i := range list.Items {
			o.dispatch(path, &list.Items[i], false, handle)
		}
		after = list.Meta.revision()
	}
	body, err := s.watch(ctx, path, after)
	if hasReason(err, reasonExpired, reasonGone) {
		return 0, err
	}
	if err != nil {
		return after, err
	}
	defer body.Close()
	for decoder := json.NewDecoder(body); ; {
		var e event
		if err := decoder.Decode(&e); err != nil {
			return after, err
		}
		var t observedObject
		if err := json.Unmarshal(e.Object, &t); err != nil || e.Type == eventError {
			return 0, err
		}
		after = max(after, t.Meta.revision())
		if e.Type != eventBookmark {
			o.dispatch(path, &t, e.Type == eventDeleted, handle)
		}
	}
}

// dispatch passes a change to its handler, unless another server has already reported it.
func (o *observer) dispatch(path string, t *observedObject, removed bool, handle changeHandler) {
	o.mu.Lock()
	defer o.mu.Unlock()
	key := path + "/" + t.Meta.Name
	if o.seen[key] >= t.Meta.revision() {
		return
	}
	o.seen[key] = t.Meta.revision()
	handle(t, removed)
	close(o.changed)
	o.changed = make(chan struct{})
}

// handleLease records who took the lease of the scheduler or of the controllers, and for how long nobody had renewed
// it.
func (o *observer) handleLease(t *observedObject, removed bool) {
	if removed || (t.Meta.Name != scheduler && t.Meta.Name != controller) {
		return
	}
	if t.Spec.Holder == "" { // released: this sets the renewal time, but is not a renewal
		return
	}
	previous := o.leases[t.Meta.Name]
	o.leases[t.Meta.Name] = t.Spec
	if t.Spec.Holder == previous.Holder {
		return
	}
	node, _, _ := strings.Cut(t.Spec.Holder, "_") // the holder is HOSTNAME_ID
	// The acquire time is when the request was made, and the request may have waited for etcd.
	acquired := t.Spec.Acquired.Add(min(time.Since(t.Spec.Acquired), leaseRequestTimeout))
	vacant := time.Duration(0)
	if !previous.Renewed.IsZero() {
		vacant = max(0, acquired.Sub(previous.Renewed))
	}
	o.env.Event(history.NewTaken(t.Meta.Name, node, vacant).When(o.runTime(acquired)))
}

// leaseRequestTimeout is a candidate's timeout for a lease request: half of its renew deadline.
const leaseRequestTimeout = 5 * time.Second

// runTime converts a time of the wall clock to the run's clock.
func (o *observer) runTime(t time.Time) time.Duration { return o.env.Clock.Now() - time.Since(t) }

// handleNode records when a node becomes not ready, and when it becomes ready again.
func (o *observer) handleNode(t *observedObject, removed bool) {
	ready := !removed && t.hasCondition("Ready", "True", "")
	wasReady, known := o.nodes[t.Meta.Name]
	o.nodes[t.Meta.Name] = ready
	switch {
	case known && wasReady && !ready:
		o.env.Event(history.NewFelt(history.NotReady, t.Meta.Name, ""))
	case known && !wasReady && ready:
		o.env.Event(history.NewFelt(history.Ready, t.Meta.Name, ""))
	}
}

// handlePod records pods that are evicted because their node cannot be reached.
func (o *observer) handlePod(t *observedObject, removed bool) {
	if t.hasCondition("DisruptionTarget", "True", "DeletionByTaintManager") && !o.evicted[t.Meta.Name] {
		o.evicted[t.Meta.Name] = true
		o.env.Event(history.NewFelt(history.Evicted, t.Meta.Name, ""))
	}
	if o.pods[t.Meta.Name] = t; removed {
		delete(o.pods, t.Meta.Name)
	}
}

// runningPods counts the Deployment's running pods that are not being deleted, from that rollout or a later one.
func (o *observer) runningPods(app string, minRollout int) (n int) {
	for _, t := range o.pods {
		rollout, _ := strconv.Atoi(t.Meta.Annotations[rolloutAnnotation])
		live := t.Status.Phase == "Running" && t.Meta.Deletion == ""
		if live && t.Meta.Labels["app"] == app && rollout >= minRollout {
			n++
		}
	}
	return n
}

// waitUntil waits until the condition holds. It evaluates the condition under the lock, after each change.
func (o *observer) waitUntil(ctx context.Context, holds func() bool) error {
	for {
		o.mu.Lock()
		ok := holds()
		next := o.changed
		o.mu.Unlock()
		if ok {
			return nil
		}
		select {
		case <-next:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}
