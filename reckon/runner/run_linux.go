// Package runner executes plans. [Run] builds the hosts and links, runs the store and the load on them, injects faults,
// and records what happens. [Debug] starts the store for use at an interactive prompt. Linux only.
//
// # What to read first
//
// Run lists the steps, and newConductor maps each to its function. Run.steps in reckon/runner/conductor defines their
// order for every kind of run.
//
// # Where things are
//
//	run_linux.go        what the steps up to the load do
//	cluster_linux.go    how the cluster is assembled, and where its events go
//	faults_linux.go     how the nemesis reaches the cluster
//	start_linux.go      the order in which members start
//	maintain_linux.go   compaction, defragmentation and state hashes during the load; final hashes
//	settle_linux.go     when a cluster has settled
//	account_linux.go    collecting the store's change history and final hashes (collect)
//	workers_linux.go    workloads with processes of their own
//	session_linux.go    the prompt; load_linux.go has its load
//	extension_linux.go  where drills (application_linux.go) and Kubernetes (frontend_linux.go) attach
//
// The parts that they use are below this package: testbed (hosts, links and disks), cluster (members and links, and
// what faults do to them), nemesis (fault scheduling), driver (the load), conductor (the steps and the record).
//
// # Another step after the load
//
// To query the settled cluster, add a call in collect (account_linux.go). Declare the store's method as an interface in
// reckon/system.go, with a field in reckon/abilities.go. Record the response as an event of reckon/history/facts.go.
// Only a new phase changes the conductor, and history.Phases.
//
// # How to test only this
//
//	go test -short ./reckon/runner/...
//	make run                            # and a real cluster
//
// # What may change freely
//
// Everything but the phases of a record, which package validity compares with the plan.
package runner

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/admin"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/clock"
	"github.com/reckon-bench/reckon/reckon/lib/seed"
	"github.com/reckon-bench/reckon/reckon/machine/capture"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/runner/cluster"
	"github.com/reckon-bench/reckon/reckon/runner/clusterstate"
	"github.com/reckon-bench/reckon/reckon/runner/conductor"
	"github.com/reckon-bench/reckon/reckon/runner/driver"
	"github.com/reckon-bench/reckon/reckon/runner/load"
	"github.com/reckon-bench/reckon/reckon/runner/testbed"
)

type (
	// Progress is the state of a run at one moment, for display.
	Progress = conductor.Progress
	// Latencies counts latencies; those of several drivers can be merged.
	Latencies = load.Latencies
)

// Run executes the plan and records what happens, in these steps:
//
//  1. build:   hosts, and the links between them
//  2. probe:   the links are measured
//  3. start:   a process for every member, a load driver for every client
//  4. ready:   every member answers and one of them leads; then workloads that have workers of their own start them
//  5. preload: what must be in the store before the load; then the member that is to lead is made the leader
//  6. load:    operations are sent, while the nemesis injects faults
//  7. drain:   faults still in effect are healed, while the last operations end; the links' counters are recorded
//  8. settle:  every member serves clients that use it alone, and the same leader has led for two election
//     timeouts. If that does not happen, the remaining steps use the members that serve
//  9. final:   workers do the last of their work; every key is read through every member
//  10. collect: the members' lists and initial data, the store's change history, and its replicas' hashes
//
// It must be called in its own process tree (host.Settle). Cancelling ctx cuts the load short: active faults are
// healed, and what can still be collected is collected. An error means that the run is inconclusive. If it wraps
// ErrRecorded, it is in the history as an event, with everything before it. Any other error could not be recorded, so
// the caller must report it.
func Run(ctx context.Context, p *plan.Plan, rec history.Recorder, watch func(Progress)) (err error) {
	r, ctx := newRun(ctx, p, rec, watch)
	defer func() { err = r.finish(err) }()

	return r.conductor.Execute(ctx)
}

// newConductor returns the steps of a cluster that reckon starts.
func (r *run) newConductor() *conductor.Run {
	return &conductor.Run{
		Plan: r.plan, Journal: r.journal, Aborter: r.aborter, Drivers: r.drivers, Monitor: r.monitor,
		Before: []func(context.Context) error{
			r.build, r.probeLinks, r.extension.prepare, r.start, r.awaitReady,
			r.preferLeader, r.followChanges, r.launchWorkers, r.preload, r.moveLeader,
		},
		During: r.injectFaults, Healed: r.recordLinks, Settled: r.awaitSettled, Lift: r.liftLinks,
		Finish:  r.finishWorkers,
		Reads:   func() conductor.FinalReads { return conductor.FinalReads{Dial: r.dial} },
		Collect: r.collect,
	}
}

