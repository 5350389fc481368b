package kibishii

import (
	"os"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestOptionalIdentity(t *testing.T) {
	var nobody Identity
	theirs := Identity{Node: "other", Volume: ours.Volume}
	tiny := damageSpec
	tiny.Length = 640
	tiny.BlockSize = 64
	for name, c := range map[string]struct {
		spec       Spec
		tree       Identity
		files      map[string]Identity // that differ from the tree
		removed    []string
		wantFailed int64 // files
		wantDamage string
		wantSeen   bool // the Identity of the Result
	}{
		"its own tree":     {spec: damageSpec, tree: ours, wantSeen: true},
		"an older backup":  {spec: damageSpec, tree: nobody},
		"small blocks":     {spec: tiny, tree: nobody},
		"no files":         {spec: Spec{Levels: 2}, tree: nobody},
		"another's volume": {spec: damageSpec, tree: theirs, wantFailed: 8, wantDamage: "is other/", wantSeen: true},
		"a file of an older backup": {
			spec: damageSpec, tree: ours, files: map[string]Identity{"file0": nobody},
			wantFailed: 1, wantDamage: "file0: identity: block 0 is nobody's", wantSeen: true,
		},
		"its own file in an older backup": {
			spec: damageSpec, tree: nobody, files: map[string]Identity{"file0": ours},
			wantFailed: 1, wantDamage: "want none in this tree",
		},
		"another's file deep in an older backup": {
			spec: damageSpec, tree: nobody, files: map[string]Identity{"dir2/file1": theirs},
			wantFailed: 1, wantDamage: "dir2/file1: identity: block 0 is other/",
		},
		"an older backup without its first files": {
			spec: damageSpec, tree: nobody, removed: []string{"file0", "file1"}, wantFailed: 2, wantDamage: "missing",
		},
	} {
		t.Run(name, func(t *testing.T) {
			tree := planted(t, c.spec, Options{Identity: c.tree})
			for path, id := range c.files {
				tree.write(path, content(c.spec, id, path))
			}
			for _, path := range c.removed {
				tree.must(os.Remove(tree.path(path)))
			}
			r := tree.verify(c.spec, Options{Identity: ours, OptionalIdentity: true})
			failed := r.CorruptedFiles + r.MissingFiles
			assert.Equal(t, c.wantFailed, failed)
			assert.Contains(t, damageOf(r), c.wantDamage)
			assert.Equal(t, c.wantSeen, r.Identity)
		})
	}
}

func TestOptionalIdentityIsWrittenWhereItFits(t *testing.T) {
	fitting := int64(ours.maxLineLen(damageSpec)) + headerSize + padSize + sumSize
	for size, want := range map[int64]Identity{minBlockSize: {}, fitting - 1: {}, fitting: ours, 1024: ours} {
		s := damageSpec
		s.Length = 2 * size
		s.BlockSize = size
		o := Options{Identity: ours, OptionalIdentity: true}
		tree := planted(t, s, o)
		got := tree.read("dir1/file1")
		assert.True(t, slices.Equal(got, content(s, want, "dir1/file1")),
			"blocks of %d: got %q, want a file of %q that the original accepts", size, got, want)
		assert.True(t, acceptedByTheOriginal(s, got),
			"blocks of %d: got %q, want a file of %q that the original accepts", size, got, want)
		if r := tree.verify(s, o); !r.Success() {
			t.Errorf("blocks of %d: got %v, want success", size, r.Damage)
		}
	}
}

func TestOptionalIdentityAcceptsATornOlderSnapshot(t *testing.T) {
	tree := planted(t, damageSpec, Options{})
	torn := tree.read("file0")
	copy(torn, content(ofPass(damageSpec, damageSpec.Pass+1), Identity{}, "file0")[:sectorSize])
	tree.write("file0", torn)
	if r := tree.verify(damageSpec, Options{Identity: ours, OptionalIdentity: true, Snapshot: true}); !r.Success() {
		t.Errorf("got %v, want success", r.Damage)
	}
}
