package kibishii

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
)

// A damage says what stands there, by all that a block carries, and when it was written.
func TestDamageSaysWhatIsThere(t *testing.T) {
	old := damageSpec
	old.Pass = 2
	for _, c := range []struct {
		name  string
		spoil func(b []byte)
		found string
	}{
		{"a bit", func(b []byte) { b[7*1024+100] ^= 1 }, "byte 100 of block 7: 1 bit differs"},
		{"a header", func(b []byte) { b[1024+18] ^= 3 }, "byte 18 of block 1: 2 bits differ"},
		{"a lost write", func(b []byte) { copy(b[3072:4096], content(old, ours, "file0")[3072:]) }, "block 3: block 3 of pass 2 of n1/data:file0"},
		{"a misplaced write", func(b []byte) { copy(b[2048:3072], content(damageSpec, theirs, "dir1/file1")[4096:]) }, "block 2: block 4 of pass 3 of n2/data:dir1/file1"},
		{"a part of another block", func(b []byte) { copy(b[2148:2648], content(damageSpec, ours, "file0")[5*1024+50:]) }, " of block 2: block 5 of pass 3;"},
		{"zeros", func(b []byte) { clear(b[:1024]) }, "block 0: zeros; "},
		{"a sector of zeros", func(b []byte) { clear(b[512:1024]) }, "bytes 512 to 1023 of block 0: zeros"},
		{"noise", func(b []byte) {
			for i := range 1024 {
				b[i] = byte(i*i>>3) ^ 0x95
			}
		}, "block 0: nothing that Kibishii writes"},
	} {
		t.Run(c.name, func(t *testing.T) {
			o := Options{Identity: ours}
			tree := planted(t, damageSpec, o)
			b := slices.Clone(tree.read("file0"))
			c.spoil(b)
			tree.write("file0", b)
			r := tree.verify(damageSpec, o)
			if len(r.Damage) != 1 {
				t.Fatalf("%v", r.Damage)
			}
			assert.Contains(t, r.Damage[0].Found, c.found)
			assert.Contains(t, r.Damage[0].Found, "; last written ")
		})
	}
}
