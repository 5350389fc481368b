package disk

import (
	"context"
	"errors"
	"fmt"

	"golang.org/x/sys/unix"

	"github.com/reckon-bench/reckon/workloads/data/damage"
	"github.com/reckon-bench/reckon/workloads/data/tree"
)

// Verify compares dir with the view: names, types, sizes, contents, holes, links and attributes. It also
// checks that there is nothing else. Damage goes into the report, and an error means that the verification did
// not finish. Wrong bytes are traced to all generations of the view's tree and of the other trees.
func Verify(ctx context.Context, dir string, v *tree.View, o Options, others ...*tree.Tree) (*damage.Report, error) {
	if o.Progress == nil {
		o.Progress = new(Progress)
	}
	o.Progress.begin(v.Totals())
	root, err := unix.Open(dir, unix.O_RDONLY|unix.O_DIRECTORY|unix.O_CLOEXEC, 0)
	if err != nil {
		return nil, fmt.Errorf("verify %s: %w", dir, err)
	}
	defer unix.Close(root)
	r := &damage.Report{Generation: v.Generation(), Damage: []damage.Damage{}, Skipped: skippedChecks(v.Tree(), o)}
	c := &checker{root: root, view: v, opts: o, report: r, holes: newHoleChecker(root)}
	trees := append([]*tree.Tree{v.Tree()}, others...)
	w := walk{
		view: v, root: root, workers: o.workers(),
		enter: c.checkDirectory, afterEnter: c.checkExtraNames,
		onEntry: c.expectListed, afterEntries: c.findUnlisted, do: c.checkEntry,
	}
	for range w.workers {
		c.comparers = append(c.comparers, newComparer(damage.NewTracer(trees...)))
	}
	err = w.run(ctx)
	c.holes.finishReport(r)
	c.reportUnlisted()
	c.reportCachedReads()
	return r, err
}

// skippedChecks lists the checks that the options turn off.
func skippedChecks(t *tree.Tree, o Options) []string {
	all := []string{}
	for _, s := range []struct {
		skip bool
		what string
	}{
		{o.NoOwners, "owners"},
		{o.NoXattrs && t.Xattrs > 0, "extended attributes"},
		{o.NoHoles && t.Spec.Holes > 0, "holes"},
		{o.AllowExtra, "extra names"},
	} {
		if s.skip {
			all = append(all, s.what)
		}
	}
	return all
}

// A checker compares a directory with a view. Its methods are the callbacks of a walk.
type checker struct {
	root      int
	view      *tree.View
	opts      Options
	report    *damage.Report
	holes     *holeChecker
	comparers []*comparer
	listing   listingCheck
}

// checkDirectory opens a directory and verifies its attributes.
func (c *checker) checkDirectory(d tree.Entry, path string) (int, bool, error) {
	fd, err := openDirectory(c.root, path)
	switch {
	case errors.Is(err, unix.ENOENT):
		c.report.Add(damage.Damage{Path: path, Kind: damage.Missing, What: "is not there, nor anything below it"})
		return 0, false, nil
	case errors.Is(err, unix.ENOTDIR), errors.Is(err, unix.ELOOP):
		c.report.Add(damage.Damage{Path: path, Kind: damage.Type, What: "is no directory, and should be one"})
		return 0, false, nil
	case err != nil:
		c.report.Add(damage.Damage{Path: path, Kind: damage.Failed, What: "open: " + err.Error()})
		return 0, false, nil
	}
	if d.Number == 0 {
		return fd, true, nil // the root belongs to whoever made it
	}
	var st unix.Stat_t
	if err := unix.Fstat(fd, &st); err != nil {
		unix.Close(fd)
		return 0, false, err
	}
	found := c.checkAttributes(path, &st, c.view.Attributes(d), false)
	c.report.Add(found...)
	if len(found) == 0 {
		c.report.Count(0, 1, 0)
	}
	return fd, true, nil
}

