package kube

import (
	"context"
	"encoding/json"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
)

// An observer records what becomes of leases, nodes and pods. It watches them through every API server, and goes by
// whichever tells of a change first: one that stands still hides nothing that another shows.
type observer struct {
	env     reckon.Env
	cancel  context.CancelFunc
	streams sync.WaitGroup

	mu      sync.Mutex
	changed chan struct{} // closed and replaced whenever any of this changes
	seen    map[string]int64
	leases  map[string]spec   // by name
	nodes   map[string]bool   // by name: whether it is ready
	pods    map[string]*thing // by name
	evicted map[string]bool   // by pod
}

// A thing is what an observer reads of an object.
type thing struct {
	Meta struct {
		meta
		Deletion string `json:"deletionTimestamp"`
	} `json:"metadata"`
	Spec   spec `json:"spec"`
	Status struct {
		Phase      string      `json:"phase"`
		Conditions []condition `json:"conditions"`
	} `json:"status"`
}

// spec is that of a lease.
type spec struct {
	Holder   string    `json:"holderIdentity"`
	Acquired time.Time `json:"acquireTime"`
	Renewed  time.Time `json:"renewTime"`
}

type condition struct {
	Type, Status, Reason string
}

// has reports whether the thing has the condition.
func (t *thing) has(kind, status, reason string) bool {
	for _, c := range t.Status.Conditions {
		if c.Type == kind {
			return c.Status == status && (reason == "" || c.Reason == reason)
		}
	}
	return false
}

// What is watched.
const (
	leasesPath = "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases"
	nodesPath  = "/api/v1/nodes"
	podsPath   = "/api/v1/namespaces/default/pods"
)

// observe watches through the servers until it is stopped.
func observe(all []*server, env reckon.Env) *observer {
	ctx, cancel := context.WithCancel(context.Background())
	o := &observer{
		env: env, cancel: cancel, changed: make(chan struct{}), seen: map[string]int64{},
		leases: map[string]spec{}, nodes: map[string]bool{}, pods: map[string]*thing{}, evicted: map[string]bool{},
	}
	for _, s := range all {
		for path, take := range map[string]func(*thing, bool){leasesPath: o.lease, nodesPath: o.node, podsPath: o.pod} {
			o.streams.Go(func() { o.follow(ctx, s, path, take) })
		}
	}
	return o
}

func (o *observer) stop() {
	o.cancel()
	o.streams.Wait()
}

// follow lists, and watches from there on, again and again.
func (o *observer) follow(ctx context.Context, s *server, path string, take func(*thing, bool)) {
	after := int64(0) // what has been seen; 0: it must list
	for ctx.Err() == nil {
		after, _ = o.once(ctx, s, path, after, take) // the next attempt sees what is wrong
		select {
		case <-ctx.Done():
		case <-time.After(reopenAfter):
		}
	}
}

// listPatience bounds how long a list may take.
const listPatience = 10 * time.Second

// once watches until the stream is lost, and returns how far it got.
func (o *observer) once(ctx context.Context, s *server, path string, after int64, take func(*thing, bool)) (int64, error) {
	if after == 0 {
		var l struct {
			Meta  meta    `json:"metadata"`
			Items []thing `json:"items"`
		}
		asked, cancel := context.WithTimeout(ctx, listPatience)
		defer cancel()
		if err := s.ask(asked, http.MethodGet, path, nil, &l); err != nil {
			return 0, err
		}
		for i := range l.Items {
			o.take(path, &l.Items[i], false, take)
		}
		after = l.Meta.revision()
	}
	got, err := s.watch(ctx, path, after)
	if is(err, expired, gone) {
		return 0, err
	}
	if err != nil {
		return after, err
	}
	defer got.Close()
	for in := json.NewDecoder(got); ; {
		var e event
		if err := in.Decode(&e); err != nil {
			return after, err
		}
		var t thing
		if err := json.Unmarshal(e.Object, &t); err != nil || e.Type == failure {
			return 0, err
		}
		after = max(after, t.Meta.revision())
		if e.Type != bookmark {
			o.take(path, &t, e.Type == deleted, take)
		}
	}
}

// take passes on a change, unless another server told of it.
func (o *observer) take(path string, t *thing, gone bool, take func(*thing, bool)) {
	o.mu.Lock()
	defer o.mu.Unlock()
	key := path + "/" + t.Meta.Name
	if o.seen[key] >= t.Meta.revision() {
		return
	}
	o.seen[key] = t.Meta.revision()
	take(t, gone)
	close(o.changed)
	o.changed = make(chan struct{})
}

// lease records who took the lease of the scheduler or of the controllers, and for how long nobody had renewed it.
func (o *observer) lease(t *thing, gone bool) {
	if t.Meta.Name != Scheduler && t.Meta.Name != Controller || gone {
		return
	}
	if t.Spec.Holder == "" { // given back, which is no renewal though it has the time of one
		return
	}
	was := o.leases[t.Meta.Name]
	o.leases[t.Meta.Name] = t.Spec
	if t.Spec.Holder == was.Holder {
		return
	}
	node, _, _ := strings.Cut(t.Spec.Holder, "_") // the host's name, and a number
	// The lease has the time at which it was asked for, and the request may have waited for etcd.
	taken, vacant := t.Spec.Acquired.Add(min(time.Since(t.Spec.Acquired), longestRequest)), time.Duration(0)
	if !was.Renewed.IsZero() {
		vacant = max(0, taken.Sub(was.Renewed))
	}
	o.env.Event(history.NewTaken(t.Meta.Name, node, vacant).When(o.at(taken)))
}

// longestRequest is after how long a candidate gives up its request for a lease: half of the deadline for renewing it.
const longestRequest = 5 * time.Second

// at converts a time of the wall clock to the run's clock.
func (o *observer) at(t time.Time) time.Duration { return o.env.Clock.Now() - time.Since(t) }

// node records when a node ceases to be ready, and when it is again.
func (o *observer) node(t *thing, gone bool) {
	ready := !gone && t.has("Ready", "True", "")
	was, known := o.nodes[t.Meta.Name]
	o.nodes[t.Meta.Name] = ready
	switch {
	case known && was && !ready:
		o.env.Event(history.NewFelt(history.NotReady, t.Meta.Name, ""))
	case known && !was && ready:
		o.env.Event(history.NewFelt(history.Ready, t.Meta.Name, ""))
	}
}

// pod records pods that are evicted because their node cannot be reached.
func (o *observer) pod(t *thing, gone bool) {
	if t.has("DisruptionTarget", "True", "DeletionByTaintManager") && !o.evicted[t.Meta.Name] {
		o.evicted[t.Meta.Name] = true
		o.env.Event(history.NewFelt(history.Evicted, t.Meta.Name, ""))
	}
	if o.pods[t.Meta.Name] = t; gone {
		delete(o.pods, t.Meta.Name)
	}
}

// running counts the pods of the Deployment that run and are to stay, with that change or a later one.
func (o *observer) running(app string, change int) (n int) {
	for _, t := range o.pods {
		of, _ := strconv.Atoi(t.Meta.Annotations[changed])
		if t.Meta.Labels["app"] == app && t.Status.Phase == "Running" && t.Meta.Deletion == "" && of >= change {
			n++
		}
	}
	return n
}

// until waits until the condition holds, which is asked after each change.
func (o *observer) until(ctx context.Context, holds func() bool) error {
	for {
		o.mu.Lock()
		ok, next := holds(), o.changed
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
