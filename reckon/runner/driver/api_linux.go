package driver

import (
	"context"
	"fmt"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/etcdapi"
	"github.com/reckon-bench/reckon/reckon/history"
)

// apiMark is the prefix of each line of the record of the workload api.
const apiMark = "api "

// dialAPI sets d.api, if the run has the workload api.
func (d *driver) dialAPI() (err error) {
	for _, w := range d.parts.Workloads {
		workload, isAPI := w.Value.(etcdapi.Workload)
		dialer, canDial := d.parts.System.(etcdapi.Dialer)
		if !isAPI || !canDial { // the plan has refused a system that cannot
			continue
		}
		d.api, err = dialer.DialAPI(d.members, d.dial, etcdapi.Config{
			Setting: d.job.Setting, Client: d.job.Client, Next: d.parts.Next, Sent: workload.SentDeviations(),
			Policy: reckon.ClientPolicy{Balance: d.parts.Options.Balance, RequireLeader: d.parts.Options.RequireLeader},
			Now:    d.clock.Now,
			Record: func(line []byte) {
				d.out.add(func(b []byte) []byte { return append(append(b, apiMark...), line...) }, false)
			},
		})
		if err != nil {
			return fmt.Errorf("dial %s: %w", d.parts.Args.System, err)
		}
	}
	return nil
}

// loadClient returns the client of the load, and a function to call when the load has ended.
func (d *driver) loadClient() (_ reckon.Client, done func()) {
	if d.api == nil {
		return d.client, func() {}
	}
	return clientWithAPI{d.client, d.api}, func() { _ = d.api.Close() } // all of its requests are on record
}

// clientWithAPI sends the operations of the workload api through a client of their own.
type clientWithAPI struct {
	reckon.Client
	api etcdapi.Client
}

func (c clientWithAPI) Do(ctx context.Context, op reckon.Op) reckon.Op {
	if op.Verb == history.API {
		return c.api.Do(ctx, op)
	}
	return c.Client.Do(ctx, op)
}
