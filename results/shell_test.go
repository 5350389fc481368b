package results

import (
	"os/exec"
	"slices"
	"strings"
	"testing"
)

func TestAShellReadsTheJoinedArguments(t *testing.T) {
	args := []string{
		"etcd@/my builds/etcd", "--faults=leader at=1s; pause", "--threshold=p99 < 1s", `--script=it's "$HOME"`,
		"--empty=", "", "--a b=c", "*", "~", "--lines=a\nb", "--seed=1",
	}
	line := ShellJoin(args...)
	out, err := exec.Command("sh", "-c", `printf '%s\0' `+line).Output()
	if got := strings.Split(strings.TrimSuffix(string(out), "\x00"), "\x00"); err != nil || !slices.Equal(got, args) {
		t.Errorf("%s: got %q and %v, want %q", line, got, err, args)
	}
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
