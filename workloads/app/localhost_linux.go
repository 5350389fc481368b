package app

import (
	"fmt"
	"net/netip"
	"slices"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/worker"
)

// defaultAddress is where etcd's clients connect unless they are told otherwise. Hosts have no IPv6.
var defaultAddress = netip.MustParseAddrPort("127.0.0.1:2379")

// serveLocalhost makes defaultAddress lead to the node of {endpoint}, if the configuration asks for that. A port that a
// Compose file has published there keeps its destination.
func (a *Application) serveLocalhost() error {
	if !a.config.Localhost {
		return nil
	}
	node, err := netip.ParseAddrPort(addressOf(leaderEndpoint(a.env)))
	if err != nil {
		err = fmt.Errorf("--app-localhost: the system's endpoints must have IP addresses: %w", err)
		return reckon.InputError{Err: err}
	}
	for _, host := range a.env.Setting.Clients {
		if slices.ContainsFunc(a.instances, func(in *instance) bool { return in.host == host && in.service.Verbatim }) {
			continue
		}
		if err := a.env.Redirect(host, []worker.Redirect{{From: defaultAddress, To: node}}); err != nil {
			return reckon.InputError{Err: fmt.Errorf("--app-localhost: %w", err)}
		}
	}
	return nil
}
