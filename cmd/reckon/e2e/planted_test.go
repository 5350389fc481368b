package e2e_test

import (
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/txtar"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/resultstest"
	"github.com/reckon-bench/reckon/results/study/hunt"
)

// A plantedBug is one that a kind of fault provokes. Others may too, but no undisturbed run does.
type plantedBug struct {
	kind, name string
	faults     string // a pattern of the kind's words
}

// plantedBugs has a bug for each kind of fault. That of clocks is a defect of the store gossip, as simulated etcd reads no
// clock; the others are in testdata/planted/etcd.txtar.
var plantedBugs = []plantedBug{
	{"crash", "replays-an-entry", "leader|restart-all|rolling"},
	{"pause", "reads-when-deposed", "pause"},
	{"partition", "reads-without-leader", "bridge|chained|detach-follower|[a-z]*-partial|isolate[-a-z]*|majority|one-way[-a-z]*|partial-partition"},
	{"delay", "proposes-again", "flaky-link|lossy|slow-link|slow-disk|stalled-disk"},
	{"power", "skips-fsync", "power-cut|torn-write"},
	{"disk-error", "ignores-write-errors", "failing-disk|full-disk"},
	{"disk-damage", "cuts-a-damaged-log", "bit-rot"},
	{"overload", "one-ignores-the-quota", "quota"},
	{"maintenance", "defragments-a-key-away", "defrag"},
	{"membership", "snapshot-without-leases", "add-learner|replace-member"},
	{"clock", "wall-clock-stamps", "clock-jump|clock-skew"},
}

// plantedBudget is how many runs a search gets for a planted bug: about what its area gets in one call of scripts/studies/search/run.
const plantedBudget = 120

// TestSearchFindsPlantedBugs searches as scripts/studies/search/run does, from the beginning, but in a store with one planted bug.
// A bug counts as found when a run with a fault of its kind is invalid, and the bug has acted in that run. Runs
// overlap, so the number of runs needed differs from one search to the next.
func TestSearchFindsPlantedBugs(t *testing.T) {
	testenv.NeedExhaustive(t, "test-planted")
	needHosts(t)
	server := plantedEtcd(t)
	t.Run("control", func(t *testing.T) { plantedBugsNeedFaults(t, server) })
	for _, p := range plantedBugs {
		t.Run(p.kind, func(t *testing.T) { p.search(t, server) })
	}
}

// keptRun matches what a search prints of a failure that it keeps: the reason, the run's name, and its command.
var keptRun = regexp.MustCompile(`(?m)^(\S.*)\n  \S*/(\S+)\n  (reckon .*)$`)

// search goes on until a run with a fault of the bug's kind is invalid, in which the bug has acted.
func (p plantedBug) search(t *testing.T, server string) {
	dir := t.TempDir()
	area := "etcd-3.7"
	from := "\nsystem: etcd\n"
	to := "\nsystem: etcd@" + server + "\n"
	if p.kind == "clock" {
		area = "clocks"
		from = "\nflags:\n"
		to = "\nflags:\n  gossip-defect: " + p.name + "\n"
	}
	space, err := os.ReadFile(testenv.Path("scripts/studies/search/search.yaml"))
	require.NoError(t, errors.Join(err, os.WriteFile(filepath.Join(dir, "s.yaml"), []byte(strings.Replace(string(space), from, to, 1)), 0o666)))
	ofKind := regexp.MustCompile(`(--faults='|; )(` + p.faults + `) `)
	for begun := uint64(0); begun < plantedBudget; {
		cmd := exec.Command(commandLink(t), "search", "s.yaml", "--area", area, "--runs", fmt.Sprint(plantedBudget-begun),
			"--until", "invalid", "--jobs", "3", "--result-location", fmt.Sprint("from-", begun))
		cmd.Dir = dir
		cmd.Env = plantedEnvironment(dir, p.name)
		out, _ := cmd.CombinedOutput() // it has what was found
		text, e1 := os.ReadFile(filepath.Join(dir, "s.state.yaml"))
		state, e2 := hunt.Parse(text)
		err := errors.Join(e1, e2)
		require.NoError(t, err, "no run was made: %s", out)
		require.NotEqual(t, begun, state.Runs, "no run was made: %s", out)
		begun = state.Runs
		notes, _ := os.ReadFile(filepath.Join(dir, "notes")) // missing where the bug never acted
		for _, kept := range keptRun.FindAllStringSubmatch(string(out), -1) {
			reason := kept[1]
			name := kept[2]
			command := kept[3]
			t.Logf("%s: %.200s\n%s", name, reason, command)
			acted := strings.Contains(string(notes), "/"+name+"/") || p.kind == "clock" && validWithout(t, command, p.name)
			if acted && ofKind.MatchString(command) {
				return
			}
		}
	}
	t.Errorf("%s was not found in %d runs", p.name, plantedBudget)
}

