package faults

import (
	"cmp"
	"context"
	"errors"
	"math/rand/v2"
	"time"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/admin"
	"github.com/reckon-bench/reckon/reckon/flags"
)

// Members read their certificates at each handshake, and the authorities that they trust only when they start.
func init() {
	register(reckon.Word[reckon.Fault]{
		Name:    "rotate-ca",
		Summary: "switch to another certificate authority",
		Group:   reckon.AdminFaults,
		Traits:  reckon.Irreversible,
		Doc: "the cluster moves to a new certificate authority. The nodes restart in turn to trust both, all " +
			"certificates are renewed, and the nodes restart again to trust only the new one. `--rotation " +
			"at-once` renews the certificates and drops the old authority before any restart, which causes an " +
			"outage",
		Source: "etcd-io/etcd#11555; siderolabs/talos#8808",
		New: func(fs *pflag.FlagSet) reckon.Fault {
			f := &rotateCA{}
			flags.ChoiceVar(fs, &f.how, "rotation", stepwise, []string{stepwise, atOnce},
				"how the certificate authority is replaced: with a period in which both are trusted, or at once")
			return f
		},
	})
}

// The values of --rotation.
const (
	stepwise = "stepwise"
	atOnce   = "at-once"
)

type rotateCA struct{ how string }

var _ reckon.Describer[reckon.FaultInfo] = (*rotateCA)(nil)

func (*rotateCA) Info() reckon.FaultInfo { return reckon.FaultInfo{Only: reckon.RealOnly} }

var _ reckon.Validator = (*rotateCA)(nil)

func (a *rotateCA) Validate(s reckon.Setting) error {
	errs := []error{s.CheckClusterKind(a), requireNoTarget(s)}
	if !s.Certified.Members || !s.Certified.Clients {
		errs = append(errs, errors.New("it needs TLS for both peers and clients; use --tls all"))
	}
	return cmp.Or(errs...)
}

var _ reckon.Trialer = (*rotateCA)(nil)

// Trial returns test settings that leave time for six restarts.
func (*rotateCA) Trial() reckon.Trial {
	return reckon.Trial{
		Flags: map[string][]string{"tls": {"all"}, "duration": {"24s"}, "fault-at": {"2s"}, "fault-for": {"18s"}},
	}
}

func (a *rotateCA) Strikes(s reckon.Setting, rng *rand.Rand) []reckon.Strike {
	from, to := middleThird(s)
	n := time.Duration(len(s.Nodes))
	if a.how == atOnce {
		slot := (to - from) / (n + 1)
		renew := renewCertificates(s, from, slot, rng)
		return append([]reckon.Strike{renew}, a.rollingRestart(s, from+slot, n*slot, admin.TrustSecond)...)
	}
	slot := (to - from) / (2*n + 1)
	all := append(a.rollingRestart(s, from, n*slot, admin.TrustBoth), renewCertificates(s, from+n*slot, slot, rng))
	return append(all, a.rollingRestart(s, from+(n+1)*slot, n*slot, admin.TrustSecond)...)
}

// rollingRestart returns injections that restart each node with the step applied. A rotation at once does not wait
// for the other nodes.
func (a *rotateCA) rollingRestart(s reckon.Setting, from, length time.Duration, step admin.Step) []reckon.Strike {
	rounds := 2
	if a.how == atOnce {
		rounds = 1
	}
	grace := shortenedGrace(s, rounds*len(s.Nodes))
	s.FaultAt = &from
	s.FaultFor = &length
	r := rolling{signal: reckon.Terminated, order: byName, steps: []admin.Step{step}, noWait: a.how == atOnce}
	return r.restarts(s, grace)
}

func renewCertificates(s reckon.Setting, at, slot time.Duration, rng *rand.Rand) reckon.Strike {
	tgt := drawTarget(s, roleRandom, rng)
	apply := func(ctx context.Context, c reckon.Cluster) (reckon.Injection, error) {
		n, err := tgt.resolveIn(c).targetNode(ctx)
		if err != nil {
			return reckon.Injection{}, err
		}
		return inject(ctx, "renewed all certificates", adminActions(c, n, admin.Renew)...)
	}
	return reckon.Strike{From: at, To: at + slot/2, Name: "renew all certificates", Inject: apply}
}