// ErrRecorded is wrapped by errors that have been recorded as an event.
var ErrRecorded = errors.New("recorded")

type recordedError struct{ error }

func (recordedError) Is(target error) bool { return target == ErrRecorded }

// ErrSettings is wrapped, together with ErrRecorded, if a member cannot start with the user's settings.
var ErrSettings = errors.New("cannot start with the given settings")

// classifyError marks an error as recorded. It also marks it with ErrSettings if a member rejected the user's settings
// or the user's application did not start.
func (r *run) classifyError(err error) error {
	if input, ok := errors.AsType[reckon.InputError](err); ok {
		return settingsError{recordedError{input}}
	}
	var exited cluster.StartError
	if reckon.SystemInfoOf(r.plan.System).Customized && errors.As(err, &exited) {
		return settingsError{recordedError{fmt.Errorf("%s %w: %s", exited.Member, ErrSettings, exited.Reason)}}
	}
	return recordedError{err}
}

type settingsError struct{ recordedError }

func (settingsError) Is(target error) bool { return target == ErrSettings || target == ErrRecorded }

// run holds the state that the steps of a run share.
type run struct {
	conductor *conductor.Run
	plan      *plan.Plan
	journal   *conductor.Journal
	aborter   *conductor.Aborter
	bed       *testbed.Testbed
	prober    *cluster.Prober
	verifier  *cluster.Verifier
	drivers   *driver.Pool
	workers   workers
	collector changeCollector
	extension extension
	dataset   admin.DatasetIndex // nil if the members started empty

	placementTerms uint64 // how many terms it took to transfer leadership before the load

	// Each of these may depend on those above it, but on none below it.
	monitor       *clusterstate.Monitor
	cluster       *cluster.Cluster
	administrator *cluster.Administrator
	detector      *triggerDetector

	runCtx        context.Context // ends when the run is interrupted or aborted
	backgroundCtx context.Context // of background work
	stop          context.CancelFunc
	background    sync.WaitGroup
	hostNameNotes []string // why hosts could not be given names on this machine, one line each
}

// newRun begins a run, and shows its progress until it is finished.
func newRun(ctx context.Context, p *plan.Plan, rec history.Recorder, watch func(Progress)) (*run, context.Context) {
	mono := clock.NewMonotonic(clock.Epoch())
	r := &run{plan: p, aborter: &conductor.Aborter{}}
	ctx, r.aborter.Abort = context.WithCancelCause(ctx)
	var packets capture.Set
	r.journal = conductor.NewJournal(rec, mono, &packets, r.aborter.Abort) // a run that cannot be recorded is aborted
	if p.Setting.Leaderless {
		r.journal.Leaderless()
	}
	r.aborter.Journal = r.journal
	dataDirs := p.Options.NodeDirList()
	if dir, ok := rec.(directoryRecorder); ok && dataDirs == nil {
		dataDirs = []string{dir.Path()}
	}
	r.bed = testbed.New(ctx, testbed.Config{
		Plan: p, Clock: mono, Packets: &packets, Event: r.journal.Event, Fatal: r.aborter.Fatal, Log: rec.Log,
		DataDirs: dataDirs,
	})
	r.monitor = clusterstate.NewMonitor(reckon.SystemInfoOf(p.System).Serving, p.Options.FailureTimeout)
	r.drivers = driver.NewPool(driver.PoolConfig{
		Plan: p, Epoch: mono.Epoch(), Hosts: r.bed.Hosts, Log: rec.Log,
		Sink: conductor.Sink{Journal: r.journal, Monitor: r.monitor},
	})
	r.runCtx = ctx
	r.backgroundCtx, r.stop = context.WithCancel(context.WithoutCancel(ctx))
	r.background.Go(func() { r.journal.Show(r.backgroundCtx, watch) })
	r.extension = newExtension(r)
	r.conductor = r.newConductor()
	return r, ctx
}

// build creates the hosts and the links between them. Hosts get names because servers that look up their clients would
// otherwise wait for the machine's name servers, which are unreachable.
func (r *run) build(ctx context.Context) error {
	r.journal.BeginBuild()
	if err := r.bed.Build(ctx); err != nil {
		return err
	}
	dir, err := r.journal.Scratch("names")
	if err != nil {
		return err
	}
	if r.hostNameNotes, err = r.bed.NameHosts(dir); err != nil {
		return err
	}
	if !r.plan.Options.Pcap {
		return nil
	}
	rec, ok := r.journal.Recorder.(testbed.PacketRecorder)
	if !ok {
		return errors.New("capture packets: this record has no place for them")
	}
	return r.bed.CapturePackets(rec)
}

