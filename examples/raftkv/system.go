package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"os"
	"strings"
	"sync/atomic"
	"time"

	"github.com/moby/sys/reexec"
	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/flags"
	"github.com/reckon-bench/reckon/reckon/history"
)

// role is the name under which a binary that registers the system is a member of it.
const role = "raftkv"

// Register adds the system raftkv to reckon's systems.
func Register() {
	reexec.Register(role, func() {
		if err := serve(os.Args[1:]); err != nil {
			fmt.Fprintln(os.Stderr, "raftkv:", err)
			os.Exit(1)
		}
	})
	reckon.Systems.Register(reckon.Word[reckon.System]{
		Name: "raftkv", Doc: "a small key-value store on HashiCorp's raft",
		New: func(fs *pflag.FlagSet) reckon.System {
			s := &system{}
			flags.FailureTimeoutVar(fs, &s.election)
			return s
		},
	})
}

// system says how reckon runs raftkv and asks it.
type system struct{ election time.Duration }

// Command runs this binary again, as a member.
func (s *system) Command(m reckon.Member, peers []reckon.Member) reckon.Command {
	var list []string
	for _, p := range peers {
		list = append(list, fmt.Sprintf("%s=%s:7000", p.Name, p.Addr))
	}
	return reckon.Command{Args: []string{
		role, "--id=" + m.Name, "--data=" + m.Dir, "--http=" + address(m),
		"--peers=" + strings.Join(list, ","), "--election-timeout=" + s.election.String(),
	}}
}

// address returns where the member serves clients.
func address(m reckon.Member) string { return m.Addr.String() + ":8000" }

// Status asks the member who leads.
func (s *system) Status(ctx context.Context, m reckon.Member, dial reckon.Dial) (status reckon.Status, err error) {
	q, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+address(m)+"/status", nil)
	if err != nil {
		return status, err
	}
	a, err := (&http.Transport{DialContext: dial, DisableKeepAlives: true}).RoundTrip(q)
	if err != nil {
		return status, err
	}
	defer a.Body.Close()
	return status, json.NewDecoder(a.Body).Decode(&status)
}

// Dial makes a client that takes the members in turn.
func (s *system) Dial(_ context.Context, members []reckon.Member, dial reckon.Dial) (reckon.Client, error) {
	return &client{members: members, http: http.Client{Transport: &http.Transport{DialContext: dial, MaxIdleConnsPerHost: 100}}}, nil
}

type client struct {
	members []reckon.Member
	http    http.Client
	next    atomic.Uint64
}

// Do carries the operation out. Only what the store, or the failure to connect, says to have had no
// effect has Failed.
func (c *client) Do(ctx context.Context, op reckon.Op) reckon.Op {
	m := c.members[c.next.Add(1)%uint64(len(c.members))]
	op.Via = m.Name
	method, body := http.MethodGet, io.Reader(nil)
	if op.Kind == history.Write {
		method, body = http.MethodPut, strings.NewReader(op.Value)
	}
	value, err := c.ask(ctx, method, "http://"+address(m)+"/kv/"+url.PathEscape(op.Key), body)
	switch {
	case err == nil:
		op.Outcome, op.Member = history.OK, m.Name
		if op.Kind == history.Read {
			op.Value = value
		}
		return op
	case op.Kind == history.Read, errors.Is(err, errNoEffect):
		op.Outcome = history.Failed
	default:
		op.Outcome = history.Unknown
	}
	op.Error = err.Error()
	return op
}

// ask sends a request; the value of a key that is not there is "".
func (c *client) ask(ctx context.Context, method, url string, body io.Reader) (string, error) {
	q, err := http.NewRequestWithContext(ctx, method, url, body)
	if err != nil {
		return "", errors.Join(errNoEffect, err)
	}
	a, err := c.http.Do(q)
	if dial, ok := errors.AsType[*net.OpError](err); ok && dial.Op == "dial" {
		return "", errors.Join(errNoEffect, err)
	}
	if err != nil {
		return "", err
	}
	defer a.Body.Close()
	answer, err := io.ReadAll(a.Body)
	switch {
	case err != nil:
		return "", err
	case a.StatusCode == http.StatusNotFound:
		return "", nil
	case a.StatusCode == http.StatusServiceUnavailable:
		return "", fmt.Errorf("%w: %s", errNoEffect, strings.TrimSpace(string(answer)))
	case a.StatusCode != http.StatusOK:
		return "", fmt.Errorf("%s: %s", a.Status, strings.TrimSpace(string(answer)))
	}
	return string(answer), nil
}

// Close ends idle connections.
func (c *client) Close() error {
	c.http.CloseIdleConnections()
	return nil
}
