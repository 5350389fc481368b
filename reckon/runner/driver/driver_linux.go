package driver

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"os"
	"runtime"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/moby/sys/reexec"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/admin"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/clock"
	"github.com/reckon-bench/reckon/reckon/machine/proc"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/runner/load"
)

// driverGC is the GOGC of a load driver, which makes garbage collections rare. A larger value would cost more than it
// gains, because touching memory for the first time is slow.
const driverGC = 400

// driverNice is the niceness of load drivers. A store that uses every CPU must not slow down the load that measures it.
// If raising the priority is not permitted, the effect shows in the generator's lag.
const driverNice = -15

func init() { reexec.Register(role, driverMain) }

// driverMain is the entry point of the load driver. It leaves half of the cores to the store. With one thread per core, the
// runtime wakes a thread for most operations only to find no work, which costs a fifth more CPU.
func driverMain() {
	debug.SetGCPercent(driverGC)
	runtime.GOMAXPROCS(max(1, runtime.GOMAXPROCS(0)/2))
	proc.Nice(driverNice)
	proc.EaseMonitor()
	out := newLineWriter(os.Stdout)
	if err := drive(os.Stdin, out); err != nil {
		out.fail(err)
		os.Exit(1)
	}
}

// distanceRank returns 0 for the nearest member and 1 for all others.
func distanceRank(m reckon.Member, nearest string) int {
	if m.Name == nearest {
		return 0
	}
	return 1
}

// drive reads the job, assembles its parts, and executes the runner's commands.
func drive(in io.Reader, out *lineWriter) error {
	commands, j, err := readJob(in)
	if err != nil {
		return err
	}
	p, err := plan.Assemble(j.Args, j.Flags)
	if err != nil {
		return err
	}
	p.Use(j.Prepared)
	admin.Trust(p.System, j.Certificates, j.name())
	return serveCommands(context.Background(), commands, j, p, new(net.Dialer).DialContext, out)
}

// RunInProcess runs a load driver in this process, for a run that has no hosts of its own. It takes the same commands
// as Main and connects to members with dial. Nobody can kill it, so its preload stops when run ends.
func RunInProcess(run context.Context, in io.Reader, out io.Writer, p plan.Parts, dial reckon.Dial) {
	w := newLineWriter(out)
	commands, j, err := readJob(in)
	if err == nil {
		err = serveCommands(run, commands, j, p, dial, w)
	}
	if err != nil {
		w.fail(err)
	}
}

// readJob reads the job from the first line and returns the remaining lines as commands.
func readJob(in io.Reader) (commands <-chan string, j job, err error) {
	commands = readLines(in)
	if err := json.Unmarshal([]byte(<-commands), &j); err != nil {
		return nil, j, fmt.Errorf("read the job: %w", err)
	}
	return commands, j, nil
}

// serveCommands connects the job's client and executes commands until the input ends or a command fails.
func serveCommands(
	run context.Context, commands <-chan string, j job, p plan.Parts, dial reckon.Dial, out *lineWriter,
) error {
	ctx, cancel := context.WithCancel(context.WithoutCancel(run))
	defer cancel()
	client, members, err := connect(ctx, j, p, dial)
	if err != nil {
		return fmt.Errorf("dial %s: %w", p.Args.System, err)
	}
	defer client.Close()
	d := newDriver(p, j, members, client, out)
	d.dial = dial
	d.cutShort = run.Done()
	if err := d.dialAPI(); err != nil {
		return err
	}
	defer func() {
		if d.external != nil {
			d.external.Close()
		}
	}()
	out.line("ready")
	for command := range commands {
		if err := d.execute(ctx, command); err != nil {
			return err
		}
	}
	return nil // the runner is gone
}

