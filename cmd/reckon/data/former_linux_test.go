package data

import (
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/pflag"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/workloads/data/config"
	"github.com/reckon-bench/reckon/workloads/data/disk"
	"github.com/reckon-bench/reckon/workloads/data/expect"
	"github.com/reckon-bench/reckon/workloads/data/tree"
)

// At this ratio, the former and the present version of the fastest encoder differ by one step of the calibration.
var ambiguousFlags = strings.Fields("--compression-codec=zstd-1 --compression-ratio=1.62138 --no-owners " +
	"--module=HugeDirectory --size=3MiB --files=6 --hole-probability=0 --symlink-probability=0")

func TestTreesOfEarlierReleasesMatchTheirFlags(t *testing.T) {
	var selection serveSelection
	flags := pflag.NewFlagSet("", pflag.ContinueOnError)
	selection.bind(flags)
	bindExpect(flags, new(expect.Options))
	require.NoError(t, flags.Parse(ambiguousFlags))
	served, _, err := selection.trees()
	require.NoError(t, err)
	current := served[0].tree.Spec
	former := served[0].former.Spec
	other := current
	other.Redundancy -= former.Redundancy - current.Redundancy
	write := func(s tree.Spec, generation int) string {
		dir := t.TempDir()
		v, err := viewAt(s, generation)
		require.NoError(t, err)
		require.NoError(t, disk.Generate(t.Context(), dir, v, disk.Options{NoOwners: true}))
		return dir
	}
	run := func(want error, args ...string) { output(t, want, slices.Concat(args, ambiguousFlags)...) }

	advanced := write(former, 0)
	run(nil, "generate", advanced)
	output(t, nil, "advance", advanced)
	run(nil, "verify", advanced)

	mixed := write(former, 1)
	donor := write(current, 1)
	flipped := write(former, 1)
	names, err := fs.Glob(os.DirFS(mixed), "[a-z]*")
	require.NoError(t, err)
	for _, name := range names[:len(names)/2] {
		require.NoError(t, os.Rename(filepath.Join(donor, name), filepath.Join(mixed, name)))
	}
	require.NoError(t, flipByte(filepath.Join(flipped, names[0])))
	for name, tc := range map[string]struct {
		dir  string
		want error
	}{
		"former": {advanced, nil}, "current": {write(current, 1), nil}, "another ratio": {write(other, 1), exitDamaged},
		"mixed": {mixed, exitDamaged}, "one wrong byte": {flipped, exitDamaged},
	} {
		require.NoError(t, os.Remove(filepath.Join(tc.dir, disk.LabelName)))
		run(tc.want, "verify", tc.dir, "--generation=1")
		e := config.Expectation{Host: "host1", Generation: 1, Source: "."}
		r, err := newRestore(served, e, expect.Options{RecordOnly: true, Spool: t.TempDir()})
		require.NoError(t, err)
		for _, name := range names {
			restoreFile(t, r, filepath.Join(tc.dir, name))
		}
		if wrong := r.Report().Kinds["content"]; (wrong == 0) != (tc.want == nil) {
			t.Errorf("%s: a restore into a mount has %d wrong ranges, want the result %v", name, wrong, tc.want)
		}
	}
}

// restoreFile writes the file's content into the root of the restore, in small blocks.
func restoreFile(t *testing.T, r *expect.Restore, path string) {
	content, err := os.ReadFile(path)
	require.NoError(t, err)
	node, err := r.Root().Create(filepath.Base(path), 0o600)
	require.NoError(t, err)
	for block := range slices.Chunk(content, 4096) {
		_, err := node.WriteAt(block, node.Size())
		require.NoError(t, err)
	}
}
