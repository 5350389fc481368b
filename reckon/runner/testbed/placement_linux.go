package testbed

import (
	"os"
	"path/filepath"
	"slices"

	"github.com/reckon-bench/reckon/reckon/machine/resources"
)

// pinRunner divides the CPUs as --node-cpus asks, and moves this process to those that no node gets. Call it before
// any host is made. Without the flag, the allocation is empty.
func (t *Testbed) pinRunner() (a resources.Allocation, err error) {
	if t.Plan.Options.NodeCPUs == 0 {
		return a, nil
	}
	if a, err = resources.AvailableCPUs().Allocate(len(t.Plan.Members), t.Plan.Options.NodeCPUs); err != nil {
		return a, err
	}
	return a, a.Reckon.PinProcess()
}

// pinNodes pins the thread of each node's host. That thread starts all of the host's processes, so a restarted node
// also has its CPUs from its first instruction.
func (t *Testbed) pinNodes(a resources.Allocation) error {
	for i, cpus := range a.Nodes {
		if err := t.Hosts[t.Plan.Members[i].Name].Do(cpus.PinThread); err != nil {
			return err
		}
	}
	return nil
}

// A dirMaker creates a directory with the name, and returns its path.
type dirMaker = func(name string) (dir string, err error)

// nodeScratch returns where the member's directories are made: in a new folder if the plan has --node-dirs, or else in
// the run's scratch directory.
func (t *Testbed) nodeScratch(member string, scratch dirMaker) (dirMaker, error) {
	parents := t.Plan.Options.NodeDirList()
	if len(parents) == 0 {
		return scratch, nil
	}
	links, err := scratch(resources.LinksDir)
	if err != nil {
		return nil, err
	}
	folder, err := resources.CreateFolder(parents[slices.Index(t.Plan.Setting.Nodes, member)], member, links)
	return func(name string) (string, error) {
		dir := filepath.Join(folder, name)
		return dir, os.MkdirAll(dir, 0o777)
	}, err
}
