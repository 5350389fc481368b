package results

import (
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/machine/resources"
	"github.com/reckon-bench/reckon/reckon/plan"
)

// describeMachine describes this machine, with the CPUs and file systems that the plan's nodes get to themselves.
func describeMachine(p *plan.Plan, dir string) map[string]string {
	m := thisMachine(dir)
	if p.Simulated {
		return m
	}
	describeInherited(m, p)
	for i, parent := range p.Options.NodeDirList() {
		if path, err := filepath.Abs(parent); err == nil && i < len(p.Members) {
			m[p.Members[i].Name+"_file_system"] = thisMachine(path)["file_system"]
		}
	}
	if p.Options.NodeCPUs == 0 {
		return m
	}
	// The runner makes the same allocation, and reports its error.
	if a, err := resources.AvailableCPUs().Allocate(len(p.Members), p.Options.NodeCPUs); err == nil {
		m["reckon_cpus"] = a.Reckon.String()
		for i, cpus := range a.Nodes {
			m[p.Members[i].Name+"_cpus"] = cpus.String()
		}
	}
	return m
}

// describeInherited adds to m what the run's processes and hosts take over from this machine.
func describeInherited(m map[string]string, p *plan.Plan) {
	if tuning := resources.Environment(os.Environ()); tuning != nil {
		m[resources.EnvironmentKey] = strings.Join(tuning, " ")
	}
	if quota := resources.CPUQuota(); quota != nil {
		m[resources.QuotaKey] = strconv.FormatFloat(quota.Cores, 'f', -1, 32)
	}
	if p.Observed { // it has no hosts
		return
	}
	_, send := resources.TCPBuffers()
	m[resources.SendBufferKey] = strconv.Itoa(send)
	if send < resources.MaxBuffer { // the runner chooses the fabric later
		m[resources.NetemSendBufferKey] = strconv.Itoa(resources.MaxBuffer)
	}
	if name := p.Options.CongestionControl; link.MissingCongestion(name) {
		m[link.CongestionMissingKey] = name
	}
}
