package disk

import (
	"fmt"
	"iter"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/reckon-bench/reckon/workloads/data/damage"
	"github.com/reckon-bench/reckon/workloads/data/tree"
)

// checkHardLinks verifies that the names of a file lead to one inode. The rest of the file is verified only
// through its first existing name. primary reports whether e is that name.
func (c *checker) checkHardLinks(e tree.Entry, path string, st *unix.Stat_t) (found []damage.Damage, primary bool) {
	if !c.view.First(e) {
		for n, other := range c.existingNames(e) {
			if n.Parent == e.Parent && n.Name == e.Name {
				break
			}
			if other.Dev == st.Dev && other.Ino == st.Ino {
				return nil, false
			}
			actual := "a file of its own"
			if st.Nlink > 1 {
				actual = "another file"
			}
			what := fmt.Sprintf("is %s, want another name of %q", actual, c.view.Path(n))
			return []damage.Damage{{Path: path, Kind: damage.Link, What: what}}, false
		}
	}
	want := c.view.Links(e)
	if int(st.Nlink) == want {
		return nil, true
	}
	existing := 0 // missing names are reported separately
	for range c.existingNames(e) {
		existing++
	}
	if int(st.Nlink) == existing {
		return nil, true
	}
	var names []string
	for n := range c.view.Names(uint32(e.Number)) {
		names = append(names, fmt.Sprintf("%q", c.view.Path(n)))
	}
	what := fmt.Sprintf("has %d names, want %d: %s", st.Nlink, want, strings.Join(names, ", "))
	return []damage.Damage{{Path: path, Kind: damage.Link, What: what}}, true
}

// existingNames yields, in order, the names of the entry's file that exist on disk as regular files.
func (c *checker) existingNames(e tree.Entry) iter.Seq2[tree.Entry, *unix.Stat_t] {
	return func(yield func(tree.Entry, *unix.Stat_t) bool) {
		for n := range c.view.Names(uint32(e.Number)) {
			dir, err := openDirectory(c.root, c.view.Path(c.view.Tree().Directory(n.Parent)))
			if err != nil {
				continue
			}
			var st unix.Stat_t
			err = unix.Fstatat(dir, n.Name, &st, unix.AT_SYMLINK_NOFOLLOW)
			unix.Close(dir)
			if err == nil && st.Mode&unix.S_IFMT == unix.S_IFREG && !yield(n, &st) {
				return
			}
		}
	}
}
