package conditions

import (
	"errors"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results"
)

// userStore is a system with one command.
type userStore struct {
	reckon.System
	args []string
}

var _ plan.CommandRunner = (*userStore)(nil)

func (s userStore) UserCommands([]reckon.Member) [][]string { return [][]string{s.args} }

func planWithStore(args ...string) *plan.Plan {
	return &plan.Plan{System: userStore{args: args}}
}

func TestFilesOfCommandsAreFound(t *testing.T) {
	t.Chdir(t.TempDir())
	installed := filepath.Join(t.TempDir(), "installed")
	t.Setenv("PATH", filepath.Dir(installed))
	require.NoError(t, errors.Join(os.WriteFile(installed, nil, 0o777), os.Mkdir("src", 0o777)))
	write(t, "a", "src/main.py", "a.py", "my b.py", "store", "a.jar", "b.jar", "1.conf")
	for line, want := range map[string][]string{
		"python3 -u -X dev a.py":               {"a.py"},
		"python3 store missing.py . /dev/null": {"store"},
		`python3 "my b.py"`:                    {"my b.py"},
		`python3 my\ b.py`:                     {"my b.py"},
		"--script=my b.py":                     {"my b.py"},
		`sh -c 'true;python3 "my b.py"<a.py'`:  {"a.py", "my b.py"},
		"java -cp a.jar:b.jar Main":            {"a.jar", "b.jar"},
		"cat a.py ./a.py":                      {"a.py"},
		"cd src && python3 ./main.py":          {"src/main.py"},
		"env --chdir=src python3 main.py":      {"src/main.py"},
		`sh -c 'cat a.py 2>>store'`:            {"a.py"},
		`cat > "my b.py" a.py &>store >|a.jar`: {"a.py"},
		"cat 2>&1 a.py | cat >store <a.jar":    {"a.jar", "a.py"},
		"cat store >>store":                    {"store"},
		"cat " + absolute("src/main.py"):       {"src/main.py"},
		"installed --fast":                     {installed},
	} {
		p := planWithStore(line)
		AddCommandFiles(p)
		if got := slices.Sorted(maps.Keys(sumsOf(p.Origin))); !slices.Equal(got, want) {
			t.Errorf("%s: got %q, want %q", line, got, want)
		}
	}
	p := planWithStore()
	p.Options.ClientCmd = "client {targets} --config {id}.conf"
	p.Setting.Clients = []string{"c1", "c2"}
	if got := AddCommandFiles(p); got["1.conf"] == nil {
		t.Errorf("%s: got %v, want 1.conf", p.Options.ClientCmd, got)
	}
}

func TestFilesThatARunWritesAreNoInputs(t *testing.T) {
	t.Chdir(t.TempDir())
	names := []string{"store.py", "appended.log", "rewritten.log", "removed.pid", "new.log"}
	write(t, "a", names[:4]...)
	require.NoError(t, os.Chtimes("rewritten.log", time.Time{}, time.Unix(1, 0)))
	p := planWithStore(names...)
	p.Origin.Inputs = NamedInputs(plan.Flags{"flag": {"./appended.log"}})
	files := AddCommandFiles(p)
	run := results.PlanFile{Format: results.CurrentFormat, Origin: p.Origin}
	dir, err := results.Create("run")
	require.NoError(t, errors.Join(err, dir.WritePlan(run), os.Remove("removed.pid")))
	write(t, "ab", "appended.log", "new.log")
	write(t, "a", "rewritten.log")
	require.NoError(t, files.ForgetWritten(dir, run))

	write(t, "edited", names...)
	run, err = dir.ReadPlan()
	if got := (InputSums{}).Stale(run); !slices.Equal(got, names[:1]) {
		t.Errorf("got the changes %q and %v, want %q", got, err, names[:1])
	}
}

func TestOnlyRunsOfUsersProgramsAreNoted(t *testing.T) {
	var paths []string
	for i, run := range []results.PlanFile{
		{Args: plan.Args{System: "program"}},
		{Args: plan.Args{Workload: "watch,app"}},
		{Flags: plan.Flags{"client-cmd": {"./client"}}},
		{Args: plan.Args{System: "etcd", Workload: "append"}, Flags: plan.Flags{"client-cmd": nil}},
	} {
		run.Format = results.CurrentFormat
		run.Started = time.Date(2025, 5, 9-i, 12, 0, 0, 0, time.Local)
		dir, err := results.Create(filepath.Join(t.TempDir(), "run"))
		require.NoError(t, errors.Join(err, dir.WritePlan(run)))
		paths = append(paths, dir.Path())
	}
	var got strings.Builder
	NoteReused(&got, paths[3:], "")
	NoteReused(&got, paths, "")
	const want = "note: reusing 3 runs of your program, the oldest from 2025-05-07 12:00."
	if !strings.HasPrefix(got.String(), want) {
		t.Errorf("got %q, want %q", &got, want)
	}
}

func TestFileBesideTheMatrixIsNamed(t *testing.T) {
	t.Chdir(t.TempDir())
	require.NoError(t, os.Mkdir("study", 0o777))
	write(t, "", "study/a.csv", "study/my b.csv", "study/etcd", "study/both.csv", "both.csv")
	write(t, "# m.yaml\nsystem: etcd@./etcd\nf: [a.csv, both.csv, none.csv]\ng:\n - my b.csv # far\n", "study/m.yaml")
	for name, want := range map[string]bool{
		"a.csv": true, "my b.csv": true, "etcd": true, "both.csv": false, "none.csv": false, "m.yaml": false,
	} {
		err := ExplainMissing(errors.New(name+": no such file"), "study/m.yaml")
		if got := strings.Contains(err.Error(), "write study/"); got != want {
			t.Errorf("got %q, want a hint: %t", err, want)
		}
	}
}

func FuzzNamesInArgument(f *testing.F) {
	f.Add(`sh -c 'a "b c"\' --d=e:f >g $(h)`)
	f.Fuzz(func(t *testing.T, arg string) {
		if names := namesInArgument(arg); !slices.Contains(names, arg) {
			t.Errorf("%q: got %q, want the argument among them", arg, names)
		}
	})
}
