package plan

import (
	"errors"
	"slices"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/apprecord"
	"github.com/reckon-bench/reckon/reckon/plan/trait"
)

// applyApplication fills in the fields of the Setting that describe a user's application. It needs the other fields.
func (p *Plan) applyApplication() {
	if store, ok := p.System.(apprecord.Store); ok && p.Setting.HasApp {
		p.Setting.Traced = store.CanTrace() && p.Next == nil // another version would leave the traces incomplete
	}
	for _, w := range p.Workloads {
		if placer, ok := w.Value.(apprecord.Workload); ok && !p.Recorded { // its Compose file may be gone
			p.Setting.Services = placer.ServiceHosts(p.Setting)
		}
	}
}

// checkAppChange rejects the fault change-keys without its command, which is a flag of the workload.
func (p *Plan) checkAppChange() error {
	changesKeys := slices.ContainsFunc(p.Injections, func(s Injection) bool {
		return trait.Has(s.Fault, reckon.RunsCommand)
	})
	if changesKeys && p.Flags["app-change"] == nil {
		return errors.New("fault change-keys: it needs a command, such as --app-change 'etcdctl del cfg/mode'")
	}
	return nil
}
