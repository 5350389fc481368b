package validity

import (
	"errors"
	"slices"

	"github.com/reckon-bench/reckon/reckon/apprecord"
)

var (
	_ apprecord.NodeFinder     = (*model)(nil)
	_ apprecord.ServiceLocator = (*model)(nil)
)

// AppNode returns the node that the application was last seen to use before the current fault took effect.
func (m *model) AppNode() (string, error) {
	for _, e := range slices.Backward(eventsUntil(m.checker.history.Events, m.checker.faults[m.current].injected[0].At)) {
		if e.Kind == apprecord.Kind && e.Step == apprecord.UsedNode {
			return e.Subject, nil
		}
	}
	return "", errors.New("the record does not show the application's node")
}

// InstanceHosts returns the hosts on which instances of the service were started, or those that the
// current fault found to hold the lock.
func (m *model) InstanceHosts(service string) (hosts []string) {
	for _, e := range m.checker.history.Events {
		isBefore := e.At <= m.checker.faults[m.current].injected[0].At
		if e.Kind == apprecord.Kind && e.Step == apprecord.HeldLock && service == apprecord.LockHolder && isBefore {
			hosts = apprecord.LockHolders(e)
		}
		started := e.Kind == apprecord.Kind && e.Step == apprecord.Started && apprecord.Service(e.Subject) == service
		if host := apprecord.Host(e.Subject); started && !slices.Contains(hosts, host) {
			hosts = append(hosts, host)
		}
	}
	return hosts
}
