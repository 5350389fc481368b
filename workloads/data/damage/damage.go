// Package damage describes how a file system differs from its tree, and where wrong bytes come from.
package damage

import (
	"fmt"
	"slices"
	"sort"
	"sync"

	"github.com/reckon-bench/reckon/reckon/history"
)

// A Kind of damage.
type Kind string

// The kinds.
const (
	Missing Kind = "missing" // an expected name does not exist
	Extra   Kind = "extra"   // an unexpected name exists
	Type    Kind = "type"    // a directory, file, link or device where another should be
	Size    Kind = "size"    // a file is shorter or longer
	Content Kind = "content" // bytes differ
	Hole    Kind = "hole"    // zeros are written out where nothing should be allocated
	Link    Kind = "link"    // hard links are broken, or separate files are linked
	Target  Kind = "target"  // a symbolic link has the wrong target
	Mode    Kind = "mode"
	Owner   Kind = "owner"
	Time    Kind = "time"
	Xattr   Kind = "xattr"
	Failed  Kind = "failed" // it cannot be read
)

// A Severity ranks the kinds of damage. A greater one is worse.
type Severity int

// The severities.
const (
	WrongAttributes Severity = iota // holes, modes, owners, times or extended attributes
	WrongNames                      // extra names, or wrong hard links
	WrongContent
	Lost // a whole file or directory
)

// Severity returns how bad damage of this kind is.
func (k Kind) Severity() Severity {
	switch k {
	case Hole, Mode, Owner, Time, Xattr:
		return WrongAttributes
	case Extra, Link:
		return WrongNames
	case Size, Content, Target:
		return WrongContent
	}
	return Lost
}

// A Damage is one difference from the expected tree.
type Damage struct {
	Path string `json:"path"`
	Kind Kind   `json:"kind"`
	What string `json:"what"`
	Off  int64  `json:"off,omitempty"` // Off and Len locate wrong bytes in the file
	Len  int64  `json:"len,omitempty"`
	// Where the wrong bytes come from, and the file that held them, if any did.
	Source history.Source `json:"source,omitempty"`
	Origin *Origin        `json:"origin,omitempty"`
}

// String returns a single line, even if the path contains a newline.
func (d Damage) String() string { return Printable(d.Path) + ": " + d.Detail() }

// Detail is like String, without the path.
func (d Damage) Detail() string {
	where := ""
	switch {
	case d.Len == 1:
		where = fmt.Sprintf(" byte %d:", d.Off)
	case d.Len > 1:
		where = fmt.Sprintf(" bytes %d to %d:", d.Off, d.Off+d.Len-1)
	}
	return fmt.Sprintf("%s:%s %s", d.Kind, where, d.What)
}

// Printable returns the path, quoted if it contains characters that need escaping.
func Printable(path string) string {
	if q := fmt.Sprintf("%q", path); q != `"`+path+`"` {
		return q
	}
	return path
}

// Names of reckon's own files in the root of a tree on a disk.
const (
	LabelName = ".reckon-data.json" // identifies the tree
	CutName   = LabelName + ".cut"  // records the progress of an advance at a snapshot
)

// IsAllowedInRoot reports whether the name is allowed in a tree's root although it is not part of the tree. Such names are
// reckon's own files, which a backup keeps, ext4's lost+found, and the .velero that Velero leaves after a restore.
func IsAllowedInRoot(name string) bool {
	switch name {
	case LabelName, LabelName + ".new", CutName, "lost+found", ".velero":
		return true
	}
	return false
}

// MaxDamage is the most findings that a report lists. It lists the worst, and only counts the others.
const MaxDamage = 1000

// A Report is the result of a verification.
type Report struct {
	Generation  int      `json:"generation"`
	Files       int64    `json:"files"` // correct names other than directories
	Directories int64    `json:"directories"`
	Bytes       int64    `json:"bytes"`   // read and compared
	Damage      []Damage `json:"damage"`  // the worst first
	More        int64    `json:"more"`    // damages beyond MaxDamage
	Skipped     []string `json:"skipped"` // what was not verified, and why
	// Kinds counts all findings, also those beyond MaxDamage.
	Kinds map[Kind]int64 `json:"kinds,omitempty"`

	mu sync.Mutex
}

// OK reports whether no damage was found.
func (r *Report) OK() bool { return len(r.Damage) == 0 }

// Add records findings. It is safe for concurrent use.
func (r *Report) Add(d ...Damage) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, d := range d {
		if r.Kinds == nil {
			r.Kinds = map[Kind]int64{}
		}
		r.Kinds[d.Kind]++
		at := sort.Search(len(r.Damage), func(i int) bool { return r.Damage[i].Kind.Severity() < d.Kind.Severity() })
		r.Damage = slices.Insert(r.Damage, at, d)
		if len(r.Damage) > MaxDamage {
			r.Damage = r.Damage[:MaxDamage]
			r.More++
		}
	}
}

// Count adds to the numbers of correct files, correct directories and compared bytes. It is safe for concurrent use.
func (r *Report) Count(files, directories, bytes int64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.Files = r.Files + files
	r.Directories = r.Directories + directories
	r.Bytes = r.Bytes + bytes
}
