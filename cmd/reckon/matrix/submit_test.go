package matrix

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"

	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/results/study/matrix"
)

// slurm is an sbatch that runs the first and the last task of an array at once, and a reckon that
// writes down what it is asked to do.
var slurm = map[string]string{
	"sbatch": `#!/bin/sh
for a; do
	case $a in
	--array=*) array=${a#--array=} ;;
	--wrap=*) wrap=${a#--wrap=} ;;
	esac
done
for task in ${array%%-*} ${array##*-}; do
	SLURM_ARRAY_TASK_ID=$task sh -c "$wrap" || echo "failed: $wrap" >>"$ASKED"
done
[ -n "$array" ] || sh -c "$wrap" || echo "failed: $wrap" >>"$ASKED"
echo 7
`,
	"reckon": `#!/bin/sh
for a; do printf '[%s]' "$a" >>"$ASKED"; done
echo >>"$ASKED"
[ "$1" != matrix ] || for a; do last=$a; done
[ "$1" != matrix ] || mkdir -p "$last"
`,
	"squeue":   "#!/bin/sh\n",
	"scontrol": "#!/bin/sh\necho 'MaxArraySize            = 1001'\n",
}

// submitted runs the script for the file, with results in runs, and returns what reckon is asked.
func submitted(t *testing.T, file, runs string, shards int) string {
	t.Helper()
	bin := t.TempDir()
	asked := filepath.Join(t.TempDir(), "asked")
	for name, script := range slurm {
		testenv.WriteProgram(t, filepath.Join(bin, name), script)
	}
	var script bytes.Buffer
	require.NoError(t, (submission{Scheduler: "slurm", Shards: shards}).write(&script, &matrix.File{Name: file, Text: []byte("x")}, 5000))
	cmd := exec.Command("/bin/sh")
	cmd.Stdin, cmd.Dir = &script, t.TempDir()
	cmd.Env = []string{"PATH=" + bin + ":" + os.Getenv("PATH"), "RUNS=" + runs, "ASKED=" + asked, "TMPDIR=/local disk"}
	out, err := cmd.CombinedOutput()
	require.NoError(t, err, "%s", out)
	b, err := os.ReadFile(asked)
	require.NoError(t, err)
	return string(b)
}

// Names of files pass through the script's shell and that of a job as they are.
func TestPathsPassTwoShells(t *testing.T) {
	t.Parallel()
	beside := t.TempDir()
	require.NoError(t, os.MkdirAll(filepath.Join(beside, "a", "whole"), 0o777))
	for _, name := range []string{"plain", "ann's", "a' " + beside + "/a 'b", "$(touch " + beside + "/ran)", "`x` \"y\" \\ 100%a", "two\nlines; touch " + beside + "/ran"} {
		runs := filepath.Join(t.TempDir(), strings.ReplaceAll(name, "/", "\u2215"))
		if strings.Contains(name, "/a '") { // as it is: its shell would see the directory beside
			runs = filepath.Join(t.TempDir(), name)
		}
		file := name + ".yaml"
		got := submitted(t, file, runs, 2)
		want := ""
		for _, i := range []string{"1", "2"} {
			want += "[matrix][" + file + "][--shard][" + i + "/2][--work-dir][/local disk][--resume][" + runs + "/shard-" + i + "]\n"
		}
		want += "[merge][" + runs + "/shard-1/][" + runs + "/shard-2/][--output][" + runs + "/whole]\n"
		if got != want {
			t.Errorf("%q: reckon is asked\n%s\nwant\n%s", name, got, want)
		}
	}
	left, err := os.ReadDir(beside)
	assert.NoError(t, err, "what lay beside is now %v, %v", left, err)
	assert.Len(t, left, 1, "what lay beside is now %v, %v", left, err)
	if _, err := os.Stat(filepath.Join(beside, "a", "whole")); err != nil {
		t.Error(err)
	}
}

// More shards than an array of Slurm's may have tasks are in several arrays.
func TestMoreShardsThanTasks(t *testing.T) {
	t.Parallel()
	got := submitted(t, "m.yaml", filepath.Join(t.TempDir(), "runs"), 2300)
	for _, shard := range []string{"1/", "1000/", "1001/", "2000/", "2001/", "2300/"} {
		if !strings.Contains(got, "[--shard]["+shard+"2300]") {
			t.Errorf("shard %s2300 is not run:\n%s", shard, got)
		}
	}
}

