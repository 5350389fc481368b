package faults

import (
	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/apprecord"
)

func init() {
	register(reckon.Word[reckon.Fault]{
		Name:    "change-keys",
		Summary: "run your command that changes your application's keys",
		Group:   reckon.AdminFaults,
		Traits:  reckon.Instant | reckon.RunsCommand,
		Doc: "the command of --app-change creates, changes or deletes keys of your application. " +
			"During another fault, --app-view then shows whether the application keeps stale data",
		Source: "a peer that leaves during an outage",
		New: func(*pflag.FlagSet) reckon.Fault {
			return &changeKeys{appDataFault{
				step: apprecord.ChangeKeys, trialApp: "etcdctl watch --prefix trial/",
				plan: "run --app-change", detail: "ran --app-change",
			}}
		},
	})
}

// changeKeys lets the workload app run the user's command.
type changeKeys struct{ appDataFault }

var _ reckon.Trialer = (*changeKeys)(nil)

func (k *changeKeys) Trial() reckon.Trial {
	trial := k.appDataFault.Trial()
	trial.Flags["app-change"] = []string{"etcdctl put trial/key value"}
	return trial
}
