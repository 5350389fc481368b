package cli

import (
	"testing"

	"github.com/moby/sys/mountinfo"
)

func TestHostLocation(t *testing.T) {
	mounts := []*mountinfo.Info{{Mountpoint: "/"}, {Mountpoint: "/runs"}, {Mountpoint: "/runs/my disk"}}
	for path, want := range map[string]string{
		"/runs/a/report.html":         "on the host: a/report.html in the directory mounted at /runs",
		"/runs/my disk/a/report.html": "on the host: a/report.html in the directory mounted at /runs/my disk",
		"/runs":                       "mounted from the host",
		"/runs2/a/report.html":        "only in this container; to keep results, mount a directory at /runs",
	} {
		if got := hostLocation(path, mounts); got != want {
			t.Errorf("%s: got %q, want %q", path, got, want)
		}
	}
}
