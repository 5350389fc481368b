package tree

import (
	"errors"
	"io"
	"io/fs"
	"iter"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/workloads/data/stream"
)

// FS returns the view as a read-only file system that implements fs.StatFS, fs.ReadDirFS and fs.ReadLinkFS.
// Its files also implement io.ReaderAt and io.Seeker. As with os.DirFS, Open follows symbolic links and Lstat
// does not.
func (v *View) FS() fs.FS { return viewFS{v} }

type viewFS struct{ v *View }

// maxLinks is how many symbolic links are followed from one name.
const maxLinks = 40

// resolve returns the entry at a path. It follows a symbolic link in the last element only if follow is set.
func (s viewFS) resolve(op, name string, follow bool) (Entry, error) {
	if !fs.ValidPath(name) {
		return Entry{}, &fs.PathError{Op: op, Path: name, Err: fs.ErrInvalid}
	}
	lastLink := Entry{}
	current := name
	for range maxLinks {
		e, rest, err := s.walk(current)
		switch {
		case err != nil:
			return Entry{}, &fs.PathError{Op: op, Path: name, Err: err}
		case e.Kind == Symlink && (follow || rest != ""):
			// A target outside the tree keeps its leading "..", and is not found.
			current = path.Join(s.v.tree.directoryPath(e.Parent), s.v.Target(e), rest)
			lastLink = e
		case rest != "":
			return Entry{}, &fs.PathError{Op: op, Path: name, Err: errors.New("not a directory")}
		default:
			return e, nil
		}
	}
	return lastLink, &fs.PathError{Op: op, Path: name, Err: errors.New("too many symbolic links")}
}

// walk follows a path to its end or to the first entry that is not a directory. It returns that entry and the
// rest of the path.
func (s viewFS) walk(name string) (e Entry, rest string, err error) {
	for name != "" && name != "." {
		part, after, _ := strings.Cut(name, "/")
		var ok bool
		if e, ok = s.v.Lookup(e.Number, part); !ok {
			return e, "", fs.ErrNotExist
		}
		if name = after; e.Kind != Directory {
			return e, after, nil
		}
	}
	return e, "", nil
}

func (s viewFS) Open(name string) (fs.File, error) {
	e, err := s.resolve("open", name, true)
	if err != nil {
		return nil, err
	}
	i := entryInfo{s.v, e, name}
	if e.Kind == Directory {
		next, stop := iter.Pull(s.v.Entries(e.Number))
		return &openDirectory{info: i, next: next, stop: stop}, nil
	}
	content, err := s.v.File(e)
	if err != nil {
		return nil, &fs.PathError{Op: "open", Path: name, Err: err}
	}
	return &openFile{i, content, io.NewSectionReader(content, 0, content.Size())}, nil
}

func (s viewFS) Stat(name string) (fs.FileInfo, error) {
	e, err := s.resolve("stat", name, true)
	if err != nil {
		return nil, err
	}
	return entryInfo{s.v, e, name}, nil
}

func (s viewFS) Lstat(name string) (fs.FileInfo, error) {
	e, err := s.resolve("lstat", name, false)
	if err != nil {
		return nil, err
	}
	return entryInfo{s.v, e, name}, nil
}

func (s viewFS) ReadLink(name string) (string, error) {
	e, err := s.resolve("readlink", name, false)
	if err != nil {
		return "", err
	}
	if e.Kind != Symlink {
		return "", &fs.PathError{Op: "readlink", Path: name, Err: fs.ErrInvalid}
	}
	return s.v.Target(e), nil
}

func (s viewFS) ReadDir(name string) ([]fs.DirEntry, error) {
	e, err := s.resolve("readdir", name, true)
	if err != nil {
		return nil, err
	}
	if e.Kind != Directory {
		return nil, &fs.PathError{Op: "readdir", Path: name, Err: errors.New("not a directory")}
	}
	var all []fs.DirEntry
	for child := range s.v.Entries(e.Number) {
		all = append(all, entryInfo{s.v, child, child.Name})
	}
	slices.SortFunc(all, func(a, b fs.DirEntry) int { return strings.Compare(a.Name(), b.Name()) })
	return all, nil
}

// An entryInfo implements fs.FileInfo and fs.DirEntry. Its Sys method returns the Entry.
type entryInfo struct {
	v    *View
	e    Entry
	name string // the path that the caller asked for
}

func (i entryInfo) Name() string               { return path.Base(i.name) }
func (i entryInfo) Size() int64                { return i.v.Size(i.e) }
func (i entryInfo) IsDir() bool                { return i.e.Kind == Directory }
func (i entryInfo) Sys() any                   { return i.e }
func (i entryInfo) Type() fs.FileMode          { return i.Mode().Type() }
func (i entryInfo) Info() (fs.FileInfo, error) { return i, nil }
func (i entryInfo) String() string             { return fs.FormatFileInfo(i) }

func (i entryInfo) Mode() fs.FileMode {
	mode := fs.FileMode(i.v.Attributes(i.e).Mode)
	switch i.e.Kind {
	case Directory:
		mode |= fs.ModeDir
	case Symlink:
		mode |= fs.ModeSymlink
	}
	return mode
}

// ModTime returns the modification time. A directory has none of its own, and reports the start of the generation.
func (i entryInfo) ModTime() time.Time {
	if i.e.Kind == Directory {
		return i.v.tree.Start.Add(time.Duration(i.v.generation) * i.v.tree.Period)
	}
	return i.v.Attributes(i.e).Time
}

type openFile struct {
	info    entryInfo
	content *stream.View
	*io.SectionReader
}

func (f *openFile) Stat() (fs.FileInfo, error) { return f.info, nil }
func (f *openFile) Close() error               { return nil }

type openDirectory struct {
	info entryInfo
	next func() (Entry, bool)
	stop func()
}

func (d *openDirectory) Stat() (fs.FileInfo, error) { return d.info, nil }

func (d *openDirectory) Read([]byte) (int, error) {
	return 0, &fs.PathError{Op: "read", Path: d.info.name, Err: errors.New("is a directory")}
}

func (d *openDirectory) Close() error {
	d.stop()
	return nil
}

func (d *openDirectory) ReadDir(n int) (all []fs.DirEntry, err error) {
	for n <= 0 || len(all) < n {
		e, ok := d.next()
		if !ok {
			if n > 0 && len(all) == 0 {
				err = io.EOF
			}
			return all, err
		}
		all = append(all, entryInfo{d.info.v, e, e.Name})
	}
	return all, nil
}