// probeLinks measures the links before anything else uses them.
func (r *run) probeLinks(ctx context.Context) error {
	r.journal.Phase(history.PhaseProbe)
	r.prober = cluster.NewProber(r.journal.Clock, r.bed.Hosts)
	r.verifier = cluster.NewVerifier(cluster.VerifierConfig{
		Prober: r.prober, Net: r.bed.Net, Fabric: r.bed.Fabric, Event: r.journal.Event, Slack: r.plan.Bounds.Late,
		RunCtx: r.backgroundCtx, Downs: &r.bed.Downs,
	})
	rng := seed.Stream(r.plan.Options.Seed, "probe")
	return r.prober.Survey(ctx, r.bed.HostNames(), r.plan.Links, r.plan.Bounds.Late, rng, r.journal.Event)
}

// start starts the members and the load drivers.
func (r *run) start(ctx context.Context) error {
	if err := r.startMembers(ctx); err != nil {
		return err
	}
	return r.drivers.Start()
}

// startMembers starts the members, and samples their status from then on.
func (r *run) startMembers(ctx context.Context) error {
	r.journal.Phase(history.PhaseStart)
	if err := r.createCertificates(); err != nil {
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
	r.assembleCluster()
	if err := r.prefill(ctx); err != nil {
		return err
	}
	if err := r.startProcesses(ctx); err != nil {
		return err
	}
	r.background.Go(func() { r.cluster.Sample(r.backgroundCtx) })
	return nil
}

// dial returns the function that opens connections from the host.
func (r *run) dial(host string) reckon.Dial { return r.bed.Hosts[host].Dial }

// awaitReady waits until the cluster and the load drivers are ready, and initializes the system.
func (r *run) awaitReady(ctx context.Context) error {
	r.journal.Phase(history.PhaseReady)
	ctx, cancel := context.WithTimeout(ctx, r.plan.Bounds.Ready)
	defer cancel()
	if err := r.cluster.Ready(ctx); err != nil {
		return withMTU(ctx, r.plan.Links, fmt.Errorf("start %s: %w", r.plan.Args.System, err))
	}
	first := r.plan.Members[0]
	if err := reckon.Initialize(ctx, r.plan.System, first, r.bed.Hosts[first.Name].Dial); err != nil {
		return err
	}
	return withMTU(ctx, r.plan.Links, r.drivers.Ready(ctx))
}

// preload makes the drivers write the keys that must exist before the load.
func (r *run) preload(ctx context.Context) error {
	r.journal.Phase(history.PhasePreload)
	keys, _ := r.plan.PreloadSize()
	defer r.journal.ReportOps("preload", keys, "keys written")()
	return blameMTU(r.plan.Links, r.drivers.Preload(ctx))
}

// recordLinks records the links' counters at the end of the load.
func (r *run) recordLinks(ctx context.Context) {
	// In an aborted run, the error is only a consequence.
	if err := r.bed.RecordLinks(ctx); err != nil && r.aborter.Err() == nil {
		r.journal.Event(history.NewInconclusive(err.Error()))
	}
}

// finish stops every process and returns the run's error. Errors of recording and teardown take precedence. The monitor
// stops first, so that stopping the members is not an outage. Everything that records stops before the journal, and the
// hosts are removed last.
func (r *run) finish(err error) error {
	defer r.aborter.Abort(nil)
	r.stopFollowing()
	r.monitor.End()
	answersErr := r.workers.stop()
	r.bed.CloseClientDisks()
	if r.cluster != nil {
		r.cluster.Close()
		r.cluster.Verified()
		r.administrator.InspectBackups() // if the run ended before collect
	}
	r.stop()
	r.verifier.Wait()
	if r.prober != nil {
		r.prober.Close()
	}
	r.bed.Stop()
	r.background.Wait()
	r.drivers.Close()
	r.journal.Done()
	teardownErr := errors.Join(answersErr, r.bed.EndCapture(), r.bed.Close())
	if recordErr := r.journal.Err(); teardownErr != nil || recordErr != nil {
		return errors.Join(recordErr, teardownErr)
	}
	if err = cmp.Or(r.aborter.Cause(), err); err != nil {
		return r.classifyError(err)
	}
	return nil
}
