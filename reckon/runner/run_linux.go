// Package runner carries out plans: it builds the hosts and links, runs the store and the load on
// them, has faults injected, and records what happens ([Run]); or it starts the store for people
// who use it at a prompt ([Debug]). Linux only.
//
// # What to read first
//
// Run, which lists the steps; conducted, which has the function of each; and Run.steps of
// reckon/internal/conductor, which has their order for every kind of run.
//
// # Where things are
//
//	run_linux.go        what the steps up to the load do
//	maintain_linux.go   compaction and defragmentation during the load; hashes, also the last
//	settle_linux.go     when a cluster has settled
//	account_linux.go    what members are asked at the end (collect)
//	workers_linux.go    workloads with processes of their own
//	session_linux.go    the prompt; load_linux.go has its load
//
// The parts that they use are in reckon/internal: testbed (hosts, links and disks), cluster (members, and what
// faults do to them), nemesis (when faults strike), links (partitions and their verification), fleet and driver
// (the load), journal (the record).
//
// # Another step after the load
//
// A question to the settled cluster is a call in collect (account_linux.go). What a store answers it by is an
// interface in reckon/system.go with a field in reckon/abilities.go, and the answer is an event of
// reckon/history/facts.go. Only a new phase changes the conductor, and phaseNames in results/premise/phases.go.
//
// # How to test only this
//
//	go test -short ./reckon/runner ./reckon/internal/...
//	make run                            # and a real cluster
//
// # What may change freely
//
// Everything but the phases of a record, which package premise compares with the plan.
package runner

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/capture"
	"github.com/reckon-bench/reckon/reckon/clock"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/internal/administrator"
	"github.com/reckon-bench/reckon/reckon/internal/cluster"
	"github.com/reckon-bench/reckon/reckon/internal/clusterstate"
	"github.com/reckon-bench/reckon/reckon/internal/conductor"
	"github.com/reckon-bench/reckon/reckon/internal/detect"
	"github.com/reckon-bench/reckon/reckon/internal/finals"
	"github.com/reckon-bench/reckon/reckon/internal/fleet"
	"github.com/reckon-bench/reckon/reckon/internal/journal"
	"github.com/reckon-bench/reckon/reckon/internal/links"
	"github.com/reckon-bench/reckon/reckon/internal/load"
	"github.com/reckon-bench/reckon/reckon/internal/nemesis"
	"github.com/reckon-bench/reckon/reckon/internal/testbed"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/seed"
)

type (
	// Progress is the state of a run at one moment, for people who watch.
	Progress = journal.Progress
	// Latencies counts latencies; those of several drivers can be merged.
	Latencies = load.Latencies
)

// Run carries out the plan and records what happens, in these steps; package conductor has their order, and
// conducted what each does:
//
//  1. build:   hosts, and the links between them
//  2. probe:   the links are measured
//  3. start:   a process for every member, a load driver for every client
//  4. ready:   every member answers and one of them leads; then workloads that have workers of their own start them
//  5. preload: what must be in the store before the load; then the member that is to lead is made the leader
//  6. load:    operations are sent, while the nemesis injects faults
//  7. drain:   faults still in effect are healed, while the last operations end; the links' counters are recorded
//  8. settle:  every member serves clients that use it alone, and the same leader has led for two election
//     timeouts; where that does not come about, nothing follows
//  9. final:   workers do the last of their work; every key is read through every member
//  10. collect: the store's own account of its past, its replicas' hashes
//
// It must be called in a process tree of its own (host.Settle). Cancelling ctx cuts the load short:
// faults in effect are healed, and what can still be collected is collected. An error means that
// the run is inconclusive. One that wraps ErrRecorded has been recorded as an event, and so has all
// that happened before; any other error could not be recorded, and the caller must keep it.
func Run(ctx context.Context, p *plan.Plan, rec reckon.Recorder, watch func(Progress)) (err error) {
	r, ctx := newRun(ctx, p, rec, watch)
	defer func() { err = r.finish(err) }()

	return r.conductor.Carry(ctx)
}

