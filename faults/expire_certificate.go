package faults

import (
	"cmp"
	"context"
	"errors"
	"math/rand/v2"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/admin"
	"github.com/reckon-bench/reckon/reckon/flags"
)

// Certificates are checked only when a connection is opened. An expired one goes unnoticed until a restart or something
// else closes connections.
func init() {
	register(reckon.Word[reckon.Fault]{
		Name:    "expire-certificate",
		Summary: "let the certificate of a node or of clients expire",
		Group:   reckon.AdminFaults,
		Doc: "the certificate of the leader, of all clients or of both expires, as --expired says. Open " +
			"connections keep working, so the outage begins only after a restart or a `reset`",
		Source: "certificates of Kubernetes clusters that kubeadm made, which last a year; " +
			"etcd reads them at each handshake (client/pkg/transport)",
		New: func(fs *pflag.FlagSet) reckon.Fault {
			f := &expireCertificate{}
			flags.ChoiceVar(fs, &f.of, "expired", ofMembers, []string{ofMembers, ofClients, ofBoth},
				"whose certificates expire: those of the targeted members, "+
					"those of all clients (whatever the target), or both")
			return f
		},
	})
}

// The choices for which certificates expire.
const (
	ofMembers = "members"
	ofClients = "clients"
	ofBoth    = "both"
)

type expireCertificate struct{ of string }

var _ reckon.Describer[reckon.FaultInfo] = (*expireCertificate)(nil)

func (*expireCertificate) Info() reckon.FaultInfo {
	return reckon.FaultInfo{Only: reckon.RealOnly}
}

var _ reckon.Targeter = (*expireCertificate)(nil)

func (*expireCertificate) Targets() reckon.Targets { return reckon.AnyNodes }

var _ reckon.Validator = (*expireCertificate)(nil)

func (e *expireCertificate) Validate(s reckon.Setting) error {
	errs := []error{s.CheckClusterKind(e), validateTarget(s, e.Targets())}
	switch {
	case !s.Certified.Members:
		errs = append(errs, errors.New("this run has no certificates that could expire; add --tls all, "+
			"peers or clients"))
	case e.of != ofMembers && !s.Certified.Clients:
		errs = append(errs,
			errors.New("--expired "+e.of+": clients show no certificate in this run: want --tls all or clients"))
	}
	return cmp.Or(errs...)
}

func (e *expireCertificate) Strikes(s reckon.Setting, rng *rand.Rand) []reckon.Strike {
	from, to := middleThird(s)
	tgt := drawTarget(s, roleLeader, rng)
	plan := "let the certificate of WHO expire"
	switch e.of {
	case ofClients:
		plan = "let the certificates of all clients expire"
	case ofBoth:
		plan += ", and those of all clients"
	}
	apply := func(ctx context.Context, c reckon.Cluster) (reckon.Injection, error) {
		nodes, err := tgt.resolveIn(c).targetNodes(ctx)
		if err != nil {
			return reckon.Injection{}, err
		}
		var acts []action
		detail := "expired the certificate of all clients"
		if e.of != ofClients {
			detail = "expired the certificate of " + joinNodes(nodes)
			for _, n := range nodes {
				acts = append(acts, adminActions(c, n, admin.Expire)...)
			}
		}
		if e.of == ofBoth {
			detail += " and of all clients"
		}
		if e.of != ofMembers {
			acts = append(acts, adminActions(c, nodes[0], admin.ExpireClients)...)
		}
		return inject(ctx, detail, acts...)
	}
	return []reckon.Strike{{From: from, To: to, Name: tgt.describe(plan), Inject: apply}}
}

var _ reckon.Trialer = (*expireCertificate)(nil)

// Trial returns test settings with TLS.
func (*expireCertificate) Trial() reckon.Trial {
	return reckon.Trial{Flags: map[string][]string{"tls": {"all"}}}
}
