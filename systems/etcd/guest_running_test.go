package etcd

import (
	"testing"
	"time"
)

// A run is over once its key has stood still for longer than a lease lasts: as seen by this run, or by the clock that
// both have where they share a machine. One that renews its key is not, whatever the clock says.
func TestOver(t *testing.T) {
	for name, c := range map[string]struct {
		seen     heartbeat
		revision int64
		since    time.Duration
		want     bool
	}{
		"killed long ago, here":         {heartbeat{7, time.Hour}, 7, heartbeatTimeout, true},
		"killed elsewhere, watched":     {heartbeat{7, 0}, 7, 2*time.Minute + time.Second, true},
		"killed elsewhere, just seen":   {heartbeat{7, 0}, 7, time.Minute, false},
		"renewed since":                 {heartbeat{7, time.Hour}, 8, time.Hour, false},
		"the cluster was away, perhaps": {heartbeat{7, time.Hour}, 7, heartbeatTimeout - time.Second, false},
		"killed a minute ago":           {heartbeat{7, time.Minute}, 7, heartbeatTimeout, false},
	} {
		if got := c.seen.runIsOver(c.revision, c.since); got != c.want {
			t.Errorf("%s: %v, want %v", name, got, c.want)
		}
	}
	if got := timestampAge(bootTimestamp()); got > time.Second {
		t.Errorf("just now is %v ago", got)
	}
	if got := timestampAge("another-boot 5"); got != 0 {
		t.Errorf("what another machine says is %v ago: nobody can compare it", got)
	}
}

// Only runs with the prefix that they get by default are listed: with one of their own, people may not be allowed more.
func TestTenant(t *testing.T) {
	for prefix, want := range map[string]string{
		"/reckon/x/": "x", "/reckon/x/0123abcd/": "x/0123abcd",
		"/reckon/": "", "/reckon/x/y/": "", "/reckon/x/0123abcd/y/": "", "/elsewhere/x/": "", "/reckonx/": "",
	} {
		if got := runName(prefix); got != want {
			t.Errorf("%s: %q, want %q", prefix, got, want)
		}
	}
}
