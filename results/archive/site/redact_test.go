package site

import (
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/reckon-bench/reckon/internal/run/withheld"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/compare/comparetest"
	"github.com/reckon-bench/reckon/results/matrix/index"
)

func TestHashesOfSecretsAreNotPublished(t *testing.T) {
	const secret, program = "5ec5ec00", "abcd0123"
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	root := t.TempDir()
	for _, name := range []string{"old", "new"} {
		path := filepath.Join(root, "m", index.CellsDir, name)
		comparetest.Run{Flags: map[string]string{"app": "./app password.txt"}}.Write(t, path)
		dir, err := results.Open(path)
		must(t, err)
		run, err := dir.ReadPlan()
		must(t, err)
		run.Words.Workload = "uniform,app"
		run.Origin.Inputs = map[string]string{"./app": program}
		if name == "old" { // as 11a30fc6 wrote it
			run.Origin.Inputs["password.txt"], run.Origin.Inputs["/project/.env"] = secret, secret
		} else {
			run.Origin.Withheld = withheld.Sums{"password.txt": secret}
		}
		must(t, dir.WritePlan(run))
	}
	notes := `{"version": 1, "notes": ["1 with SHA-256 ` + secret + `", "1 with SHA-256 ` + program + `"]}`
	names := []string{index.IndexFile, index.PageFile, index.SummaryFile, index.JUnitFile}
	for _, name := range append(names, index.MatrixFile) {
		must(t, os.WriteFile(filepath.Join(root, "m", name), []byte(notes), 0o666))
	}
	s, err := New(root)
	must(t, err)
	out := filepath.Join(t.TempDir(), "site")
	must(t, s.Export(out, true))
	const private = "cells/new/" + withheld.File
	for _, name := range append(names, "cells/old/plan.json", "cells/new/plan.json", private) {
		served := httptest.NewRecorder()
		s.Handler().ServeHTTP(served, httptest.NewRequest(http.MethodGet, "/run/m/"+name, nil))
		exported, _ := os.ReadFile(filepath.Join(out, "run", "m", name)) // a missing file lacks the program
		for _, got := range []string{served.Body.String(), string(exported)} {
			if strings.Contains(got, secret) || (name != private && !strings.Contains(got, program)) {
				t.Errorf("%s: got %s, want the program's hash and not the secret's", name, got)
			}
		}
	}
}