// connect returns the job's client, and the members that it uses as --balance says.
func connect(ctx context.Context, j job, p plan.Parts, dial reckon.Dial) (reckon.Client, []reckon.Member, error) {
	members := slices.Clone(j.Members)
	if p.Options.Pinned() {
		pinned := j.Setting.NodeOf(j.name())
		members = slices.DeleteFunc(members, func(m reckon.Member) bool { return m.Name != pinned })
	}
	dialer := p.Abilities().PolicyDialer
	if dialer == nil || p.Front() != nil {
		client, err := p.DialLoad()(ctx, members, dial)
		return client, members, err
	}
	if p.Options.Sticky() {
		nearest := j.Setting.NodeOf(j.name())
		slices.SortStableFunc(members, func(a, b reckon.Member) int {
			return cmp.Compare(distanceRank(a, nearest), distanceRank(b, nearest))
		})
	}
	policy := reckon.ClientPolicy{Balance: p.Options.Balance, RequireLeader: p.Options.RequireLeader}
	client, err := dialer.DialWithPolicy(ctx, members, dial, policy)
	return client, members, err
}

// execute runs one command. The load and the serving probes continue in the background.
func (d *driver) execute(ctx context.Context, command string) (err error) {
	name, arg, _ := strings.Cut(command, " ")
	switch name {
	case "preload":
		if err := d.preload(ctx); err != nil {
			return err
		}
		if d.parts.Options.ClientCmd != "" {
			if d.external, err = d.startExternal(ctx); err != nil {
				return err
			}
		}
		d.awaitClients(ctx)
		d.out.line("preloaded")
	case "load":
		start, err := strconv.ParseInt(arg, 10, 64)
		if err != nil {
			return fmt.Errorf("read the start of the load: %w", err)
		}
		d.startProber(ctx)
		d.startWatches(ctx, time.Duration(start))
		ctx, d.stopLoad = context.WithCancel(ctx)
		go d.load(ctx, time.Duration(start))
	case "stop":
		d.stopLoad()
	case "settle":
		d.prober.Settle()
	case "rest":
		go func() { // the input may end before the watches have caught up
			d.stopObservers()
			d.out.line("rested")
		}()
	default:
		return fmt.Errorf("unknown command %q", command)
	}
	return nil
}

// newDriver returns a driver that sends the job's load through client, which is connected to members.
func newDriver(p plan.Parts, j job, members []reckon.Member, client reckon.Client, out *lineWriter) *driver {
	d := &driver{
		parts: p, job: j, members: members, client: client, clock: clock.NewMonotonic(j.Epoch), out: out,
		stopLoad: func() {}, stopObservers: func() {}, timeouts: plan.TimeoutsOf(j.Setting, p.Options.HostRate),
	}
	d.prober = newProber(d.proberConfig())
	return d
}

// A driver is the state of one client host's load driver.
type driver struct {
	parts   plan.Parts
	job     job
	members []reckon.Member // the members that the client uses
	client  reckon.Client
	api     reckon.Client // of the workload api; nil without it
	dial    reckon.Dial   // connects to members
	clock   *clock.Monotonic
	out     *lineWriter

	timeouts      plan.Timeouts
	prober        *serveProber    // probes whether members serve
	cutShort      <-chan struct{} // closed if the preload is to stop
	stopLoad      func()
	stopObservers func() // stops the prober and the watch streams

	external *externalProgram // the program that sends the load in place of the client; nil without --client-cmd

	processes load.Processes // one pool for preload and load: ids are unique within the run

	mu       sync.Mutex
	progress load.Progress // since the last progress line
}

// preloadDrain is how long a preload that stops early waits for its writes in flight, before it cancels them.
const preloadDrain = time.Second

// preload writes the keys that must exist before the load. Every write that it sent is on record, even if it fails.
func (d *driver) preload(ctx context.Context) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	var writes sync.WaitGroup
	ended := make(chan reckon.Op, plan.AtOnce)
	write := func(op reckon.Op) {
		opCtx, cancel := context.WithTimeout(ctx, d.timeouts.Preload)
		defer cancel()
		op.Client = d.job.name()
		op.Due = d.clock.Now()
		slot, _ := d.processes.Begin(&op, d.clock, d.job.Client, len(d.job.Setting.Clients))
		d.processes.End(slot, d.client.Do(opCtx, op), d.clock, func(done reckon.Op) {
			d.out.op(done)
			ended <- done
		})
	}
	flushes := time.NewTicker(progressEvery) // the runner shows how many writes it has received
	defer flushes.Stop()
	next := func() (op reckon.Op, err error) {
		select {
		case <-d.cutShort:
			return op, context.Canceled
		case op = <-ended:
		}
		d.countPreloaded(op.Outcome)
		select {
		case <-flushes.C:
			err = d.out.flush()
		default:
		}
		return op, err
	}
	p := load.Preload{
		Parts: d.parts, Setting: d.job.Setting, Client: d.job.Client, Clock: d.clock,
		Stall: d.job.PreloadStall, Limit: d.job.PreloadLimit,
		Send:  func(op reckon.Op) { writes.Go(func() { write(op) }) },
		Next:  next,
		Pause: func(until time.Duration) { _ = clock.WaitUntil(ctx, d.clock, until) }, // if ctx ends, writes fail
	}
	stopProgress := d.reportEvery(progressEvery)
	err := p.Run()
	stopProgress()
	defer time.AfterFunc(preloadDrain, cancel).Stop()
	writes.Wait()
	flushErr := d.out.flush()
	return cmp.Or(err, flushErr)
}

