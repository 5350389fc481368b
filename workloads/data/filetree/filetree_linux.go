// Package filetree is the workload filetree: Kibishii's workers, with generated file systems as their content.
// Importing it registers the workload and the role of its workers.
package filetree

import (
	"fmt"
	"iter"
	"math/rand/v2"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/flags"
	"github.com/reckon-bench/reckon/reckon/lib/seed"
	"github.com/reckon-bench/reckon/reckon/worker"
	"github.com/reckon-bench/reckon/workloads"
	"github.com/reckon-bench/reckon/workloads/data/config"
	"github.com/reckon-bench/reckon/workloads/data/tree"
)

const name = "filetree"

func init() {
	workloads.RegisterWorker(name, new(fileTree))
	reckon.Workloads.Register(reckon.Word[reckon.Workload]{
		Name: name,
		Doc: "a worker on each client host generates a file system, changes it repeatedly, and verifies each " +
			"generation. The workers coordinate through the store",
		New: func(fs *pflag.FlagSet) reckon.Workload {
			f := &fileTreeWorkload{}
			f.WorkerWorkload = workloads.WorkerWorkload{Flags: fs, Config: f.workerConfig}
			fs.StringVar(&f.parameters, "filetree", "",
				"parameters of the trees, as reckon data has them, e.g. size=64MiB,files=1000,change_rate=0.1")
			fs.IntVar(&f.generations, "filetree-generations", 50,
				"generations of a tree, after which a worker begins another one")
			flags.SecondsVar(fs, &f.lease, "filetree-lease", 5*time.Second,
				"how long a silent worker still counts as present, in whole seconds; slow links raise the default")
			return f
		},
	})
}

// fileTreeWorkload is the workload of workers with trees that go through generations.
type fileTreeWorkload struct {
	workloads.WorkerWorkload
	parameters  string
	generations int
	lease       time.Duration

	spec    tree.Spec // without the seed
	runSeed uint64    // the run's seed
}

var (
	_ worker.Launcher  = (*fileTreeWorkload)(nil)
	_ worker.TreeSizer = (*fileTreeWorkload)(nil)
	_ reckon.Warner    = (*fileTreeWorkload)(nil)
)

// defaultTree is small, so that passes are short: passes are what a fault can hit.
const defaultTree = "size=8MiB,files=100,directories=10"

var _ reckon.Validator = (*fileTreeWorkload)(nil)

// Validate returns an error for a store that workers cannot use, or a tree that cannot exist.
func (f *fileTreeWorkload) Validate(s reckon.Setting) (err error) {
	if err := f.workerConfig().Validate(s); err != nil {
		return err
	}
	if f.generations < 1 || f.generations > tree.MaxGeneration {
		return fmt.Errorf("--filetree-generations %d: must be between 1 and %d", f.generations, tree.MaxGeneration)
	}
	f.runSeed = s.Seed
	if f.spec, err = parseTree(f.parameters); err != nil {
		return fmt.Errorf("--filetree %s: %w", f.parameters, err)
	}
	if f.spec.Size == 0 {
		return fmt.Errorf("--filetree %s: size must be above 0, or there is nothing to verify", f.parameters)
	}
	_, err = tree.New(f.spec, f.generations-1)
	return err
}

// parseTree parses NAME=VALUE,NAME=VALUE on top of defaultTree.
func parseTree(text string) (tree.Spec, error) {
	var all []config.Setting
	for part := range strings.SplitSeq(defaultTree+","+text, ",") {
		if part == "" {
			continue
		}
		key, value, ok := strings.Cut(part, "=")
		if !ok {
			return tree.Spec{}, fmt.Errorf("%q: want NAME=VALUE", part)
		}
		key = strings.ReplaceAll(strings.TrimSpace(key), "-", "_")
		all = append(all, config.Setting{Name: key, Value: strings.TrimSpace(value)})
	}
	c, err := config.Default(all)
	if err != nil {
		return tree.Spec{}, err
	}
	return c.Hosts[0].Spec, nil
}

// Ops yields nothing: the workers have clients of their own.
func (f *fileTreeWorkload) Ops(reckon.Setting, int, *rand.Rand) iter.Seq[reckon.Op] {
	return func(func(reckon.Op) bool) {}
}

// treeFor returns the worker's tree, with a seed derived from its name.
func (f *fileTreeWorkload) treeFor(worker string) *fileTree {
	t := &fileTree{Spec: f.spec, Generations: f.generations}
	t.Spec.Seed = seed.Derive(f.runSeed, "filetree "+worker)
	return t
}

// Tree returns what the worker's tree holds after the pass.
func (f *fileTreeWorkload) Tree(worker string, pass int32) (files, dirs, bytes int64) {
	v, err := f.treeFor(worker).viewAfter(pass)
	if err != nil {
		return 0, 0, 0 // Validate has made all generations
	}
	t := v.Totals()
	return t.Files, t.Directories, t.Bytes
}

func (f *fileTreeWorkload) workerConfig() workloads.WorkerConfig {
	content := func(worker string) workloads.WorkerContent { return f.treeFor(worker) }
	return workloads.WorkerConfig{Workload: name, Lease: f.lease, Content: content}
}
