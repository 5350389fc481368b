package systems

import (
	"fmt"
	"os"
	"strings"

	"github.com/moby/sys/reexec"

	"github.com/reckon-bench/reckon/reckon"
)

// The names under which reckon's binary is a tool of etcd's: people type the first.
const etcdctlRole, etcdutlRole = "etcdctl", "etcdutl"

// BuiltInTools are the main functions of these tools, by those names, as BuiltInEtcd is the server's.
var BuiltInTools map[string]func()

func init() {
	for _, role := range []string{etcdctlRole, etcdutlRole} {
		reexec.Register(role, func() {
			start := BuiltInTools[role]
			if start == nil {
				fmt.Fprintf(os.Stderr,
					"this program has no %s built in: import github.com/reckon-bench/reckon/systems/etcdserver\n", role)
				os.Exit(2)
			}
			start()
		})
	}
}

// Tools has etcdctl find all members, and log in.
func (e *etcd) Tools(members []reckon.Member) reckon.Tools {
	env := append(e.tls.environ(), "ETCDCTL_ENDPOINTS="+strings.Join(e.Endpoints(members), ","))
	return reckon.Tools{Env: append(env, e.users.environ()...), Names: []string{etcdctlRole, etcdutlRole}}
}
