package resources

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/prometheus/procfs/blockdevice"
	"github.com/stretchr/testify/require"
)

func TestTheCommandsWritesAreNeverThoseOfOtherWork(t *testing.T) {
	// A step has what the command submitted and the disk wrote since the last one, and what is dirty after it.
	type step struct {
		submitted, written, dirty float64
		state                     string
	}
	for _, tc := range []struct {
		name      string
		steps     []step
		wantOther float64
	}{
		{"other work", []step{{1, 101, 0, "busy"}, {1, 101, 0, "busy"}}, 200},
		{"direct writes", []step{{100, 100, 0, ""}}, 0},
		{"direct writes in flight", []step{{100, 10, 0, "busy"}, {0, 10, 0, "busy"}, {0, 80, 0, ""}}, 0},
		{"buffered writes", []step{{100, 0, 100, ""}, {0, 0, 100, ""}, {0, 70, 30, ""}, {0, 30, 0, ""}}, 0},
		{"a deleted file, then other work", []step{{100, 0, 100, ""}, {0, 0, 0, ""}, {0, 80, 0, "busy"}}, 80},
		{"a counter that is secret for a while", []step{{100, 0, 0, "secret"}, {0, 100, 0, ""}}, 0},
		{"a writer that ends unseen", []step{{-50, 0, 100, ""}, {0, 100, 0, ""}}, 0},
	} {
		var ledger WriteLedger
		var got float64
		last := Writes{Known: true}
		for _, s := range tc.steps {
			now := Writes{Disk: last.Disk + s.written, Own: last.Own + s.submitted, Dirty: s.dirty}
			now.Busy = s.state == "busy"
			now.Known = s.state != "secret"
			own, other, ok := ledger.Split(last, now)
			if ok && own+other != s.written {
				t.Errorf("%s: got %v and %v bytes, want %v together", tc.name, own, other, s.written)
			}
			got += other
			last = now
		}
		if got != tc.wantOther {
			t.Errorf("%s: got %v bytes of other work, want %v", tc.name, got, tc.wantOther)
		}
	}
}

// Earlier runs of the matrix wrote 2 GB. Other work writes 50 MB/s without a pause, for the 30 s of this run.
func TestEarlierRunsDoNotClaimAFlood(t *testing.T) {
	last := Writes{Own: 2e9, Busy: true, Known: true}
	ledger := LedgerFrom(last)
	var got float64
	for range 120 {
		now := last
		now.Disk += 12.5e6
		_, other, _ := ledger.Split(last, now)
		got = got + other
		last = now
	}
	if got != 1.5e9 {
		t.Errorf("got %v bytes of other work, want 1.5e9", got)
	}
}

const diskStats = `   7       0 loop0 0 0 0 0 5 0 1000 0 0 0 0
 254       0 vda 85046 16530 4382914 9778 33102 87524 30 42070 0 12596 55741
 254       1 vda1 85046 16530 4382914 9778 33102 87524 20 42070 3 12596 55741
`

func TestOnlyTheNamedDisksCount(t *testing.T) {
	dir := t.TempDir()
	devices, err := blockdevice.NewFS(dir, dir)
	require.NoError(t, errors.Join(err, os.WriteFile(dir+"/diskstats", []byte(diskStats), 0o666)))
	stats, err := devices.ProcDiskstats()
	require.NoError(t, err)
	for disk, want := range map[string]string{"vda": "15360 false", "vda1": "10240 true", "sda": "0 false"} {
		if got := fmt.Sprint(diskCounters(stats, []string{disk, disk})); got != want {
			t.Errorf("%s: got %s, want %s", disk, got, want)
		}
	}
}

func TestWritesAreUnknownIfANodeKeepsThemSecret(t *testing.T) {
	// 50 is the command, 60 this run, 7 its node, 61 another run, 62 a checker, and 70 other work.
	parents := map[int]int{50: 1, 60: 50, 7: 60, 61: 50, 62: 50, 70: 1}
	for secret, want := range map[int]string{
		0: "50 true", 70: "50 true", 50: "40 true", 62: "40 true", 7: "0 false", 61: "0 false",
	} {
		dir := t.TempDir()
		err := os.Symlink("60", dir+"/self")
		for pid, parent := range parents {
			folder := filepath.Join(dir, fmt.Sprint(pid))
			stat := []byte(statLine(pid, parent, 1))
			err = errors.Join(err, os.Mkdir(folder, 0o777), os.WriteFile(folder+"/stat", stat, 0o666))
			if pid != secret {
				io := []byte("rchar: 1\nwchar: 99\nsyscr: 1\nsyscw: 1\nread_bytes: 1\nwrite_bytes: 10\ncancelled_write_bytes: 5\n")
				err = errors.Join(err, os.WriteFile(folder+"/io", io, 0o666))
			}
		}
		err = errors.Join(err, os.WriteFile(dir+"/62/cmdline", []byte("reckon-check\x00run\x00"), 0o666))
		require.NoError(t, err)
		command := testTree(t, dir, 50)
		command.ticks()
		if got := fmt.Sprint(command.writtenBytes()); got != want {
			t.Errorf("process %d is secret: got %s, want %s", secret, got, want)
		}
	}
}
