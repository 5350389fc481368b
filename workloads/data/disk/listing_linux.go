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

// A listingCheck compares a directory's listing with the view's entries, without keeping either in memory.
type listingCheck struct {
	balance  uint64 // for the current directory: the sum of the listed names' hashes minus that of the view's
	failed   bool   // its listing ended with an error
	unlisted []unlistedName
}

// An unlistedName can be looked up, but is missing from its directory's listing.
type unlistedName struct {
	path string
	kind tree.Kind
}

var hashSeed = maphash.MakeSeed()

func hashName(name string) uint64 { return maphash.String(hashSeed, name) }

// list calls do for each name that the directory lists.
func (c *checker) list(in *sharedDir, do func(name string)) error {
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
			c.report.Add(damage.Damage{Path: in.path, Kind: damage.Failed, What: what})
		}
		if err != nil || len(names) == 0 {
			return nil
		}
	}
}

// checkExtraNames reports the listed names that do not belong in the directory, and adds the expected ones to
// the balance.
func (c *checker) checkExtraNames(in *sharedDir) error {
	c.listing.balance = 0
	c.listing.failed = false
	return c.list(in, func(name string) {
		if _, ok := c.view.Lookup(in.number, name); ok {
			c.listing.balance += hashName(name)
			return
		}
		if isReservedName(in.number, name) {
			return
		}
		what := "should not be there"
		if last := c.lastGenerationWith(in, name); last >= 0 {
			what += fmt.Sprintf("; it belongs to generation %d", last)
		} else if c.opts.AllowExtra {
			return
		}
		c.report.Add(damage.Damage{Path: in.pathOf(name), Kind: damage.Extra, What: what})
	})
}

// lastGenerationWith returns the last generation that has the name, or -1 if none has.
func (c *checker) lastGenerationWith(in *sharedDir, name string) int {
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

// expectListed subtracts an entry of the view from the balance.
func (c *checker) expectListed(e tree.Entry) { c.listing.balance -= hashName(e.Name) }

// findUnlisted records the entries that exist but were not listed, if the balance shows that there may be some.
func (c *checker) findUnlisted(in *sharedDir) error {
	if c.listing.balance == 0 || c.listing.failed {
		return nil
	}
	var listed []uint64
	err := c.list(in, func(name string) { listed = append(listed, hashName(name)) })
	if err != nil || c.listing.failed {
		return err
	}
	slices.Sort(listed)
	for e := range c.view.Entries(in.number) {
		if _, ok := slices.BinarySearch(listed, hashName(e.Name)); ok {
			continue
		}
		var st unix.Stat_t // a name that does not exist at all is reported elsewhere
		if unix.Fstatat(in.fd, e.Name, &st, unix.AT_SYMLINK_NOFOLLOW) == nil {
			c.listing.unlisted = append(c.listing.unlisted, unlistedName{in.pathOf(e.Name), e.Kind})
		}
	}
	return nil
}

// reportUnlisted reports each entry that exists but is missing from its directory's listing. If the entry was counted
// as correct, it is subtracted from that count.
func (c *checker) reportUnlisted() {
	for _, u := range c.listing.unlisted {
		samePath := func(d damage.Damage) bool { return d.Path == u.path }
		switch {
		case slices.ContainsFunc(c.report.Damage, samePath):
		case u.kind == tree.Directory:
			c.report.Count(0, -1, 0)
		default:
			c.report.Count(-1, 0, 0)
		}
		c.report.Add(damage.Damage{
			Path: u.path, Kind: damage.Missing, What: "is there, but its directory does not list it",
		})
	}
}
