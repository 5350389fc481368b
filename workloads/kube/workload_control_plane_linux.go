package kube

import (
	"context"
	"fmt"
	"io"
	"iter"
	"math/rand/v2"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/pflag"
	"golang.org/x/mod/semver"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/flags"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/machine/proc"
	"github.com/reckon-bench/reckon/reckon/worker"
	"github.com/reckon-bench/reckon/workloads"
)

func init() {
	reckon.Workloads.Register(reckon.Word[reckon.Workload]{
		Name: "control-plane",
		Doc: "a Kubernetes control plane on the members' hosts, and clients that create, read and update " +
			"objects through its API servers",
		New: func(fs *pflag.FlagSet) reckon.Workload { return newControlPlane(fs) },
	})
}

// controlPlane is a workload whose clients send their requests to Kubernetes API servers.
type controlPlane struct {
	Config
	edition Edition
	etcd    string // which members an API server uses
	scope   string // what faults affect
	rate    float64
	objects int
	members int // of the run for which it was validated
}

var (
	_ worker.Frontend = (*controlPlane)(nil)
	_ reckon.Preparer = (*controlPlane)(nil)
)

// The values of --apiserver-etcd and --fault-scope.
const (
	ownMember, allMembers                = "own", "all"
	scopeEtcd, scopeHost, scopeAPIServer = "etcd", "host", "apiserver"
)

func newControlPlane(fs *pflag.FlagSet) *controlPlane {
	k := &controlPlane{}
	k.Change = 5 * time.Second
	_ = k.edition.Set(semver.MajorMinor(Tested))
	fs.Var(&k.edition, "kubernetes",
		"a version of Kubernetes, which is built once, or the directory with "+strings.Join(Components, ", "))
	flags.ChoiceVar(fs, &k.etcd, "apiserver-etcd", ownMember, []string{ownMember, allMembers},
		"which members an API server uses: the one on its host, as kubeadm has it, or all")
	flags.ChoiceVar(fs, &k.scope, "fault-scope", scopeEtcd, []string{scopeEtcd, scopeHost, scopeAPIServer},
		"what a kill or pause affects: "+
			"etcd alone, all that runs on its host, or the API server there instead")
	fs.StringVar(&k.Liveness, "apiserver-liveness", "/livez",
		"the path of the API servers' liveness and startup probes; "+
			"with /livez?exclude=etcd they are not restarted while etcd is away")
	fs.Var(&k.Flags, "kube-flag", "a flag for a component, as in apiserver:max-requests-inflight=100; may be repeated")
	workloads.RateVar(fs, &k.rate)
	fs.IntVar(&k.objects, "objects", 100, "objects that the clients read and update")
	fs.IntVar(&k.Nodes, "kube-nodes", 30, "nodes of the Kubernetes cluster, for which kwok stands in")
	fs.IntVar(&k.Pods, "kube-pods", 60, "pods on the nodes of --kube-nodes")
	return k
}

var _ reckon.Validator = (*controlPlane)(nil)

// Validate returns an error for a load that cannot be sent.
func (p *controlPlane) Validate(s reckon.Setting) error {
	p.members = len(s.Nodes)
	switch _, err := url.ParseRequestURI(p.Liveness); {
	case err != nil || !strings.HasPrefix(p.Liveness, "/"):
		return fmt.Errorf("--apiserver-liveness %q: want a path, such as /livez?exclude=etcd", p.Liveness)
	case !(p.rate > 0 && p.rate <= 1e4):
		return fmt.Errorf("--rate %v: must be above 0 and at most 10,000", p.rate)
	case p.objects < 1 || p.objects > 9_999:
		return fmt.Errorf("--objects %d: must be from 1 to 9,999", p.objects)
	case p.Nodes < 1 || p.Nodes > 1_000:
		return fmt.Errorf("--kube-nodes %d: must be from 1 to 1,000", p.Nodes)
	case p.Pods < 1 || p.Pods > 100*p.Nodes:
		return fmt.Errorf("--kube-pods %d: must be from 1 to %d, 100 for each node", p.Pods, 100*p.Nodes)
	case s.Recorded:
		return nil
	}
	return p.Flags.CheckStorage()
}

// Prepare finds or builds the components.
func (p *controlPlane) Prepare(ctx context.Context, progress io.Writer) (*reckon.Prepared, error) {
	if err := Fits(p.members, proc.FreeHeap()); err != nil {
		return nil, err
	}
	return p.edition.Prepare(ctx, p.Flags, progress)
}

// TargetFor returns the name of the API server on the member's host if faults target API servers instead of members.
// Otherwise it returns "".
func (p *controlPlane) TargetFor(member string) string {
	if p.scope != scopeAPIServer {
		return ""
	}
	return Named(APIServer, member)
}

// Use makes Launch run the prepared components.
func (p *controlPlane) Use(prepared reckon.Prepared) { p.Programs = prepared.Path }

