package etcd

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/reckon-bench/reckon/reckon/parts"
)

// scriptWarnings returns the warnings about a script that is given to --etcd-config, one on each line.
func scriptWarnings(t *testing.T, script string) string {
	t.Helper()
	e := &etcd{}
	e.configFile = filepath.Join(t.TempDir(), "start.sh")
	if err := os.WriteFile(e.configFile, []byte(script), 0o600); err != nil {
		t.Fatal(err)
	}
	_, _, imported, err := e.ImportFlags(parts.Flags{}, 3, false)
	if err != nil {
		t.Fatalf("%q: %v", script, err)
	}
	return strings.Join(imported.Warnings, "\n")
}

func TestAnUnknownSchemeWithCertificatesIsWarnedOf(t *testing.T) {
	for urls, want := range map[string]bool{
		"{{ scheme }}://h:1": true, "http{{ s }}://h:1": true, "<%= @scheme %>://h:1": true, "__SCHEME__://h:1": true,
		"${SCHEME}://h:1": true, "`scheme`://h:1": true, "$URL,http://h:1": true, "http://h:1,{{ url }}": true,
		"http://h:1": false, "http://{{ ip }}:1,http://$IP:2": false, "unix://h:1": false,
		"https://h:1,{{ scheme }}://h:2": false, "{{ urls }}": false,
	} {
		for prefix, flag := range map[string]string{"": "listen-client-urls", "peer-": "listen-peer-urls"} {
			warnings := scriptWarnings(t, "etcd --"+prefix+"cert-file c --"+flag+" '"+urls+"'")
			if got := strings.Contains(warnings, "cannot tell whether "+flag); got != want {
				t.Errorf("%s %s: got %q, want a warning: %v", flag, urls, warnings, want)
			}
		}
	}
}

func TestUnusedTuningIsNamed(t *testing.T) {
	const members = "etcd --name a &\netcd --name b --max-wals 9 &\n"
	for export, want := range map[string]string{
		"ETCD_SNAPSHOT_COUNT=5": "snapshot-count",
		"ETCD_MAX_WALS=3":       "another value of max-wals",
		"ETCD_MAX_WALS=9":       "",
		"ETCD_NAME=c":           "",
	} {
		if _, got, _ := strings.Cut(scriptWarnings(t, members+export), "none of its members gets it: "); got != want {
			t.Errorf("%s: got %q, want %q", export, got, want)
		}
	}
}

func TestTuningThatMayBeUnsetIsNamed(t *testing.T) {
	const script = "export ETCD_MAX_WALS=9 ETCD_DATA_DIR=/d\nunset %s\netcd --name a\n"
	for variable, want := range map[string]string{"ETCD_MAX_WALS": "max-wals", "ETCD_DATA_DIR": ""} {
		warnings := scriptWarnings(t, fmt.Sprintf(script, variable))
		if _, got, _ := strings.Cut(warnings, "may unset it before etcd starts: "); got != want {
			t.Errorf("%s: got %q, want %q", variable, got, want)
		}
	}
}