// conducted returns the steps of a cluster that reckon starts.
func (r *run) conducted() *conductor.Run {
	return &conductor.Run{
		Plan: r.plan, Journal: r.journal, Fate: r.fate, Fleet: r.fleet,
		Before: []func(context.Context) error{r.build, r.probe, r.start, r.ready, r.launch, r.preload, r.lead},
		During: r.strike, Healed: r.recordLinks, Settled: r.settled,
		Finish: r.finishWorkers,
		Reads:  func() finals.Config { return finals.Config{Dial: r.dial} },
		Collect: func(ctx context.Context, settled bool) error {
			if !settled {
				return nil
			}
			return r.collect(ctx)
		},
	}
}

// ErrRecorded is wrapped by errors that have been recorded as an event.
var ErrRecorded = errors.New("recorded")

type recorded struct{ error }

func (recorded) Is(target error) bool { return target == ErrRecorded }

// ErrSettings is wrapped, beside ErrRecorded, by the error of a run whose member cannot start with the settings that
// the user gave.
var ErrSettings = errors.New("cannot start with the given settings")

// withCause marks an error as recorded, and as the user's if a member refused the user's settings or the user's
// application did not start.
func (r *run) withCause(err error) error {
	var input interface {
		error
		BadInput()
	}
	if errors.As(err, &input) {
		return settingsError{recorded{input}}
	}
	var exited cluster.StartError
	if s, ok := r.plan.System.(interface{ Customized() bool }); ok && s.Customized() && errors.As(err, &exited) {
		return settingsError{recorded{fmt.Errorf("%s %w: %s", exited.Member, ErrSettings, exited.Reason)}}
	}
	return recorded{err}
}

type settingsError struct{ recorded }

func (settingsError) Is(target error) bool { return target == ErrSettings || target == ErrRecorded }

// run is a plan that is being carried out: the parts that its steps use.
type run struct {
	conductor *conductor.Run
	plan      *plan.Plan
	journal   *journal.Journal
	fate      *journal.Fate
	bed       *testbed.Testbed
	prober    *links.Prober
	verifier  *links.Verifier
	fleet     *fleet.Fleet
	workers   workers
	account   account

	// Each of these is made of those above it, and knows none below it.
	monitor       *clusterstate.Monitor
	cluster       *cluster.Cluster
	administrator *administrator.Administrator
	detector      *detect.Detector

	life       context.Context // of background work
	stop       context.CancelFunc
	background sync.WaitGroup
	unnamed    []string // what this machine lacks for the hosts to have names, a line each
}

// newRun begins a run, and shows its progress until it is finished.
func newRun(ctx context.Context, p *plan.Plan, rec reckon.Recorder, watch func(Progress)) (*run, context.Context) {
	mono := clock.NewMonotonic(clock.Epoch())
	r := &run{plan: p, fate: &journal.Fate{}}
	ctx, r.fate.Abort = context.WithCancelCause(ctx)
	var packets capture.Set
	r.journal = journal.New(rec, mono, &packets, func(err error) { r.fate.Abort(err) }) // if nothing can be recorded, the run need not go on
	if p.Setting.Leaderless {
		r.journal.Leaderless()
	}
	r.fate.Journal = r.journal
	r.bed = testbed.New(ctx, testbed.Config{
		Plan: p, Clock: mono, Event: r.journal.Event, Fatal: r.fate.Fatal, Log: rec.Log, Packets: &packets,
	})
	r.monitor = clusterstate.NewMonitor(reckon.ServingOf(p.System), p.Options.FailureTimeout)
	r.fleet = fleet.New(fleet.Config{
		Plan: p, Epoch: mono.Epoch(), Hosts: r.bed.Hosts, Log: rec.Log,
		Sink: conductor.Sink{Journal: r.journal, Monitor: r.monitor},
	})
	r.life, r.stop = context.WithCancel(context.WithoutCancel(ctx))
	r.background.Go(func() { r.journal.Show(r.life, watch) })
	r.conductor = r.conducted()
	return r, ctx
}

