package launch

import "os"

// SimulationHint ends a message about a machine that cannot run real clusters.
func SimulationHint() string {
	return "simulated runs work here: " + os.Args[0] + " simulate etcd simple uniform leader"
}
