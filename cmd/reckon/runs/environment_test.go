package runs

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/archive"
	"github.com/reckon-bench/reckon/results/compare/comparetest"
)

func TestOneWarningNamesThePublishedEnvironments(t *testing.T) {
	x := &archive.Index{Root: t.TempDir()}
	warningAfter := func(name, description string) string {
		dir := filepath.Join(x.Root, name)
		if err := os.Mkdir(dir, 0o777); err != nil {
			t.Fatal(err)
		}
		comparetest.Run{System: "program", Flags: map[string]string{"program": description}}.Write(t, dir)
		withholdFiles(t, dir, "/project", "password", "/etc/token")
		x.Runs = append(x.Runs, &archive.Run{Path: name, Words: []string{"program"}})
		var out strings.Builder
		warnOfEnvironments(&out, x)
		return out.String()
	}
	if got := warningAfter("a", `{"command": ["store"]}`); got != "" {
		t.Errorf("without an environment: got %q, want no warning", got)
	}
	const onlyFiles = `{"environment": {"A_FILE": "/project/password", "B_FILE": "/etc/token"}}`
	if got := warningAfter("files", onlyFiles); got != "" {
		t.Errorf("with only the paths of files: got %q, want no warning", got)
	}
	warningAfter("b", `{"environment": {"PASSWORD": "planted"}}`)
	got := warningAfter("c", `{"environment": {"PASSWORD": "planted", "MODE": "/fast", "A_FILE": "password"}}`)
	hasNames := strings.Contains(got, "of MODE, PASSWORD from")
	if strings.Count(got, "\n") != 1 || !hasNames || strings.Contains(got, "planted") {
		t.Errorf("got %q, want one line with the names and without the values", got)
	}
}

// withholdFiles records that the run's commands named the files.
func withholdFiles(t *testing.T, path, project string, files ...string) {
	t.Helper()
	dir, err := results.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	run, err := dir.ReadPlan()
	if err != nil {
		t.Fatal(err)
	}
	run.Origin.Directory = project
	run.Origin.Withheld = map[string]string{}
	for _, name := range files {
		run.Origin.Withheld[name] = ""
	}
	if err := dir.WritePlan(run); err != nil {
		t.Fatal(err)
	}
}
