package kube

import (
	"context"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
)

// A fake is an API server that keeps objects in memory: as much of one as clients of this package use.
type fake struct {
	*httptest.Server

	mu      sync.Mutex
	refuse  func(*http.Request) int // a status to answer with; 0: none
	hide    int64                   // the revision of which no watch gets the event
	events  []fakeEvent
	objects map[string]json.RawMessage // by path
	changed chan struct{}
}

type fakeEvent struct {
	revision   int64
	kind, path string
	object     json.RawMessage
}

// newFake returns a server, the member beside which it is, and how to reach it.
func newFake(t *testing.T) (*fake, reckon.Member, reckon.Dial) {
	f := &fake{objects: map[string]json.RawMessage{}, changed: make(chan struct{})}
	f.Server = httptest.NewTLSServer(f)
	t.Cleanup(func() { f.CloseClientConnections(); f.Close() })
	dial := func(ctx context.Context, network, _ string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, network, f.Listener.Addr().String())
	}
	return f, reckon.Member{Name: "n1", Addr: netip.MustParseAddr("10.1.0.1")}, dial
}

func (f *fake) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	f.mu.Lock()
	refuse := f.refuse
	f.mu.Unlock()
	if refuse != nil {
		if status := refuse(r); status != 0 {
			w.WriteHeader(status)
			fmt.Fprintf(w, `{"kind":"Status","reason":%q,"message":"planted"}`, strings.ReplaceAll(http.StatusText(status), " ", ""))
			return
		}
	}
	switch {
	case r.URL.Query().Get("watch") != "":
		f.watch(w, r)
	case r.Method == http.MethodGet:
		f.get(w, r.URL.Path, strings.TrimPrefix(r.URL.Query().Get("fieldSelector"), "metadata.name="))
	case r.Method == http.MethodPut, r.Method == http.MethodPost:
		f.write(w, r)
	}
}

func refuseWith(w http.ResponseWriter, status int, reason string) {
	w.WriteHeader(status)
	fmt.Fprintf(w, `{"kind":"Status","reason":%q}`, reason)
}

// get answers with an object, or with a list: of those with the name, unless that is "".
func (f *fake) get(w http.ResponseWriter, path, name string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if o, ok := f.objects[path]; ok {
		_, _ = w.Write(o)
		return
	}
	var items []json.RawMessage
	for p, o := range f.objects {
		if p == path+"/"+name || name == "" && strings.HasPrefix(p, path+"/") {
			items = append(items, o)
		}
	}
	if items == nil && strings.Count(path, "/") > strings.Count(configMapsPath, "/") {
		refuseWith(w, http.StatusNotFound, reasonNotFound)
		return
	}
	_ = json.NewEncoder(w).Encode(object{"metadata": object{"resourceVersion": strconv.Itoa(len(f.events) + 1)}, "items": items})
}

func (f *fake) write(w http.ResponseWriter, r *http.Request) {
	var o object
	_ = json.NewDecoder(r.Body).Decode(&o)
	path := r.URL.Path
	if r.Method == http.MethodPost {
		path += "/" + o["metadata"].(object)["name"].(string)
	}
	f.mu.Lock()
	_, there := f.objects[path]
	f.mu.Unlock()
	switch {
	case r.Method == http.MethodPut && !there:
		refuseWith(w, http.StatusNotFound, reasonNotFound)
	case r.Method == http.MethodPost && there:
		refuseWith(w, http.StatusConflict, reasonAlreadyExists)
	default:
		_, _ = w.Write(f.set(path, o))
	}
}

// set stores the object at the next revision.
func (f *fake) set(path string, o object) json.RawMessage {
	f.mu.Lock()
	defer f.mu.Unlock()
	at := int64(len(f.events) + 2)
	o["metadata"].(object)["resourceVersion"] = strconv.FormatInt(at, 10)
	b, _ := json.Marshal(o)
	f.objects[path] = b
	f.events = append(f.events, fakeEvent{at, "MODIFIED", path, b})
	close(f.changed)
	f.changed = make(chan struct{})
	return b
}

// watch sends events until the client leaves.
func (f *fake) watch(w http.ResponseWriter, r *http.Request) {
	after, _ := strconv.ParseInt(r.URL.Query().Get("resourceVersion"), 10, 64)
	out := json.NewEncoder(w)
	flush := w.(http.Flusher)
	flush.Flush()
	for next := 0; ; {
		f.mu.Lock()
		events := f.events[next:]
		changed := f.changed
		hide := f.hide
		f.mu.Unlock()
		for _, e := range events {
			next++
			if e.revision > after && e.revision != hide && strings.HasPrefix(e.path, r.URL.Path+"/") {
				_ = out.Encode(object{"type": e.kind, "object": e.object})
			}
		}
		flush.Flush()
		select {
		case <-changed:
		case <-r.Context().Done():
			return
		}
	}
}

// account is the store's own account of the load's objects.
func (f *fake) account() (all []history.Change) {
	for _, e := range f.events {
		var o configMap
		_ = json.Unmarshal(e.object, &o)
		if o.Meta.Name != endMark {
			all = append(all, history.Change{Revision: e.revision, Key: o.Meta.Name, Value: o.Data[dataKey], Member: "n1"})
		}
	}
	return all
}
