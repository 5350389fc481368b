package etcd

import (
	"context"
	"fmt"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/systems/internal/connection"
)

// Compatible talks to another store that speaks etcd's v3 API, without TLS. The zero value is ready to use.
type Compatible struct{ conns memberConns }

// Validate returns an error if a link is so slow that no client could connect in time.
func (*Compatible) Validate(s reckon.Setting) error { return tlsSettings{}.checkRoundTrips(s) }

// Status queries only this member.
func (c *Compatible) Status(ctx context.Context, m reckon.Member, dial reckon.Dial) (*pb.StatusResponse, error) {
	conn, err := c.conns.connTo(m, dial, tlsSettings{})
	return askStatus(ctx, m, conn, err)
}

// Metrics reads the member's /metrics, all of them.
func (*Compatible) Metrics(ctx context.Context, m reckon.Member, dial reckon.Dial) (map[string]float64, error) {
	families, err := scrape(ctx, connection.ClientURL(m)+"/metrics", nil, dial, func([]byte) bool { return true })
	if err != nil {
		return nil, fmt.Errorf("read the metrics of %s: %w", m.Name, err)
	}
	sample := map[string]float64{}
	for name, family := range families {
		for _, metric := range family.GetMetric() {
			addMetric(sample, name, metric, false)
		}
	}
	return sample, nil
}

// WatchingClient is a client that can also watch keys.
type WatchingClient interface {
	reckon.Client
	reckon.Watcher
}

// Dial returns etcd's own Go client, which takes the members in turn.
func (*Compatible) Dial(members []reckon.Member, dial reckon.Dial) (WatchingClient, error) {
	c, err := newEtcdClient(members, dial, tlsSettings{}, nil)
	if err != nil {
		return nil, err
	}
	return &etcdClient{kv: c, seen: new(sightings)}, nil
}
