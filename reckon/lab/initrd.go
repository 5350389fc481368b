package lab

import (
	"fmt"
	"io"
	"maps"
	"path"
	"slices"
	"strings"
)

// An archive writes files in the format that Linux unpacks at boot (cpio, newc), sorted and with
// fixed times and owners, so that the same files always give the same bytes.
type archive struct {
	w     io.Writer
	inode int
	err   error
}

// entry writes one file; mode includes its type.
func (a *archive) entry(name string, mode uint32, content []byte) { a.node(name, mode, 0, 0, content) }

// node is entry for a file that may be a device.
func (a *archive) node(name string, mode, major, minor uint32, content []byte) {
	a.inode++
	header := fmt.Sprintf("070701%08x%08x%08x%08x%08x%08x%08x%08x%08x%08x%08x%08x%08x%s\x00",
		a.inode, mode, 0, 0, 1, 0, len(content), 0, 0, major, minor, len(name)+1, 0, name)
	a.write(padded(header))
	a.write(string(content))
	a.write(strings.Repeat("\x00", -len(content)&3))
}

func padded(s string) string { return s + strings.Repeat("\x00", -len(s)&3) }

func (a *archive) write(s string) {
	if a.err == nil {
		_, a.err = io.WriteString(a.w, s)
	}
}

// Types of files, as stat(2) has them.
const (
	folder    = 0o040000
	regular   = 0o100000
	link      = 0o120000
	character = 0o020000
)

// writeArchive writes the programs, by their paths, and the directories above them.
func writeArchive(w io.Writer, programs map[string][]byte) error {
	a := &archive{w: w}
	made := map[string]bool{".": true, "/": true}
	var parents func(string)
	parents = func(dir string) {
		if !made[dir] {
			parents(path.Dir(dir))
			made[dir] = true
			a.entry(dir, folder|0o755, nil)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(programs)) {
		parents(path.Dir(name))
		a.entry(name, regular|0o755, programs[name])
	}
	a.node("dev/console", character|0o600, 5, 1, nil) // of the first process, before it mounts anything
	a.entry(GuestRole[1:], link|0o777, []byte(GuestProgram))
	a.entry("TRAILER!!!", 0, nil)
	return a.err
}
