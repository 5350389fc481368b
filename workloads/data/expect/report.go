package expect

import (
	"bytes"
	"fmt"
	"slices"

	"github.com/reckon-bench/reckon/workloads/data/damage"
	"github.com/reckon-bench/reckon/workloads/data/stream"
	"github.com/reckon-bench/reckon/workloads/data/tree"
)

// Report lists what is missing, extra or wrong so far, compared with the expected tree.
func (r *Restore) Report() *damage.Report {
	report := &damage.Report{Generation: r.view.Generation(), Damage: []damage.Damage{}, Skipped: []string{}}
	if r.opts.NoOwners {
		report.Skipped = append(report.Skipped, "owners")
	}
	if r.opts.NoXattrs && r.view.Tree().Xattrs > 0 {
		report.Skipped = append(report.Skipped, "extended attributes")
	}
	a := &audit{r, report, map[uint64]*Node{}}
	a.checkDirectory(r.root, r.from, "")
	return report
}

// An audit walks the expected tree and the restored one side by side.
type audit struct {
	restore *Restore
	report  *damage.Report
	files   map[uint64]*Node // by stream: the node found under its first audited name
}

func joinPath(dir, name string) string {
	if dir == "" {
		return name
	}
	return dir + "/" + name
}

// checkDirectory compares the node n with the expected directory d, recursively.
func (a *audit) checkDirectory(n *Node, d tree.Entry, path string) {
	for e := range a.restore.view.Entries(d.Number) {
		childPath := joinPath(path, e.Name)
		child, err := n.Lookup(e.Name)
		switch {
		case err != nil && e.Kind == tree.Directory:
			a.report.Add(damage.Damage{
				Path: childPath, Kind: damage.Missing, What: "was not restored, nor anything below it",
			})
		case err != nil:
			a.report.Add(damage.Damage{Path: childPath, Kind: damage.Missing, What: "was not restored"})
		case child.kind != e.Kind:
			a.report.Add(damage.Damage{
				Path: childPath, Kind: damage.Type,
				What: fmt.Sprintf("is a %v, want a %v", child.kind, e.Kind),
			})
		case e.Kind == tree.Directory:
			if found := a.checkAttributes(child, e, childPath); len(found) > 0 {
				a.report.Add(found...)
			} else {
				a.report.Count(0, 1, 0)
			}
			a.checkDirectory(child, e, childPath)
		default:
			found, bytes := a.checkEntry(child, e, childPath)
			a.report.Add(found...)
			if len(found) == 0 {
				a.report.Count(1, 0, bytes)
			}
		}
	}
	for _, name := range n.Names() {
		reserved := path == "" && damage.IsAllowedInRoot(name)
		if !n.expectedChild(name).ok && !reserved {
			a.report.Add(damage.Damage{Path: joinPath(path, name), Kind: damage.Extra, What: "should not be there"})
		}
	}
}

// checkEntry audits a file or a symbolic link.
func (a *audit) checkEntry(c *Node, e tree.Entry, path string) (found []damage.Damage, bytes int64) {
	if e.Kind == tree.Symlink {
		if want := a.restore.view.Target(e); c.Target() != want {
			found = append(found, damage.Damage{
				Path: path, Kind: damage.Target,
				What: fmt.Sprintf("leads to %q, want %q", c.Target(), want),
			})
		}
		return append(found, a.checkAttributes(c, e, path)...), 0
	}
	c.mu.Lock()
	bound := c.file.bound
	c.mu.Unlock()
	other, known := a.files[e.Number]
	switch {
	case known && other != c:
		return []damage.Damage{{
			Path: path, Kind: damage.Link,
			What: fmt.Sprintf("is a file of its own, want another name of %q", a.firstPath(e)),
		}}, 0
	case known:
		return nil, 0 // already audited under another name
	case bound.ok && !bound.sameFile(binding{e, true}):
		what := fmt.Sprintf("is the file of %q, want another", a.restore.view.Path(bound.entry))
		return []damage.Damage{{Path: path, Kind: damage.Link, What: what}}, 0
	}
	a.files[e.Number] = c
	found, bytes = a.checkContent(c, e, path)
	if !a.restore.opts.NoXattrs {
		for name, want := range a.restore.view.Attributes(e).Xattrs {
			if got, ok := c.Xattr(name); !ok || got != want {
				found = append(found, damage.Damage{
					Path: path, Kind: damage.Xattr, What: fmt.Sprintf("%s is %q, want %q", name, got, want),
				})
			}
		}
	}
	return append(found, a.checkAttributes(c, e, path)...), bytes
}

