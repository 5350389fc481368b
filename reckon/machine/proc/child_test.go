package proc_test

import (
	"bytes"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/moby/sys/reexec"
	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/machine/proc"
)

const role = "child-test"

func TestMain(m *testing.M) {
	reexec.Register(role, func() {
		fmt.Println(os.Args)
		if os.Args[1] == "wait" {
			select {}
		}
		os.Exit(7)
	})
	if reexec.Init() {
		return
	}
	os.Exit(m.Run())
}

// The child is this binary under the name; watch sees its end, and its exit status is the error.
func TestRun(t *testing.T) {
	cmd := proc.Command(role, "one", "two")
	var out bytes.Buffer
	cmd.Stdout = &out
	watched := false
	err := proc.Run(cmd, func(ended <-chan struct{}) {
		<-ended
		watched = true
	})
	assert.EqualError(t, err, "exit status 7")
	assert.True(t, watched)
	assert.Equal(t, "["+role+" one two]\n", out.String())
}

// watch may end the child.
func TestRunIsEndedByWatch(t *testing.T) {
	cmd := proc.Command(role, "wait")
	err := proc.Run(cmd, func(ended <-chan struct{}) {
		if err := cmd.Process.Kill(); err != nil {
			t.Error(err)
		}
		<-ended
	})
	assert.ErrorContains(t, err, "killed")
}

// A child that cannot be started is an error, and nothing is watched.
func TestRunWithoutAProgram(t *testing.T) {
	cmd := proc.Command(role)
	cmd.Path = "/nowhere"
	err := proc.Run(cmd, func(<-chan struct{}) { t.Error("it is watched") })
	if assert.Error(t, err) {
		assert.True(t, strings.HasPrefix(err.Error(), "start "+role+": "), "got %v", err)
	}
}
