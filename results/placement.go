package results

import (
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/reckon-bench/reckon/internal/machine/inherited"
	"github.com/reckon-bench/reckon/internal/machine/placement"
	"github.com/reckon-bench/reckon/internal/run/congestion"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results/provenance"
)

// describeMachine describes this machine, with the CPUs and file systems that the plan's nodes get to themselves.
func describeMachine(p *plan.Plan, dir string) map[string]string {
	m := provenance.Machine(dir)
	if p.Simulated {
		return m
	}
	describeInherited(m, p)
	for i, parent := range p.Options.NodeDirList() {
		if path, err := filepath.Abs(parent); err == nil && i < len(p.Members) {
			m[p.Members[i].Name+"_file_system"] = provenance.Machine(path)["file_system"]
		}
	}
	if p.Options.NodeCPUs == 0 {
		return m
	}
	// The runner makes the same allocation, and reports its error.
	if a, err := placement.Available().Allocate(len(p.Members), p.Options.NodeCPUs); err == nil {
		m["reckon_cpus"] = a.Reckon.String()
		for i, cpus := range a.Nodes {
			m[p.Members[i].Name+"_cpus"] = cpus.String()
		}
	}
	return m
}

// describeInherited adds to m what the run's processes and hosts take over from this machine.
func describeInherited(m map[string]string, p *plan.Plan) {
	if tuning := inherited.Environment(os.Environ()); tuning != nil {
		m[inherited.EnvironmentKey] = strings.Join(tuning, " ")
	}
	if quota := inherited.CPUQuota(); quota != nil {
		m[inherited.QuotaKey] = strconv.FormatFloat(quota.Cores, 'f', -1, 32)
	}
	if p.Observed { // it has no hosts
		return
	}
	_, send := inherited.TCPBuffers()
	m[inherited.SendBufferKey] = strconv.Itoa(send)
	if send < inherited.MaxBuffer { // the runner chooses the fabric later
		m[inherited.NetemSendBufferKey] = strconv.Itoa(inherited.MaxBuffer)
	}
	if name := p.Options.CongestionControl; congestion.Missing(name) {
		m[congestion.MissingKey] = name
	}
}
