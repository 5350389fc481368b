package kibishii

import (
	"fmt"
	"strings"
	"unicode"
)

// An Identity names the owner of a tree. With an identity, the text of every block ends with the line
//
//	<Node>/<Volume>:<path below the root>
//
// between two newlines, and Verify requires that line. Without one, Verify checks only the three header fields and the
// checksum, as the original does. It then accepts trees with any identity or none.
type Identity struct {
	Node   string `json:"node"`
	Volume string `json:"volume"`
}

// ParseIdentity reads NODE/VOLUME.
func ParseIdentity(s string) (Identity, error) {
	node, volume, ok := strings.Cut(s, "/")
	if !ok || s == "/" { // no names at all would mean no identity
		return Identity{}, fmt.Errorf("identity %q: want NODE/VOLUME", s)
	}
	id := Identity{node, volume}
	return id, id.Validate()
}

func (id Identity) String() string { return id.Node + "/" + id.Volume }

// Validate returns an error if a name is invalid. The zero Identity is valid.
func (id Identity) Validate() error {
	if id == (Identity{}) {
		return nil
	}
	for _, f := range []struct{ what, name string }{{"node", id.Node}, {"volume", id.Volume}} {
		switch {
		case f.name == "" || len(f.name) > maxNameBytes:
			return fmt.Errorf("%s %q: must have 1 to %d bytes", f.what, f.name, maxNameBytes)
		case strings.ContainsAny(f.name, ",/") || strings.ContainsFunc(f.name, unicode.IsControl):
			return fmt.Errorf("%s %q: must hold no comma, slash or control character", f.what, f.name)
		}
	}
	return nil
}

const maxNameBytes = 255 // bytes, as for a file name

// maxLineLen returns the length of the identity line for the tree's longest path, or 0 without an identity.
func (id Identity) maxLineLen(s Spec) int {
	if id == (Identity{}) {
		return 0
	}
	dirs := 0
	if s.Dirs > 0 {
		dirs = max(s.Levels-1, 0) * len(fmt.Sprintf("dir%d/", s.Dirs-1))
	}
	return len(id.String()) + len("\n:\n") + dirs + len(fmt.Sprintf("file%d", max(s.Files-1, 0)))
}

// checkBlockSize returns an error if a block has no room for the longest identity line. A truncated line could not tell
// two files apart.
func (id Identity) checkBlockSize(s Spec) error {
	minSize := int64(id.maxLineLen(s)) + headerSize + padSize + sumSize
	if id == (Identity{}) || s.Files == 0 || s.Length == 0 || s.BlockSize >= minSize {
		return nil
	}
	return fmt.Errorf("block size %d: must be at least %d to hold the identity %s with the longest path of this tree",
		s.BlockSize, minSize, id)
}

// fitsInto reports whether the tree has blocks, and all of them have room for the identity line.
func (id Identity) fitsInto(s Spec) bool {
	return s.Files > 0 && s.Length > 0 && id.checkBlockSize(s) == nil
}

// appendLine appends the line that the blocks of a file carry.
func (id Identity) appendLine(b []byte, dir, name string) []byte {
	if id == (Identity{}) {
		return b
	}
	b = append(b, '\n')
	b = append(b, id.Node...)
	b = append(b, '/')
	b = append(b, id.Volume...)
	b = append(b, ':')
	b = append(b, dir...)
	b = append(b, name...)
	return append(b, '\n')
}
