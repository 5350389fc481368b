package command

import (
	"cmp"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// The commands that take a run's arguments inherit all its flags. The others declare only those that they use.
func TestHelpOffersNoRefusedFlag(t *testing.T) {
	if testing.Short() {
		t.Skip("make test-real tries these hundreds of command lines")
	}
	occupied := filepath.Join(t.TempDir(), "file") // as the location, it ends each command before any run
	require.NoError(t, os.WriteFile(occupied, nil, 0o666))
	errorOf := func(command string, flags ...string) string {
		root := newRoot()
		root.SetOut(io.Discard)
		root.SetErr(io.Discard)
		root.SetArgs(slices.Concat([]string{command, "etcd", "simple", "uniform", "leader"}, flags,
			[]string{"--result-location", occupied}))
		if err := root.Execute(); err != nil {
			return err.Error()
		}
		return ""
	}
	samples := map[string]string{
		"client-cmd": "true", "database-size": "10MB", "etcd-flag": "snapshot-count=100", "fault-at": "5s",
		"fault-for": "5s", "threshold": "errors < 1%", "tls": "all",
	}
	inherited := newRunFlags()
	new(localFlags).bind(inherited)
	for _, cmd := range newRoot().Commands() {
		if cmd.Flags().Lookup(helpAll) == nil || cmd.Name() == "run" {
			continue
		}
		help := printedAt(t, 0, cmd.Name(), "etcd", "simple", "uniform", "leader", "--"+helpAll)
		usual := errorOf(cmd.Name())
		offered := regexp.MustCompile(`(?m)^ {6}--([a-z-]+)`).FindAllStringSubmatch(help, -1)
		if len(offered) < 30 {
			t.Errorf("%s: got %d flags, want those of a run", cmd.Name(), len(offered))
		}
		for _, match := range offered {
			f := inherited.Lookup(match[1])
			if f == nil {
				continue
			}
			flag := "--" + f.Name + "=" + cmp.Or(samples[f.Name], f.NoOptDefVal, f.DefValue)
			got := errorOf(cmd.Name(), flag)
			if got != usual && strings.Contains(got, "--"+f.Name) {
				assert.Equal(t, errorOf("plan", flag), got)
			}
		}
	}
}
