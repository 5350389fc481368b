package hunt

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/moby/sys/reexec"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/cmd/reckon/cli/launch"
	_ "github.com/reckon-bench/reckon/faults"
	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/hunt/zoo"
	"github.com/reckon-bench/reckon/results/study/series"
	_ "github.com/reckon-bench/reckon/topologies"
	_ "github.com/reckon-bench/reckon/workloads"
)

// The probe of the machine runs this binary again.
func TestMain(m *testing.M) {
	if !reexec.Init() {
		os.Exit(m.Run())
	}
}

// A server that has dropped the prefix of experiments gets its flags without it; one that lacks a flag is
// told apart from one that cannot be found.
func TestPrepare(t *testing.T) {
	if err := launch.Possible(); err != nil {
		testenv.Skip(t, err)
	}
	b, err := zoo.Find("17780")
	require.NoError(t, err)
	ready, _, refused, err := prepare(b, b.Args("etcd"))
	assert.NoError(t, err)
	assert.Empty(t, refused)
	assert.NotContains(t, strings.Join(ready.Arguments(), " "), "experimental-")
	b.Flags["etcd-flag"] = append(b.Flags["etcd-flag"], "xyzzy=1")
	_, _, refused, err = prepare(b, b.Args("etcd"))
	assert.NoError(t, err, "a flag that no etcd has")
	assert.Contains(t, refused, "has no such flag", "a flag that no etcd has")
	if _, _, refused, err := prepare(b, b.Args("etcd@/none")); err == nil {
		t.Errorf("no such file: %q", refused)
	}
}

// An earlier call's runs count where the same program made them, and inconclusive ones are made again.
func TestContinue(t *testing.T) {
	b, err := zoo.Find("13766")
	require.NoError(t, err)
	found := reckon.Prepared{Arg: "etcd@/built/etcd", SHA256: "aa"}
	now := server{b.Args(found.Arg), programOf(&found, "")}
	verdicts := []check.Verdict{check.Unknown, check.Invalid} // of the runs that are made
	made := 0
	k := bugRunner{Series: &series.Series{Location: t.TempDir()}, ctx: t.Context()}
	k.start = func(_ context.Context, path string) series.Exit {
		dir, err := results.Create(path)
		require.NoError(t, err)
		defer dir.Close()
		f := results.PlanFile{Format: results.CurrentFormat, Args: now.args, Prepared: &found}
		s := results.Summary{Verdict: results.StatusInconclusive, Args: now.args.List(), Checks: []check.Result{{Name: b.Check, Verdict: verdicts[made]}}}
		require.NoError(t, dir.WritePlan(f))
		require.NoError(t, dir.WriteSummary(s))
		require.NoError(t, os.WriteFile(filepath.Join(path, results.ReportFile), nil, 0o666))
		made++
		return series.Exit{}
	}
	for call, want := range []struct {
		verdict check.Verdict
		made    int
	}{{check.Unknown, 1}, {check.Invalid, 2}, {check.Invalid, 2}} {
		got, err := k.try(b, now, 1)
		assert.NoError(t, err, "call %d", call+1)
		assert.Equal(t, want.verdict, got.verdict, "call %d", call+1)
		assert.Equal(t, want.made, made, "call %d", call+1)
	}
	other := now
	other.program = programOf(&reckon.Prepared{SHA256: "bb"}, "")
	_, err = k.try(b, other, 1)
	assert.ErrorContains(t, err, "SHA-256 aa, and etcd@/built/etcd is now the program with SHA-256 bb: want another directory",
		"another build")
}

// The system argument that a server is compared by is the one on record, however it was typed.
func TestExactArgument(t *testing.T) {
	if err := launch.Possible(); err != nil {
		testenv.Skip(t, err)
	}
	b, err := zoo.Find("22214")
	require.NoError(t, err)
	_, s, refused, err := prepare(b, b.Args("etcd"))
	assert.NoError(t, err)
	assert.Empty(t, refused)
	assert.Equal(t, "etcd", s.args.System)
	assert.Contains(t, s.program, "built in")
}
