package e2e_test

import (
	"encoding/json"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/cmd/reckon/cli/launch"
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/resultstest"
	"github.com/reckon-bench/reckon/results/study/hunt/zoo"
)

// TestBlind gives reckon two servers without their versions, one with a bug and one in which it is mended,
// and wants the bug's check to tell which is which. Each bug may take two builds of etcd.
func TestBlind(t *testing.T) {
	testenv.NeedExhaustive(t, "test-zoo")
	needHosts(t)
	isAnySelected := false
	t.Cleanup(func() {
		if !isAnySelected {
			t.Error(`got no bug for -run, want a pattern of issues, as in ZOO='18089|19179'`)
		}
	})
	for _, b := range zoo.All() {
		t.Run(b.Issue, func(t *testing.T) {
			isAnySelected = true
			if b.Mended == "" {
				t.Fatal("this bug is open: there is no server without it")
			}
			servers := []string{b.Affected, b.Mended}
			rand.Shuffle(2, func(i, j int) { servers[i], servers[j] = servers[j], servers[i] })
			var has []string
			for i, s := range servers {
				if shows(t, b, unlabelled(t, b, s, i)) {
					has = append(has, s)
				}
			}
			if assert.Len(t, has, 1, "found in %q; it is in %s alone", has, b.Affected) {
				assert.Equal(t, b.Affected, has[0], "found in %q; it is in %s alone", has, b.Affected)
			}
		})
	}
}

// unlabelled returns a copy of the server whose path says nothing.
func unlabelled(t *testing.T, b zoo.Bug, system string, number int) string {
	p, err := plan.New(b.Args(system), b.Given())
	require.NoError(t, err)
	require.NoError(t, launch.Prepare(p))
	from, err := os.Open(p.Prepared.Path)
	require.NoError(t, err)
	defer from.Close()
	path := filepath.Join(t.TempDir(), fmt.Sprintf("server-%d", number))
	to, err := os.OpenFile(path, os.O_CREATE|os.O_WRONLY, 0o755)
	require.NoError(t, err)
	_, err = io.Copy(to, from)
	require.NoError(t, err)
	require.NoError(t, to.Close())
	return path
}

// tries is how often a server is given the chance to show a bug.
const tries = 3

// shows reports whether the bug's check finds it in the server.
func shows(t *testing.T, b zoo.Bug, server string) bool {
	conclusive := 0
	for try := range tries {
		dir := filepath.Join(t.TempDir(), "run")
		w := b.Args("etcd@" + server)
		args := append(append(w.List(), b.Arguments()...), "--result-location", dir, fmt.Sprintf("--seed=%d", try))
		var out []byte
		resultstest.Real(t.Logf, dir, func() int {
			cmd := exec.Command(commandLink(t), args...)
			out, _ = cmd.CombinedOutput() // the summary has the verdict
			return cmd.ProcessState.ExitCode()
		})
		text, err := os.ReadFile(filepath.Join(dir, results.SummaryFile))
		require.NoError(t, err, "%v: %v\n%s", args, err, out)
		var s results.Summary
		require.NoError(t, json.Unmarshal(text, &s))
		verdict, evidence := b.Judge(s)
		t.Logf("%s: %v: %s", filepath.Base(server), verdict, evidence)
		switch verdict {
		case check.Invalid:
			return true
		case check.Valid:
			conclusive++
		}
	}
	if conclusive == 0 {
		t.Errorf("no run of %s was conclusive", filepath.Base(server))
	}
	return false
}
