package cgroup

import (
	"os/exec"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon"
)

func TestOnlyAProcessThatRunsElsewhereIsLacking(t *testing.T) {
	needGroups(t)
	g, err := New(reckon.Limits{CPU: 1}, 0)
	require.NoError(t, err)
	defer g.Remove()
	if !g.Lacks(busy(t).Process.Pid) {
		t.Error("a process that never entered the group counts as within it")
	}
	for range 20 {
		args, opened, err := Enter(g.Files(), "/bin/sleep", []string{"sleep", "0.01"})
		require.NoError(t, err)
		cmd := &exec.Cmd{Path: "/proc/self/exe", Args: args, ExtraFiles: opened}
		require.NoError(t, cmd.Start())
		Close(opened)
		exited := make(chan error, 1)
		go func() { exited <- cmd.Wait() }()
		require.NoError(t, Entered(g.Files(), cmd.Process.Pid))
		for len(exited) == 0 { // through its exec and its exit
			if g.Lacks(cmd.Process.Pid) {
				t.Fatal("a process that entered the group counts as outside it")
			}
		}
		require.NoError(t, <-exited)
	}
}
