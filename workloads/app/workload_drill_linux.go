package app

import (
	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/apprecord"
	"github.com/reckon-bench/reckon/workloads"
)

// drillLoadRate is the light load of a drill, in operations a second. It measures no outage of etcd, and several
// clusters may share the machine.
const drillLoadRate = 10

// drillFlag is the value of --app-drill.
type drillFlag struct {
	mode     apprecord.Mode
	expected apprecord.Expectations
	load     *workloads.Uniform // the light load, which a drill makes lighter
}

func (*drillFlag) Type() string { return "HOLDINGS" }

func (f *drillFlag) String() string {
	if f.mode == apprecord.Scenario {
		return f.expected.String()
	}
	return string(f.mode)
}

func (f *drillFlag) Set(text string) error {
	f.mode = apprecord.Mode(text)
	f.expected = apprecord.Expectations{}
	f.load.Rate = drillLoadRate
	switch f.mode {
	case apprecord.SingleRun:
		f.load.Rate = appLoadRate
		return nil
	case apprecord.Survey:
		return nil
	}
	f.mode = apprecord.Scenario
	return f.expected.UnmarshalText([]byte(text))
}

// splitClients returns the setting of the instances, and that of the light load. In a drill's scenario the load has the
// last client host to itself, so that etcd's revision goes on growing while an instance is cut off.
func (w *workload) splitClients(s reckon.Setting) (instances, load reckon.Setting) {
	instances = s
	load = s
	if last := len(s.Clients) - 1; w.rules.drill.mode == apprecord.Scenario && last > 0 {
		instances.Clients, load.Clients = s.Clients[:last], s.Clients[last:]
	}
	return instances, load
}
