package faults

import (
	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon"
)

func init() {
	register(reckon.Word[reckon.Fault]{
		Name:    "unread-log",
		Summary: "stop reading the leader's log output",
		Group:   reckon.OverloadFaults,
		Doc: "nobody reads the leader's log output, so it blocks once 64 KiB are waiting. etcd writes that " +
			"much with `--etcd-flag log-level=debug`",
		Source: "etcd-io/etcd#22214; a log collector that hangs",
		New: func(*pflag.FlagSet) reckon.Fault {
			return &unreadLog{nodeFault{
				Kind: reckon.LogUnread, role: roleLeader,
				plan: "leave the log of WHO unread", window: middleThird,
			}}
		},
	})
}

type unreadLog struct{ nodeFault }

var _ reckon.Describer[reckon.FaultInfo] = (*unreadLog)(nil)

func (*unreadLog) Info() reckon.FaultInfo { return reckon.FaultInfo{Only: reckon.RealOnly} }

var _ reckon.Validator = (*unreadLog)(nil)

// Validate overrides nodeFault.Validate, which accepts only simulated clusters.
func (l *unreadLog) Validate(s reckon.Setting) error {
	if err := s.CheckClusterKind(l); err != nil {
		return err
	}
	return validateTarget(s, l.Targets())
}

var _ reckon.Trialer = (*unreadLog)(nil)

// Trial returns test settings in which etcd logs enough to block.
func (*unreadLog) Trial() reckon.Trial {
	return reckon.Trial{Flags: map[string][]string{"etcd-flag": {"log-level=debug"}}}
}
