package resources

import (
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
)

// CPUs is a list of logical CPUs, by the kernel's numbers. Hardware threads of one core are next to each other.
type CPUs []int

// String returns the numbers with commas between them.
func (c CPUs) String() string {
	numbers := make([]string, len(c))
	for i, cpu := range c {
		numbers[i] = strconv.Itoa(cpu)
	}
	return strings.Join(numbers, ",")
}

// PlacementVariable names the environment variable in which reckon tells its child processes which CPUs their run may divide.
const PlacementVariable = "RECKON_CPUS"

// AvailableCPUs returns the CPUs that this process's run may divide: those that its parent assigned, or else its own.
func AvailableCPUs() CPUs {
	assigned, ok := os.LookupEnv(PlacementVariable)
	if !ok {
		return ownCPUs()
	}
	var all CPUs
	for number := range strings.SplitSeq(assigned, ",") {
		if cpu, err := strconv.Atoi(number); err == nil {
			all = append(all, cpu)
		}
	}
	return all
}

// Share returns the CPUs of one of several jobs, counted from 0. All shares are equally large, so that their runs can
// be compared.
func (c CPUs) Share(job, jobs int) CPUs {
	size := len(c) / jobs
	return c[job*size : (job+1)*size]
}

// An Allocation divides the CPUs of one run.
type Allocation struct {
	Nodes  []CPUs // in the order of the nodes
	Reckon CPUs   // for the runner, the links and the clients
}

// Check returns an error unless each of the jobs can have perNode CPUs for each node, and one for reckon.
func (c CPUs) Check(nodes, perNode, jobs int) error {
	need := (nodes*perNode + 1) * jobs
	if perNode == 0 || need <= len(c) {
		return nil
	}
	each := ""
	if jobs > 1 {
		each = fmt.Sprintf(", in each of %d jobs", jobs)
	}
	return fmt.Errorf("--node-cpus %d: needs %d cores (%d for nodes and 1 for reckon%s), but this process may use %d",
		perNode, need, nodes*perNode, each, len(c))
}

// Allocate gives each node perNode CPUs, which must be at least 1. reckon gets the first ones, because CPU 0 often
// handles the most interrupts.
func (c CPUs) Allocate(nodes, perNode int) (Allocation, error) {
	if err := c.Check(nodes, perNode, 1); err != nil {
		return Allocation{}, err
	}
	rest := len(c) - nodes*perNode
	return Allocation{Reckon: c[:rest], Nodes: slices.Collect(slices.Chunk(c[rest:], perNode))}, nil
}
