package e2e_test

import (
	"bytes"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
)

// mirrorFlags runs a shape that mirrors keys into a file. The value is made by the setup, so that no recorded command
// contains it.
func mirrorFlags(t *testing.T, shape string, more ...string) []string {
	needService(t)
	file := filepath.Join(t.TempDir(), "{host}.conf")
	return slices.Concat([]string{
		"--app", "drilled --shape " + shape + " " + file, "--app-view", "cat " + file,
		"--app-setup", patientEtcdctl + "put /app/cfg/old s3cret-{host}",
		"--app-change", patientEtcdctl + "del --prev-kv /app/cfg/old",
		"--app-recovery-timeout", "10s",
	}, more)
}

func wantViewDrill(t *testing.T, flags []string, status int, patterns ...string) (dir string) {
	t.Helper()
	return wantDrill(t, append(flags, "--only", "stale-view"), status, patterns...)
}

const mirroredValue = "s3cret-c1"

// filesWithValue returns the names of the files below dir that have the mirrored value.
func filesWithValue(dir string) (names []string) {
	_ = filepath.WalkDir(dir, func(path string, _ fs.DirEntry, _ error) error {
		if data, _ := os.ReadFile(path); bytes.Contains(data, []byte(mirroredValue)) {
			names = append(names, filepath.Base(path))
		}
		return nil
	})
	return names
}

// A single run shows the wiring in less time than a drill.
func TestStaleViewFailsARun(t *testing.T) {
	t.Parallel()
	flags := mirrorFlags(t, "merging-mirror")
	dir := filepath.Join(t.TempDir(), "run")
	command := appCommand("timeline", append(flags, "--app-rules", "--duration", "9s", "--faults",
		"cut cut=reset both-ways=true from=c1 to=nodes at=1s for=6s queue=q; "+
			"change-keys at=2s for=1s queue=q; compact at=4s for=2s queue=q")...)
	s := recordedIn(t, dir, func(int) []string { return command })
	if o := s.App.Observed; !o.Rule("view").IsBroken() || len(s.App.Exits) > 0 {
		t.Errorf("want a stale view, and no exit: %+v, %+v", o.Rules, s.App.Exits)
	}
	if names := filesWithValue(dir); len(names) > 0 {
		t.Errorf("the value is in %q", names)
	}
}

func TestNightlyDrillComparesViews(t *testing.T) {
	needAllDrills(t)
	stale := []string{"FAILED", "c1 kept a stale view", "\n  - /app/cfg/old = " + mirroredValue}
	refused := func(pattern string, flags ...string) func(*testing.T) {
		return func(t *testing.T) { wantViewDrill(t, mirrorFlags(t, "mirror", flags...), cli.UsageStatus, pattern) }
	}
	sideBySide(t, map[string]func(*testing.T){
		"correct": func(t *testing.T) { wantViewDrill(t, mirrorFlags(t, "mirror", "--tls", "all", "--auth"), 0, "PASSED") },
		"stale": func(t *testing.T) {
			if names := filesWithValue(wantViewDrill(t, mirrorFlags(t, "merging-mirror"), 1, stale...)); len(names) > 0 {
				t.Errorf("the value is in %q", names)
			}
		},
		"data is kept": func(t *testing.T) {
			dir := wantViewDrill(t, mirrorFlags(t, "merging-mirror", "--keep-data"), 1, stale...)
			wantOutput(t, []string{"drill", "--resume", dir}, 1, "c1 kept a stale view")
			if names := filesWithValue(dir); !slices.Contains(names, "diff.txt") {
				t.Errorf("the value is only in %q", names)
			}
		},
	})
	sideBySide(t, map[string]func(*testing.T){
		"a clock":         refused("its view keeps changing", "--app-view", "date"),
		"an unseen key":   refused("did not change what --app-view prints", "--app-change", "etcdctl del other"),
		"a failed change": refused("--app-change failed", "--app-change", "etcdctl del"),
		"a view that differs after any restart": func(t *testing.T) {
			file := filepath.Join(t.TempDir(), "view")
			refused("a restart changes the view even without a fault", "--app-view", "cat "+file+" "+file+".pid",
				"--app", "sh -c 'echo $$ >"+file+".pid; exec drilled --shape mirror "+file+"'")(t)
		},
	})
}
