package repository_test

import (
	"go/parser"
	"go/token"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
)

const module = "github.com/reckon-bench/reckon"

// rules are what Go's internal folders cannot express: packages of from import none of never, directly or
// through other packages of this module. Patterns are as of go list.
var rules = []struct{ from, never, why string }{
	{"systems/...", "topologies topologies/... workloads workloads/... faults", "words do not know each other"},
	{"topologies/...", "systems systems/... workloads workloads/... faults", "words do not know each other"},
	{"workloads", "systems systems/... topologies topologies/... faults", "words do not know each other"},
	{"faults", "systems systems/... topologies topologies/... workloads workloads/...", "words do not know each other"},
	{"results/...", "reckon/runner reckon/observe reckon/host/... reckon/link/direct reckon/link/userspace reckon/link/netem reckon/reckontest", "recorded runs are read without running anything"},
	{"reckon/... internal/run/... internal/machine/... internal/syntax/...", "results/... internal/result/...",
		"a run knows nothing of how its record is read"},
	{"faults reckon/plan reckon/runner", "internal/run/appfacts internal/run/apprules",
		"they need only the contracts of package appstate"},
	{"reckon/sim", "reckon/runner reckon/host/...", "simulated runs touch no machine"},
	{"reckon/... results/... systems/... topologies/... workloads/... faults internal/...", "cmd/...", "parts are used by commands, not the other way around"},
	{"...", "go.etcd.io/etcd/server/v3/embed go.etcd.io/etcd/server/v3/etcdmain", "whatever imports it takes seconds more to link"},
}

// exempt are packages that are made of others of all parts: commands, and what Go tests use.
var exempt = []string{
	"reckon/sim/simulate", "reckon/sim/atlas", "reckon/reckontest", "results/judge/judgetest", "systems/etcdserver",
}

// pure are the packages that build on any operating system and touch none: neither os/exec nor
// golang.org/x/sys is among their imports.
var pure = strings.Fields("reckon reckon/admin reckon/manual reckon/amount reckon/certificate reckon/digraph reckon/disk reckon/limits reckon/registry reckon/history reckon/seed reckon/trigger reckon/flags reckon/text reckon/table reckon/stats reckon/delta reckon/link reckon/check reckon/parts reckon/plan " +
	"internal/run/answers internal/run/rejoin internal/run/span internal/run/withheld internal/run/waits " +
	"internal/run/linklimit internal/run/appfacts internal/run/apprules " +
	"internal/run/apprecord internal/run/appstate internal/machine/inputfile " +
	"internal/syntax/flagsyntax " +
	"internal/run/ability internal/run/flushtime internal/syntax/markdown internal/syntax/wording internal/run/overlap internal/run/passoutcome internal/run/traffic internal/syntax/yamlerr reckon/preview reckon/expect reckon/internal/clusterstate reckon/internal/correlated reckon/internal/nemesis reckon/internal/load " +
	"reckon/sim reckon/sim/client reckon/sim/internal/cluster reckon/sim/internal/coverage reckon/sim/disk reckon/sim/internal/face reckon/sim/invariant reckon/sim/internal/jitter reckon/sim/internal/kv reckon/sim/internal/loop reckon/sim/memory " +
	"internal/run/block internal/run/congestion internal/run/etcdrules internal/run/firstleader internal/run/repeat internal/run/trait " +
	"reckon/sim/network reckon/sim/node reckon/sim/raftkv reckon/sim/raftkv/wire reckon/sim/internal/scenario reckon/sim/internal/shrink reckon/sim/store reckon/sim/internal/trace reckon/sim/internal/wal reckon/sim/internal/world " +
	"workloads/data/draw workloads/data/stream workloads/internal/data/codec workloads/data/tree workloads/internal/data/config workloads/data/trace " +
	"workloads/data/damage workloads/data/expect workloads/internal/data/serve " +
	"systems/internal/gossip/codec systems/internal/gossip/hlc systems/internal/gossip/riblt systems/internal/gossip/recon systems/internal/gossip/starts systems/internal/gossip/stability systems/internal/gossip/state systems/internal/gossip/records systems/internal/gossip/member systems/internal/gossip/core reckon/outage")

func TestImportsFollowTheRules(t *testing.T) {
	imports := importsOf(t, func(string) bool { return true })
	for _, r := range rules {
		judged := false
		for _, from := range slices.Sorted(maps.Keys(imports)) {
			if !matches(r.from, from) || slices.Contains(exempt, from) {
				continue
			}
			judged = true
			if chain := importChain(imports, from, r.never); chain != nil {
				t.Errorf("%s, but %s", strings.Join(chain, " imports "), r.why)
			}
		}
		if !judged {
			t.Errorf("no package is %q", r.from)
		}
	}
	for _, name := range exempt {
		if imports[name] == nil {
			t.Errorf("%s is exempt, and is no package", name)
		}
	}
}

