package disk

import (
	"fmt"
	"iter"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/reckon-bench/reckon/workloads/data/damage"
	"github.com/reckon-bench/reckon/workloads/data/tree"
)

// links verifies that the names of a file are one file. The first of them that is there stands for the file:
// standing reports whether that is this one, through which the rest of the file is verified.
func (c *checker) links(e tree.Entry, path string, st *unix.Stat_t) (found []damage.Damage, standing bool) {
	if !c.view.First(e) {
		for n, other := range c.there(e) {
			if n.Parent == e.Parent && n.Name == e.Name {
				break
			}
			if other.Dev == st.Dev && other.Ino == st.Ino {
				return nil, false
			}
			is := "a file of its own"
			if st.Nlink > 1 {
				is = "another file"
			}
			what := fmt.Sprintf("is %s, want another name of %q", is, c.view.Path(n))
			return []damage.Damage{{Path: path, Kind: damage.Link, What: what}}, false
		}
	}
	want := c.view.Links(e)
	if int(st.Nlink) == want {
		return nil, true
	}
	there := 0 // of others it is said that they are missing
	for range c.there(e) {
		there++
	}
	if int(st.Nlink) == there {
		return nil, true
	}
	var names []string
	for n := range c.view.Names(uint32(e.Number)) {
		names = append(names, fmt.Sprintf("%q", c.view.Path(n)))
	}
	what := fmt.Sprintf("has %d names, want %d: %s", st.Nlink, want, strings.Join(names, ", "))
	return []damage.Damage{{Path: path, Kind: damage.Link, What: what}}, true
}

// there yields those names of the entry's file, in their order, that are there and name a file.
func (c *checker) there(e tree.Entry) iter.Seq2[tree.Entry, *unix.Stat_t] {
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
