package plan

import (
	"fmt"

	"github.com/reckon-bench/reckon/reckon"
)

// checkClientPolicy rejects the settings of reckon's etcd client if that client does not send the load.
func (p *Plan) checkClientPolicy() error {
	var flag string
	switch o := p.Options; {
	case o.Balance == reckon.LeastRequest:
		flag = "--balance " + o.Balance
	case o.RequireLeader == reckon.RequireLeaderYes, o.RequireLeader == reckon.RequireLeaderRetry:
		flag = "--require-leader " + o.RequireLeader
	default:
		return nil
	}
	const subject = "only reckon's etcd client has this setting"
	switch {
	case p.Abilities().PolicyDialer == nil:
		return fmt.Errorf("%s: %s, and system %s has another; leave the flag out, or use etcd",
			flag, subject, p.Args.System)
	case p.Options.ClientCmd != "":
		return fmt.Errorf("%s: %s, and --client-cmd replaces it; leave one of them out", flag, subject)
	case p.Front() != nil:
		return fmt.Errorf("%s: %s, and workload %s uses API servers; leave the flag out",
			flag, subject, p.Args.Workload)
	case len(p.Launchers()) == len(p.Workloads):
		return fmt.Errorf("%s: %s, and workload %s has its own; leave the flag out, or add a load, as in uniform,%[3]s",
			flag, subject, p.Args.Workload)
	case p.Simulated:
		return fmt.Errorf("%s: cannot be simulated", flag)
	}
	return nil
}
