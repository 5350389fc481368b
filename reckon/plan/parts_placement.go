package plan

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/pflag"
)

// maxNodeCPUs is the size of the kernel's usual CPU mask.
const maxNodeCPUs = 1024

func (o *Options) bindPlacement(fs *pflag.FlagSet) {
	fs.IntVar(&o.NodeCPUs, "node-cpus", 0,
		"pin each node to this many cores of its own, and reckon to the rest; 0: all share the cores")
	fs.StringVar(&o.NodeDirs, "node-dirs", "",
		"a directory for each node, such as /mnt/a,/mnt/b,/mnt/c. The node's data goes into a new folder there")
}

// NodeDirList returns the directories of --node-dirs, in the order of the nodes.
func (o Options) NodeDirList() []string {
	if o.NodeDirs == "" {
		return nil
	}
	return strings.Split(o.NodeDirs, ",")
}

func (o Options) validatePlacement() error {
	switch {
	case o.NodeCPUs < 0 || o.NodeCPUs > maxNodeCPUs:
		return fmt.Errorf("--node-cpus %d: must be from 0 to %d", o.NodeCPUs, maxNodeCPUs)
	case slices.Contains(o.NodeDirList(), ""):
		return fmt.Errorf("--node-dirs %s: a name is empty; want a list such as /mnt/a,/mnt/b,/mnt/c", o.NodeDirs)
	case o.NodeDirs != "" && o.RecordDisks:
		return errors.New("--node-dirs: --record-disks keeps the disks in the run's directory; use only one of them")
	}
	return nil
}
