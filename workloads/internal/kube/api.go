// Package kube runs a Kubernetes control plane before a store, and measures what it feels: on the host of
// each member an API server, a controller manager and a scheduler, and on the clients' hosts kwok, which stands in
// for kubelets. Its Client asks the API servers for objects.
//
// It speaks the API as JSON over HTTP, so that reckon needs none of Kubernetes' modules.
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

// port is that of API servers.
const port = 6443

// A server is the API server beside a member.
type server struct {
	node  string
	url   string
	token string // "" for a client that shows none
	http  *http.Client
}

// address returns the URL of the API server beside the member.
func address(m reckon.Member) string {
	return "https://" + netip.AddrPortFrom(m.Addr, port).String()
}

// servers returns the user's clients of the API servers beside the members.
func servers(members []reckon.Member, user string, dial reckon.Dial) (all []*server) {
	for _, m := range members {
		all = append(all, &server{node: m.Name, url: address(m), token: user, http: httpClient(dial)})
	}
	return all
}

// httpClient gives each request a connection to itself, as with HTTP/1.1, so that one that is lost holds up no other.
func httpClient(dial reckon.Dial) *http.Client {
	return &http.Client{Transport: &http.Transport{
		DialContext:         dial,
		TLSClientConfig:     &tls.Config{InsecureSkipVerify: true}, // their certificates are of their own making
		TLSNextProto:        map[string]func(string, *tls.Conn) http.RoundTripper{},
		MaxIdleConnsPerHost: 64, IdleConnTimeout: time.Minute,
	}}
}

func (s *server) close() { s.http.CloseIdleConnections() }

// A refusal is the answer of an API server that did not do what it was asked to.
type refusal struct {
	Code    int
	Reason  string `json:"reason"`
	Message string `json:"message"`

	retryAfter time.Duration // from the header of a 429 or 5xx; 0 without one
}

func (r *refusal) Error() string { return fmt.Sprintf("%d %s: %s", r.Code, r.Reason, r.Message) }

// The reasons of answers that decide what a client does next.
const (
	notFound      = "NotFound"
	alreadyExists = "AlreadyExists"
	conflict      = "Conflict"
	expired       = "Expired" // the revision was compacted away
	gone          = "Gone"
)

// is reports whether the error is a refusal for one of the reasons.
func is(err error, reasons ...string) bool {
	var r *refusal
	if !errors.As(err, &r) {
		return false
	}
	for _, reason := range reasons {
		if r.Reason == reason {
			return true
		}
	}
	return false
}

// never reports whether the error excludes that the request had an effect: it was never sent, or the server refused
// it before it asked the store. Of a server's own errors (5xx) nothing is known.
func never(err error) bool {
	var r *refusal
	if errors.As(err, &r) {
		return r.Code >= 400 && r.Code < 500 && r.Code != http.StatusRequestTimeout && r.Reason != ""
	}
	var lost *net.OpError
	return errors.As(err, &lost) && lost.Op == "dial"
}

// open sends the request and returns the answer's body, which the caller closes.
func (s *server) open(ctx context.Context, method, path string, query url.Values, body any) (io.ReadCloser, error) {
	var sent io.Reader
	if body != nil {
		b, err := json.Marshal(body)
		if err != nil {
			return nil, err
		}
		sent = bytes.NewReader(b)
	}
	to := s.url + path
	if len(query) > 0 {
		to += "?" + query.Encode()
	}
	req, err := http.NewRequestWithContext(ctx, method, to, sent)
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
	said, _ := io.ReadAll(io.LimitReader(resp.Body, mostRefusal))
	r := &refusal{}
	if json.Unmarshal(said, r) != nil {
		r.Message = gist(string(said))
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

// gist returns a text in one line: of a list of health checks, those that failed.
func gist(text string) string {
	lines := strings.Split(strings.TrimSpace(text), "\n")
	return strings.Join(slices.DeleteFunc(lines, func(l string) bool { return strings.HasPrefix(l, "[+]") }), "; ")
}

// mostRefusal bounds what is read of a refusal.
const mostRefusal = 4 << 10

// ask sends the request, and decodes the answer into answer, unless that is nil.
func (s *server) ask(ctx context.Context, method, path string, body, answer any) error {
	got, err := s.open(ctx, method, path, nil, body)
	if err != nil {
		return err
	}
	defer got.Close()
	if answer == nil {
		_, err = io.Copy(io.Discard, got)
		return err
	}
	return json.NewDecoder(got).Decode(answer)
}

// meta is what every object has.
type meta struct {
	Name        string            `json:"name,omitempty"`
	Namespace   string            `json:"namespace,omitempty"`
	UID         string            `json:"uid,omitempty"`
	Version     string            `json:"resourceVersion,omitempty"`
	Labels      map[string]string `json:"labels,omitempty"`
	Annotations map[string]string `json:"annotations,omitempty"`
}

// revision returns the store's revision at which the object was written: etcd's, for a server that uses etcd.
func (m meta) revision() int64 {
	n, _ := strconv.ParseInt(m.Version, 10, 64) // 0 where there is none
	return n
}
