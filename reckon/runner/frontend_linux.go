package runner

// frontends is the extension of a workload with servers in front of the store, such as Kubernetes' API servers.
type frontends struct{ faultTarget }

func (f frontends) StandIn(member string) string {
	if server := f.plan.ActualTarget(member); server != member && f.workers.Holder() != nil {
		return server
	}
	return ""
}