// build makes the hosts and the links between them. Hosts have names, as servers that look up who connects to them
// would else wait for the machine's name servers, which cannot be reached.
func (r *run) build(ctx context.Context) error {
	r.journal.Build()
	if err := r.bed.Build(ctx); err != nil {
		return err
	}
	dir, err := r.journal.Scratch("names")
	if err != nil {
		return err
	}
	if r.unnamed, err = r.bed.NameHosts(dir); err != nil {
		return err
	}
	if !r.plan.Options.Pcap {
		return nil
	}
	rec, ok := r.journal.Recorder.(reckon.PacketRecorder)
	if !ok {
		return errors.New("capture packets: this record has no place for them")
	}
	return r.bed.CapturePackets(rec)
}

// probe measures the links before anything else uses them.
func (r *run) probe(ctx context.Context) error {
	r.journal.Phase("probe")
	r.prober = links.NewProber(r.journal.Clock, r.bed.Hosts)
	r.verifier = links.NewVerifier(links.VerifierConfig{
		Prober: r.prober, Net: r.bed.Net, Fabric: r.bed.Fabric, Event: r.journal.Event, Slack: r.plan.Bounds.Late, Life: r.life, Down: r.bed.Downs.Held,
	})
	rng := seed.Stream(r.plan.Options.Seed, "probe")
	return r.prober.Survey(ctx, r.bed.HostNames(), r.plan.Links, r.plan.Bounds.Late, rng, r.journal.Event)
}

// start starts the members and the load drivers.
func (r *run) start(ctx context.Context) error {
	if err := r.startMembers(ctx); err != nil {
		return err
	}
	return r.fleet.Start()
}

// startMembers starts the members, and samples their status from then on.
func (r *run) startMembers(ctx context.Context) error {
	r.journal.Phase("start")
	if err := r.certify(); err != nil {
		return err
	}
	for i := range r.plan.Members {
		m := &r.plan.Members[i]
		dir, err := r.bed.Disk(m.Name, r.journal.Scratch)
		if err != nil {
			return err
		}
		m.Dir = dir
	}
	r.assemble()
	if err := r.prefill(ctx); err != nil {
		return err
	}
	for _, m := range r.plan.Members {
		if err := r.cluster.Start(m, r.bed.Hosts[m.Name]); err != nil {
			return err
		}
	}
	r.background.Go(func() { r.cluster.Sample(r.life) })
	return nil
}

// assemble makes the cluster, without processes, and those who act on it and watch it.
func (r *run) assemble() {
	var used []string
	for _, h := range r.plan.Hosts {
		if h.Role != "idle" {
			used = append(used, h.Name)
		}
	}
	logs := &detect.Logs{Create: r.journal.Log}
	r.cluster = cluster.New(cluster.Config{
		System: r.plan.System, Can: r.plan.Can(), Members: r.plan.Members, Monitor: r.monitor, Clock: r.journal.Clock,
		ElectionTimeout: r.plan.Options.FailureTimeout, Bound: r.plan.Bounds.Settle,
		Event: r.event, Fatal: r.fate.FatalAs, Log: logs.Open, Disks: r.bed.Disks, Harm: r.bed.Harm,
		Links: links.New(links.Config{
			Clock: r.journal.Clock, Event: r.event, Net: r.bed.Net, Verifier: r.verifier, Packets: r.bed.Packets, Hosts: r.bed.Hosts, Used: used, Downs: &r.bed.Downs,
		}),
		Workers: r.workers.each, Instead: r.instead, Application: r.workers.holder, Redact: r.redactor(),
	})
	r.administrator = administrator.New(administrator.Config{
		Cluster: r.cluster, Next: r.plan.Next, Hosts: r.bed.Hosts, Newest: r.account.newest.Load, Skip: r.skip,
		Certificates: r.fleet.Certificates, Clients: r.plan.Setting.Clients, Scratch: r.journal.Scratch,
	})
	r.detector = &detect.Detector{
		System: r.plan.System, Members: r.plan.Members, Clock: r.journal.Clock, Dial: r.dial, Ops: r.journal.Loaded,
		Logs: logs, Cluster: r.cluster, Monitor: r.monitor,
	}
}

