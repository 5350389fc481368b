package kube

import (
	"context"
	"errors"
	"net/http"
	"strings"
	"sync/atomic"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
)

// Dial returns a client of the API servers beside the members. It sends each request to the next one, like a load
// balancer without health checks.
func Dial(members []reckon.Member, dial reckon.Dial) reckon.Client {
	return &client{servers: newServers(members, loadUser, dial)}
}

type client struct {
	servers []*server
	next    atomic.Uint64
}

func (c *client) Close() error {
	for _, s := range c.servers {
		s.close()
	}
	return nil
}

// Do reads or writes an object through one API server. In every other round of the servers, it reads by a list.
func (c *client) Do(ctx context.Context, op reckon.Op) reckon.Op {
	turn := c.next.Add(1) - 1
	n := uint64(len(c.servers))
	s := c.servers[turn%n]
	op.Via = s.node
	var got configMap
	var err error
	if op.Kind == history.Read {
		read := s.get
		if turn/n%2 == 1 {
			read = s.getByList
		}
		got, err = read(ctx, op.Key)
		op.Value = got.Data[dataKey]
	} else {
		err = s.write(ctx, newConfigMap(op.Key, op.Value), &got)
	}
	if err != nil {
		return withError(op, err)
	}
	op.Outcome = history.OK
	op.Member = s.node
	op.Revision = got.Meta.revision()
	return op
}

// get returns the object, which the server reads from the store. It returns the zero value if there is none.
func (s *server) get(ctx context.Context, name string) (got configMap, err error) {
	if err = s.call(ctx, http.MethodGet, configMapsPath+"/"+name, nil, &got); hasReason(err, reasonNotFound) {
		return configMap{}, nil
	}
	return got, err
}

// getByList is like get, but lists the objects with that name. The result must be just as current, although the server
// answers from its cache.
func (s *server) getByList(ctx context.Context, name string) (configMap, error) {
	var l struct{ Items []configMap }
	err := s.call(ctx, http.MethodGet, configMapsPath+"?fieldSelector=metadata.name%3D"+name, nil, &l)
	if err != nil || len(l.Items) == 0 {
		return configMap{}, err
	}
	return l.Items[0], nil
}

// withError records the error in an operation. The outcome stays unknown for a write that may have had an effect.
func withError(op reckon.Op, err error) reckon.Op {
	if op.Kind != history.Write {
		op.Value = ""
	}
	op.Error = "through " + op.Via + ": " + errorText(err)
	if op.Kind == history.Read || hadNoEffect(err) {
		op.Outcome = history.Failed
	}
	return op
}

// errorText returns the error's text without the request's URL, so that equal errors can be grouped.
func errorText(err error) string {
	if errors.Is(err, context.DeadlineExceeded) {
		return "no answer in time"
	}
	text := err.Error()
	if i := strings.Index(text, `": `); i >= 0 && strings.Contains(text[:i], "https://") {
		text = text[i+len(`": `):]
	}
	return text
}

// maxWriteAttempts limits how often a write alternates between update and create, which races with other clients.
const maxWriteAttempts = 3

// write updates the object, or creates it if there is none. NotFound and AlreadyExists mean that nothing was written,
// so the last response decides the outcome.
func (s *server) write(ctx context.Context, object configMap, got *configMap) (err error) {
	for range maxWriteAttempts {
		err = s.call(ctx, http.MethodPut, configMapsPath+"/"+object.Meta.Name, object, got)
		if !hasReason(err, reasonNotFound) {
			return err
		}
		err = s.call(ctx, http.MethodPost, configMapsPath, object, got)
		if !hasReason(err, reasonAlreadyExists) {
			return err
		}
	}
	return err
}
