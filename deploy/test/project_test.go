package test

import (
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// A project is the machine on which the recipes of docs/tasks/nightly.md run. These are below its root:
//
//	etcd/    a clone of origin/, which has a go.work, as etcd 3.7 has
//	source/  stands in for reckon's repository: its Makefile and action build a program that starts bin/reckon
//	tools/   the stand-ins for other programs
//	log      what tonight's commands printed
type project struct {
	t     *testing.T
	root  string
	night int
	hub   *hub
}

// standIns are shell scripts, by their paths. reckon simulates its runs, and takes a file of flags for etcd's binary.
// With SEED, it draws no seed, so that chance decides no test.
var standIns = map[string]string{
	"simulated": `case $1 in
doctor) exit ;;
matrix) shift; set -- matrix ${SEED:+--seed "$SEED"} "$@" --simulate ;;
compare) set -- "$@" --simulate ;;
esac
for a; do
	shift
	case $a in etcd@*) a=$(cat "${a#etcd@}") ;; esac
	set -- "$@" "$a"
done
exec "$BUILT_RECKON" "$@"`,
	"tools/sudo":     `exec "$@"`,
	"tools/scontrol": "",
	"tools/squeue":   "",
	// docker skips its options and the image's name.
	"tools/docker": `while [ "$1" != reckon ]; do shift; done
shift
exec "$PROJECT/simulated" "$@"`,
	// sbatch only queues its job, unless it must wait. Like Slurm's, it then exits with 0 if the job was cancelled.
	"tools/sbatch": `wait=$SBATCH_WAIT
for a; do
	case $a in --array=*) tasks=$(seq "${a##*-}") ;; --wrap=*) wrap=${a#--wrap=} ;; --wait) wait=1 ;; esac
done
for task in ${tasks:-merge}; do
	case " $LOST_SHARDS " in *" $task "*) continue ;; esac
	printf '(SLURM_ARRAY_TASK_ID=%s; %s)\n' "$task" "$wrap"
done >>"$PROJECT/queue"
echo 7
[ -n "$wait" ] || exit 0
mv "$PROJECT/queue" "$PROJECT/running"
sh "$PROJECT/running" >&2`,
}

// launcher is cmd/reckon of the stand-in repository. It notes its version.
const launcher = `package main

import (
	"os"
	"syscall"
)

func main() {
	root := os.Getenv("PROJECT")
	os.WriteFile(root+"/used/VERSION", nil, 0o666)
	panic(syscall.Exec(root+"/simulated", os.Args, os.Environ()))
}
`

// newProject returns a project without commits. If isInstalled is false, its jobs must build reckon.
func newProject(t *testing.T, isInstalled bool) *project {
	p := &project{t: t, root: t.TempDir()}
	built, err := filepath.Abs("../../bin/reckon")
	p.check(err)
	if _, err := os.Stat(built); err != nil {
		t.Fatalf("run make build first: %v", err)
	}
	for name, script := range standIns {
		p.write(name, "#!/bin/sh\n"+script+"\n")
	}
	self, err := os.Executable()
	p.check(err)
	p.check(os.Symlink(self, p.path("tools", "kubectl")))
	if isInstalled {
		p.check(os.Symlink(p.path("simulated"), p.path("tools", "reckon")))
	}
	for name, value := range map[string]string{
		"PATH": p.path("tools") + ":" + os.Getenv("PATH"), "PROJECT": p.root, "BUILT_RECKON": built,
		"RECKON": p.path("source"), "GOWORK": "", "MAKEFLAGS": "", "GIT_CONFIG_GLOBAL": p.path("gitconfig"),
	} {
		t.Setenv(name, value)
	}
	p.write("gitconfig", "[user]\nname = x\nemail = x@example.com\n[init]\ndefaultBranch = main\n")
	p.writeSource()
	p.write("origin/go.mod", "module go.etcd.io/etcd/v3\n\ngo 1.26.0\n")
	p.write("origin/go.work", "go 1.26.0\n\nuse .\n")
	p.write("origin/etcd.txt", "etcd\n")
	p.write("origin/.go-version", "1.26.12\n")
	p.write("origin/Makefile", "build:\n\ttest \"$$GOTOOLCHAIN\" = go1.26.12\n\tmkdir -p bin && cp etcd.txt bin/etcd\n")
	p.git("origin", "init -q")
	return p
}

// writeSource makes the stand-in repository, with the tags v1 and v2.
func (p *project) writeSource() {
	for _, name := range []string{"Makefile", "action.yml", "scripts/run"} {
		text, err := os.ReadFile(filepath.Join("../..", name))
		p.check(err)
		p.write("source/"+name, string(text))
	}
	p.write("source/go.mod", "module github.com/reckon-bench/reckon\n\ngo 1.26.0\n")
	p.write("source/bin/NOTICES", "")
	p.git("source", "init -q")
	for _, version := range []string{"v1", "v2"} {
		p.write("source/cmd/reckon/main.go", strings.Replace(launcher, "VERSION", version, 1))
		p.git("source", "add .", "commit -qm "+version, "tag "+version)
	}
}

// commit gives the project a nightly.yaml with that election timeout.
func (p *project) commit(timeout, thresholds string) {
	p.write("origin/nightly.yaml", fmt.Sprintf(`{system: etcd, topology: simple, workload: uniform, fault: leader,
flags: {duration: 16s, fault-at: 2s, rate: 10, max-key: 3, failure-timeout: %s}, repeats: 5, thresholds: [%s],
reports: on-demand, figures: [{name: overview, panel: verification}]}`, timeout, thresholds))
	p.git("origin", "add .", "commit --allow-empty -qm "+timeout)
}

// beginNight checks out the latest commit, and leaves the files of earlier nights in place.
func (p *project) beginNight(n int) {
	if p.night == 0 {
		p.git(".", "clone -q origin etcd")
	}
	p.git("etcd", "pull -q")
	p.night = n
	p.t.Setenv("SEED", fmt.Sprint(n))
	p.t.Setenv("RECKON_VERSION", fmt.Sprint("v", min(n, 2)))
	p.check(os.RemoveAll(p.path("used")))
	p.check(os.Mkdir(p.path("used"), 0o777))
	p.write("log", "")
}

// usedVersions returns the tags of the stand-in repository whose builds ran tonight.
func (p *project) usedVersions() string {
	entries, err := os.ReadDir(p.path("used"))
	p.check(err)
	var names []string
	for _, e := range entries {
		names = append(names, e.Name())
	}
	return strings.Join(names, " ")
}

// shell runs the script in the clone as a CI service does, and returns its exit status.
func (p *project) shell(script string) int {
	log, err := os.OpenFile(p.path("log"), os.O_WRONLY|os.O_APPEND, 0)
	p.check(err)
	defer log.Close()
	cmd := exec.Command("bash", "-eo", "pipefail", "-c", script)
	out := io.MultiWriter(log, p.t.Output())
	cmd.Dir, cmd.Stdout, cmd.Stderr = p.path("etcd"), out, out
	return exitStatus(cmd)
}

func (p *project) git(dir string, commands ...string) {
	p.t.Helper()
	for _, c := range commands {
		args := slices.Concat([]string{"-C", p.path(dir)}, strings.Fields(c))
		if out, err := exec.Command("git", args...).CombinedOutput(); err != nil {
			p.t.Fatalf("git %s: %v: %s", c, err, out)
		}
	}
}

func (p *project) path(elem ...string) string { return filepath.Join(p.root, filepath.Join(elem...)) }

func (p *project) write(name, text string) {
	p.check(os.MkdirAll(filepath.Dir(p.path(name)), 0o777))
	p.check(os.WriteFile(p.path(name), []byte(text), 0o777))
}

func (p *project) read(elem ...string) string {
	p.t.Helper()
	text, err := os.ReadFile(p.path(elem...))
	p.check(err)
	return string(text)
}

func (p *project) check(err error) {
	p.t.Helper()
	if err != nil {
		p.t.Fatal(err)
	}
}