// importChain returns the shortest chain of imports from a package to one that the patterns match, or nil. It does not
// follow the imports of exempt packages.
func importChain(imports map[string][]string, from, patterns string) []string {
	seen := map[string]bool{from: true}
	for queue := [][]string{{from}}; len(queue) > 0; queue = queue[1:] {
		chain := queue[0]
		for _, to := range imports[chain[len(chain)-1]] {
			to = strings.TrimPrefix(to, module+"/")
			longer := append(slices.Clone(chain), to)
			if matches(patterns, to) {
				return longer
			}
			if !seen[to] && !slices.Contains(exempt, to) {
				seen[to] = true
				queue = append(queue, longer)
			}
		}
	}
	return nil
}

func TestIndirectImportsAreFollowed(t *testing.T) {
	imports := map[string][]string{
		"reckon/runner":  {"os", module + "/internal/run/a"},
		"internal/run/a": {module + "/results/summary"},
	}
	want := []string{"reckon/runner", "internal/run/a", "results/summary"}
	if got := importChain(imports, "reckon/runner", "results/..."); !slices.Equal(got, want) {
		t.Errorf("got the chain %v, want %v", got, want)
	}
}

// matches reports whether one of the patterns has the package.
func matches(patterns, name string) bool {
	return slices.ContainsFunc(strings.Fields(patterns), func(pattern string) bool {
		if pattern == "..." {
			return true
		}
		below, all := strings.CutSuffix(pattern, "/...")
		return name == below || all && strings.HasPrefix(name, below+"/")
	})
}

// anywhere reports whether the file is compiled on every operating system.
func anywhere(name string) bool {
	stem := strings.TrimSuffix(name, ".go")
	return !strings.HasSuffix(stem, "_linux") && !strings.HasSuffix(stem, "_unix")
}

func TestPurePackages(t *testing.T) {
	imports := importsOf(t, anywhere)
	for _, name := range pure {
		for _, to := range imports[name] {
			if to == "os/exec" || strings.HasPrefix(to, "golang.org/x/sys") && to != "golang.org/x/sys/cpu" { // cpu asks the CPU, not the system
				t.Errorf("%s must not import %s", name, to)
			}
			if ours, ok := strings.CutPrefix(to, module+"/"); ok && !slices.Contains(append(pure, "reckon/clock"), ours) {
				t.Errorf("%s is pure, and imports %s, which is not", name, ours)
			}
		}
	}
	// That they compile there is for make cross, which builds them: it takes the standard library
	// of two more systems.
	for _, system := range []string{"darwin", "windows"} {
		args := []string{"list", "-deps"}
		for _, name := range pure {
			args = append(args, "./"+name)
		}
		cmd := exec.Command("go", args...)
		cmd.Env = append(os.Environ(), "GOOS="+system, "GOARCH=arm64", "CGO_ENABLED=0")
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Errorf("GOOS=%s: %v\n%s", system, err, out)
		}
	}
}

// importsOf reads the imports of every package below the working directory, by its path in the
// module: of files that are no tests and whose name is wanted.
func importsOf(t *testing.T, wanted func(name string) bool) map[string][]string {
	t.Helper()
	all := map[string][]string{}
	err := filepath.WalkDir(".", func(file string, d fs.DirEntry, err error) error {
		name := d.Name()
		if _, own := os.Stat(filepath.Join(file, "go.mod")); own == nil && file != "." {
			return filepath.SkipDir // a module of its own
		}
		isOutput := slices.Contains([]string{"bin", "runs", "tree"}, file)
		switch {
		case err != nil:
			return err
		case d.IsDir() && name != "." && (strings.HasPrefix(name, ".") || name == "testdata" || isOutput):
			return filepath.SkipDir
		case d.IsDir() || !strings.HasSuffix(name, ".go") || strings.HasSuffix(name, "_test.go") || !wanted(name):
			return nil
		}
		f, err := parser.ParseFile(token.NewFileSet(), file, nil, parser.ImportsOnly)
		if err != nil {
			return err
		}
		at := path.Dir(filepath.ToSlash(file))
		all[at] = append(all[at], "")
		for _, i := range f.Imports {
			to, err := strconv.Unquote(i.Path.Value)
			if err != nil {
				return err
			}
			all[at] = append(all[at], to)
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return all
}
