package resources

import (
	"errors"
	"os"
	"testing"

	"github.com/stretchr/testify/require"
)

// With --node-cpus, the first process has left the CPUs of the nodes.
func TestTheCommandHasTheCPUsOfItsNodes(t *testing.T) {
	dir := t.TempDir()
	status := []byte("Name:\treckon\nCpus_allowed:\t1\nCpus_allowed_list:\t0\n")
	require.NoError(t, errors.Join(os.Mkdir(dir+"/7", 0o777), os.WriteFile(dir+"/7/status", status, 0o666)))
	defer func(former *tree) { command = former }(command)
	command = testTree(t, dir, 7)
	t.Setenv(PlacementVariable, "1,2")
	mayUse := CommandCPUs()
	if got := [...]bool{mayUse(0), mayUse(1), mayUse(2), mayUse(3)}; got != [...]bool{true, true, true, false} {
		t.Errorf("got %v for the first four CPUs, want the first three", got)
	}
}
