package disk

import (
	"context"
	"fmt"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/workloads/data/stream"
	"github.com/reckon-bench/reckon/workloads/data/tree"
)

// A storage takes snapshots. All scripts run in an empty directory, in which the file system of the
// file disk is mounted at mnt; the tree is in mnt/tree, and its snapshot in the directory at.
type storage struct {
	name, mkfs, size  string
	setUp, take, show string // show mounts the snapshot
	at                string
}

var storages = []storage{
	{"a btrfs subvolume", "mkfs.btrfs", "256M", `btrfs -q subvolume create mnt/tree`, `btrfs -q subvolume snapshot -r mnt/tree mnt/snap`, ``, "mnt/snap"},
	{"a device below a frozen file system", "mkfs.ext4", "64M", ``,
		`fsfreeze -f mnt; trap 'fsfreeze -u mnt' EXIT; cp --sparse=always disk copy`, `mkdir snap; mount -o loop,ro copy snap`, "snap/tree"},
}

// The snapshots of docs/tools/data.md that this machine can take: unlike a copy, they are of one moment.
func TestSnapshotsOfStorage(t *testing.T) {
	for _, s := range storages {
		t.Run(s.name, func(t *testing.T) {
			if _, err := exec.LookPath(s.mkfs); err != nil {
				testenv.Skip(t, err)
			}
			dir := t.TempDir()
			run := func(script string) error {
				cmd := exec.Command("sh", "-ec", script)
				cmd.Dir = dir
				if out, err := cmd.CombinedOutput(); err != nil {
					return fmt.Errorf("%s: %w\n%s", script, err, out)
				}
				return nil
			}
			t.Cleanup(func() {
				for _, at := range []string{"snap", "mnt"} { // one may not have been mounted
					_ = unix.Unmount(filepath.Join(dir, at), 0)
				}
			})
			require.NoError(t, run("truncate -s "+s.size+" disk; "+s.mkfs+" -q disk; mkdir mnt"))
			if err := run("mount -o loop disk mnt"); err != nil {
				testenv.Skip(t, "root, loop devices or a kernel that has the file system: ", err)
			}
			require.NoError(t, run(s.setUp))
			tr, err := tree.New(tree.Spec{Seed: 4, Size: 3 << 20, Files: 300, Directories: 20, Fanout: 5, Symlinks: stream.DrawOne / 10, Holes: stream.DrawOne / 10, Change: stream.DrawOne / 2, Growth: stream.DrawOne / 10, Attributes: stream.DrawOne / 4}, 1)
			require.NoError(t, err)
			live := filepath.Join(dir, "mnt/tree")
			require.NoError(t, Generate(t.Context(), live, at(t, tr, 0), Options{}))
			_, err = Advance(t.Context(), live, Options{Snapshot: func(context.Context) error { return run(s.take) }})
			require.NoError(t, err)
			require.NoError(t, run(s.show))
			cut, err := ReadCut(live)
			require.NoError(t, err)
			r, err := VerifySnapshot(t.Context(), filepath.Join(dir, s.at), tr, cut, Options{})
			require.NoError(t, err, "%+v", cut)
			require.True(t, r.OK(), "%+v: %v, %v", cut, r.Damage, err)
			// All but what was being written was verified: at least what had been written by then.
			total := at(t, tr, 1).Totals().Files
			assert.Equal(t, total, r.Files+cut.indeterminateFiles())
			assert.GreaterOrEqual(t, r.Files, total/3)
		})
	}
}
