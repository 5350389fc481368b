// Package remote serves generated file systems over gRPC (data.proto) and Thrift (data.thrift): generations to
// read, and directories to restore into, whose writes are compared as they arrive. Both protocols delegate to
// a Server.
//
// NewHandler serves trees read-only over HTTP.
package remote

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/workloads/data/damage"
	"github.com/reckon-bench/reckon/workloads/data/expect"
	"github.com/reckon-bench/reckon/workloads/data/tree"
)

// Limits of one call.
const (
	maxBytes   = 1 << 20
	maxEntries = 1000
)

// errReadOnly is returned by a call that would change a generation.
var errReadOnly = errors.New("is a generation, which is only read")

// An Entry is a directory, file or symbolic link.
type Entry struct {
	Path           string
	Kind           tree.Kind
	Size           int64
	Mode, UID, GID uint32
	Modified       int64 // seconds since 1970; 0 for none
	Target         string
	Xattrs         map[string]string
	Links          int
	ID             uint64
}

// A Server implements the calls of both protocols. It is safe for concurrent use once all views and restores
// are added.
type Server struct{ volumes []volume }

// A volume is a view or a restore that is served below a path.
type volume struct {
	path    string
	view    *tree.View
	restore *expect.Restore
}

// AddView serves a generation below the path, which begins with a slash.
func (s *Server) AddView(path string, v *tree.View) {
	s.volumes = append(s.volumes, volume{path: path, view: v})
}

// AddRestore serves a directory to restore into below the path. It fails if the path lies in a volume already.
func (s *Server) AddRestore(path string, r *expect.Restore) error {
	if v, _, err := s.findVolume(path); err == nil {
		return fmt.Errorf("%s is served already", v.path)
	}
	s.volumes = append(s.volumes, volume{path: path, restore: r})
	return nil
}

// findVolume returns the volume that contains a path, and the path within it, which is "" for its root.
func (s *Server) findVolume(path string) (volume, string, error) {
	var served []string
	for _, v := range s.volumes {
		if rest, ok := strings.CutPrefix(path, v.path); ok && (rest == "" || rest[0] == '/') {
			return v, strings.Trim(rest, "/"), nil
		}
		served = append(served, v.path)
	}
	return volume{}, "", fmt.Errorf("%s: %w; served are %s", path, expect.ErrNotExist, strings.Join(served, ", "))
}

// resolveWritable resolves a path within a restore to its parent directory and its last element.
func (s *Server) resolveWritable(path string) (r *expect.Restore, in *expect.Node, name string, err error) {
	v, rest, err := s.findVolume(path)
	switch {
	case err != nil:
		return nil, nil, "", err
	case v.restore == nil:
		return nil, nil, "", fmt.Errorf("%s: %w", path, errReadOnly)
	case rest == "":
		return nil, nil, "", fmt.Errorf("%s: %w", path, expect.ErrInvalid)
	}
	dir := ""
	if parent, name, ok := strings.CutLast(rest, "/"); ok {
		dir = parent
		rest = name
	}
	in, err = lookupNode(v.restore, dir)
	return v.restore, in, rest, pathError(path, err)
}

// lookupNode returns the node at a path relative to the restore's root.
func lookupNode(r *expect.Restore, path string) (n *expect.Node, err error) {
	n = r.Root()
	if path == "" {
		return n, nil
	}
	for part := range strings.SplitSeq(path, "/") {
		if n, err = n.Lookup(part); err != nil {
			return nil, err
		}
	}
	return n, nil
}

// pathError prefixes err with the path. It returns nil if err is nil.
func pathError(path string, err error) error {
	if err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	return nil
}

// Stat returns the entry at the path. It does not follow symbolic links.
func (s *Server) Stat(path string) (Entry, error) {
	v, rest, err := s.findVolume(path)
	if err != nil {
		return Entry{}, err
	}
	if v.restore != nil {
		n, err := lookupNode(v.restore, rest)
		if err != nil {
			return Entry{}, pathError(path, err)
		}
		return restoredEntry(path, n), nil
	}
	e, ok := v.view.Resolve(rest)
	if !ok {
		return Entry{}, pathError(path, expect.ErrNotExist)
	}
	return generatedEntry(path, v.view, e), nil
}

