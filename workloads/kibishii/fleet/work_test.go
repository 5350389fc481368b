package fleet

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/workloads/kibishii"
)

// longLease does not expire on a busy machine.
const longLease = time.Minute

func TestWorkerThatComesBackVerifiesFirst(t *testing.T) {
	c := newCluster(t, 1)
	w := Worker{Node: "n1", Roots: []string{c.root("data")}}
	caller := c.caller()
	run := func(cmd kibishii.Command, pass, completed int32, want string) *kibishii.Result {
		command := Command{Cmd: cmd, Spec: small}
		command.Spec.Pass = pass
		command.Trees = map[string]kibishii.PassRange{"n1": {Oldest: completed, Newest: completed}}
		return c.do(caller, command, want).Nodes[0].Result
	}
	stop := c.worker(w)
	c.do(caller, Command{Cmd: kibishii.CmdGenerate, Spec: small}, Success)
	if r := run(kibishii.CmdGenerate, 2, 1, Success); r.Recheck != nil {
		t.Errorf("it was never away, and verified %+v", r.Recheck)
	}
	r := run(kibishii.CmdVerify, 3, 2, Failed)
	assert.False(t, r.Damaged(), "a pass that it missed: %v, %s", r, r.Error)
	assert.Contains(t, r.Error, "behind", "a pass that it missed")
	r = run(kibishii.CmdGenerate, 4, 2, Success)
	if assert.NotNil(t, r.Recheck, "after a missed pass, it verified %+v", r.Recheck) {
		assert.Equal(t, small.Size().Files, r.Recheck.VerifiedFiles, "after a missed pass, it verified %+v", r.Recheck)
	}
	stop()
	require.NoError(t, os.Remove(filepath.Join(w.Roots[0], "file0")))
	c.worker(w)
	for pass := int32(5); pass <= 6; pass++ { // the first result may never reach the caller
		r := run(kibishii.CmdGenerate, pass, 4, Failed)
		assert.Equal(t, int64(1), r.Recheck.MissingFiles, "after a restart, it verified %+v and %v", r.Recheck, r)
		assert.LessOrEqual(t, r.GeneratedFiles, int64(0), "after a restart, it verified %+v and %v", r.Recheck, r)
	}
}

// A script's generate waits for a freeze too, and runs when the freeze expires.
func TestFreezeExpires(t *testing.T) {
	c := newCluster(t, 1)
	c.worker(Worker{Node: "n1", Roots: []string{c.root("data")}})
	caller := c.caller()
	c.eventually("a sync within the timeout", func(context.Context) error {
		_, err := caller.Freeze(t.Context(), 4*time.Second)
		return err
	})
	c.put(controlKey, Command{OpID: "1", Cmd: kibishii.CmdGenerate, Spec: small}.encode())
	c.there(opsPrefix + "1")
	if err := caller.Thaw(t.Context()); !errors.Is(err, errNotFrozen) {
		t.Errorf("a generate has begun, and the thaw says: %v", err)
	}
}

func TestFreezeNeedsOnePassEverywhere(t *testing.T) {
	c := newCluster(t, 1)
	caller := c.caller()
	c.worker(Worker{Node: "n1", Roots: []string{c.root("data")}})
	c.do(caller, Command{Cmd: kibishii.CmdGenerate, Spec: small}, Success)
	c.worker(Worker{Node: "n2", Roots: []string{c.root("data")}})
	_, err := caller.Freeze(t.Context(), time.Hour)
	assert.ErrorContains(t, err, "not completed by n2", "freeze")
	if c.value(frozenKey) != "" {
		t.Error("a failed freeze stays in effect")
	}
}

func TestPassesStopWhenANodeLeaves(t *testing.T) {
	c := newCluster(t, 1)
	c.worker(Worker{Node: "n1", Roots: []string{c.root("data")}})
	stop := c.worker(Worker{Node: "n2", Roots: []string{c.root("data")}})
	command := Command{Cmd: kibishii.CmdGenerate, Spec: small}
	op, err := c.caller().GeneratePasses(t.Context(), command, 5, func(Operation) { stop() })
	absent := new(AbsentError)
	assert.ErrorAs(t, err, &absent, "it ended at pass %d", op.Spec.Pass)
	assert.Equal(t, small.Pass+1, op.Spec.Pass, "it ended at pass %d", op.Spec.Pass)
}

func TestExplicitIdentityOverridesTheOptionalOne(t *testing.T) {
	c := newCluster(t, 1)
	caller := c.caller()
	root := c.root("data")
	_, err := kibishii.Generate(t.Context(), root, small, kibishii.Options{})
	c.must(err)
	for explicit, want := range map[bool]string{false: Success, true: Failed} {
		stop := c.worker(Worker{
			Node: "a", Roots: []string{root}, Lease: longLease, Identity: explicit,
			Options: kibishii.Options{OptionalIdentity: true},
		})
		c.do(caller, Command{Cmd: kibishii.CmdVerify, Spec: small}, want)
		stop()
	}
}
