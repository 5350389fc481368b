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
)

// The nodes change their version in turn, as operators do it: they get SIGTERM, followers first, and the leader hands
// over before its turn. Meanwhile, the cluster runs mixed versions.
func init() {
	for _, row := range []struct {
		name, summary, doc, source string
		down                       bool
	}{
		{
			"upgrade", "restart one node after another on a newer version",
			"the nodes are stopped (SIGTERM) in turn, followers first, and restarted as another version",
			"etcd's guides to upgrades", false,
		},
		{
			"downgrade", "restart one node after another on an older version",
			"as `upgrade`, to an older version, which the cluster is asked to allow first",
			"etcd's guides to downgrades", true,
		},
	} {
		register(reckon.Word[reckon.Fault]{
			Name: row.name, Doc: row.doc, Source: row.source,
			Summary: row.summary, Group: reckon.AdminFaults, Traits: reckon.Irreversible,
			New: func(fs *pflag.FlagSet) reckon.Fault {
				f := &upgrade{rolling: operatorsRestart(admin.Switch), down: row.down}
				fs.StringVar(&f.to, "to-version", "", "the version to which members are switched, "+
					"as after the @ of the system (default: the one built into reckon)")
				return f
			},
		})
	}
}

type upgrade struct {
	rolling
	down bool
}

var _ reckon.SelfHealing = (*upgrade)(nil)

func (*upgrade) HealsItself() bool { return false } // unlike rolling, the members do not go back

var _ reckon.Describer[reckon.FaultInfo] = (*upgrade)(nil)

func (u *upgrade) Info() reckon.FaultInfo {
	return reckon.FaultInfo{Only: reckon.RealOnly, Upgrade: &reckon.Upgrade{To: u.to, Lowers: u.down}}
}

var _ reckon.Validator = (*upgrade)(nil)

func (u *upgrade) Validate(s reckon.Setting) error {
	errs := []error{s.CheckClusterKind(u)}
	if !s.Administered {
		errs = append(errs, errors.New("this system cannot be upgraded or downgraded; use etcd"))
	}
	return cmp.Or(append(errs, u.rolling.Validate(s))...)
}

var _ reckon.Trialer = (*upgrade)(nil)

// Trial returns the test settings. An upgrade goes to reckon's own binary, which contains etcd. A downgrade goes to the
// previous minor version, and leaves etcd time to prepare for it.
func (u *upgrade) Trial() reckon.Trial {
	if u.down {
		return reckon.Trial{
			Flags: map[string][]string{
				"to-version": {"v3.6.16"}, "duration": {"30s"}, "fault-at": {"16s"}, "fault-for": {"9s"},
			},
		}
	}
	return reckon.Trial{Flags: map[string][]string{"to-version": {"/proc/self/exe"}, "duration": {"12s"}}}
}

// downgradeLeadTime is how long before the first restart a downgrade is enabled. etcd checks only every few seconds
// whether it must convert its data.
const downgradeLeadTime = 12 * time.Second

func (u *upgrade) Strikes(s reckon.Setting, rng *rand.Rand) []reckon.Strike {
	all := u.rolling.Strikes(s, rng)
	for i := range all {
		all[i].Name += ", and start it again as " + u.targetVersion()
	}
	if !u.down {
		return all
	}
	from := all[0].From
	apply := func(ctx context.Context, c reckon.Cluster) (reckon.Injection, error) {
		leader, err := c.Leader(ctx)
		if err != nil {
			return reckon.Injection{}, err
		}
		return inject(ctx, "allowed a downgrade", adminActions(c, leader, admin.Lower)...)
	}
	allow := reckon.Strike{From: max(0, from-downgradeLeadTime), To: from, Name: "allow a downgrade", Inject: apply}
	return append([]reckon.Strike{allow}, all...)
}
