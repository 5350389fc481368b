package faults

import (
	"errors"
	"math/rand/v2"
	"strings"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/admin"
	"github.com/reckon-bench/reckon/reckon/flags"
)

// The nodes restart as in an upgrade. Meanwhile, they disagree about their settings.
func init() {
	register(reckon.Word[reckon.Fault]{
		Name:    "reconfigure",
		Summary: "restart one node after another with other settings",
		Group:   reckon.AdminFaults,
		Traits:  reckon.Irreversible | reckon.TakesTurns | reckon.Procedure,
		Doc:     "as `upgrade`, but the nodes are restarted with the settings of --to-setting",
		Source:  "etcd's guide to tuning",
		New: func(fs *pflag.FlagSet) reckon.Fault {
			f := &reconfigure{rolling: operatorsRestart(admin.Reconfigure)}
			fs.Var(&f.settings, "to-setting", "a flag of etcd with which the nodes are restarted, such as "+
				exampleSetting+"; may be repeated, or list several with spaces between them")
			return f
		},
	})
}

const exampleSetting = "election-timeout=2000"

type reconfigure struct {
	rolling
	settings settingList
}

// settingList accepts several settings in one value, because an entry of a timeline has only one for each flag.
type settingList struct{ flags.Assignments }

func (l *settingList) Set(s string) error {
	for setting := range strings.FieldsSeq(s) {
		if err := l.Assignments.Set(setting); err != nil {
			return err
		}
	}
	return nil
}

var _ reckon.SelfHealing = (*reconfigure)(nil)

func (*reconfigure) HealsItself() bool { return false } // unlike rolling, the nodes do not go back

var _ reckon.Describer[reckon.FaultInfo] = (*reconfigure)(nil)

func (r *reconfigure) Info() reckon.FaultInfo {
	return reckon.FaultInfo{Only: reckon.RealOnly, NewSettings: []flags.Assignments{r.settings.Assignments}}
}

var _ reckon.Validator = (*reconfigure)(nil)

func (r *reconfigure) Validate(s reckon.Setting) error {
	err := s.CheckClusterKind(r)
	if err == nil {
		err = checkAdminSupport(s)
	}
	if err == nil {
		err = r.rolling.Validate(s)
	}
	if err == nil && len(r.settings.Assignments) == 0 {
		return errors.New("no setting is given; add one such as --to-setting " + exampleSetting)
	}
	return err
}

var _ reckon.Trialer = (*reconfigure)(nil)

func (*reconfigure) Trial() reckon.Trial {
	return reckon.Trial{Flags: map[string][]string{"to-setting": {exampleSetting}, "duration": {"12s"}}}
}

func (r *reconfigure) Strikes(s reckon.Setting, rng *rand.Rand) []reckon.Strike {
	all := r.rolling.Strikes(s, rng)
	for i := range all {
		all[i].Name += ", and start it again with " + r.settings.String()
	}
	return all
}
