package driver

import (
	"context"
	"encoding/json"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/runner/clusterstate"
)

// proberConfig configures the prober to probe from this client host, with a separate client for each member.
func (d *driver) proberConfig() proberConfig {
	c := proberConfig{
		Index: d.job.Client, Clients: len(d.job.Setting.Clients), Clock: d.clock, Timeout: d.timeouts.Probe,
		ElectionTimeout: d.job.Setting.ElectionTimeout, Serving: reckon.SystemInfoOf(d.parts.System).Serving,
		Members: probesMember(d.job.Setting, d.job.Members, d.job.Client),
		Dial: func(ctx context.Context, m reckon.Member) (reckon.Client, error) {
			return d.parts.System.Dial(ctx, []reckon.Member{m}, d.dial)
		},
		Record: d.out.op, Answer: d.reportAnswer,
	}
	if d.job.Client < len(d.job.Setting.Clients) {
		c.Client = d.job.name()
	}
	return c
}

// awaitClients waits until client programs have started, which their first reply shows, whatever its outcome. The
// time of their start would otherwise count as an outage.
func (d *driver) awaitClients(ctx context.Context) {
	if _, isProgram := d.client.(reckon.DurableClient); !isProgram {
		return
	}
	ready, cancel := context.WithTimeout(ctx, d.parts.Options.ClientReady)
	defer cancel()
	await := func(c reckon.Client) { c.Do(ready, reckon.Op{Kind: history.Read, Key: history.ServingKey}) }
	d.prober.Connect(ctx, await)
	await(d.client)
}

// startProber runs the prober until the "rest" command.
func (d *driver) startProber(ctx context.Context) {
	ctx, cancel := context.WithCancel(ctx)
	done := make(chan struct{})
	go func() {
		defer close(done)
		d.prober.Run(ctx)
	}()
	d.stopObservers = func() { cancel(); <-done }
}

// reportAnswer reports the outcome of an operation through a member.
func (d *driver) reportAnswer(a clusterstate.Answer) {
	b, _ := json.Marshal(a) // a struct of plain values always marshals
	d.out.line("answer " + string(b))
}
