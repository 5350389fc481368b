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

// Dial returns a client of the API servers beside the members. It sends each request to the next one, as a load
// balancer does that knows nothing of their health.
func Dial(members []reckon.Member, dial reckon.Dial) reckon.Client {
	return &client{servers: servers(members, loadUser, dial)}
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
	turn, n := c.next.Add(1)-1, uint64(len(c.servers))
	s := c.servers[turn%n]
	op.Via = s.node
	var got configMap
	var err error
	if op.Kind == history.Read {
		read := s.get
		if turn/n%2 == 1 {
			read = s.find
		}
		got, err = read(ctx, op.Key)
		op.Value = got.Data[field]
	} else {
		err = s.write(ctx, newConfigMap(op.Key, op.Value), &got)
	}
	if err != nil {
		return refused(op, err)
	}
	op.Outcome, op.Member, op.Revision = history.OK, s.node, got.Meta.revision()
	return op
}

// get returns the object, which the server reads from the store; the zero value where there is none.
func (s *server) get(ctx context.Context, name string) (got configMap, err error) {
	if err = s.ask(ctx, http.MethodGet, configMaps+"/"+name, nil, &got); is(err, notFound) {
		return configMap{}, nil
	}
	return got, err
}

// find is get by a list of the objects with that name. It must be as current, though the server answers from its cache.
func (s *server) find(ctx context.Context, name string) (configMap, error) {
	var l struct{ Items []configMap }
	err := s.ask(ctx, http.MethodGet, configMaps+"?fieldSelector=metadata.name%3D"+name, nil, &l)
	if err != nil || len(l.Items) == 0 {
		return configMap{}, err
	}
	return l.Items[0], nil
}

// refused decides what is known of an operation that was not acknowledged.
func refused(op reckon.Op, err error) reckon.Op {
	if op.Kind != history.Write {
		op.Value = ""
	}
	op.Error = "through " + op.Via + ": " + cause(err)
	if op.Kind == history.Read || never(err) {
		op.Outcome = history.Failed
	}
	return op
}

// cause returns the error without the request's address, which would make one error many.
func cause(err error) string {
	if errors.Is(err, context.DeadlineExceeded) {
		return "no answer in time"
	}
	text := err.Error()
	if i := strings.Index(text, `": `); i >= 0 && strings.Contains(text[:i], "https://") {
		text = text[i+len(`": `):]
	}
	return text
}

// turns bounds how often a write changes between creating and updating, as others do either meanwhile.
const turns = 3

// write updates the object, and creates it where there is none. Each refusal says that nothing was written, so the
// last answer decides.
func (s *server) write(ctx context.Context, object configMap, got *configMap) (err error) {
	for range turns {
		err = s.ask(ctx, http.MethodPut, configMaps+"/"+object.Meta.Name, object, got)
		if !is(err, notFound) {
			return err
		}
		err = s.ask(ctx, http.MethodPost, configMaps, object, got)
		if !is(err, alreadyExists) {
			return err
		}
	}
	return err
}