func (a *audit) firstPath(e tree.Entry) string {
	for n := range a.restore.view.Names(uint32(e.Number)) {
		return a.restore.view.Path(n)
	}
	return ""
}

// checkContent reports the bytes of the file that are wrong or were never written, and a wrong size.
func (a *audit) checkContent(c *Node, e tree.Entry, path string) (found []damage.Damage, bytes int64) {
	want, err := a.restore.contentView().File(e)
	if err != nil {
		return []damage.Damage{{Path: path, Kind: damage.Failed, What: err.Error()}}, 0
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	f := &c.file
	for _, d := range f.traced {
		d.Path = path
		found = append(found, d)
	}
	for _, s := range f.wrong {
		if len(found) > damage.MaxDamage { // a report lists no more than that
			break
		}
		if !slices.ContainsFunc(f.traced, func(d damage.Damage) bool { return d.Off < s.hi && s.lo < d.Off+d.Len }) {
			found = append(found, damage.Damage{
				Path: path, Kind: damage.Content, Off: s.lo, Len: s.hi - s.lo,
				What: "other bytes than expected, not traced to their origin",
			})
		}
	}
	if f.size != want.Size() {
		problem := "truncated"
		if f.size > want.Size() {
			problem = "too long"
		}
		found = append(found, damage.Damage{
			Path: path, Kind: damage.Size,
			What: fmt.Sprintf("%s: has %d bytes, want %d", problem, f.size, want.Size()),
		})
	}
	return append(found, findUnwritten(f, want, path)...), want.Size()
}

// findUnwritten reports expected data that was never written and therefore reads as zeros. Data that happens
// to be zero need not be written.
func findUnwritten(f *file, want *stream.View, path string) (found []damage.Damage) {
	buf := make([]byte, 64<<10)
	checkGap := func(at, end int64) {
		for ; at < end; at += int64(len(buf)) {
			b := buf[:min(end-at, int64(len(buf)))]
			if _, err := want.ReadAt(b, at); err != nil {
				found = append(found, damage.Damage{Path: path, Kind: damage.Failed, What: err.Error()})
				return
			}
			leadingZeros := len(b) - len(bytes.TrimLeft(b, "\x00"))
			n := len(bytes.TrimRight(b[leadingZeros:], "\x00"))
			if n == 0 {
				continue
			}
			from := at + int64(leadingZeros)
			if k := len(found); k > 0 && found[k-1].Off+found[k-1].Len >= from-maxZeroGap {
				found[k-1].Len = from + int64(n) - found[k-1].Off
				continue
			}
			found = append(found, damage.Damage{
				Path: path, Kind: damage.Content, Off: from, Len: int64(n),
				What: "was never written: zeros where data should be",
			})
		}
	}
	want.Segments(func(off, n int64, hole bool) bool {
		end := min(off+n, f.size)
		if hole {
			return true
		}
		at := off
		for _, s := range append(f.written.intersect(off, end), span{end, end}) {
			if s.lo > at {
				checkGap(at, s.lo)
			}
			at = max(at, s.hi)
		}
		return len(found) < damage.MaxExtents
	})
	return found
}

// maxZeroGap is the longest run of expected zeros across which two unwritten ranges are reported as one.
const maxZeroGap = 32

func (a *audit) checkAttributes(c *Node, e tree.Entry, path string) (found []damage.Damage) {
	got := c.Attributes()
	want := a.restore.view.Attributes(e)
	if got.Mode != want.Mode && e.Kind != tree.Symlink {
		found = append(found, damage.Damage{
			Path: path, Kind: damage.Mode, What: fmt.Sprintf("is %04o, want %04o", got.Mode, want.Mode),
		})
	}
	if !a.restore.opts.NoOwners && (got.UID != want.UID || got.GID != want.GID) {
		found = append(found, damage.Damage{
			Path: path, Kind: damage.Owner,
			What: fmt.Sprintf("is %d:%d, want %d:%d", got.UID, got.GID, want.UID, want.GID),
		})
	}
	if !want.Time.IsZero() && !got.Time.Equal(want.Time) {
		const layout = "2006-01-02T15:04:05.999999999Z"
		found = append(found, damage.Damage{
			Path: path, Kind: damage.Time,
			What: fmt.Sprintf("is %s, want %s", got.Time.UTC().Format(layout), want.Time.UTC().Format(layout)),
		})
	}
	return found
}
