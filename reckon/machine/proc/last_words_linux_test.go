package proc

import (
	"fmt"
	"io"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// What a program complains of is quoted, however much follows it.
func TestQuote(t *testing.T) {
	flags := strings.Repeat("  -flag string\n    \ta flag\n", 9)
	for printed, want := range map[string]string{
		"": "; it printed nothing",
		"flag provided but not defined: -ident\nUsage of kv:\n" + flags: "; it last printed:\n    flag provided but not defined: -ident\n    ...\n    -flag",
		"Error: unknown flag: --ident\n\nUsage:\n" + flags:              "; it last printed:\n    Error: unknown flag: --ident\n    ...\n    -flag",
		"starts\npanic: no disk\n" + strings.Repeat("goroutine\n", 9):   "; it last printed:\n    panic: no disk\n    ...\n    goroutine",
		"starts\npanic: no disk\ngoroutine 1\n":                         "; it last printed:\n    starts\n    panic: no disk\n    goroutine 1",
	} {
		log := NewLastWords(io.Discard)
		fmt.Fprint(log, printed)
		if got := log.Quote(); !strings.HasPrefix(strings.Join(strings.Fields(got), " "), strings.Join(strings.Fields(want), " ")) {
			t.Errorf("%q: %s", printed, got)
		}
	}
}

// A program whose log is neglected stands still, and goes on once the log is read.
func TestNeglect(t *testing.T) {
	log := NewLastWords(io.Discard)
	cmd := exec.Command("sh", "-c", "while :; do echo line >&2; done")
	cmd.Stderr = log
	require.NoError(t, cmd.Start())
	over, seen, err := log.StopReading(cmd.Process.Pid)
	require.NoError(t, err)
	require.NotEmpty(t, seen)
	for deadline := time.Now().Add(time.Minute); ; { // until it sleeps, as the pipe is full
		stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", cmd.Process.Pid))
		require.NoError(t, err)
		if strings.Contains(string(stat), ") S ") {
			break
		}
		if time.Now().After(deadline) {
			t.Fatalf("it goes on though nobody reads its log: %s", stat)
		}
	}
	seen, err = over()
	assert.NoError(t, err)
	assert.NotEmpty(t, seen)
	require.NoError(t, cmd.Process.Kill())
	_ = cmd.Wait() // it was killed
}

// Of a fatal entry in JSON, people get the message and the error, without time, place and stack.
func TestComplaintOfAStructuredLog(t *testing.T) {
	l := NewLastWords(io.Discard)
	fmt.Fprintln(l, `{"level":"fatal","ts":"now","msg":"discovery failed","error":"too many","stacktrace":"a\nb"}`)
	if got := l.ExitReason(); got != "discovery failed: too many" {
		t.Error(got)
	}
}
