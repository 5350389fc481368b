package runner

import (
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/runner/cluster"
)

// assembleCluster creates the cluster, its administrator and its detector. It starts no process.
func (r *run) assembleCluster() {
	var used []string
	for _, h := range r.plan.Hosts {
		if h.Role != "idle" {
			used = append(used, h.Name)
		}
	}
	logs := &detectedLogs{Create: r.journal.Log}
	r.cluster = cluster.New(cluster.Config{
		System: r.plan.System, Can: r.plan.Abilities(), Members: r.plan.Members, Monitor: r.monitor, Clock: r.journal.Clock,
		ElectionTimeout: r.plan.Options.FailureTimeout, SlowestElection: r.plan.Setting.SlowestElection,
		Bound: r.plan.Bounds.Settle, Transfer: r.plan.Timeouts().Transfer, HasUserData: r.plan.HasUserData(),
		Event: r.recordClusterEvent, Fatal: r.aborter.FatalAs, Log: logs.Open,
		Disks: r.bed.Disks, NodeInjector: r.bed, Workers: faultWorkers{&r.workers, r.extension},
		Links: cluster.NewLinks(cluster.LinksConfig{
			Clock: r.journal.Clock, Net: r.bed.Net, Verifier: r.verifier, Packets: r.bed.Packets,
			Hosts: r.bed.Hosts, Used: used, Downs: &r.bed.Downs,
		}),
	})
	r.administrator = cluster.NewAdministrator(cluster.AdministratorConfig{
		Cluster: r.cluster, Next: r.plan.Next, Hosts: r.bed.Hosts, Changes: changeLog{r}, Journal: r.journal.Recorder,
		Certificates: r.drivers.Certificates, Clients: r.plan.Setting.Clients, RunCtx: r.runCtx,
	})
	r.detector = &triggerDetector{
		System: r.plan.System, Members: r.plan.Members, Clock: r.journal.Clock, Dial: r.dial,
		Ops: r.journal.FinishedOps, Logs: logs, Cluster: r.cluster, Monitor: r.monitor,
	}
}

// recordClusterEvent records what the cluster or its links report. After a heal, members may serve again.
func (r *run) recordClusterEvent(e history.Event) {
	if e.At == 0 {
		e.At = r.journal.Clock.Now()
	}
	r.journal.Event(e)
	for _, served := range r.monitor.Healed(e) {
		r.journal.Event(served)
	}
	if e.Kind == history.Held || e.Kind == history.Released {
		r.workers.notifyHold(e)
	}
}
