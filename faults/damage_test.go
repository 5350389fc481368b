package faults

import (
	"bytes"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/worker"
)

type namedWorker struct{ worker.Worker }

func (namedWorker) Name() string { return "c1" }

// fileTree is the content of files by name.
type fileTree map[string][]byte

var treeModTime = time.Unix(1e9, 0)

func (files fileTree) write(t *testing.T, dir string) {
	t.Helper()
	for name, content := range files {
		path := filepath.Join(dir, name)
		require.NoError(t, os.WriteFile(path, content, 0o666))
		require.NoError(t, os.Chtimes(path, treeModTime, treeModTime))
	}
}

// checkTree compares the directory with want. Only a new file may have another modification time.
func checkTree(t *testing.T, dir string, want fileTree) {
	t.Helper()
	names, err := listFiles(dir)
	wantNames := slices.Sorted(maps.Keys(want))
	require.NoError(t, err)
	require.True(t, slices.Equal(names, wantNames), "got the files %v, %v, want %v", names, err, wantNames)
	for _, name := range names {
		path := filepath.Join(dir, name)
		got, err := os.ReadFile(path)
		assert.NoError(t, err, name)
		assert.True(t, bytes.Equal(got, want[name]), "%s: got %.40q, %v, want %.40q", name, got, err, want[name])
		info, err := os.Stat(path)
		if assert.NoError(t, err, name) {
			assert.False(t, !info.ModTime().Equal(treeModTime) && !strings.HasSuffix(name, "-stray"),
				"%s: its modification time changed, %v", name, err)
		}
	}
}

// ramp returns n bytes that count up from first, with a period that is no power of two.
func ramp(first, n int) []byte {
	b := make([]byte, n)
	for i := range b {
		b[i] = byte((first + i) % 251)
	}
	return b
}

func patched(b []byte, at int, patch []byte) []byte {
	b = slices.Clone(b)
	copy(b[at:], patch)
	return b
}

func TestDamageChangesExactlyWhatItSays(t *testing.T) {
	a := ramp(0, 1000)
	b := ramp(50, 600)
	c := ramp(100, 256)
	d := ramp(150, 255)
	for _, tc := range []struct {
		damage  damage
		detail  string
		changed fileTree // nil content: deleted
	}{
		{
			damage{kind: "flip", file: 5, place: 607, bit: 3}, "flipped bit 3 of byte 7 of b of c1",
			fileTree{"b": patched(b, 7, []byte{57 ^ 8})},
		},
		{damage{kind: "truncate", file: 4, place: 1010}, "truncated a of c1 to 10 bytes", fileTree{"a": a[:10]}},
		{damage{kind: "delete", file: 2}, "deleted c of c1", fileTree{"c": nil}},
		{damage{kind: "swap", file: 0, place: 4}, "swapped a of c1 with c of c1", fileTree{"a": c, "c": a}},
		{damage{kind: "swap", file: 7, place: 3}, "swapped d of c1 with a of c1", fileTree{"a": d, "d": a}},
		{
			damage{kind: "add", file: 1, place: 255},
			"added b-stray of c1", fileTree{"b-stray": []byte("00000000000000ff")},
		},
		{ // half of the smaller file; the offsets are the place modulo 300, and its upper bits modulo 700
			damage{kind: "misplace", file: 0, place: 903<<20 + 6},
			"overwrote 300 bytes at 235 of b of c1 with those at 202 of a", fileTree{"b": patched(b, 235, a[202:502])},
		},
		{ // d is one byte too small, so the next pair is taken
			damage{kind: "misplace", file: 3, place: 1},
			"overwrote 128 bytes at 1 of c of c1 with those at 0 of a", fileTree{"c": patched(c, 1, a[:128])},
		},
		{
			damage{kind: "misplace", file: 2, place: 1},
			"overwrote 128 bytes at 1 of a of c1 with those at 0 of c", fileTree{"a": patched(a, 1, c[:128])},
		},
	} {
		t.Run(tc.detail, func(t *testing.T) {
			dir := t.TempDir()
			files := fileTree{"a": a, "b": b, "c": c, "d": d}
			files.write(t, dir)
			fileTree{".state": a}.write(t, dir)
			detail, evidence, err := tc.damage.apply(dir, namedWorker{})
			require.Equal(t, tc.detail, detail)
			require.NotEmpty(t, evidence)
			require.NoError(t, err)
			maps.Copy(files, tc.changed)
			maps.DeleteFunc(files, func(_ string, content []byte) bool { return content == nil })
			checkTree(t, dir, files)
		})
	}
}

func TestLostWriteRestoresTheFirstChangedBlock(t *testing.T) {
	old := ramp(0, 2*blockBytes+100)
	same := ramp(7, 2*blockBytes)
	for detail, changedAt := range map[string]int{
		"lost the last write of 4096 bytes at 4096 of a of c1": blockBytes,
		"lost the last write of 100 bytes at 8192 of a of c1":  2*blockBytes + 99,
	} {
		dir := t.TempDir()
		d := damage{kind: "lose", file: 1, before: map[string][]byte{}}
		fileTree{"a": old, "b": same, "c": old}.write(t, dir)
		_, err := d.saveContents(dir)
		require.NoError(t, err)
		fileTree{"a": patched(old, changedAt, []byte{255})}.write(t, dir)
		got, _, err := d.apply(dir, namedWorker{})
		assert.Equal(t, detail, got, "%q", detail)
		assert.NoError(t, err, "%q", detail)
		checkTree(t, dir, fileTree{"a": old, "b": same, "c": old})
	}
}

func TestDamageNeedsSuitableFiles(t *testing.T) {
	a := ramp(0, 300)
	hole := make([]byte, 300)
	for _, tc := range []struct {
		kind  string
		files fileTree
		want  string
	}{
		{"swap", fileTree{"a": a, "b": a}, "hold the same"},
		{"misplace", fileTree{"a": a}, "no two files of 256 bytes"},
		{"misplace", fileTree{"a": hole, "b": hole}, "no two files of 256 bytes"},
		{"lose", fileTree{"a": a}, "no file of c1 was overwritten"},
	} {
		dir := t.TempDir()
		tc.files.write(t, dir)
		_, _, err := damage{kind: tc.kind}.apply(dir, namedWorker{})
		assert.ErrorContains(t, err, tc.want, tc.kind)
		checkTree(t, dir, tc.files)
	}
}
