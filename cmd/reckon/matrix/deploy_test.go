package matrix

import (
	"bytes"
	"encoding/json"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"

	"github.com/reckon-bench/reckon/cmd/reckon/simulate"
	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/reckon/machine/testenv/golden"
	"github.com/reckon-bench/reckon/results/study/matrix"
)

// deploy/ has what --submit prints for examples/matrix.yaml, for people who read before they
// install.
func TestDeployedMatrix(t *testing.T) {
	t.Parallel()
	f, err := matrix.Read(testenv.Path("examples/matrix.yaml"))
	require.NoError(t, err)
	f.Name = "examples/matrix.yaml"
	cells, err := planCells(f, simulate.Plans{})
	require.NoError(t, err)
	for scheduler, file := range map[string]string{"slurm": testenv.Path("deploy/slurm/matrix.sh"), "kubernetes": testenv.Path("deploy/kubernetes/matrix.yaml")} {
		var got bytes.Buffer
		require.NoError(t, (submission{Scheduler: scheduler, Shards: 4}).write(&got, f, len(cells)))
		golden.Check(t, file, got.String())
	}
	err = (submission{Scheduler: "slrum", Shards: 4}).write(new(bytes.Buffer), f, len(cells))
	assert.EqualError(t, err, `--submit: unknown scheduler "slrum", did you mean "slurm"?; known: kubernetes, slurm`,
		"an unknown scheduler")
}

// Pods find the files that a matrix names where it names them.
func TestFilesOfPods(t *testing.T) {
	t.Chdir(t.TempDir())
	const latencies = "rtt,a,b,c\na,0,10,20\nb,10,0,30\nc,20,30,0\n"
	text := "system: memory\ntopology: wan\nworkload: uniform\nfault: none\nflags:\n  wan-matrix: [public-cloud, ./sites/ours.csv]\n"
	require.NoError(t, errors.Join(os.Mkdir("sites", 0o777), os.WriteFile("sites/ours.csv", []byte(latencies), 0o666), os.WriteFile("m.yaml", []byte(text), 0o666)))
	f, cells := plannedMatrix(t, "m.yaml")
	var out bytes.Buffer
	pods := submission{Scheduler: "kubernetes", Shards: 1, Files: jobInputs{required: matrix.Files(cells)}}
	require.NoError(t, pods.write(&out, f, len(cells)))
	type item struct{ Key, Path string }
	var files struct {
		BinaryData map[string][]byte
	}
	var job struct {
		Spec struct {
			Template struct {
				Spec struct {
					Containers []struct {
						WorkingDir   string
						VolumeMounts []struct{ Name, MountPath string }
					}
					Volumes []struct {
						Name      string
						ConfigMap struct{ Items []item }
					}
				}
			}
		}
	}
	for i, text := range bytes.Split(out.Bytes(), []byte("\n---\n")) {
		if into := map[int]any{0: &files, 2: &job}[i]; into != nil {
			var object any
			require.NoError(t, yaml.Unmarshal(text, &object))
			inJSON, err := json.Marshal(object) // as kubectl sends it
			require.NoError(t, errors.Join(err, json.Unmarshal(inJSON, into)))
		}
	}
	pod := job.Spec.Template.Spec
	found := ""
	for _, v := range pod.Volumes {
		for _, m := range pod.Containers[0].VolumeMounts {
			for _, i := range v.ConfigMap.Items {
				if m.Name == v.Name && filepath.Join(m.MountPath, i.Path) == filepath.Join(pod.Containers[0].WorkingDir, "sites/ours.csv") {
					found += string(files.BinaryData[i.Key])
				}
			}
		}
	}
	if found != latencies {
		t.Errorf("the pod finds %q in\n%s", found, out.String())
	}
	for _, name := range []string{"../ours.csv", "large.csv"} {
		require.NoError(t, os.WriteFile("large.csv", make([]byte, 1<<20), 0o666))
		pods.Files.required = []string{name}
		if err := pods.write(new(bytes.Buffer), f, len(cells)); err == nil {
			t.Errorf("%s is carried", name)
		}
	}
}

// Without a scheduler, the script for it ends with one line that says so, and makes nothing.
func TestNoScheduler(t *testing.T) {
	t.Parallel()
	script := testenv.Path("deploy/slurm/matrix.sh")
	cmd := exec.Command("/bin/sh", script)
	cmd.Dir = t.TempDir()
	cmd.Env = []string{"PATH=" + cmd.Dir}
	out, err := cmd.CombinedOutput()
	want := "there is no sbatch here: run this where jobs are submitted to Slurm\n"
	assert.Equal(t, 2, cmd.ProcessState.ExitCode(), "%v", err)
	assert.Equal(t, want, string(out), "%v", err)
	left, err := os.ReadDir(cmd.Dir)
	assert.NoError(t, err)
	assert.Empty(t, left)
}