// One in createEvery arrivals creates an object. Half of the others update one, and half read one.
const createEvery = 10

func objectKey(n int) string { return Prefix + strconv.Itoa(n) }

// objectValue returns a value that nobody else writes.
func objectValue(n int) string { return workloads.UniqueValue(n, 20) }

// preloadValues returns how many unique values are reserved for the preload.
func (p *controlPlane) preloadValues() int { return reckon.PreloadAttempts * p.objects }

// Ops creates, updates and reads objects, evenly spaced.
func (p *controlPlane) Ops(s reckon.Setting, client int, rng *rand.Rand) iter.Seq[reckon.Op] {
	pace := workloads.NewPace(s, p.rate)
	return func(yield func(reckon.Op) bool) {
		for n := client; ; n += len(s.Clients) {
			op := reckon.Op{Stage: history.Load, Due: pace.Due(n), Key: objectKey(rng.IntN(p.objects))}
			write := rng.IntN(2) == 0
			if n%createEvery == createEvery-1 {
				op.Key = objectKey(p.objects + n/createEvery)
				write = true
			}
			if write {
				op.Kind = history.Write
				op.Value = objectValue(p.preloadValues() + n)
			}
			if !yield(op) {
				return
			}
		}
	}
}

var _ reckon.Preloader = (*controlPlane)(nil)

// Preload creates the objects that are there from the beginning.
func (p *controlPlane) Preload(s reckon.Setting, client, attempt int) iter.Seq[reckon.Op] {
	return func(yield func(reckon.Op) bool) {
		for n := client; n < p.objects; n += len(s.Clients) {
			op := reckon.Op{
				Stage: history.Preload, Kind: history.Write, Key: objectKey(n), Value: objectValue(attempt*p.objects + n),
			}
			if !yield(op) {
				return
			}
		}
	}
}

var _ reckon.FinalReader = (*controlPlane)(nil)

// Final reads every object, including those that the load tried to create.
func (p *controlPlane) Final(s reckon.Setting) iter.Seq[reckon.Op] {
	return func(yield func(reckon.Op) bool) {
		pace := workloads.NewPace(s, p.rate)
		createdAt := func(n int) time.Duration { return pace.Due((n-p.objects)*createEvery + createEvery - 1) }
		for n := 0; n < p.objects || createdAt(n) < s.Duration; n++ {
			if !yield(reckon.Op{Stage: history.Final, Kind: history.Read, Key: objectKey(n)}) {
				return
			}
		}
	}
}

var _ reckon.WatchStarter = (*controlPlane)(nil)

// Watches returns an informer for each client.
func (p *controlPlane) Watches(_ reckon.Setting, client int) []reckon.Watch {
	return []reckon.Watch{{Key: Prefix, Prefix: true, First: client}}
}

// Checks verify the guarantees of Kubernetes: an acknowledged object exists at the end, reads are current, and a watch
// delivers every change once and in order.
func (p *controlPlane) Checks(s reckon.Setting) []reckon.Check {
	durable := workloads.HistoryCheck("durable", ifDecoded(check.DurableInOrder))
	durable.Packed = true
	durable.ByKey = true
	replicas := workloads.ReplicasCheck(s)
	replicas.Packed = true
	return []reckon.Check{
		replicas,
		durable,
		workloads.SharedCheck("watch", ifDecoded(workloads.CheckWatches)),
		workloads.LinearizableCheck(),
	}
}

// ifDecoded wraps a check that compares with the values in etcd. The result is unknown if a value could not be decoded,
// since the cause may be a setting of the API servers.
func ifDecoded(run func(*reckon.History) check.Result) func(*reckon.History) check.Result {
	return func(h *reckon.History) check.Result {
		i := slices.IndexFunc(h.Changes, Undecoded)
		if i < 0 {
			return run(h)
		}
		return check.Result{Detail: fmt.Sprintf("reckon cannot decode the value of %s at revision %d in etcd",
			h.Changes[i].Key, h.Changes[i].Revision)}
	}
}

// ConvertChange translates a change in etcd to the change that clients of the API servers see.
func (p *controlPlane) ConvertChange(c history.Change, stored string) (history.Change, bool) {
	return ConvertChange(p.Flags.EtcdPrefix(), c, stored)
}

// DialFront returns a client of the API servers on the members' hosts.
func (*controlPlane) DialFront(_ context.Context, members []reckon.Member, dial reckon.Dial) (reckon.Client, error) {
	return Dial(members, dial), nil
}

var _ worker.Launcher = (*controlPlane)(nil)

// Launch starts the control plane.
func (p *controlPlane) Launch(ctx context.Context, env worker.Env) (worker.Group, error) {
	c := p.Config
	c.AllMembers = p.etcd == allMembers
	c.WholeHost = p.scope == scopeHost
	return Launch(ctx, c, env)
}
