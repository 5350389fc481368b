package launch

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"golang.org/x/sys/unix"

	"github.com/reckon-bench/reckon/reckon/machine/files"
	"github.com/reckon-bench/reckon/reckon/machine/resources"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results"
)

// CheckPlacement returns an error if this machine lacks the cores or the directories for that many simultaneous runs of
// the plan.
func CheckPlacement(p *plan.Plan, jobs int) error {
	for _, dir := range p.Options.NodeDirList() {
		if err := unix.Access(dir+"/.", unix.W_OK|unix.X_OK); err != nil {
			return fmt.Errorf("--node-dirs: %s: %w; want an existing directory that you can write to", dir, err)
		}
	}
	if p.Options.NodeCPUs == 0 {
		return nil
	}
	return resources.AvailableCPUs().Check(len(p.Members), p.Options.NodeCPUs, max(1, jobs))
}

// LeaveNodeCPUs moves this process, and the checkers that it starts, off the CPUs that the plan's nodes will get.
func LeaveNodeCPUs(p *plan.Plan) error {
	if p.Options.NodeCPUs == 0 {
		return nil
	}
	all := resources.AvailableCPUs()
	a, err := all.Allocate(len(p.Members), p.Options.NodeCPUs)
	if err != nil {
		return err
	}
	if err := os.Setenv(resources.PlacementVariable, all.String()); err != nil {
		return err
	}
	return a.Reckon.PinProcess()
}

// giveNodeFolders gives each folder of --node-dirs to the owner of its directory, in case the data is kept.
func giveNodeFolders(dir *results.Dir) (err error) {
	for _, folder := range resources.Folders(dir.Path(results.ScratchDir)) {
		err = errors.Join(err, files.GiveToOwner(folder, filepath.Dir(folder)))
	}
	return err
}
