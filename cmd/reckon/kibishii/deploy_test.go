package kibishii

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/spf13/pflag"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/workloads/kibishii"
	"github.com/reckon-bench/reckon/workloads/kibishii/fleet"
)

func TestDeployedWorkersWriteTheirIdentity(t *testing.T) {
	const flag = "optional-identity"
	for _, name := range []string{"base/workers.yaml", "compose.yaml"} {
		text, err := os.ReadFile(testenv.Path("deploy/kibishii", name))
		assert.Contains(t, string(text), " --"+flag, "%s: %v", name, err)
		assert.NotNil(t, newWorkerCommand().Flags().Lookup(flag), "%s: %v", name, err)
	}
}

// The scripts of deploy/kibishii call reckon with the arguments of the original's scripts, some of whose callers
// give a namespace too. They are as patient: volumes are attached late, and large ones take hours.
func TestScriptsTakeTheOriginalsArguments(t *testing.T) {
	bin := t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(bin, "reckon"), []byte("#!/bin/sh\necho \"$@\"\n"), 0o755))
	want := fleet.Command{Spec: kibishii.Spec{Levels: 2, Dirs: 10, Files: 11, Length: 2048, BlockSize: 1024, Pass: 7}, Timeout: 24 * time.Hour}
	for _, word := range []string{"generate", "verify"} {
		cmd := exec.Command(testenv.Path("deploy/kibishii", word+".sh"), "2", "10", "11", "2048", "1024", "7", "3", "kibishii")
		cmd.Env = append(os.Environ(), "PATH="+bin+":"+os.Getenv("PATH"))
		out, err := cmd.CombinedOutput()
		if err != nil {
			t.Errorf("%s.sh: %v: %s", word, err, out)
			continue
		}
		r := &runFlags{}
		fs := pflag.NewFlagSet("", pflag.ContinueOnError)
		r.access.Bind(fs)
		r.bind(fs)
		err = fs.Parse(strings.Fields(string(out)))
		if assert.NoError(t, err, "%s.sh calls reckon %s", word, out) {
			assert.Equal(t, []string{"kibishii", "run", word}, fs.Args(), "%s.sh calls reckon %s", word, out)
		}
		assert.Equal(t, want, r.command, "%s.sh", word)
		assert.Equal(t, 3, r.nodes, "%s.sh", word)
		assert.Equal(t, 10*time.Minute, r.wait, "%s.sh", word)
	}
}
