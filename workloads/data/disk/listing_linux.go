package disk

import (
	"errors"
	"fmt"
	"hash/maphash"
	"io"
	"os"
	"slices"

	"golang.org/x/sys/unix"

	"github.com/reckon-bench/reckon/workloads/data/damage"
	"github.com/reckon-bench/reckon/workloads/data/tree"
)

// A lister compares what a directory lists with the view's entries, without holding either.
type lister struct {
	balance  uint64 // of the directory being walked: the sum of the hashes of listed names, less that of the view's
	failed   bool   // its listing ended with an error
	unlisted []unlisted
}

// An unlisted name is found when it is asked for, and its directory does not list it.
type unlisted struct {
	path string
	kind tree.Kind
}

var seed = maphash.MakeSeed()

func hash(name string) uint64 { return maphash.String(seed, name) }

// list calls do for each name that the directory lists.
func (c *checker) list(in *folder, do func(name string)) error {
	fd, err := unix.Openat(in.fd, ".", dirFlags, 0)
	if err != nil {
		return fmt.Errorf("list %s: %w", damage.Printable(in.path), err)
	}
	f := os.NewFile(uintptr(fd), in.path)
	defer f.Close()
	for {
		names, err := f.Readdirnames(1024)
		for _, name := range names {
			do(name)
		}
		if err != nil && !errors.Is(err, io.EOF) {
			c.listing.failed = true
			what := fmt.Sprintf("list: %v", errors.Unwrap(err))
			c.r.Add(damage.Damage{Path: in.path, Kind: damage.Failed, What: what})
		}
		if err != nil || len(names) == 0 {
			return nil
		}
	}
}

// extra finds names that do not belong into the directory.
func (c *checker) extra(in *folder) error {
	c.listing.balance, c.listing.failed = 0, false
	return c.list(in, func(name string) {
		if _, ok := c.view.Lookup(in.number, name); ok {
			c.listing.balance += hash(name)
			return
		}
		if ours(in.number, name) {
			return
		}
		what := "should not be there"
		if last := c.lastWith(in, name); last >= 0 {
			what += fmt.Sprintf("; it belongs to generation %d", last)
		} else if c.o.AllowExtra {
			return
		}
		c.r.Add(damage.Damage{Path: in.at(name), Kind: damage.Extra, What: what})
	})
}

// lastWith returns the last generation that has the name, -1 for none.
func (c *checker) lastWith(in *folder, name string) int {
	last := -1
	for g := range c.view.Tree().Last() + 1 {
		if v, err := c.view.Tree().At(g); err == nil {
			if _, ok := v.Lookup(in.number, name); ok {
				last = g
			}
		}
	}
	return last
}

// expect takes what should have been listed.
func (c *checker) expect(e tree.Entry) { c.listing.balance -= hash(e.Name) }

// expected finds the entries that were not listed.
func (c *checker) expected(in *folder) error {
	if c.listing.balance == 0 || c.listing.failed {
		return nil
	}
	var listed []uint64
	if err := c.list(in, func(name string) { listed = append(listed, hash(name)) }); err != nil || c.listing.failed {
		return err
	}
	slices.Sort(listed)
	for e := range c.view.Entries(in.number) {
		if _, ok := slices.BinarySearch(listed, hash(e.Name)); ok {
			continue
		}
		var st unix.Stat_t // what is not there at all is reported as missing by itself
		if unix.Fstatat(in.fd, e.Name, &st, unix.AT_SYMLINK_NOFOLLOW) == nil {
			c.listing.unlisted = append(c.listing.unlisted, unlisted{in.at(e.Name), e.Kind})
		}
	}
	return nil
}

// reportUnlisted adds the names that were not listed to the report. One that was counted as right is not.
func (c *checker) reportUnlisted() {
	for _, u := range c.listing.unlisted {
		named := func(d damage.Damage) bool { return d.Path == u.path }
		switch {
		case slices.ContainsFunc(c.r.Damage, named):
		case u.kind == tree.Directory:
			c.r.Count(0, -1, 0)
		default:
			c.r.Count(-1, 0, 0)
		}
		c.r.Add(damage.Damage{Path: u.path, Kind: damage.Missing, What: "is there, but its directory does not list it"})
	}
}
