package tree

import (
	"iter"
	"path"
	"slices"
	"strconv"
	"strings"
)

// A Kind is the type of a directory entry.
type Kind uint8

// The kinds.
const (
	Directory Kind = iota
	File
	Symlink
)

func (k Kind) String() string { return [...]string{"directory", "file", "symbolic link"}[k] }

// An Entry is a name in a directory, and what it names.
type Entry struct {
	Name   string
	Kind   Kind
	Parent uint64 // the number of the directory that contains it
	// Number is a directory's number, which is 0 for the root, a file's stream number, or a symbolic link's
	// rank in its cohort.
	Number uint64

	cohort *cohort // of files and symbolic links
	slot   uint64
}

// Root is the tree's root.
var Root = Entry{Kind: Directory}

// ID identifies the directory, file or symbolic link. It is the same for all names of a file, and in all generations.
func (e Entry) ID() uint64 {
	switch e.Kind {
	case Directory:
		return 1<<60 | e.Number
	case Symlink:
		return 2<<60 | uint64(e.cohort.birth)<<32 | e.Number
	}
	return 3<<60 | e.Number
}

// Birth returns the generation that added the entry; 0 for directories.
func (e Entry) Birth() uint16 {
	if e.cohort == nil {
		return 0
	}
	return e.cohort.birth
}

// parent returns the parent of directory d. Directories are numbered breadth first, so the children of d begin
// at d*Fanout+1.
func (t *Tree) parent(d uint64) uint64 { return (d - 1) / uint64(t.Fanout) }

// children returns the range [lo, hi) of the subdirectories of d.
func (t *Tree) children(d uint64) (lo, hi uint64) {
	n := uint64(t.Fanout)
	all := uint64(t.Directories)
	lo = min(d*n, all) + 1
	return lo, min(lo+n, all+1)
}

// directoryCount returns the number of directories, including the root.
func (t *Tree) directoryCount() uint64 { return uint64(t.Directories) + 1 }

// Directory returns the entry of the directory with that number.
func (t *Tree) Directory(number uint64) Entry { return t.directoryEntry(number) }

func (t *Tree) directoryEntry(d uint64) Entry {
	if d == 0 {
		return Root
	}
	word := directoryWords[t.nameKey.At(d)%uint64(len(directoryWords))]
	return Entry{Name: word + "-" + strconv.FormatUint(d, 36), Kind: Directory, Parent: t.parent(d), Number: d}
}

// fileEntry returns the entry of a cohort's slot that is in directory d.
func (t *Tree) fileEntry(c *cohort, slot, d uint64) Entry {
	e := Entry{Parent: d, cohort: c, slot: slot, Kind: Symlink}
	rank := c.perm.To(slot)
	u := t.nameKey.Sub(uint64(c.birth)).At(slot)
	word := fileWords[u%uint64(len(fileWords))]
	e.Name = word + "-" + strconv.FormatUint(uint64(c.birth), 36) + "-" + strconv.FormatUint(slot, 36)
	e.Number = rank
	if !t.links.isSymlink(rank) {
		e.Kind = File
		e.Number = c.first + t.links.inode(t.links.positions(rank))
		e.Name += extensions[u>>32%uint64(len(extensions))]
	}
	return e
}

// Entries returns what is in the directory: directories first, then the files by cohort.
func (v *View) Entries(directory uint64) iter.Seq[Entry] {
	t := v.tree
	return func(yield func(Entry) bool) {
		lo, hi := t.children(directory)
		for d := lo; d < hi; d++ {
			if !yield(t.directoryEntry(d)) {
				return
			}
		}
		for _, c := range t.cohorts {
			alive := c.aliveAt(v.generation)
			if alive == 0 {
				continue
			}
			end := c.firstSlot(directory+1, t.directoryCount())
			for slot := c.firstSlot(directory, t.directoryCount()); slot < end; slot++ {
				if c.perm.To(slot) < alive && !yield(t.fileEntry(c, slot, directory)) {
					return
				}
			}
		}
	}
}

// Lookup returns the entry of that name in the directory.
func (v *View) Lookup(directory uint64, name string) (Entry, bool) {
	e, ok := v.tree.parseName(directory, name)
	if !ok || !v.Has(e) {
		return Entry{}, false
	}
	return e, true
}

