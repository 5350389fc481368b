package kube

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/lib/seed"
)

// A leaseServer answers with the statuses of its script, and then with 200. It logs each request.
type leaseServer struct {
	script []int
	start  time.Time
	log    []string
}

// hang in a script is a request that gets no response.
const hang = 0

func (s *leaseServer) RoundTrip(r *http.Request) (*http.Response, error) {
	if err := r.Context().Err(); err != nil {
		return nil, err
	}
	var sent struct{ Metadata objectMeta }
	if r.Body != nil {
		_ = json.NewDecoder(r.Body).Decode(&sent)
	}
	s.log = append(s.log, strings.TrimSpace(fmt.Sprint(time.Since(s.start), " ", r.Method, " ", sent.Metadata.Version)))
	status := http.StatusOK
	if len(s.script) > 0 {
		status = s.script[0]
		s.script = s.script[1:]
	}
	w := httptest.NewRecorder()
	switch status {
	case hang:
		<-r.Context().Done()
		return nil, r.Context().Err()
	case http.StatusOK:
		fmt.Fprintf(w, `{"metadata":{"resourceVersion":"v%d"}}`, len(s.log))
	case http.StatusTooManyRequests:
		w.Header().Set("Retry-After", "4")
		http.Error(w, "Too many requests, please try again later.", status)
	default:
		refuseWith(w, status, strings.ReplaceAll(http.StatusText(status), " ", ""))
	}
	return w.Result(), nil
}

func scriptedHeartbeat(version string, script ...int) (*heartbeat, *leaseServer) {
	s := &leaseServer{script: script, start: time.Now()}
	client := &server{url: "https://n1", http: &http.Client{Transport: s}}
	return &heartbeat{node: "node-0", server: client, rng: seed.Stream(1, "test"), version: version}, s
}

func TestLeaseIsRenewedAsByAKubelet(t *testing.T) {
	for name, c := range map[string]struct {
		version string
		script  []int
		want    string
	}{
		"healthy":     {"v0", nil, "0s PUT v0"},
		"no lease":    {"", []int{404}, "0s GET, 0s POST"},
		"timeouts":    {"v0", []int{hang, hang}, "0s PUT v0, 10s PUT v0, 20s PUT v0"},
		"conflict":    {"v0", []int{409}, "0s PUT v0, 0s GET, 0s PUT v2"},
		"Retry-After": {"v0", []int{429, 429, 429}, "0s PUT v0, 4s PUT v0, 8s PUT v0, 10s PUT v0"},
		"errors": {
			"v0", []int{500, 500, 500, 500, 500, 500, 500, 500, 500, 500, 500, 500, 500},
			strings.Repeat("0s PUT v0, ", 5) + "0s GET, 200ms GET, 600ms GET, 1.4s GET, 3s GET, 6.2s GET, " +
				"12.6s GET, 19.6s GET, 26.6s GET, 26.6s PUT v14",
		},
	} {
		synctest.Test(t, func(t *testing.T) {
			h, s := scriptedHeartbeat(c.version, c.script...)
			h.renew(t.Context())
			if got := strings.Join(s.log, ", "); got != c.want {
				t.Errorf("%s: sent %s; want %s", name, got, c.want)
			}
		})
	}
}

func TestHeartbeatRenewsEveryTenSeconds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h, s := scriptedHeartbeat("v0")
		ctx, cancel := context.WithTimeout(t.Context(), 1000*time.Second)
		defer cancel()
		h.run(ctx)
		n := len(s.log)
		assert.GreaterOrEqual(t, n, 96)
		assert.LessOrEqual(t, n, 100)
	})
}

func TestThrottledWriteHasNoEffect(t *testing.T) {
	h, _ := scriptedHeartbeat("", http.StatusTooManyRequests)
	err := h.server.write(t.Context(), newConfigMap("object-1", "a"), new(configMap))
	assert.True(t, hadNoEffect(err), "got %v, want a 429 that counts as failed", err)
	assert.True(t, strings.HasPrefix(err.Error(), "429 TooManyRequests: Too many"),
		"got %v, want a 429 that counts as failed", err)
}
