package kube

import (
	"context"
	"net"
	"net/http"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"google.golang.org/protobuf/encoding/protowire"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
)

func write(name, value string) reckon.Op {
	return reckon.Op{Kind: history.Write, Key: name, Value: value}
}

func TestClientCreatesUpdatesAndReads(t *testing.T) {
	t.Parallel()
	f, m, dial := newFake(t)
	c := Dial([]reckon.Member{m}, dial)
	defer c.Close()
	ctx := context.Background()
	got := c.Do(ctx, reckon.Op{Key: "object-1"})
	assert.Equal(t, history.OK, got.Outcome, "read of nothing")
	assert.Empty(t, got.Value, "read of nothing")
	assert.Zero(t, got.Revision, "read of nothing")
	for i, value := range []string{"a", "b"} {
		got := c.Do(ctx, write("object-1", value))
		assert.Equal(t, history.OK, got.Outcome, "write of %s", value)
		assert.Equal(t, int64(i+2), got.Revision, "write of %s", value)
		assert.Equal(t, "n1", got.Via, "write of %s", value)
	}
	c.Do(ctx, write("object-10", "another"))
	lists := 0
	f.mu.Lock()
	f.refuse = func(r *http.Request) int {
		f.mu.Lock()
		defer f.mu.Unlock()
		if r.URL.Path == configMapsPath {
			lists++
		}
		return 0
	}
	f.mu.Unlock()
	for _, want := range []reckon.Op{{Key: "object-1", Value: "b", Revision: 3}, {Key: "object-2"}} {
		for range 2 { // once by its name, once by a list
			got := c.Do(ctx, reckon.Op{Key: want.Key})
			assert.Equal(t, history.OK, got.Outcome)
			assert.Equal(t, want.Value, got.Value)
			assert.Equal(t, want.Revision, got.Revision)
		}
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	if lists != 2 {
		t.Errorf("%d of 4 reads were lists, want 2", lists)
	}
}

// A write whose effect is not excluded must never count as failed.
func TestOnlyWhatHadNoEffectFailed(t *testing.T) {
	t.Parallel()
	f, m, dial := newFake(t)
	for status, want := range map[int]history.Outcome{
		http.StatusForbidden: history.Failed, http.StatusConflict: history.Failed, http.StatusTooManyRequests: history.Failed,
		http.StatusRequestTimeout: history.Unknown, http.StatusInternalServerError: history.Unknown,
		http.StatusServiceUnavailable: history.Unknown, http.StatusGatewayTimeout: history.Unknown,
	} {
		f.mu.Lock()
		f.refuse = func(*http.Request) int { return status }
		f.mu.Unlock()
		c := Dial([]reckon.Member{m}, dial)
		got := c.Do(context.Background(), write("object-1", "a"))
		assert.Equal(t, want, got.Outcome, "write, answered with %d", status)
		assert.NotEmpty(t, got.Error, "write, answered with %d", status)
		got = c.Do(context.Background(), reckon.Op{Key: "object-1"})
		assert.Equal(t, history.Failed, got.Outcome, "read, answered with %d", status)
		assert.Empty(t, got.Value, "read, answered with %d", status)
		c.Close()
	}
	nobody := Dial([]reckon.Member{m}, func(ctx context.Context, network, _ string) (net.Conn, error) {
		return nil, &net.OpError{Op: "dial", Err: context.DeadlineExceeded}
	})
	if got := nobody.Do(context.Background(), write("object-1", "a")); got.Outcome != history.Failed {
		t.Errorf("a write that was never sent: %v, want failed", got)
	}
}

// An informer that lost one event is found by the check, whether others follow or not.
func TestHiddenEventIsFound(t *testing.T) {
	t.Parallel()
	for name, hide := range map[string]int64{"none": 0, "one in the middle": 4, "the last": 6} {
		f, m, dial := newFake(t)
		f.hide = hide
		c := Dial([]reckon.Member{m}, dial)
		ctx, stop := context.WithCancel(context.Background())
		notices := make(chan history.Notice, 100)
		begun := make(chan struct{})
		all := &history.History{}
		go func() {
			defer close(notices)
			c.(reckon.Watcher).Watch(ctx, reckon.Watch{Key: Prefix, Prefix: true}, func(n history.Notice) {
				if n.Stream = "c1/1"; n.Kind == history.WatchCreated && len(begun) == 0 {
					select {
					case <-begun:
					default:
						close(begun)
					}
				}
				notices <- n
			})
		}()
		<-begun
		for _, v := range []string{"a", "b", "c", "d", "e"} {
			all.Ops = append(all.Ops, c.Do(context.Background(), write("object-1", v)))
		}
		stop()
		for n := range notices {
			all.Notices = append(all.Notices, n)
		}
		c.Close()
		all.Changes = f.account()
		all.Events = []history.Event{history.NewCollected("n1", len(all.Changes), 6)}
		got := check.Watch(all)
		want := check.Valid
		if hide != 0 {
			want = check.Invalid
		}
		if got.Verdict != want {
			t.Errorf("hidden: %s: %s (%s), want %s", name, got.Verdict, got.Detail, want)
		}
	}
}

// stored returns the object as an API server stores it.
func storedObject(name, value string) string {
	put := func(b []byte, n protowire.Number, v []byte) []byte {
		return protowire.AppendBytes(protowire.AppendTag(b, n, protowire.BytesType), v)
	}
	entry := put(put(nil, 1, []byte(dataKey)), 2, []byte(value))
	object := put(put(nil, 1, put(nil, 1, []byte(name))), 2, entry)
	return protobufMagic + string(put(put(nil, 1, []byte("v1 ConfigMap")), 2, object))
}

func TestStoreIsToldAsClientsSeeIt(t *testing.T) {
	t.Parallel()
	ours := history.Change{Key: "/k8s/" + storagePath + "object-7", Revision: 9, Version: 3, Created: 4, Value: "abridged"}
	got, ok := ConvertChange("/k8s/", ours, storedObject("object-7", "hello"))
	want := (history.Change{Key: "object-7", Revision: 9, Value: "hello"})
	assert.True(t, ok)
	assert.Equal(t, want, got)
	if got, _ := ConvertChange("/k8s/", ours, `{"kind":"ConfigMap","data":{"value":"hello"}}`); got.Value != "hello" {
		t.Errorf("an object in JSON is decoded as %v", got)
	}
	for _, object := range []string{"k8s\x00broken", "k8s:enc:aescbc:v1:key:secret", "{}", ""} {
		if got, _ := ConvertChange("/k8s/", ours, object); !Undecoded(got) {
			t.Errorf("%q is decoded as %v", object, got)
		}
	}
	if _, ok := ConvertChange("/k8s/", history.Change{Key: "/k8s/leases/kube-system/kube-scheduler"}, ""); ok {
		t.Error("a lease is told as an object of the load")
	}
	if _, ok := ConvertChange("/", history.Change{Key: history.ServingKey}, "x"); !ok {
		t.Error("what a prober writes past the API servers is left out")
	}
}

func FuzzStoredObject(f *testing.F) {
	f.Add(storedObject("object-1", "a"))
	f.Add("k8s\x00\x12\x05")
	f.Fuzz(func(t *testing.T, s string) {
		if v, err := valueOf(s); err == nil && !strings.Contains(s, v) {
			t.Errorf("%q has value %q", s, v)
		}
	})
}

func TestGivenFlagsReplaceOwn(t *testing.T) {
	t.Parallel()
	var given Flags
	for _, s := range []string{"apiserver:authorization-mode=RBAC", "kube-scheduler:--v=2"} {
		require.NoError(t, given.Set(s))
	}
	args := strings.Join(configDir("/f").apiServerCommand(reckon.Member{Name: "n1"}, etcdAccess{endpoints: []string{"http://10.1.0.1:2379"}}, given), " ")
	assert.Equal(t, 1, strings.Count(args, "authorization-mode"), "the API server gets %s", args)
	assert.True(t, strings.HasSuffix(args, "--authorization-mode=RBAC"), "the API server gets %s", args)
	assert.NotContains(t, args, "--v=2", "the API server gets %s", args)
}

func TestModuleBuildsKubernetesFromPublishedModules(t *testing.T) {
	t.Parallel()
	got, err := goMod([]byte("module k8s.io/kubernetes\n\ngo 1.26.0\n\ngodebug default=go1.26\n\nrequire k8s.io/api v0.0.0\n\nreplace k8s.io/api => ./staging/src/k8s.io/api\n"), "v1.37.2")
	require.NoError(t, err)
	for _, want := range []string{"go 1.26.0\n", "require k8s.io/kubernetes v1.37.2\n", "replace k8s.io/api => k8s.io/api v0.37.2\n"} {
		if !strings.Contains(got, want) {
			t.Errorf("go.mod lacks %q:\n%s", want, got)
		}
	}
}

func TestHealthChecksAreSaidInALine(t *testing.T) {
	t.Parallel()
	got := summarizeBody("[+]ping ok\n[-]etcd failed: reason withheld\n[+]log ok\nreadyz check failed\n")
	if want := "[-]etcd failed: reason withheld; readyz check failed"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
