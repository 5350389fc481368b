package results

import (
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestAShellReadsTheJoinedArguments(t *testing.T) {
	args := []string{
		"etcd@/my builds/etcd", "--faults=leader at=1s; pause", "--threshold=p99 < 1s", `--script=it's "$HOME"`,
		"--empty=", "", "--a b=c", "*", "~", "--lines=a\nb", "--seed=1",
	}
	line := ShellJoin(args...)
	out, err := exec.Command("sh", "-c", `printf '%s\0' `+line).Output()
	got := strings.Split(strings.TrimSuffix(string(out), "\x00"), "\x00")
	assert.NoError(t, err, line)
	assert.True(t, slices.Equal(got, args), "%s: got %q and %v, want %q", line, got, err, args)
}

func TestCommandsOfEarlierReleasesAreTheSame(t *testing.T) {
	now := ShellJoin("etcd", "--script=put it's")
	for stored, want := range map[string]bool{
		`etcd --script=put it's`: true, `etcd '--script=put it'\''s'`: true, `etcd --script='put them'`: false,
	} {
		if got := IsSameCommand(stored, now); got != want {
			t.Errorf("%s: got %t, want %t", stored, got, want)
		}
	}
}
