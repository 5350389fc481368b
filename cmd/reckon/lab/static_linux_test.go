package lab

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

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
		if err := addSystemPrograms(&m, &reckon.Prepared{Path: path}); err == nil || !strings.Contains(err.Error(), path) || !strings.Contains(err.Error(), "CGO_ENABLED=0") {
			t.Errorf("%s: %v", path, err)
		}
	}
}

// Plans that need more programs are refused by the name of what needs them.
func TestFits(t *testing.T) {
	p := &plan.Plan{}
	if err := checkProgramsAvailable(p); err != nil {
		t.Error(err)
	}
	p.Options.ClientCmd = "python3 client.py"
	if err := checkProgramsAvailable(p); err == nil || !strings.HasPrefix(err.Error(), "--client-cmd: ") {
		t.Error(err)
	}
	p.Args.System = "program"
	if err := checkProgramsAvailable(p); err == nil || !strings.HasPrefix(err.Error(), "system program: ") {
		t.Error(err)
	}
}