// Has reports whether the entry, which may come from any generation, exists in the view. Directories always exist.
func (v *View) Has(e Entry) bool {
	return e.Kind == Directory || e.cohort.perm.To(e.slot) < e.cohort.aliveAt(v.generation)
}

// Find returns an entry by its Number, which is the same in every generation. For a file it returns the first
// name. birth selects the cohort of a symbolic link. Find reports false if the view has no such entry.
func (v *View) Find(k Kind, birth uint16, number uint64) (e Entry, ok bool) {
	t := v.tree
	switch k {
	case Directory:
		return t.directoryEntry(number), number < t.directoryCount()
	case Symlink:
		c := t.cohortOf(birth)
		if c == nil || number >= c.aliveAt(v.generation) {
			return e, false
		}
		slot := c.perm.From(number)
		e = t.fileEntry(c, slot, c.directoryOf(slot, t.directoryCount()))
		return e, e.Kind == Symlink
	}
	for e := range v.Names(uint32(number)) {
		return e, true
	}
	return e, false
}

// parseName returns the entry that has this name in the directory, in any generation. A directory is named
// WORD-NUMBER and a file WORD-BIRTH-SLOT.EXTENSION, with numbers in base 36. A symbolic link has no extension.
func (t *Tree) parseName(directory uint64, name string) (e Entry, ok bool) {
	stem, _, _ := strings.Cut(name, ".")
	lastHyphen := strings.LastIndexByte(stem, '-')
	if lastHyphen < 0 {
		return e, false
	}
	n, err := strconv.ParseUint(stem[lastHyphen+1:], 36, 64)
	if err != nil {
		return e, false
	}
	switch firstHyphen := strings.IndexByte(stem, '-'); {
	case firstHyphen == lastHyphen && n > 0 && n < t.directoryCount():
		e = t.directoryEntry(n)
	case firstHyphen < lastHyphen:
		birth, err := strconv.ParseUint(stem[firstHyphen+1:lastHyphen], 36, 16)
		if err != nil {
			return e, false
		}
		c := t.cohortOf(uint16(birth))
		if c == nil || n >= c.names {
			return e, false
		}
		e = t.fileEntry(c, n, c.directoryOf(n, t.directoryCount()))
	}
	return e, e.Name == name && e.Parent == directory
}

// Resolve returns the entry at a path relative to the root, where "." is the root itself. It does not follow
// symbolic links.
func (v *View) Resolve(name string) (e Entry, ok bool) {
	if name == "." || name == "" {
		return Root, true
	}
	for part := range strings.SplitSeq(name, "/") {
		if e.Kind != Directory {
			return Entry{}, false
		}
		if e, ok = v.Lookup(e.Number, part); !ok {
			return Entry{}, false
		}
	}
	return e, true
}

// Path returns the entry's path relative to the root, "." for the root itself.
func (v *View) Path(e Entry) string {
	if e.Kind == Directory && e.Number == 0 {
		return "."
	}
	return path.Join(v.tree.directoryPath(e.Parent), e.Name)
}

func (t *Tree) directoryPath(d uint64) string {
	var parts []string
	for ; d > 0; d = t.parent(d) {
		parts = append(parts, t.directoryEntry(d).Name)
	}
	slices.Reverse(parts)
	return strings.Join(parts, "/")
}

// The parts of names. parseName relies on the words having no hyphen or dot.
var (
	directoryWords = [...]string{
		"archive", "backup", "build", "cache", "clients", "data", "docs", "drafts", "home", "images", "lib",
		"logs", "mail", "media", "music", "notes", "old", "photos", "projects", "reports", "shared", "src", "team",
		"test", "tmp", "users", "video", "web", "work", "www",
	}
	fileWords = [...]string{
		"account", "agenda", "budget", "chart", "contract", "cover", "daily", "design", "export", "figure", "final",
		"index", "invoice", "letter", "list", "main", "map", "memo", "minutes", "model", "order", "plan", "profile",
		"query", "readme", "record", "report", "sample", "scan", "schema", "summary", "table", "upload", "week",
	}
	extensions = [...]string{
		".bin", ".c", ".csv", ".db", ".doc", ".go", ".html", ".jpg",
		".json", ".log", ".md", ".pdf", ".png", ".sql", ".txt", ".xml",
	}
)
