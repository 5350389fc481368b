package site

import (
	"errors"
	"io"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/archive"
)

// publishAll returns the public content of those files that are published, by their public names.
func publishAll(t *testing.T, x *archive.Index, names ...string) map[string]string {
	t.Helper()
	public := newPublisher(x, new(publisher))
	all := map[string]string{}
	for _, name := range names {
		stored, err := os.ReadFile(filepath.Join(x.Root, name))
		require.NoError(t, err)
		content, err := public.publish(name, strings.NewReader(string(stored)))
		if errors.Is(err, errWithheld) {
			continue
		}
		require.NoError(t, err)
		text, err := io.ReadAll(content)
		require.NoError(t, err)
		all[public.publicName(name)] = string(text)
		if got := public.storedName(public.publicName(name)); got != name {
			t.Errorf("the public name of %s leads to %s", name, got)
		}
	}
	return all
}

const oldPassword = "Fern-4821"

// recordAsEarlierRelease edits the plan of the run, and quotes the command in its other files.
func recordAsEarlierRelease(t *testing.T, run, command string, edit func(*results.PlanFile)) {
	t.Helper()
	dir, err := results.Open(run)
	require.NoError(t, err)
	f, err := dir.ReadPlan()
	require.NoError(t, err)
	edit(&f)
	require.NoError(t, dir.WritePlan(f))
	s, err := dir.ReadSummary()
	require.NoError(t, err)
	s.Reason = "It ran " + command
	require.NoError(t, dir.WriteSummary(s))
	require.NoError(t, dir.MakeDir(results.PlotsDir))
	for _, name := range []string{results.ReportFile, "plots/a.svg", "plots/a.pdf"} {
		require.NoError(t, dir.WriteFile(name, []byte("<p>"+command+"</p>")))
	}
}

func TestServerAndSiteHideTheSameSecretsOfEarlierReleases(t *testing.T) {
	const app, fault = "DB_PW=" + oldPassword + " ./server", "sshpass -p " + oldPassword + "x ssh n1 reboot"
	root := nights(t, 1)
	recordAsEarlierRelease(t, filepath.Join(root, "00-leader"), app, func(f *results.PlanFile) {
		f.Flags = plan.Flags{"app": {app}}
	})
	require.NoError(t, os.Rename(filepath.Join(root, "00-leader"), filepath.Join(root, "DB_PW_"+oldPassword)))
	recordAsEarlierRelease(t, filepath.Join(root, "00-pause"), fault, func(f *results.PlanFile) {
		f.Command = results.ShellJoin("reckon", "observe", "--fault-cmd="+fault)
		f.Observed = &results.Observed{}
	})
	s, err := New(root)
	require.NoError(t, err)
	get := func(url string, wantStatus int) string {
		t.Helper()
		w := httptest.NewRecorder()
		s.Handler().ServeHTTP(w, httptest.NewRequest(http.MethodGet, url, nil))
		if w.Code != wantStatus {
			t.Errorf("%s: got status %d, want %d", url, w.Code, wantStatus)
		}
		if strings.Contains(w.Body.String(), oldPassword) {
			t.Errorf("%s has the password", url)
		}
		return w.Body.String()
	}
	for _, run := range []string{"/run/DB_PW_REDACTED/", "/run/00-pause/"} {
		get(run+"plots/a.pdf", http.StatusNotFound)
		get(run+results.ReportFile, http.StatusOK)
		if listed := get(run+"plots/", http.StatusOK); strings.Contains(listed, "a.pdf") {
			t.Errorf("%s lists a PDF that is not published", run)
		}
	}
	for _, page := range []string{"/", "/trends", "/compare?run=DB_PW_REDACTED&run=00-pause"} {
		get(page, http.StatusOK)
	}
	out := filepath.Join(t.TempDir(), "site")
	require.NoError(t, s.Export(out, true))
	require.NoError(t, fs.WalkDir(os.DirFS(out), runsDir, func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		written, err := os.ReadFile(filepath.Join(out, name))
		if served := get("/"+name, http.StatusOK); served != string(written) {
			t.Errorf("%s: the server has\n%s\nand the site\n%s", name, served, written)
		}
		return err
	}))
}
