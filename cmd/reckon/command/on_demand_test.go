package command

import (
	"bytes"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/cmd/reckon/cli/clitest"
	"github.com/reckon-bench/reckon/results"
)

// No link of a matrix that draws on demand is dead, as files or through reckon serve, which changes nothing.
func TestOnDemandPagesHaveNoDeadLinks(t *testing.T) {
	t.Parallel()
	root := t.TempDir()
	command := func(args ...string) *exec.Cmd {
		cmd := exec.Command("reckon", args...)
		cmd.Dir, cmd.Env = root, append(os.Environ(), "RECKON_TEST_FIGURES=svg", "XDG_CACHE_HOME="+t.TempDir())
		return cmd
	}
	const file = "{system: etcd, topology: simple, workload: uniform, fault: none, reports: on-demand, " +
		"flags: {duration: 1s}}"
	require.NoError(t, os.WriteFile(filepath.Join(root, "m.yaml"), []byte(file), 0o666))
	out, err := command("matrix", "m.yaml", "--simulate", "--resume", "m").CombinedOutput()
	require.NoError(t, err, "%s", out)
	const run = "m/cells/1-etcd-simple-uniform-none-r1/"
	files := clitest.CrawlFiles(t, root, "m/index.html")
	if page := files["/"+run+results.ReportFile]; !strings.Contains(page, "reckon report") {
		t.Errorf("the run's page does not say how to draw it: %q", page)
	}

	served := clitest.CrawlServer(t, "reckon", root, "run/m/index.html")
	for _, name := range []string{results.ReportFile, "plots/overview.svg"} {
		if !strings.Contains(served["/run/"+run+name], "<svg") {
			t.Errorf("%s was not drawn", name)
		}
	}
	if _, err := os.Stat(filepath.Join(root, run, results.PlotsDir)); err == nil {
		t.Error("reckon serve wrote to the run's directory")
	}
}

// Cells that are drawn on demand share a process. Each leaves the record that it leaves in a process of its own,
// whatever ran before it.
func TestOnDemandCellsLeaveTheSameRecords(t *testing.T) {
	t.Parallel()
	const file = `{system: etcd, topology: simple, workload: uniform, fault: none, flags: {duration: 3s, rate: 20},
include: [{fault: leader, flags: {number-nodes: 5}}, {topology: wan, flags: {link-loss: 2, leader: n2}},
  {workload: mixed, fault: pause, flags: {fault-target: n3}}, {fault: kill-n}]`
	root := t.TempDir()
	for _, reports := range []string{"all", "on-demand"} {
		path := filepath.Join(root, reports)
		require.NoError(t, os.WriteFile(path+".yaml", []byte(file+", reports: "+reports+"}"), 0o666))
		cmd := exec.Command("reckon", "matrix", path+".yaml", "--simulate", "--seed=1", "--jobs=1", "--resume", path)
		cmd.Env = append(os.Environ(), "RECKON_TEST_FIGURES=svg")
		out, err := cmd.CombinedOutput()
		require.NoError(t, err, "%s", out)
	}
	cells := readIndex(t, root, "all").Cells
	if len(cells) != 5 {
		t.Fatalf("got %d cells, want 5", len(cells))
	}
	for _, c := range cells {
		for _, name := range []string{"ops.jsonl", "events.jsonl", results.SummaryFile} {
			want, errAll := os.ReadFile(filepath.Join(root, "all", "cells", c.Name, name))
			got, err := os.ReadFile(filepath.Join(root, "on-demand", "cells", c.Name, name))
			if err := errors.Join(errAll, err); err != nil || !bytes.Equal(got, want) {
				t.Errorf("%s: %s differs (error: %v)", c.Name, name, err)
			}
		}
	}
}