// queueingSbatch logs its arguments and runs nothing. As in Slurm, an ID has its cluster only if one was asked for.
const queueingSbatch = `#!/bin/sh
echo "wait=${SBATCH_WAIT:-} $*" >>"$ASKED"
case " $*" in *" ${REFUSED:-nothing}"*) exit 1 ;; esac
echo "101${SLURM_CLUSTERS:+;${SLURM_CLUSTERS%%,*}}"
case " $* " in *" --wait "*) exit "${JOB_STATUS:-0}" ;; esac
`

// The script is that of deploy/, which TestDeployedMatrix keeps up to date.
func TestSlurmsVariables(t *testing.T) {
	script := testenv.Path("deploy/slurm/matrix.sh")
	bin := t.TempDir()
	for name, text := range map[string]string{
		"sbatch": queueingSbatch, "scontrol": slurm["scontrol"],
		"squeue": "#!/bin/sh\n[ -z \"$SLURM_CLUSTERS\" ] || printf 'CLUSTER: blue\\n:99\\n'\n",
	} {
		testenv.WriteProgram(t, filepath.Join(bin, name), text)
	}
	for _, tc := range []struct {
		variables  string
		asks, says string // regular expressions
		status     int
	}{
		{"", `--array=1-4 .*\nwait= --parsable --job-name.*afterany:101 `, `^array job 101, then job 101: .*\n$`, 0},
		{"SLURM_CLUSTERS=blue,green", `afterany:99 .*\n.*--clusters=blue .*afterany:101 `, `101, then job 101: `, 0},
		{"SHARDS=2", `--array=2 `, `SHARDS=2 is set, so only that part of the 4 shards`, 0},
		{"SBATCH_WAIT=1 JOB_STATUS=3", `^wait= --parsable --job-name.*\n.* --wait `, `see .*merge.private.log`, 3},
		{"SBATCH_WAIT=1", ` --wait `, `ended before it had joined the shards`, 4},
		{"SBATCH_WAIT=1 JOB_STATUS=1", ` --wait `, `ended before it had joined the shards`, 4},
		{"SBATCH_WAIT=1 REFUSED=--array", `--array`, `^$`, 2},
		{"SBATCH_WAIT=1 REFUSED=--wait", ` --wait `, `^$`, 2},
		{"REFUSED=--array", `--array`, `^$`, 1},
	} {
		cmd := exec.Command("/bin/sh", script)
		cmd.Dir = t.TempDir()
		log := filepath.Join(cmd.Dir, "asked")
		cmd.Env = append(strings.Fields(tc.variables), "PATH="+bin+":"+os.Getenv("PATH"), "ASKED="+log)
		out, _ := cmd.CombinedOutput()
		asked, err := os.ReadFile(log)
		if assert.NoError(t, err, "%q", tc.variables) {
			assert.True(t, regexp.MustCompile(tc.asks).Match(asked),
				"%q: sbatch got\n%s(%v), want %s", tc.variables, asked, err, tc.asks)
		}
		got := cmd.ProcessState.ExitCode()
		assert.Equal(t, tc.status, got, "%q", tc.variables)
		assert.True(t, regexp.MustCompile(tc.says).Match(out),
			"%q: got the status %d and %q, want %d and %s", tc.variables, got, out, tc.status, tc.says)
	}
}

// A matrix in a manifest is the text that was read.
func TestTextInManifest(t *testing.T) {
	t.Parallel()
	for _, text := range []string{"a: 1\nb:\n  - c\n", "  a: 1\n  b: 2\n", "a: 1\r\nb: \"\u0085\"\r\n", "\n\n# x\n\ta: '1'\n"} {
		var out bytes.Buffer
		require.NoError(t, (submission{Scheduler: "kubernetes", Shards: 1}).write(&out, &matrix.File{Name: "m\n---\n.yaml", Text: []byte(text)}, 5))
		var first struct {
			Kind string
			Data map[string]string
		}
		err := yaml.NewDecoder(&out).Decode(&first)
		assert.NoError(t, err, "%q", text)
		assert.Equal(t, "ConfigMap", first.Kind, "%q", text)
		assert.Equal(t, strings.TrimRight(text, "\n"), strings.TrimRight(first.Data["matrix.yaml"], "\n"), "%q", text)
	}
}
