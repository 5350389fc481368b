// Package kube runs a Kubernetes control plane on top of a store, and measures how faults affect it. Each member's host
// runs an API server, a controller manager and a scheduler. The clients' hosts run kwok, which stands in for kubelets.
// Dial returns a client of the API servers.
//
// It speaks the API as JSON over HTTP, so that reckon needs none of Kubernetes' modules.
//
// Importing it registers the workloads control-plane and kubernetes, which the files workload_*.go implement.
package kube

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon"
)

// apiServerPort is the port on which API servers listen.
const apiServerPort = 6443

// A server is a client of the API server on a member's host.
type server struct {
	node  string
	url   string
	token string // "" for an anonymous client
	http  *http.Client
}

// serverURL returns the URL of the API server beside the member.
func serverURL(m reckon.Member) string {
	return "https://" + netip.AddrPortFrom(m.Addr, apiServerPort).String()
}

// newServers returns the user's clients of the API servers beside the members.
func newServers(members []reckon.Member, user string, dial reckon.Dial) (all []*server) {
	for _, m := range members {
		all = append(all, &server{node: m.Name, url: serverURL(m), token: user, http: httpClient(dial)})
	}
	return all
}

// httpClient returns an HTTP/1.1 client. Concurrent requests use separate connections, so a lost one delays no other.
func httpClient(dial reckon.Dial) *http.Client {
	return &http.Client{Transport: &http.Transport{
		DialContext:         dial,
		TLSClientConfig:     &tls.Config{InsecureSkipVerify: true}, // API servers sign their own certificates
		TLSNextProto:        map[string]func(string, *tls.Conn) http.RoundTripper{},
		MaxIdleConnsPerHost: 64, IdleConnTimeout: time.Minute,
	}}
}

func (s *server) close() { s.http.CloseIdleConnections() }

// A statusError is an API server's error response.
type statusError struct {
	Code    int
	Reason  string `json:"reason"`
	Message string `json:"message"`

	retryAfter time.Duration // from the header of a 429 or 5xx; 0 without one
}

func (e *statusError) Error() string { return fmt.Sprintf("%d %s: %s", e.Code, e.Reason, e.Message) }

// The reasons of error responses that decide what a client does next.
const (
	reasonNotFound      = "NotFound"
	reasonAlreadyExists = "AlreadyExists"
	reasonConflict      = "Conflict"
	reasonExpired       = "Expired" // the revision was compacted away
	reasonGone          = "Gone"
)

// hasReason reports whether the error is a statusError with one of the reasons.
func hasReason(err error, reasons ...string) bool {
	var r *statusError
	return errors.As(err, &r) && slices.Contains(reasons, r.Reason)
}

// hadNoEffect reports whether the failed request certainly had no effect: it was never sent, or the server rejected it
// before it reached the store. After a server error (5xx), the effect is unknown.
func hadNoEffect(err error) bool {
	if r, ok := errors.AsType[*statusError](err); ok {
		clientError := r.Code >= 400 && r.Code < 500
		return clientError && r.Code != http.StatusRequestTimeout && r.Reason != ""
	}
	var netErr *net.OpError
	return errors.As(err, &netErr) && netErr.Op == "dial"
}

// open sends the request and returns the response's body, which the caller closes.
func (s *server) open(ctx context.Context, method, path string, query url.Values, body any) (io.ReadCloser, error) {
	var payload io.Reader
	if body != nil {
		b, err := json.Marshal(body)
		if err != nil {
			return nil, err
		}
		payload = bytes.NewReader(b)
	}
	target := s.url + path
	if len(query) > 0 {
		target += "?" + query.Encode()
	}
	req, err := http.NewRequestWithContext(ctx, method, target, payload)
	if err != nil {
		return nil, err
	}
	if s.token != "" {
		req.Header.Set("Authorization", "Bearer "+s.token)
	}
	req.Header.Set("Content-Type", "application/json")
	if method == http.MethodPatch {
		req.Header.Set("Content-Type", "application/merge-patch+json")
	}
	resp, err := s.http.Do(req)
	if err != nil {
		return nil, err
	}
	if resp.StatusCode < 300 {
		return resp.Body, nil
	}
	defer resp.Body.Close()
	text, _ := io.ReadAll(io.LimitReader(resp.Body, maxErrorBytes))
	r := &statusError{}
	if json.Unmarshal(text, r) != nil {
		r.Message = summarizeBody(string(text))
	}
	r.Code = resp.StatusCode
	if r.Code == http.StatusTooManyRequests {
		r.Reason = "TooManyRequests" // the server's limits answer in plain text
	}
	if r.Code >= 500 || r.Code == http.StatusTooManyRequests {
		seconds, _ := strconv.Atoi(resp.Header.Get("Retry-After")) // 0 without the header
		r.retryAfter = time.Duration(seconds) * time.Second
	}
	return nil, r
}

// summarizeBody returns a response body as one line. It omits the health checks that passed.
func summarizeBody(text string) string {
	lines := strings.Split(strings.TrimSpace(text), "\n")
	return strings.Join(slices.DeleteFunc(lines, func(l string) bool { return strings.HasPrefix(l, "[+]") }), "; ")
}

// maxErrorBytes limits how much of an error response is read.
const maxErrorBytes = 4 << 10

// call sends the request, and decodes the response into result unless that is nil.
func (s *server) call(ctx context.Context, method, path string, body, result any) error {
	response, err := s.open(ctx, method, path, nil, body)
	if err != nil {
		return err
	}
	defer response.Close()
	if result == nil {
		_, err = io.Copy(io.Discard, response)
		return err
	}
	return json.NewDecoder(response).Decode(result)
}

// objectMeta is an object's metadata.
type objectMeta struct {
	Name        string            `json:"name,omitempty"`
	Namespace   string            `json:"namespace,omitempty"`
	UID         string            `json:"uid,omitempty"`
	Version     string            `json:"resourceVersion,omitempty"`
	Labels      map[string]string `json:"labels,omitempty"`
	Annotations map[string]string `json:"annotations,omitempty"`
}

// revision returns the store's revision at which the object was written: etcd's, for a server that uses etcd.
func (m objectMeta) revision() int64 {
	n, _ := strconv.ParseInt(m.Version, 10, 64) // 0 where there is none
	return n
}