// checkEntry verifies a file or a symbolic link.
func (c *checker) checkEntry(worker int, in *sharedDir, e tree.Entry) error {
	path := in.pathOf(e.Name)
	var found []damage.Damage
	var bytes int64
	var st unix.Stat_t
	err := unix.Fstatat(in.fd, e.Name, &st, unix.AT_SYMLINK_NOFOLLOW)
	wantType := uint32(unix.S_IFREG)
	if e.Kind == tree.Symlink {
		wantType = unix.S_IFLNK
	}
	switch {
	case errors.Is(err, unix.ENOENT):
		found = []damage.Damage{{Path: path, Kind: damage.Missing, What: "is not there"}}
	case err != nil:
		found = []damage.Damage{{Path: path, Kind: damage.Failed, What: err.Error()}}
	case st.Mode&unix.S_IFMT != wantType:
		found = []damage.Damage{{
			Path: path, Kind: damage.Type,
			What: fmt.Sprintf("is a %s, want a %v", fileTypeName(st.Mode), e.Kind),
		}}
	case e.Kind == tree.Symlink:
		found = c.checkSymlink(in, e, path, &st)
	default:
		found, bytes = c.checkFile(c.comparers[worker], in, e, path, &st)
	}
	c.holes.add(c.report, found, bytes)
	c.opts.Progress.files.Add(1)
	return nil
}

func (c *checker) checkSymlink(in *sharedDir, e tree.Entry, path string, st *unix.Stat_t) (found []damage.Damage) {
	got, err := readlink(in.fd, e.Name)
	if err != nil {
		return []damage.Damage{{Path: path, Kind: damage.Failed, What: "read link: " + err.Error()}}
	}
	if want := c.view.Target(e); got != want {
		found = append(found, damage.Damage{
			Path: path, Kind: damage.Target, What: fmt.Sprintf("leads to %q, want %q", got, want),
		})
	}
	return append(found, c.checkAttributes(path, st, c.view.Attributes(e), true)...)
}

// checkAttributes compares mode, owner and time. It ignores the mode of a symbolic link and the time of a directory.
func (c *checker) checkAttributes(
	path string, st *unix.Stat_t, want tree.Attributes, isLink bool,
) (found []damage.Damage) {
	if mode := st.Mode & 0o7777; mode != want.Mode && !isLink {
		found = append(found, damage.Damage{
			Path: path, Kind: damage.Mode, What: fmt.Sprintf("is %04o, want %04o", mode, want.Mode),
		})
	}
	if !c.opts.NoOwners && (st.Uid != want.UID || st.Gid != want.GID) {
		found = append(found, damage.Damage{
			Path: path, Kind: damage.Owner,
			What: fmt.Sprintf("is %d:%d, want %d:%d", st.Uid, st.Gid, want.UID, want.GID),
		})
	}
	if !want.Time.IsZero() && (st.Mtim.Sec != want.Time.Unix() || st.Mtim.Nsec != 0) {
		const layout = "2006-01-02T15:04:05.999999999Z"
		got := unixTime(st.Mtim)
		found = append(found, damage.Damage{
			Path: path, Kind: damage.Time,
			What: fmt.Sprintf("is %s, want %s", got.Format(layout), want.Time.UTC().Format(layout)),
		})
	}
	return found
}

// checkXattrs compares the extended attributes that a file should have.
func (c *checker) checkXattrs(fd int, path string, want map[string]string) (found []damage.Damage) {
	buf := make([]byte, 256)
	for name, value := range want {
		n, err := unix.Fgetxattr(fd, name, buf)
		switch got := string(buf[:max(n, 0)]); {
		case err != nil:
			found = append(found, damage.Damage{Path: path, Kind: damage.Xattr, What: fmt.Sprintf("%s: %v", name, err)})
		case got != value:
			found = append(found, damage.Damage{
				Path: path, Kind: damage.Xattr, What: fmt.Sprintf("%s is %q, want %q", name, got, value),
			})
		}
	}
	return found
}
