package command

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/machine/testenv"
)

// The walk-through of docs/tasks/figures.md runs as it is printed. Its matrix on real clusters is only planned.
func TestFigureWalkThrough(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	page := manual(t)["docs/tasks/figures.md"]
	walk := strings.Split(page, "\n## ")[1]
	dir := t.TempDir()
	var commands []string
	for _, block := range regexp.MustCompile("(?s)```sh(?: real)?\n(.*?)```").FindAllStringSubmatch(walk, -1) {
		commands = append(commands, strings.Split(strings.TrimSpace(block[1]), "\n")...)
	}
	var printed []byte
	for _, line := range commands {
		if strings.HasPrefix(line, "reckon matrix") && !strings.Contains(line, "--simulate") {
			line += " --dry-run"
		}
		cmd := exec.Command("sh", "-c", line)
		cmd.Dir = dir
		out, err := cmd.CombinedOutput()
		require.NoError(t, err, "%s: %v: %s", line, err, out)
		printed = append(printed, out...)
	}
	example, err := os.ReadFile(testenv.Path("examples/outage.yaml"))
	require.NoError(t, err)
	blocks := regexp.MustCompile("(?s)```(yaml|text)\n(.*?)```").FindAllStringSubmatch(walk, -1)
	require.Len(t, commands, 4)
	require.Len(t, blocks, 3)
	sources := map[string][]byte{"yaml": example, "text": printed}
	for _, block := range blocks {
		for line := range strings.Lines(block[2]) {
			if line != "...\n" && !strings.Contains(string(sources[block[1]]), line) {
				t.Errorf("the page quotes %q, which is not in\n%s", line, sources[block[1]])
			}
		}
	}
	svg, err := os.ReadFile(filepath.Join(dir, "runs/draft/plots/outage.svg"))
	require.NoError(t, err)
	for _, want := range []string{`(?s)>leader<.*>kill-n:.*follower<.*>isolate<`, `>Outage \(s\)<`, `>[1-9]<`} {
		if !regexp.MustCompile(want).Match(svg) {
			t.Errorf("the figure has no text that matches %s", want)
		}
	}
}
