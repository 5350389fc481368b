package repository_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// scripts/ci/test-manual fails unless each block of a page has its stated exit status and output.
func TestBlocksOfTheManualMustRunAsStated(t *testing.T) {
	block := func(language, text string) string { return "```" + language + "\n" + text + "\n```\n" }
	tools := stubs(t, map[string]string{"reckon": `exit "$1"`, "id": "echo 0"})
	// inconclusiveOnce returns a block whose first attempt leaves an inconclusive run for each value of too_busy.
	inconclusiveOnce := func(tooBusy string) string {
		return block("sh real", `mkdir runs/m; [ ! -e tried ] || exit 0; touch tried
for busy in `+tooBusy+`; do
	mkdir runs/m/$busy; echo '{"verdict": "harness", "too_busy": '$busy} >runs/m/$busy/summary.json
done; exit 3`)
	}
	const prints = `printf 'a\noutage 1.25 s  \nb\nc\n'`
	shown := func(output string) string { return block("sh", prints) + "\n" + block("text", output) }
	for name, c := range map[string]struct {
		page, output string
		status       int
	}{
		"passes": {
			block("sh", "reckon 0") + block("json", "reckon 2") + block("sh real", "reckon 1 # exits with status 1"),
			"all 2 blocks passed", 0,
		},
		"a command fails":    {block("sh", "reckon 2\nreckon 0"), "exit status 2, expected 0", 1},
		"damage is missed":   {block("sh", "reckon 0 # exits with status 1"), "exit status 0, expected 1", 1},
		"stays inconclusive": {block("sh real", "reckon 3"), "exit status 3, expected 0", 1},
		"a busy machine":     {block("sh", "mkdir runs/a") + inconclusiveOnce("true") + block("sh", "ls runs/a"), "passed", 0},
		"busy at the start":  {inconclusiveOnce("true"), "passed", 0},
		"another reason":     {inconclusiveOnce("false"), "exit status 3, expected 0", 1},
		"both reasons":       {inconclusiveOnce("true false"), "exit status 3, expected 0", 1},
		"no commands":        {block("text", "reckon 0"), "no block to run", 1},
		"an excerpt":         {shown("outage 1.25 s\nb"), "all 1 blocks passed", 0},
		"omitted text":       {shown("a\noutage ... s\n...\nc"), "all 1 blocks passed", 0},
		"another number":     {shown("outage 1.26 s"), "page.md:1: the page shows another output", 1},
		"half a line":        {shown("outage 1.2"), "another output", 1},
		"a missing line":     {shown("a\nb"), "another output", 1},
		"another order":      {shown("c\n...\na"), "another output", 1},
		"parts of two lines": {shown("outage ...b"), "another output", 1},
		"signs are text":     {shown("outage 1.2[5] s"), "another output", 1},
		"a slow simulation":  {block("sh slow", prints) + block("text", "outage 2 s"), "another output", 1},
		"an earlier command": {block("sh", "false\nreckon 1 # exits with status 1"), "not from the last command", 1},
		"a line's end":       {shown("1.25 s"), "another output", 1},
		"text after prose":   {block("sh", prints) + "Prose.\n" + block("text", "d"), "all 1 blocks passed", 0},
		"without the image":  {block("sh image", "reckon 2") + block("sh", "true"), "all 1 blocks passed", 0},
		"a real sample":      {block("sh real", prints) + block("text", "outage 2 s"), "all 1 blocks passed", 0},
		"a file":             {block("yaml file=a/b.yaml", "c: d") + block("sh", "grep -x 'c: d' a/b.yaml"), "passed", 0},
		"only parsed":        {block("sh parsed", "reckon 2") + block("sh", "true"), "all 1 blocks passed", 0},
		"does not parse":     {block("sh parsed", "reckon 'a") + block("sh", "true"), "do not parse", 1},
		"an unknown kind":    {block("sh rael", "true"), "expected sh, sh slow, sh real, sh image or sh parsed", 1},
	} {
		dir := t.TempDir()
		page := filepath.Join(dir, "page.md")
		require.NoError(t, os.WriteFile(page, []byte(c.page), 0o600))
		cmd := script(t, "ci/test-manual", "--with", "real", page)
		cmd.Env = []string{
			"PATH=" + tools + ":" + os.Getenv("PATH"), "RECKON=" + filepath.Join(tools, "reckon"), "TMPDIR=" + dir,
		}
		out, _ := cmd.CombinedOutput() // its status is below
		got := cmd.ProcessState.ExitCode()
		assert.Equal(t, c.status, got, name)
		assert.Contains(t, string(out), c.output, name)
	}
}
