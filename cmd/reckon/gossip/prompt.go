package gossip

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math"
	"net/http"
	"net/url"
	"strings"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/systems/gossip/server"
)

// commandTimeout is how long a command of the prompt may take.
const commandTimeout = 5 * time.Second

// A client carries out the commands of the prompt on a cluster.
type client struct {
	endpoints []string
	kv        *clientv3.Client
	out       io.Writer
}

func newClient(endpoints []string, out io.Writer) (*client, error) {
	for _, e := range endpoints {
		if e == "" || strings.ContainsAny(e, " /") {
			return nil, fmt.Errorf("--endpoints %q: want HOST:PORT, comma-separated", e)
		}
	}
	kv, err := clientv3.New(clientv3.Config{Endpoints: endpoints, Logger: zap.NewNop(), DialTimeout: commandTimeout})
	if err != nil {
		return nil, fmt.Errorf("connect: %w", err)
	}
	return &client{endpoints, kv, out}, nil
}

func (c *client) close() { _ = c.kv.Close() }

func (c *client) prompt() *cli.Prompt {
	const note = `A key or value with spaces goes in double quotes, with Go's escapes.`
	return &cli.Prompt{Name: "gossip", Out: c.out, Note: note, Commands: []cli.PromptCommand{
		{Name: "put", Args: "KEY VALUE", Doc: "give a key a value", Least: 2, Most: 2, Run: c.put},
		{Name: "get", Args: "KEY", Doc: "print a key's value", Least: 1, Most: 1, Run: c.get},
		{Name: "del", Args: "KEY", Doc: "delete a key", Least: 1, Most: 1, Run: c.del},
		{
			Name: "join", Args: "PEERADDRESS...", Doc: "join the cluster of the first to answer; the default port is 2380",
			Least: 1, Most: math.MaxInt, Run: c.join,
		},
		{Name: "leave", Doc: "have the member leave its cluster, or give up joining one", Run: c.leave},
		{
			Name: "forget", Args: "NAME", Least: 1, Most: 1, Run: c.forget,
			Doc: "remove a dead member for good, with what only it had; until then deletions are kept",
		},
		{Name: "show", Doc: "print the member's state, and whom it knows and suspects", Run: c.show},
		{Name: "exit", Doc: "end", Run: func(context.Context, []string) error { return cli.ErrExit }},
	}}
}

func (c *client) put(ctx context.Context, args []string) error {
	if _, err := c.kv.Put(ctx, args[0], args[1]); err != nil {
		return fmt.Errorf("put %q: %w", args[0], err)
	}
	fmt.Fprintln(c.out, "ok")
	return nil
}

func (c *client) get(ctx context.Context, args []string) error {
	r, err := c.kv.Get(ctx, args[0])
	if err != nil {
		return fmt.Errorf("get %q: %w", args[0], err)
	}
	if len(r.Kvs) == 0 {
		fmt.Fprintln(c.out, "(none)")
		return nil
	}
	fmt.Fprintf(c.out, "%s\n", r.Kvs[0].Value)
	return nil
}

func (c *client) del(ctx context.Context, args []string) error {
	r, err := c.kv.Delete(ctx, args[0])
	if err != nil {
		return fmt.Errorf("del %q: %w", args[0], err)
	}
	fmt.Fprintf(c.out, "ok, %d deleted\n", r.Deleted)
	return nil
}

// call sends an HTTP request to the first endpoint, for commands that etcd's API lacks.
func (c *client) call(ctx context.Context, method, path string, values url.Values) ([]byte, error) {
	u := url.URL{Scheme: "http", Host: c.endpoints[0], Path: path, RawQuery: values.Encode()}
	q, err := http.NewRequestWithContext(ctx, method, u.String(), nil)
	if err != nil {
		return nil, err
	}
	r, err := http.DefaultClient.Do(q)
	if err != nil {
		return nil, err
	}
	defer r.Body.Close()
	b, err := io.ReadAll(r.Body)
	if err == nil && r.StatusCode != http.StatusOK {
		err = errors.New(strings.TrimSpace(string(b)))
	}
	return b, err
}

// join waits until the member serves again, which it does once it has all that the other has.
func (c *client) join(ctx context.Context, args []string) error {
	if _, err := c.call(ctx, http.MethodPost, "/gossip/join", url.Values{"peer": args}); err != nil {
		return err
	}
	for {
		_, err := c.call(ctx, http.MethodGet, "/health", nil)
		if err == nil {
			fmt.Fprintln(c.out, "ok")
			return nil
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("not joined yet: %w", err)
		case <-time.After(20 * time.Millisecond):
		}
	}
}

func (c *client) leave(ctx context.Context, _ []string) error {
	if _, err := c.call(ctx, http.MethodPost, "/gossip/leave", nil); err != nil {
		return fmt.Errorf("leave: %w", err)
	}
	fmt.Fprintln(c.out, "ok")
	return nil
}

func (c *client) forget(ctx context.Context, args []string) error {
	if _, err := c.call(ctx, http.MethodPost, "/gossip/forget", url.Values{"name": {args[0]}}); err != nil {
		return err
	}
	fmt.Fprintln(c.out, "ok")
	return nil
}

func (c *client) show(ctx context.Context, _ []string) error {
	b, err := c.call(ctx, http.MethodGet, "/gossip/show", nil)
	if err != nil {
		return fmt.Errorf("show: %w", err)
	}
	var s server.Status
	if err := json.Unmarshal(b, &s); err != nil {
		return fmt.Errorf("show: %w", err)
	}
	ready := "serves"
	if !s.Ready {
		ready = "does not serve: " + s.Why
	}
	fmt.Fprintf(c.out, "%s of cluster %s %s\nkeys %d, deletions not collected yet %d, digest %s\n",
		s.Name, s.Cluster, ready, s.Keys, s.Tombstones, s.Digest)
	w := human.LeftColumns(c.out)
	fmt.Fprintln(w, "MEMBER\tPEERS AT\tCLIENTS AT\tSTATE\tHEARD OF")
	for _, m := range s.Members {
		state := m.State
		heard := ""
		if m.State == "suspected" {
			state += fmt.Sprintf(" for %.1f s", m.Suspected)
		}
		if m.ClockOff != 0 {
			state += fmt.Sprintf(", its clock %+.1f s off", m.ClockOff)
		}
		if m.HeardAgo > 0 {
			heard = fmt.Sprintf("%.1f s ago", m.HeardAgo)
		}
		fmt.Fprintf(w, "%s\t%s\t%s\t%s\t%s\n", m.Name, m.Peer, strings.TrimPrefix(m.Client, "http://"), state, heard)
	}
	return w.Flush()
}