// dial connects from the host.
func (r *run) dial(host string) reckon.Dial { return r.bed.Hosts[host].Dial }

// ready waits until the cluster and the drivers are.
func (r *run) ready(ctx context.Context) error {
	r.journal.Phase("ready")
	ctx, cancel := context.WithTimeout(ctx, r.plan.Bounds.Ready)
	defer cancel()
	if err := r.cluster.Ready(ctx); err != nil {
		return fmt.Errorf("start %s: %w", r.plan.Words.System, err)
	}
	first := r.plan.Members[0]
	if err := reckon.Initialize(ctx, r.plan.System, first, r.bed.Hosts[first.Name].Dial); err != nil {
		return err
	}
	return r.fleet.Ready(ctx)
}

// preload lets the drivers write what must be in the store.
func (r *run) preload(ctx context.Context) error {
	r.journal.Phase("preload")
	keys, _ := r.plan.PreloadSize()
	defer r.journal.ReportOps("preload", keys, "keys written")()
	r.follow()
	ctx, cancel := context.WithTimeout(ctx, r.plan.Bounds.Preload)
	defer cancel()
	return r.fleet.Preload(ctx)
}

// lead has the node lead that the plan names.
func (r *run) lead(ctx context.Context) error {
	if r.plan.Leader() == "" {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, r.plan.Bounds.Ready)
	defer cancel()
	return r.administrator.Lead(ctx, r.plan.Leader())
}

// strike has the nemesis strike while workers work and members are maintained.
func (r *run) strike(ctx context.Context, start, end time.Duration) conductor.After {
	working := make(chan error, 1)
	go func() { working <- r.workers.run(ctx, r.fate.Abort) }()
	endMaintenance := r.maintain(ctx)
	n := r.nemesis(start)
	n.Run(ctx, end, r.plan.Strikes)
	endMaintenance()
	return conductor.After{Heal: n.Release, Wait: func() error { return <-working }}
}

// nemesis returns the nemesis of a load that begins at start.
func (r *run) nemesis(start time.Duration) *nemesis.Nemesis {
	c := r.journal.Clock
	return nemesis.New(nemesis.Config{
		Clock: c, Start: start, Event: r.journal.Event, ElectionTimeout: r.plan.Options.FailureTimeout, Bound: r.plan.Bounds.Settle,
		Wait:  func(ctx context.Context, until time.Duration) error { return clock.WaitUntil(ctx, c, until) },
		Until: r.detector.Until, Look: r.cluster.Look, Cluster: r.administrator.As, Undo: r.cluster.Undo,
	})
}

// recordLinks records the links' counters at the end of the load.
func (r *run) recordLinks(ctx context.Context) {
	if err := r.bed.RecordLinks(ctx); err != nil && r.fate.Err() == nil { // otherwise it is a consequence of the interruption
		r.journal.Event(history.NewHarness(err.Error()))
	}
}

// finish ends every process and returns errors of the record itself. The monitor ends first, so that the end of
// members is no outage; all that records ends before the journal, and the hosts go last.
func (r *run) finish(err error) error {
	defer r.fate.Abort(nil)
	r.endAccount()
	r.monitor.End()
	r.workers.stop()
	if r.cluster != nil {
		r.cluster.Close()
		r.cluster.Verified()
	}
	r.stop()
	r.verifier.Wait()
	if r.prober != nil {
		r.prober.Close()
	}
	r.bed.Stop()
	r.background.Wait()
	r.fleet.Close()
	r.journal.Done()
	torn := errors.Join(r.bed.EndCapture(), r.bed.Close())
	if failure := r.journal.Err(); torn != nil || failure != nil {
		return errors.Join(failure, torn)
	}
	if err = cmp.Or(r.fate.Cause(), err); err != nil {
		return r.withCause(err)
	}
	return nil
}
