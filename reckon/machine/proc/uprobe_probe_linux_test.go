package proc

import (
	"context"
	"debug/elf"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"github.com/reckon-bench/reckon/reckon/machine/testenv"
)

var calls int

//go:noinline
func entered() { calls++ }

func TestFind(t *testing.T) {
	own, err := ExecutablePath("")
	require.NoError(t, err)
	_, err = FindFunction(own, "github.com/reckon-bench/reckon/reckon/machine/proc.enterd")
	assert.ErrorContains(t, err, "no function", "a function that there is not")
	_, err = FindFunction(own, "uprobe.entered")
	assert.ErrorContains(t, err, "github.com/reckon-bench/reckon/reckon/machine/proc.entered",
		"a function without its package's path: want the right name")
	if _, err := FindFunction("/dev/null", "f"); err == nil {
		t.Error("a file that is no program has functions")
	}
}

// Where code in C comes before Go's, a function is found by its symbol, and without symbols refused.
func TestFindBehindC(t *testing.T) {
	if _, err := exec.LookPath("gcc"); err != nil {
		testenv.Skip(t, err)
	}
	dir := t.TempDir()
	source := filepath.Join(dir, "main.go")
	program := filepath.Join(dir, "program")
	require.NoError(t, os.WriteFile(source, []byte("package main\n\nfunc main() { f() }\n\n//go:noinline\nfunc f() { println() }\n"), 0o644))
	build := func(ldflags string) {
		cmd := exec.Command("go", "build", "-ldflags=-linkmode=external "+ldflags, "-o", program, source)
		cmd.Env = append(os.Environ(), "CGO_ENABLED=1")
		out, err := cmd.CombinedOutput()
		require.NoError(t, err, "%s", out)
	}
	build("")
	file, err := elf.Open(program)
	require.NoError(t, err)
	defer file.Close()
	symbols, err := file.Symbols()
	require.NoError(t, err)
	i := slices.IndexFunc(symbols, func(s elf.Symbol) bool { return s.Name == "main.f" })
	section := file.Sections[symbols[i].Section]
	want := symbols[i].Value - section.Addr + section.Offset
	at, err := FindFunction(program, "main.f")
	assert.Equal(t, want, at)
	assert.NoError(t, err)
	build("-s")
	_, err = FindFunction(program, "main.f")
	assert.ErrorContains(t, err, "code in C", "stripped")
}

func TestProbe(t *testing.T) {
	if _, err := os.Stat(pmu); err != nil || os.Geteuid() != 0 {
		testenv.Skip(t, "root, or a kernel with uprobes: ", err)
	}
	own, err := ExecutablePath("")
	require.NoError(t, err)
	at, err := FindFunction(own, "github.com/reckon-bench/reckon/reckon/machine/proc.entered")
	require.NoError(t, err)
	p, err := AttachUprobe(own, at)
	if errors.Is(err, unix.EPERM) || errors.Is(err, unix.EACCES) {
		testenv.Skip(t, "CAP_PERFMON: ", err)
	}
	require.NoError(t, err)
	defer p.Close()
	none, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
	defer cancel()
	if pid, err := p.Next(none); err == nil {
		t.Errorf("process %d entered it, and nobody did", pid)
	}
	for range 300 { // more than a ring holds at once
		entered()
		pid, err := p.Next(t.Context())
		require.NoError(t, err)
		require.Equal(t, os.Getpid(), pid)
	}
}