func generatedEntry(path string, v *tree.View, e tree.Entry) Entry {
	a := v.Attributes(e)
	out := Entry{
		Path: path, Kind: e.Kind, Size: v.Size(e), Mode: a.Mode, UID: a.UID, GID: a.GID, Xattrs: a.Xattrs,
		Links: v.Links(e), ID: e.ID(),
	}
	if !a.Time.IsZero() {
		out.Modified = a.Time.Unix()
	}
	if e.Kind == tree.Symlink {
		out.Target = v.Target(e)
	}
	return out
}

func restoredEntry(path string, n *expect.Node) Entry {
	a := n.Attributes()
	out := Entry{
		Path: path, Kind: n.Kind(), Size: n.Size(), Mode: a.Mode, UID: a.UID, GID: a.GID,
		Modified: a.Time.Unix(), Target: n.Target(), Links: n.Links(), ID: n.ID(),
		Xattrs: map[string]string{},
	}
	for _, name := range n.Xattrs() {
		out.Xattrs[name], _ = n.Xattr(name)
	}
	return out
}

// List returns up to limit entries of the directory, in a fixed order, beginning after the name after. more
// reports whether further entries follow.
func (s *Server) List(path, after string, limit int) (all []Entry, more bool, err error) {
	if limit <= 0 || limit > maxEntries {
		limit = maxEntries
	}
	v, rest, err := s.findVolume(path)
	if err != nil {
		return nil, false, err
	}
	add := func(name string, entry func(path string) Entry) bool {
		if len(all) == limit {
			more = true
			return false
		}
		all = append(all, entry(strings.TrimSuffix(path, "/")+"/"+name))
		return true
	}
	if v.restore != nil {
		n, err := lookupNode(v.restore, rest)
		if err == nil && n.Kind() != tree.Directory {
			err = expect.ErrNotDir
		}
		if err != nil {
			return nil, false, pathError(path, err)
		}
		for _, name := range n.Names() { // sorted, so this works even if after has been removed
			child, err := n.Lookup(name)
			if err == nil && name > after && !add(name, func(p string) Entry { return restoredEntry(p, child) }) {
				break
			}
		}
		return all, more, nil
	}
	d, ok := v.view.Resolve(rest)
	if !ok || d.Kind != tree.Directory {
		return nil, false, pathError(path, expect.ErrNotDir)
	}
	skip := after != ""
	for e := range v.view.Entries(d.Number) {
		if skip {
			skip = e.Name != after
		} else if !add(e.Name, func(p string) Entry { return generatedEntry(p, v.view, e) }) {
			break
		}
	}
	if skip {
		return nil, false, fmt.Errorf("%s: list what follows %q: %w", path, after, expect.ErrNotExist)
	}
	return all, more, nil
}

// Read returns n bytes of a file from off, or fewer at its end.
func (s *Server) Read(path string, off int64, n int) ([]byte, error) {
	if off < 0 || n < 0 || n > maxBytes {
		return nil, fmt.Errorf("%s: read %d bytes at %d: %w; at most %d at once",
			path, n, off, expect.ErrInvalid, maxBytes)
	}
	v, rest, err := s.findVolume(path)
	if err != nil {
		return nil, err
	}
	var from io.ReaderAt
	if v.restore != nil {
		from, err = lookupNode(v.restore, rest)
	} else if e, ok := v.view.Resolve(rest); !ok {
		err = expect.ErrNotExist
	} else {
		from, err = v.view.File(e)
	}
	if err != nil {
		return nil, pathError(path, err)
	}
	b := make([]byte, n)
	k, err := from.ReadAt(b, off)
	if errors.Is(err, io.EOF) {
		err = nil
	}
	return b[:k], pathError(path, err)
}

