package kube

import (
	"context"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/clock"
	"github.com/reckon-bench/reckon/reckon/worker"
)

// What becomes of leases, nodes and pods is recorded once, though two servers tell of it.
func TestObserverRecordsChangesOnce(t *testing.T) {
	t.Parallel()
	f, m, dial := newFake(t)
	var mu sync.Mutex
	var got []string
	env := worker.Env{Clock: clock.NewMonotonic(clock.Epoch()), Event: func(e history.Event) {
		mu.Lock()
		defer mu.Unlock()
		got = append(got, e.Subject+" "+string(e.Step)+" "+e.Detail)
		if e.Detail == "n2" {
			assert.GreaterOrEqual(t, e.Vacant(), time.Minute)
			assert.LessOrEqual(t, e.Vacant(), time.Minute+leaseRequestTimeout)
		}
	}}
	o := observe(newServers([]reckon.Member{m, m}, adminUser, dial), env)
	defer o.stop()

	now := time.Now()
	lease := func(holder string, renewed time.Time) object {
		return object{"metadata": object{"name": scheduler}, "spec": object{"holderIdentity": holder, "acquireTime": renewed, "renewTime": renewed}}
	}
	node := func(ready string) object {
		return object{"metadata": object{"name": "node-1"}, "status": object{"conditions": []object{{"type": "Ready", "status": ready}}}}
	}
	f.set(leasesPath+"/"+scheduler, lease("n1_abc", now.Add(-time.Minute)))
	f.set(nodesPath+"/node-1", node("True"))
	seen := func(what string, holds func() bool) {
		t.Helper()
		ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
		defer cancel()
		err := o.waitUntil(ctx, holds)
		require.NoError(t, err, "%s was never seen", what)
	}
	seen("the node and the lease", func() bool { return o.nodes["node-1"] && o.leases[scheduler].Holder == "n1_abc" })
	f.set(nodesPath+"/node-1", node("Unknown"))
	seen("that the node is not ready", func() bool { return !o.nodes["node-1"] })
	f.set(nodesPath+"/node-1", node("True"))
	f.set(leasesPath+"/"+scheduler, lease("", now))
	f.set(leasesPath+"/"+scheduler, lease("n2_def", now.Add(-3*time.Second))) // the request waited
	f.set(podsPath+"/web-1", object{"metadata": object{"name": "web-1"}, "status": object{"conditions": []object{
		{"type": "DisruptionTarget", "status": "True", "reason": "DeletionByTaintManager"},
	}}})
	seen("the end", func() bool { return o.nodes["node-1"] && o.leases[scheduler].Holder == "n2_def" && o.evicted["web-1"] })

	mu.Lock()
	defer mu.Unlock()
	slices.Sort(got)
	want := []string{"kube-scheduler taken n1", "kube-scheduler taken n2", "node-1 not ready ", "node-1 ready ", "web-1 evicted "}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
