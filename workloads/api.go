package workloads

import (
	"errors"
	"fmt"
	"iter"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/etcdapi"
)

func init() {
	reckon.Workloads.Register(reckon.Word[reckon.Workload]{
		Name: "api",
		Doc: "random requests from all of etcd's KV, Watch and Lease API, on twelve keys; a model recomputes " +
			"every answer",
		New: func(fs *pflag.FlagSet) reckon.Workload {
			w := &apiWorkload{}
			RateVar(fs, &w.rate)
			fs.StringVar(&w.deviations, "send-deviations", "", "also send the requests that show these known "+
				"deviations of etcd, separated by commas: "+strings.Join(deviationNames(), ", ")+", or all")
			return w
		},
	})
}

// apiWorkload plans the time and the kind of each request. The client draws the rest. Package judge runs its check,
// which needs a record of its own.
type apiWorkload struct {
	rate       float64
	deviations string
}

// apiMix has the kinds of ordinary requests, each with its share in percent.
var apiMix = []struct {
	kind    etcdapi.Kind
	percent int
}{
	{etcdapi.Put, 17}, {etcdapi.Delete, 3}, {etcdapi.Txn, 22}, {etcdapi.Grant, 4}, {etcdapi.Revoke, 2},
	{etcdapi.Range, 11}, {etcdapi.RangeStream, 5}, {etcdapi.ReadTxn, 6},
	{etcdapi.LocalRange, 4}, {etcdapi.LocalTxn, 3}, {etcdapi.Malformed, 6}, {etcdapi.Compact, 1},
	{etcdapi.KeepAlive, 3}, {etcdapi.TimeToLive, 5}, {etcdapi.Leases, 2}, {etcdapi.Watch, 6},
}

// The first client writes large values once in largePeriod, and then watches them. With their previous values they
// exceed the 2 MiB at which etcd fragments a response by default. It also opens one stream with many watches.
// largeSteps has the earliest time of each request.
const largePeriod = time.Minute

var largeSteps = []struct {
	kind  etcdapi.Kind
	after time.Duration
}{
	{etcdapi.LargePut, 1000 * time.Millisecond}, {etcdapi.LargePut, 1100 * time.Millisecond},
	{etcdapi.LargePut, 1200 * time.Millisecond}, {etcdapi.LargePut, 1300 * time.Millisecond},
	{etcdapi.CrowdWatch, 2000 * time.Millisecond}, {etcdapi.LargeWatch, 2500 * time.Millisecond},
}

func deviationNames() (names []string) {
	for _, d := range etcdapi.Deviations {
		names = append(names, d.Name)
	}
	return names
}

var _ etcdapi.Workload = (*apiWorkload)(nil)

// SentDeviations returns the names in --send-deviations.
func (w *apiWorkload) SentDeviations() []string {
	if w.deviations == "all" {
		return deviationNames()
	}
	return strings.FieldsFunc(w.deviations, func(r rune) bool { return r == ',' })
}

var _ reckon.Describer[reckon.WorkloadInfo] = (*apiWorkload)(nil)

func (*apiWorkload) Info() reckon.WorkloadInfo {
	return reckon.WorkloadInfo{Needs: []reckon.Feature{etcdapi.Feature}}
}

var _ reckon.Validator = (*apiWorkload)(nil)

// Validate returns an error for a load that cannot be sent, or a cluster whose answers could not be checked.
func (w *apiWorkload) Validate(s reckon.Setting) error {
	switch {
	case s.Simulated:
		return errors.New("cannot be simulated, as the simulator has only a part of etcd's API")
	case s.Shared:
		return errors.New("needs a cluster of its own, whose whole history reckon can read; use mixed or watch")
	case !(w.rate > 0 && w.rate <= 1e6):
		return fmt.Errorf("--rate %v: must be above 0 and at most 1,000,000", w.rate)
	}
	for _, name := range w.SentDeviations() {
		if !slices.Contains(deviationNames(), name) && !s.Recorded {
			return fmt.Errorf("--send-deviations %s: want all, or some of %s", name,
				strings.Join(deviationNames(), ", "))
		}
	}
	return nil
}

func (w *apiWorkload) Ops(s reckon.Setting, client int, rng *rand.Rand) iter.Seq[reckon.Op] {
	pace := NewPace(s, w.rate)
	return func(yield func(reckon.Op) bool) {
		large := 0 // how many of the large steps have been taken
		for n := client; ; n += len(s.Clients) {
			kind := drawAPIKind(rng)
			due := pace.Due(n)
			step := largeSteps[large%len(largeSteps)]
			if client == 0 && due >= time.Duration(large/len(largeSteps))*largePeriod+step.after {
				kind = step.kind
				large++
			}
			op := kind.Op(n)
			op.Due = due
			if !yield(op) {
				return
			}
		}
	}
}

func drawAPIKind(rng *rand.Rand) etcdapi.Kind {
	n := rng.IntN(100)
	for _, share := range apiMix {
		if n -= share.percent; n < 0 {
			return share.kind
		}
	}
	panic("the shares of apiMix do not add up to 100")
}

// Checks returns none, because the plan adds replicas and package judge adds api.
func (*apiWorkload) Checks(reckon.Setting) []reckon.Check { return nil }
