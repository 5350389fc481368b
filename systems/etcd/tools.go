package etcd

import (
	"strings"

	"github.com/reckon-bench/reckon/reckon"
)

// The names under which reckon's binary is a tool of etcd's: people type the first.
const CtlRole, UtlRole = "etcdctl", "etcdutl"

var _ reckon.ToolProvider = (*etcd)(nil)

// Tools has etcdctl find all members, and log in.
func (e *etcd) Tools(members []reckon.Member) reckon.Tools {
	env := append(e.tls.environ(), "ETCDCTL_ENDPOINTS="+strings.Join(e.endpoints(members), ","))
	return reckon.Tools{Env: append(env, e.users.environ()...), Names: []string{CtlRole, UtlRole}}
}
