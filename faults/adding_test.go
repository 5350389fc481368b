package faults_test

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/reckon/machine/testenv/golden"
)

// The guide's files compile as files of this package, pass the tests of every fault, and change no stored run. Its
// transcript is what they print.
func TestAddingAFault(t *testing.T) {
	if testing.Short() {
		t.Skip("make test-real compiles them")
	}
	const page = "README.md"
	text, err := os.ReadFile(page)
	require.NoError(t, err)
	dir := copied(t)
	write := func(name, text string) string {
		path := filepath.Join(dir, name)
		require.NoError(t, os.WriteFile(path, []byte(text), 0o666))
		return path
	}
	overlay := struct{ Replace map[string]string }{map[string]string{}}
	for _, block := range blocksOf(string(text), "go") {
		name := regexp.MustCompile(`^// faults/(\w+\.go)\n\npackage faults\n`).FindStringSubmatch(block)
		if name == nil {
			t.Fatalf("a block of Go is no file of faults:\n%.200s", block)
		}
		here, err := filepath.Abs(name[1])
		require.NoError(t, err)
		overlay.Replace[here] = write(name[1], block)
	}
	copiedFile, err := filepath.Abs("copied.go")
	require.NoError(t, err)
	// A contributor may copy this method from an older fault.
	overlay.Replace[copiedFile] = write("copied.go", "package faults\n\nfunc (stall) HealsItself() bool { return true }\n")
	transcripts := blocksOf(string(text), "txt")
	require.GreaterOrEqual(t, len(overlay.Replace), 4,
		"%s has %d files and %d transcripts", page, len(overlay.Replace), len(transcripts))
	require.Len(t, transcripts, 2, "%s has %d files and %d transcripts", page, len(overlay.Replace), len(transcripts))
	if !strings.HasPrefix(transcripts[1], transcripts[0]) {
		t.Errorf("the transcript begins with\n%s\nand ends as\n%s", transcripts[0], transcripts[1])
	}
	build, err := json.Marshal(overlay)
	require.NoError(t, err)
	binary := filepath.Join(dir, "faults.test")
	run := func(name string, args ...string) {
		t.Helper()
		cmd := exec.Command(name, args...)
		if name == binary {
			cmd.Dir = filepath.Join(dir, "faults")
		}
		out, err := cmd.CombinedOutput()
		require.NoError(t, err, "%v: %v\n%s", args, err, out)
	}
	run("go", "test", "-c", "-overlay", write("overlay.json", string(build)), "-o", binary, ".")
	transcript := write("faults/testdata/stutter.txt", transcripts[0])
	run(binary, "-test.run", "^(TestTranscripts|TestDocumentation)$", "-rewrite", "-update")
	run(binary, "-test.short", "-test.skip", "^TestDefectsHaveTests$") // that one reads other packages
	for _, name := range []string{"testdata/churn.txt", "testdata/random.txt"} {
		if added := linesBeyond(t, filepath.Join(dir, "faults", name), name); len(added) > 0 {
			t.Errorf("%s gains %q", name, added)
		}
	}
	got, err := os.ReadFile(transcript)
	require.NoError(t, err)
	before, after, _ := strings.CutLast(string(text), "```txt\n"+transcripts[1])
	golden.Check(t, page, before+"```txt\n"+string(got)+after)
}

// copied returns a directory with copies of what the tests of this package read, in the same
// places.
func copied(t *testing.T) (dir string) {
	t.Helper()
	dir = t.TempDir()
	for _, part := range []string{"faults/testdata", "docs", "examples"} {
		require.NoError(t, os.CopyFS(filepath.Join(dir, part), os.DirFS(testenv.Path(part))))
	}
	require.NoError(t, os.WriteFile(filepath.Join(dir, "go.mod"), nil, 0o666)) // which marks the root
	return dir
}

// blocksOf returns the fenced blocks of the kind.
func blocksOf(text, kind string) (all []string) {
	for _, m := range regexp.MustCompile("(?s)\n```"+kind+"\n(.*?)```\n").FindAllStringSubmatch(text, -1) {
		all = append(all, m[1])
	}
	return all
}
