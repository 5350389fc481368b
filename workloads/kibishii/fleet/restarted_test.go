package fleet

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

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
			if r, err := kibishii.Verify(t.Context(), root, spec, kibishii.Options{}); err != nil || r.Damaged() {
				t.Errorf("got %v and error %v, want pass %d", r, err, tc.wantPass)
			}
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
	if absent := new(AbsentError); !errors.As(err, &absent) || op.Status != Failed {
		t.Fatalf("got %s and error %v, want a failure that names the node", op.Status, err)
	}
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
	if err != nil || op.Status != Success || !slices.Equal(op.NodeNames(), []string{"a", "b"}) {
		t.Errorf("got %s on %q and error %v, want success on a and b", op.Status, op.NodeNames(), err)
	}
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
	if second := c.do(c.caller(), verify, Success); first.Repeated || !second.Repeated {
		t.Errorf("got Repeated %v and then %v, want false and then true", first.Repeated, second.Repeated)
	}
}