// Create creates the entry with its attributes. Its parent directory must exist.
func (s *Server) Create(e Entry) error {
	_, in, name, err := s.resolveWritable(e.Path)
	if err != nil {
		return err
	}
	var n *expect.Node
	switch e.Kind {
	case tree.Directory:
		n, err = in.Mkdir(name, e.Mode)
	case tree.Symlink:
		n, err = in.Symlink(name, e.Target)
	default:
		n, err = in.Create(name, e.Mode)
	}
	if err == nil {
		applyAttributes(n, e)
	}
	return pathError(e.Path, err)
}

// applyAttributes gives the node the entry's attributes.
func applyAttributes(n *expect.Node, e Entry) {
	n.SetAttributes(func(a *expect.Attributes) {
		a.Mode = e.Mode
		a.UID = e.UID
		a.GID = e.GID
		if e.Modified != 0 {
			a.Time = time.Unix(e.Modified, 0)
		}
	})
	for name, value := range e.Xattrs {
		n.SetXattr(name, value, false)
	}
}

// withWritableNode calls do with the node at a path within a restore.
func (s *Server) withWritableNode(path string, do func(*expect.Node) error) error {
	_, in, name, err := s.resolveWritable(path)
	if err != nil {
		return err
	}
	n, err := in.Lookup(name)
	if err == nil {
		err = do(n)
	}
	return pathError(path, err)
}

// SetAttributes sets mode, owner, time and extended attributes. A write sets the time, so call it last.
func (s *Server) SetAttributes(e Entry) error {
	return s.withWritableNode(e.Path, func(n *expect.Node) error { applyAttributes(n, e); return nil })
}

// Write writes to an existing file. Unexpected bytes are an error.
func (s *Server) Write(path string, off int64, b []byte) error {
	return s.withWritableNode(path, func(n *expect.Node) error { _, err := n.WriteAt(b, off); return err })
}

// Truncate sets the size of a file.
func (s *Server) Truncate(path string, size int64) error {
	return s.withWritableNode(path, func(n *expect.Node) error { return n.Truncate(size) })
}

// Link gives a file another name.
func (s *Server) Link(path, to string) error {
	return s.withWritableNode(path, func(n *expect.Node) error {
		_, in, name, err := s.resolveDestination(path, to)
		if err == nil {
			err = in.Link(name, n)
		}
		return err
	})
}

// Rename moves a name. Like rename(2), it replaces an existing one.
func (s *Server) Rename(path, to string) error {
	_, from, old, err := s.resolveWritable(path)
	if err != nil {
		return err
	}
	_, in, name, err := s.resolveDestination(path, to)
	if err == nil {
		err = from.Rename(old, in, name, false)
	}
	return pathError(path, err)
}

// resolveDestination is resolveWritable for to, which must be in the same restore as path.
func (s *Server) resolveDestination(path, to string) (r *expect.Restore, in *expect.Node, name string, err error) {
	first, _, _, err := s.resolveWritable(path)
	if err == nil {
		r, in, name, err = s.resolveWritable(to)
	}
	if err == nil && r != first {
		err = fmt.Errorf("%w: %s is in another restore", expect.ErrInvalid, to)
	}
	return r, in, name, err
}

// Remove removes a name or an empty directory.
func (s *Server) Remove(path string) error {
	_, in, name, err := s.resolveWritable(path)
	if err != nil {
		return err
	}
	if err = in.Unlink(name); errors.Is(err, expect.ErrIsDir) {
		err = in.Rmdir(name)
	}
	return pathError(path, err)
}

// Report lists what is missing, extra or wrong in a restore so far.
func (s *Server) Report(path string) (*damage.Report, error) {
	root := strings.TrimSuffix(path, "/")
	i := slices.IndexFunc(s.volumes, func(v volume) bool { return v.path == root && v.restore != nil })
	if i < 0 {
		return nil, fmt.Errorf("%s: %w: nothing is restored there", path, expect.ErrNotExist)
	}
	return s.volumes[i].restore.Report(), nil
}
