package lab

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/lab"
	"github.com/reckon-bench/reckon/reckon/plan"
)

// Only a program that needs nothing else comes into the machine: no dynamic linker, and no interpreter.
func TestOnlyStaticPrograms(t *testing.T) {
	script := filepath.Join(t.TempDir(), "etcd")
	require.NoError(t, os.WriteFile(script, []byte("#!/bin/sh\n"), 0o755))
	for _, path := range []string{"/bin/sh", script} {
		var m lab.Machine
		err := addSystemPrograms(&m, &reckon.Prepared{Path: path})
		assert.ErrorContains(t, err, path, path)
		assert.ErrorContains(t, err, "CGO_ENABLED=0", path)
	}
}

// Plans that need more programs are refused by the name of what needs them.
func TestFits(t *testing.T) {
	p := &plan.Plan{}
	if err := checkProgramsAvailable(p); err != nil {
		t.Error(err)
	}
	p.Options.ClientCmd = "python3 client.py"
	err := checkProgramsAvailable(p)
	if assert.Error(t, err) {
		assert.True(t, strings.HasPrefix(err.Error(), "--client-cmd: "), "%v", err)
	}
	p.Args.System = "program"
	err = checkProgramsAvailable(p)
	if assert.Error(t, err) {
		assert.True(t, strings.HasPrefix(err.Error(), "system program: "), "%v", err)
	}
}
