package kube

import (
	"fmt"
	"io"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/machine/testenv"
)

// answers is a program that says its version, and refuses one flag in the words of Kubernetes' programs.
const answers = `#!/bin/sh
case $1 in --nonsense=*) printf 'Usage: much\nError: unknown flag: --nonsense\n' >&2; exit 1 ;; esac
echo Kubernetes v1.37.2
`

// Not in parallel: a program cannot be run while a process that was forked meanwhile has it open for writing.
func TestWhatCannotRunIsRefusedBeforehand(t *testing.T) {
	foreign := "\x7fELF\x02\x01\x01" + strings.Repeat("\x00", 9) +
		"\x02\x00\x4b\x00" + strings.Repeat("\x00", 44) // of a VAX
	for _, c := range []struct{ scheduler, flag, want string }{
		{answers, "scheduler:v=2", ""},
		{answers, "scheduler:nonsense=1", "--kube-flag: kube-scheduler refuses: unknown flag: --nonsense;"},
		{"", "kwok:v=2", "there is no kube-scheduler in it"},
		{foreign, "kwok:v=2", "exec format error; want programs for " + runtime.GOOS + "/" + runtime.GOARCH},
		{"#!/bin/sh\necho hello\n", "kwok:v=2", `asked for its --version, says "hello"`},
	} {
		dir := t.TempDir()
		all := map[string]string{APIServer: answers, controller: answers, scheduler: c.scheduler, kwok: answers}
		for name, text := range all {
			if text == "" {
				continue
			}
			testenv.WriteProgram(t, filepath.Join(dir, name), text)
		}
		var flags Flags
		require.NoError(t, flags.Set(c.flag))
		found, err := (&Edition{dir: dir}).Prepare(t.Context(), flags, io.Discard)
		if c.want == "" {
			if assert.NoError(t, err) {
				assert.Equal(t, "v1.37.2", found.Version)
			}
		}
		if said := fmt.Sprint(err); c.want != "" {
			assert.Contains(t, said, c.want, "%v; want one line with %q", err, c.want)
			assert.NotContains(t, said, "\n", "%v; want one line with %q", err, c.want)
		}
	}
}

func TestTooLittleMemoryIsRefused(t *testing.T) {
	t.Parallel()
	if err := Fits(3, 3e9); err != nil {
		t.Error(err)
	}
	err := Fits(5, 3e9)
	if assert.Error(t, err) {
		assert.True(t, strings.HasPrefix(err.Error(), "a control plane on 5 hosts needs 3.5"), "got %v", err)
	}
}

func FuzzFlag(f *testing.F) {
	f.Add("apiserver:--v=2")
	f.Fuzz(func(t *testing.T, s string) {
		if flag, err := parseFlag(s); err == nil {
			again, err := parseFlag(flag.String())
			assert.NoError(t, err, "%q is %v, which reads as %v, %v", s, flag, again, err)
			assert.Equal(t, flag, again, "%q is %v, which reads as %v, %v", s, flag, again, err)
		}
	})
}