// validWithout reports whether the simulated run is valid without gossip's defect.
func validWithout(t *testing.T, command, defect string) bool {
	cmd := exec.Command("sh", "-c", strings.Replace(command, " --gossip-defect="+defect, "", 1))
	cmd.Dir, cmd.Env = t.TempDir(), append(os.Environ(), "PATH="+filepath.Dir(commandLink(t))+":"+os.Getenv("PATH"))
	return cmd.Run() == nil
}

func plantedEnvironment(dir string, bugs ...string) []string {
	return append(os.Environ(), "PLANTED_BUGS="+strings.Join(bugs, ","), "PLANTED_NOTES="+filepath.Join(dir, "notes"))
}

// plantedBugsNeedFaults wants a run without faults to be valid, with all bugs at once.
func plantedBugsNeedFaults(t *testing.T, server string) {
	var bugs []string
	for _, p := range plantedBugs {
		bugs = append(bugs, p.name)
	}
	dir := filepath.Join(t.TempDir(), "run")
	var out []byte
	status := 0
	resultstest.Real(t.Logf, dir, func() int {
		cmd := exec.Command(commandLink(t), "etcd@"+server, "simple", "watch,lease,lock", "none", "--duration=10s", "--result-location", dir)
		cmd.Env = plantedEnvironment(filepath.Dir(dir), bugs...)
		out, _ = cmd.CombinedOutput()
		status = cmd.ProcessState.ExitCode()
		return status
	})
	if status != results.StatusValid.Exit() {
		t.Errorf("exit status %d:\n%s", status, out)
	}
}

// plantedEtcd builds the version of etcd that is built in, with the planted bugs, and returns the program's path.
func plantedEtcd(t *testing.T) string {
	const module = "go.etcd.io/etcd/server/v3"
	must := func(err error) {
		t.Helper()
		require.NoError(t, err)
	}
	tool := func(args ...string) string {
		t.Helper()
		out, err := exec.Command("go", args...).CombinedOutput()
		require.NoError(t, err, "go %v: %v\n%s", args, err, out)
		return strings.TrimSpace(string(out))
	}
	dir := t.TempDir()
	mod := filepath.Join(dir, "go.mod")
	for _, name := range []string{"go.mod", "go.sum"} {
		text, err := os.ReadFile(testenv.Path(name))
		must(errors.Join(err, os.WriteFile(filepath.Join(dir, name), text, 0o666)))
	}
	for name, path := range map[string]string{"etcd.txtar": module, "raft.txtar": "go.etcd.io/raft/v3"} {
		source := filepath.Join(dir, name)
		must(os.CopyFS(source, os.DirFS(tool("list", "-m", "-f", "{{.Dir}}", path))))
		archive, err := txtar.ParseFile("testdata/planted/" + name)
		must(err)
		for _, f := range archive.Files {
			must(plant(filepath.Join(source, f.Name), f.Data))
		}
		tool("mod", "edit", "-replace="+path+"="+source, mod)
	}
	tool("build", "-modfile="+mod, "-ldflags=-s -w", "-o", filepath.Join(dir, "etcd"), module)
	return filepath.Join(dir, "etcd")
}

// plant writes a file, and renames the functions beside it that it declares too.
func plant(path string, text []byte) error {
	planted, err := functions(text)
	others, _ := filepath.Glob(filepath.Join(filepath.Dir(path), "*.go")) // the pattern is sound
	for _, other := range others {
		source, e1 := os.ReadFile(other)
		all, e2 := functions(source)
		for _, f := range slices.Backward(all) {
			if slices.ContainsFunc(planted, func(g function) bool { return g.name == f.name }) {
				source = slices.Insert(source, f.offset, []byte("honest_")...)
			}
		}
		err = errors.Join(err, e1, e2, os.WriteFile(other, source, 0o666))
	}
	return errors.Join(err, os.MkdirAll(filepath.Dir(path), 0o777), os.WriteFile(path, text, 0o666))
}

// A function has its name, with the type of its receiver, at an offset of its file.
type function struct {
	name   string
	offset int
}

func functions(source []byte) (all []function, err error) {
	files := token.NewFileSet()
	file, err := parser.ParseFile(files, "", source, parser.SkipObjectResolution)
	if err != nil {
		return nil, err
	}
	for _, d := range file.Decls {
		if f, is := d.(*ast.FuncDecl); is {
			name := f.Name.Name
			if f.Recv != nil {
				name = types.ExprString(f.Recv.List[0].Type) + "." + name
			}
			all = append(all, function{name, files.Position(f.Name.Pos()).Offset})
		}
	}
	return all, nil
}
