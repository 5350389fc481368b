package fleet

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/workloads/kibishii"
)

// The worker a leaves after the first of three passes, and a successor starts on its volume.
func TestPassesNeverRefillAVolume(t *testing.T) {
	for name, tc := range map[string]struct {
		successor string
		volume    string // intact, empty, or an older pass
		wantPass  int32  // that the volume holds in the end; 0 for none
	}{
		"intact":              {"a", "intact", 7},
		"lost":                {"a", "empty", 0},
		"restored":            {"a", "older", 2},
		"lost, and renamed":   {"b", "empty", 0},
		"restored to another": {"b", "older", 2},
	} {
		t.Run(name, func(t *testing.T) {
			c := newCluster(t, 1)
			root := c.root("data")
			spec := small
			stop := c.worker(Worker{Node: "a", Roots: []string{root}})
			spec.Pass = 5
			command := Command{Cmd: kibishii.CmdGenerate, Spec: spec}
			op, err := c.caller().GeneratePasses(t.Context(), command, 3, func(op Operation) {
				if op.Spec.Pass > command.Spec.Pass {
					return
				}
				stop()
				if tc.volume != "intact" {
					c.must(errors.Join(os.RemoveAll(root), os.Mkdir(root, 0o755)))
				}
				if tc.volume == "older" {
					spec.Pass = 2
					_, err := kibishii.Generate(t.Context(), root, spec, kibishii.Options{})
					c.must(err)
				}
				c.worker(Worker{Node: tc.successor, Roots: []string{root}})
			})
			if got, want := err == nil && op.Status == Success, tc.volume == "intact"; got != want {
				t.Errorf("got %s and error %v at pass %d, want success: %v", op.Status, err, op.Spec.Pass, want)
			}
			if tc.wantPass == 0 {
				if files, _ := filepath.Glob(filepath.Join(root, "*")); len(files) > 0 {
					t.Errorf("the lost volume got %q, want nothing", files)
				}
				return
			}
			spec.Pass = tc.wantPass
			r, err := kibishii.Verify(t.Context(), root, spec, kibishii.Options{})
			assert.NoError(t, err, "tc.wantPass %d", tc.wantPass)
			assert.False(t, r.Damaged(), "got %v and error %v, want pass %d", r, err, tc.wantPass)
		})
	}
}

func TestPassesStopWhenAllNodesLeave(t *testing.T) {
	c := newCluster(t, 1)
	root := c.root("data")
	stop := c.worker(Worker{Node: "a", Roots: []string{root}})
	caller := c.caller()
	command := Command{Cmd: kibishii.CmdGenerate, Spec: small}
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	op, err := caller.GeneratePasses(ctx, command, 5, func(Operation) { stop() })
	absent := new(AbsentError)
	require.ErrorAs(t, err, &absent, "want a failure that names the node")
	require.Equal(t, Failed, op.Status, "want a failure that names the node")
	c.worker(Worker{Node: "a", Roots: []string{root}})
	c.do(caller, Command{Cmd: kibishii.CmdVerify, Spec: small}, Success) // the next pass never began
}

func TestPassesIncludeAnAddedNode(t *testing.T) {
	c := newCluster(t, 1)
	c.worker(Worker{Node: "a", Roots: []string{c.root("data")}})
	command := Command{Cmd: kibishii.CmdGenerate, Spec: small}
	op, err := c.caller().GeneratePasses(t.Context(), command, 2, func(Operation) {
		c.worker(Worker{Node: "b", Roots: []string{c.root("data")}})
	})
	assert.NoError(t, err, "want success on a and b")
	assert.Equal(t, Success, op.Status, "want success on a and b")
	assert.Equal(t, []string{"a", "b"}, op.NodeNames(), "want success on a and b")
}

// Every worker receives the command, so the traffic of a pass would grow with the square of the fleet.
func TestCommandOfAPassDoesNotNameTheNodes(t *testing.T) {
	c := newCluster(t, 1)
	var sizes []int
	for i := range 2 {
		c.worker(Worker{Node: fmt.Sprint("n", i), Roots: []string{c.root("data")}})
		op, err := c.caller().GeneratePasses(t.Context(), Command{Cmd: kibishii.CmdGenerate}, 2, func(Operation) {})
		c.must(err)
		sizes = append(sizes, len(c.value(controlKey))-len(op.OpID))
	}
	if sizes[0] != sizes[1] {
		t.Errorf("got commands of %v bytes for one and two nodes, want the same size", sizes)
	}
}

func TestRepeatedCommandIsMarked(t *testing.T) {
	c := newCluster(t, 1)
	root := c.workers(1)[0]
	c.do(c.caller(), Command{Cmd: kibishii.CmdGenerate, Spec: small}, Success)
	verify := Command{OpID: "7", Cmd: kibishii.CmdVerify, Spec: small}
	first := c.do(c.caller(), verify, Success)
	c.must(os.Remove(filepath.Join(root, "file0")))
	second := c.do(c.caller(), verify, Success)
	assert.False(t, first.Repeated)
	assert.True(t, second.Repeated)
}
