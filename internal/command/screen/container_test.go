package screen

import "testing"

func TestHostLocation(t *testing.T) {
	const mountinfo = `1 0 0:1 / / rw - overlay overlay rw
2 1 8:1 /ann/runs /runs rw - ext4 /dev/sda1 rw
3 2 8:1 /ann/more /runs/my\040disk rw - ext4 /dev/sda1 rw
`
	for path, want := range map[string]string{
		"/runs/a/report.html":         "on the host: a/report.html in the directory mounted at /runs",
		"/runs/my disk/a/report.html": "on the host: a/report.html in the directory mounted at /runs/my disk",
		"/runs":                       "mounted from the host",
		"/runs2/a/report.html":        "only in this container; to keep results, mount a directory at /runs",
	} {
		if got := hostLocation(path, mountinfo); got != want {
			t.Errorf("%s: got %q, want %q", path, got, want)
		}
	}
}
