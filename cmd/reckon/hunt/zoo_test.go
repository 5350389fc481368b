package hunt

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/moby/sys/reexec"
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
	if err != nil || refused != "" || strings.Contains(strings.Join(ready.Arguments(), " "), "experimental-") {
		t.Errorf("%v, %q, %v", ready.Arguments(), refused, err)
	}
	b.Flags["etcd-flag"] = append(b.Flags["etcd-flag"], "xyzzy=1")
	if _, _, refused, err := prepare(b, b.Args("etcd")); err != nil || !strings.Contains(refused, "has no such flag") {
		t.Errorf("a flag that no etcd has: %q, %v", refused, err)
	}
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
		if got, err := k.try(b, now, 1); err != nil || got.verdict != want.verdict || made != want.made {
			t.Errorf("call %d: %v after %d runs, %v; want %v after %d", call+1, got.verdict, made, err, want.verdict, want.made)
		}
	}
	other := now
	other.program = programOf(&reckon.Prepared{SHA256: "bb"}, "")
	if _, err := k.try(b, other, 1); err == nil || !strings.Contains(err.Error(), "SHA-256 aa, and etcd@/built/etcd is now the program with SHA-256 bb: want another directory") {
		t.Errorf("another build: %v", err)
	}
}

// The system argument that a server is compared by is the one on record, however it was typed.
func TestExactArgument(t *testing.T) {
	if err := launch.Possible(); err != nil {
		testenv.Skip(t, err)
	}
	b, err := zoo.Find("22214")
	require.NoError(t, err)
	_, s, refused, err := prepare(b, b.Args("etcd"))
	if err != nil || refused != "" || s.args.System != "etcd" || !strings.Contains(s.program, "built in") {
		t.Errorf("%+v, %q, %v", s, refused, err)
	}
}
