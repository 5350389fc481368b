package cgroup

import (
	"os/exec"
	"testing"

	"github.com/reckon-bench/reckon/reckon"
)

func TestOnlyAProcessThatRunsElsewhereIsLacking(t *testing.T) {
	needGroups(t)
	g, err := New(reckon.Limits{CPU: 1}, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer g.Remove()
	if !g.Lacks(busy(t).Process.Pid) {
		t.Error("a process that never entered the group counts as within it")
	}
	for range 20 {
		args, opened, err := Enter(g.Files(), "/bin/sleep", []string{"sleep", "0.01"})
		if err != nil {
			t.Fatal(err)
		}
		cmd := &exec.Cmd{Path: "/proc/self/exe", Args: args, ExtraFiles: opened}
		if err := cmd.Start(); err != nil {
			t.Fatal(err)
		}
		Close(opened)
		exited := make(chan error, 1)
		go func() { exited <- cmd.Wait() }()
		if err := Entered(g.Files(), cmd.Process.Pid); err != nil {
			t.Fatal(err)
		}
		for len(exited) == 0 { // through its exec and its exit
			if g.Lacks(cmd.Process.Pid) {
				t.Fatal("a process that entered the group counts as outside it")
			}
		}
		if err := <-exited; err != nil {
			t.Fatal(err)
		}
	}
}
