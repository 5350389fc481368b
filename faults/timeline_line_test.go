package faults

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func mustRead(t *testing.T, text string) *timeline {
	t.Helper()
	read := new(timeline)
	err := read.Set(text)
	require.NoError(t, err, "%q", text)
	return read
}

func TestLinesMeanTheSameAsYAML(t *testing.T) {
	const two = "[{fault: leader, at: 5s}, {fault: pause}]"
	for _, tc := range []struct{ line, yaml string }{
		{"leader at=5s; pause", two},
		{"leader at=5s; pause;", two},
		{";leader at=5s;; pause ; ", two},
		{"kill at=5\npause\n", two},
		{"# a=b; c\r\nleader-kill at=5s # first\r\n\r\npause", two},
		{"leader\n  at=5s\npause", two},
		{"leader\u00a0at=5s; pause", two},
		{"- fault: leader\n  at: 5s\n- fault: pause", two},
		{"leader at=1s at=5s; pause", two},
		{"# a\rleader at=5s # b\rpause", two},
		{"leader\rpause", "[{fault: leader}, {fault: pause}]"},
		{"kill-n", "{fault: kill-n}"},
		{"cut from=n1\nboth-ways; pause target='n2'",
			"[{fault: cut, with: {from: n1, both-ways: true}}, {fault: pause, target: n2}]"},
		{`shape netem="delay 80ms"`, "{fault: shape, with: {netem: delay 80ms}}"},
		{"shape fault-loss=1 delay=5ms", "{fault: shape, with: {loss: 1, latency: 5ms}}"},
		{`pause when='log ~ "a; #b"'`, `{fault: pause, when: 'log ~ "a; #b"'}`},
		{"rolling at=1s\nmove-leader for=9s", "{fault: rolling, at: 1s, for: 9s, with: {move-leader: true}}"},
		{"rolling at=1s\nmove-leader at=9s", "[{fault: rolling, at: 1s}, {fault: move-leader, at: 9s}]"},
		{"rolling; move-leader", "[{fault: rolling}, {fault: move-leader}]"},
	} {
		if got, want := mustRead(t, tc.line).String(), mustRead(t, tc.yaml).String(); got != want {
			t.Errorf("%q: got %s, want %s", tc.line, got, want)
		}
	}
}

func TestMistakesInLinesAreExplained(t *testing.T) {
	for _, tc := range []struct{ line, want string }{
		{"leader at=10s duration=5s", "known: at, for, every, target, when, within, queue, signal"},
		{"leader fault-at=10s", `unknown key of leader "fault-at"`},
		{"leader at 10s", `"at" is not KEY=VALUE; ` + lineExample},
		{"leader at = 10s", `"at" is not KEY=VALUE`},
		{"leader at=10s, pause at=20s", "has a comma; " + lineExample},
		{"leader at=10s,pause at=20s", "has a comma"},
		{"leader target=n1, pause", `"pause" is not KEY=VALUE`},
		{"leader\r\n\rpuase at=5s", "line 3:"},
		{"leader,pause", "begins with one fault"},
		{"leader; at=5s", "begins with one fault"},
		{"leader\n\npuase at=5s", `line 3: unknown fault "puase"`},
		{";", "want a list"},
		{"a=b.yaml", "no such file"},
		{"my faults.yaml", "no such file"},
		{"leader faults.yaml", "no such file"},
	} {
		err := new(timeline).Set(tc.line)
		assert.ErrorContains(t, err, tc.want, "%q", tc.line)
	}
}

func TestAFileWinsOverALineAndADirectoryDoesNot(t *testing.T) {
	t.Chdir(t.TempDir())
	require.NoError(t, os.Mkdir("pause", 0o777))
	for _, name := range []string{"leader", "leader at=5s"} {
		require.NoError(t, os.WriteFile(name, []byte("pause"), 0o666))
		if got, want := mustRead(t, name).String(), mustRead(t, "pause").String(); got != want {
			t.Errorf("%s: got %s, want %s", name, got, want)
		}
	}
}

func TestSyntaxWarnings(t *testing.T) {
	for _, tc := range []struct{ line, want string }{
		{"leader at=60 at=1m", ""},
		{"leader at=5s; # a failover ring at=15s; # then kill at=25s\n", "a comment hides ring and kill,"},
		{"leader at=5s\n# pause at=9s kill-n kill-n=2", "a comment hides kill-n,"},
		{"leader at=5s # kill the leader first\n# pause at=9s for=1s\nring # was at=3s", ""},
		{"rolling for=15s\nmove-leader at=5s", `continues rolling; write "; move-leader"`},
		{"rolling for=15s\n; move-leader at=5s", ""},
		{"rolling for=15s\nmove-leader=true at=5s", ""},
		{"rolling move-leader\nat=5s", ""},
		{"cut from=n1\nboth-ways", ""},
		{"leader at=+4s", ""},
		{"leader at=4s; leader at=4s", ""},
		{"leader at=2s at=9s", `entry 1: at is given more than once, so "9s" replaces "2s"`},
		{"pause; lossy loss=1 loss=2", "entry 2: loss is given more than once"},
	} {
		got := strings.Join(mustRead(t, tc.line).SyntaxWarnings(), "\n")
		assert.Contains(t, got, tc.want, tc.line)
		assert.Equal(t, tc.want == "", got == "", tc.line)
	}
}

func TestATimeWithAPlusIsRefusedWithTheTimeToWrite(t *testing.T) {
	for line, want := range map[string]string{
		"leader at=+4s": "<nil>",
		"leader at=4s for=3s; leader at=+4s for=3s":               "write at=11s to begin 4s after",
		"leader at=4s for=3s; leader at=+4s for=3s; pause at=+1s": "in entry 3, write at=15s",
		"[{fault: leader, at: 4}, {fault: pause, at: +4}]":        "at=8s to begin 4s after the previous entry begins",
		"leader; pause at=+4s":                                    "without +",
	} {
		read := mustRead(t, mustRead(t, line).String()) // as the command passes it to the plan
		if got := fmt.Sprint(read.checkRelativeTimes()); !strings.Contains(got, want) {
			t.Errorf("%s: got %s, want %s", line, got, want)
		}
	}
}

func FuzzTimelineLines(f *testing.F) {
	f.Add("kill at=5s at=+6;\n# note\ncut from='n1'\n both-ways")
	f.Add(`pause when="term > 3";`)
	f.Fuzz(func(t *testing.T, text string) {
		if strings.Contains(text, "/") { // some flags read files
			return
		}
		entries, err := readTimeline([]byte(text))
		if err == nil && len(entries) == 0 {
			t.Errorf("%q: got neither entries nor an error", text)
		}
		(&timeline{entries: entries, commented: commentedFaults(text)}).SyntaxWarnings()
	})
}
