package faults

import (
	"errors"
	"math/rand/v2"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/admin"
	"github.com/reckon-bench/reckon/reckon/apprecord"
)

// requestFault affects the first request of each kind that the user's application sends in its window.
type requestFault struct {
	name         apprecord.RequestFault
	summary      string
	doc, source  string
	plan, detail string
}

var requestFaults = []requestFault{
	{
		name:    apprecord.DropRequests,
		summary: "let single requests of your application time out",
		doc:     "the first request of each kind from your application is not applied, and times out",
		source:  "a proposal that is lost on its way to etcd's leader",
		plan:    "drop the application's first request of each kind",
		detail:  "dropping the first request of each kind",
	},
	{
		name:    apprecord.DropReplies,
		summary: "apply single writes of your application, but time out",
		doc:     "the first write of each kind from your application is applied, but times out",
		source:  "a node that loses its leader after it has forwarded a proposal",
		plan:    "drop the reply to the application's first write of each kind",
		detail:  "dropping the reply to the first write of each kind",
	},
	{
		name:    apprecord.WatchGap,
		summary: "write a key just before your application watches it",
		doc: "a key that your application has read is written again, with the same value, " +
			"just before its first watch of each kind opens",
		source: "a configuration that changes while the application starts",
		plan:   "write a key before the application's first watch of each kind",
		detail: "writing a key before the first watch of each kind",
	},
}

func init() {
	for _, f := range requestFaults {
		register(reckon.Word[reckon.Fault]{
			Name: string(f.name), Summary: f.summary, Doc: f.doc, Source: f.source,
			New: func(*pflag.FlagSet) reckon.Fault { return f },
		})
	}
}

var _ reckon.Describer[reckon.FaultInfo] = (*requestFault)(nil)

func (requestFault) Info() reckon.FaultInfo { return reckon.FaultInfo{Only: reckon.RealOnly} }

var _ reckon.Validator = (*requestFault)(nil)

func (f requestFault) Validate(s reckon.Setting) error {
	if err := s.CheckClusterKind(f); err != nil {
		return err
	}
	if err := requireNoTarget(s); err != nil {
		return err
	}
	if err := checkAdminSupport(s); err != nil {
		return err
	}
	if err := requireApp(s); err != nil {
		return err
	}
	if !s.Traced && !s.Recorded {
		return errors.New("only the built-in etcd can single out a request; use the system etcd")
	}
	return nil
}

var _ reckon.Trialer = (*requestFault)(nil)

func (requestFault) Trial() reckon.Trial {
	// The watch ends at its first event. A time limit could end it before it is sent.
	const watch = "etcdctl watch --rev 1 in -- false"
	const app = "sh -c 'while :; do etcdctl put out v; etcdctl get in; " + watch + "; sleep 0.5; done'"
	return reckon.Trial{Workload: "app", Flags: map[string][]string{
		"app": {"ETCDCTL_COMMAND_TIMEOUT=1s " + app}, "app-setup": {"etcdctl put in v"}, "app-ignore": {"watches"},
		"fault-at": {"1s"}, "fault-for": {"6s"},
	}}
}

func (f requestFault) Strikes(s reckon.Setting, _ *rand.Rand) []reckon.Strike {
	from, to := middleThird(s)
	apply := appInjection(f.detail, admin.Step(f.name))
	// The heal waits until the last request has timed out.
	return []reckon.Strike{{From: from, To: to, Patient: true, Name: f.plan, Inject: apply}}
}