// load sends the load from start on and then writes its report. If the client ended by itself, the report has an error:
// the load was not as planned, and its failures say nothing about the store.
func (d *driver) load(ctx context.Context, start time.Duration) {
	stopProgress := d.reportEvery(progressEvery)
	report := d.sendLoad(ctx, start)
	stopProgress()
	if c, durable := d.client.(reckon.DurableClient); durable && d.external == nil && c.Ended() {
		// A request to a client that has ended fails with the reason.
		report.Error = cmp.Or(c.Do(ctx, reckon.Op{Kind: history.Read}).Error, "the client ended")
	}
	report.write(d.out)
}

// sendLoad sends the load through reckon's own client or through the external program.
func (d *driver) sendLoad(ctx context.Context, start time.Duration) Report {
	if d.external != nil {
		return newReport(d.external.Send(ctx, start))
	}
	client, done := d.loadClient()
	defer done()
	g := load.NewGenerator(load.Config{
		Name: d.job.name(), Client: client, Clock: d.clock, Wait: clock.Waiter(d.clock), Record: d.record,
		Timeout: d.job.Setting.OpTimeout, InFlight: plan.MaxInFlight,
		Index: d.job.Client, Clients: len(d.job.Setting.Clients), Processes: &d.processes,
		Failover: plan.KeepAliveFailoverOf(d.job.Setting),
	})
	ops := load.Merge(d.parts.Streams(d.job.Setting, d.job.Client))
	end := start + d.job.Setting.Duration
	if n := d.job.Setting.Callers(d.job.Client); n > 0 {
		return newReport(g.OfferClosed(ctx, ops, n, start, end))
	}
	return newReport(g.Send(ctx, ops, start, end))
}

// startExternal starts the client program and gives it all operations of the load.
func (d *driver) startExternal(ctx context.Context) (*externalProgram, error) {
	o := d.parts.Options
	return startExternal(ctx, externalConfig{
		Command: plan.FillClientCmd(o.ClientCmd, d.targets(), d.job.Client),
		Env:     reckon.ToolsOf(d.parts.System, d.members).Env, Ready: o.ClientReady, Log: os.Stderr,
		Ops:           load.Merge(d.parts.Streams(d.job.Setting, d.job.Client)),
		Prerequisites: d.prerequisites, Duration: d.job.Setting.Duration,
		OpTimeout: d.job.Setting.OpTimeout, Members: d.job.Members,
		Name: d.job.name(), Index: d.job.Client, Clients: len(d.job.Setting.Clients), Clock: d.clock,
		Processes: &d.processes, Record: d.out.op, Progress: d.countProgress,
	})
}

// targets returns the URLs of the members that the client uses.
func (d *driver) targets() (urls []string) {
	for i, m := range d.job.Members {
		if slices.ContainsFunc(d.members, func(used reckon.Member) bool { return used.Name == m.Name }) {
			urls = append(urls, d.job.Setting.Endpoints[i])
		}
	}
	return urls
}

// prerequisites yields reads of the keys that this client host has just written. They make the external program connect
// to the store. reckon does the writes itself, because the checks need their revisions.
func (d *driver) prerequisites(yield func(reckon.Op) bool) {
	for _, w := range d.parts.Preloaders() {
		for op := range w.Value.Preload(d.job.Setting, d.job.Client, 0) {
			if !yield(reckon.Op{Kind: history.Read, Key: op.Key}) {
				return
			}
		}
	}
}
