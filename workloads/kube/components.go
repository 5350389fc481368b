package kube

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
)

// The components of a control plane, by the names of their programs.
const (
	APIServer  = "kube-apiserver"
	controller = "kube-controller-manager"
	scheduler  = "kube-scheduler"
	kwok       = "kwok"
)

// Components lists the components that accept flags.
var Components = []string{APIServer, controller, scheduler, kwok}

// Named returns the name that a component has in the record: "kube-scheduler on n1".
func Named(component, member string) string {
	return history.Instance{Program: component, Host: member}.String()
}

// A Flag is a command-line flag for a component.
type Flag struct{ Component, Name, Value string }

// parseFlag reads "apiserver:name=value"; the component's name may begin with kube-.
func parseFlag(s string) (f Flag, err error) {
	component, rest, ok := strings.Cut(s, ":")
	name, value, assigned := strings.Cut(strings.TrimLeft(rest, "-"), "=")
	if !ok || !assigned || name == "" {
		return f, fmt.Errorf("want a component and a flag, as in apiserver:max-requests-inflight=100")
	}
	i := slices.IndexFunc(Components, func(c string) bool { return c == component || c == "kube-"+component })
	if i < 0 {
		return f, fmt.Errorf(
			"there is no component %q; there are apiserver, controller-manager, scheduler and kwok", component)
	}
	return Flag{Components[i], name, value}, nil
}

func (f Flag) String() string {
	return strings.TrimPrefix(f.Component, "kube-") + ":" + f.Name + "=" + f.Value
}

// configDir is the directory of the files that the components of a run share.
type configDir string

func (d configDir) path(name string) string { return filepath.Join(string(d), name) }

// kubeconfig returns the path of the component's kubeconfig file, which names its user and the API server on the
// member's host.
func (d configDir) kubeconfig(component string, m reckon.Member) string {
	return d.path(component + "-" + m.Name + ".yaml")
}

// etcdAccess says how an API server connects to etcd.
type etcdAccess struct {
	endpoints     []string
	ca, cert, key string // "" without TLS
}

// apiServerCommand returns the command line of the member's API server. Apart from addresses and credentials, the flags
// are kubeadm's. Compaction is off, because the store's history is the record of the run.
func (d configDir) apiServerCommand(m reckon.Member, s etcdAccess, userFlags []Flag) []string {
	flags := []Flag{
		{"", "etcd-servers", strings.Join(s.endpoints, ",")},
		{"", "etcd-compaction-interval", "0"},
		{"", "advertise-address", m.Addr.String()},
		{"", "bind-address", m.Addr.String()},
		{"", "secure-port", fmt.Sprint(apiServerPort)},
		{"", "cert-dir", d.path("certificates-" + m.Name)},
		{"", "token-auth-file", d.path("tokens.csv")},
		{"", "authorization-mode", "Node,RBAC"},
		{"", "enable-admission-plugins", "NodeRestriction"},
		{"", "allow-privileged", "true"},
		{"", "enable-bootstrap-token-auth", "true"},
		{"", "service-cluster-ip-range", "10.96.0.0/12"},
		{"", "service-account-issuer", "https://kubernetes.default.svc.cluster.local"},
		{"", "service-account-key-file", d.path("accounts.pub")},
		{"", "service-account-signing-key-file", d.path("accounts.key")},
	}
	if s.ca != "" {
		flags = append(flags,
			Flag{"", "etcd-cafile", s.ca}, Flag{"", "etcd-certfile", s.cert}, Flag{"", "etcd-keyfile", s.key})
	}
	return commandLine(APIServer, flags, userFlags)
}

// clientFlags returns the flags of a component that is a client of the API server beside the member.
func (d configDir) clientFlags(component string, m reckon.Member) []Flag {
	return []Flag{
		{"", "kubeconfig", d.kubeconfig(component, m)},
		{"", "bind-address", m.Addr.String()},
		{"", "leader-elect", "true"},
	}
}

func (d configDir) controllerCommand(m reckon.Member, userFlags []Flag) []string {
	return commandLine(controller, append(d.clientFlags(controller, m),
		Flag{"", "service-account-private-key-file", d.path("accounts.key")},
		Flag{"", "controllers", "*,bootstrapsigner,tokencleaner"},
		Flag{"", "use-service-account-credentials", "true"}), userFlags)
}

func (d configDir) schedulerCommand(m reckon.Member, userFlags []Flag) []string {
	return commandLine(scheduler, d.clientFlags(scheduler, m), userFlags)
}

// shareLabel is the label that divides the nodes among the kwok processes.
const shareLabel = "reckon/share"

// kwokLeaseFlag has kwok renew the nodes' leases, unless it is 0.
const kwokLeaseFlag = "node-lease-duration-seconds"

// kwokCommand returns the command of the process that reports the status of one share of the nodes, and of their pods.
// Each node's lease is renewed by a heartbeat.
func (d configDir) kwokCommand(m reckon.Member, userFlags []Flag) []string {
	return commandLine(kwok, []Flag{
		{"", "kubeconfig", d.kubeconfig(kwok, m)}, {"", "config", d.path("stages.yaml")},
		{"", "manage-all-nodes", "false"}, {"", "manage-nodes-with-label-selector", shareLabel + "=" + m.Name},
		{"", kwokLeaseFlag, "0"},
	}, userFlags)
}

// commandLine returns the component's command line. A flag that the user has given replaces reckon's own.
func commandLine(component string, own, given []Flag) (args []string) {
	given = slices.DeleteFunc(slices.Clone(given), func(f Flag) bool { return f.Component != component })
	args = []string{component}
	for _, f := range own {
		if !slices.ContainsFunc(given, func(g Flag) bool { return g.Name == f.Name }) {
			args = append(args, "--"+f.Name+"="+f.Value)
		}
	}
	for _, f := range given {
		args = append(args, "--"+f.Name+"="+f.Value)
	}
	return args
}
