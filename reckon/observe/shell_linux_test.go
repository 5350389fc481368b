package observe

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/history"
)

// The signals are those that the kernel sends to a background process group that uses its terminal.
func TestFaultCommandOutcomes(t *testing.T) {
	const none history.EventKind = ""
	for _, tc := range []struct {
		do, undo string
		want     history.EventKind
		why      string
	}{
		{"true", "true", none, ""},
		{"exit 3", "true", history.Missed, "the command failed: exit status 3"},
		{"kill -KILL $$", "true", history.Missed, "signal: killed"},
		{"sleep 100", "true", history.FaultCmdRunningKind, ""},
		{"sleep 100", "", history.FaultCmdRunningKind, ""},
		{"kill -STOP $$", "true", history.FaultCmdRunningKind, ""},
		{"kill -TTIN 0", "true", history.Missed, "the command failed: it stopped to read the terminal"},
		{"sh -c 'kill -TTOU 0'; true", "", history.Missed, "the command failed: it stopped to read the terminal"},
		{"true", "kill -TTIN 0", history.Missed, "undo it failed: it stopped to read the terminal"},
	} {
		t.Run(tc.do+", "+tc.undo, func(t *testing.T) {
			t.Parallel()
			log := filepath.Join(t.TempDir(), "fault.log")
			r := &memoryRecord{Recorder: logs{path: log}}
			Commands{Do: tc.do, Undo: tc.undo, For: 3 * time.Second}.run(t.Context(), recordedStay(r), 0)
			others := slices.DeleteFunc(slices.Clone(r.events), history.Event.Marked)
			var got history.Event
			if len(others) > 0 {
				got = others[0]
			}
			assert.LessOrEqual(t, len(others), 1)
			assert.Equal(t, tc.want, got.Kind)
			assert.Contains(t, got.Detail, tc.why)
			if text, err := os.ReadFile(log); tc.undo != "" && !strings.HasSuffix(string(text), "$ "+tc.undo+"\n") {
				t.Errorf("got the log %q and error %v, want the heal command at its end", text, err)
			}
		})
	}
}
