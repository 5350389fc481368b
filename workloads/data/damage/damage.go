// Package damage words what is wrong with a file system, and says where wrong
// bytes come from.
package damage

import (
	"fmt"
	"sync"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/workloads/data/trace"
)

// A Kind of damage.
type Kind string

// The kinds.
const (
	Missing Kind = "missing" // it should be there
	Extra   Kind = "extra"   // it should not
	Type    Kind = "type"    // a directory, file, link or device where another should be
	Size    Kind = "size"    // a file is shorter or longer
	Content Kind = "content" // bytes are others
	Hole    Kind = "hole"    // zeros are written out where nothing should be allocated
	Link    Kind = "link"    // names of one file are not, or others are
	Target  Kind = "target"  // a symbolic link leads elsewhere
	Mode    Kind = "mode"
	Owner   Kind = "owner"
	Time    Kind = "time"
	Xattr   Kind = "xattr"
	Failed  Kind = "failed" // it cannot be read
)

// A Damage is one thing that is wrong.
type Damage struct {
	Path string `json:"path"`
	Kind Kind   `json:"kind"`
	What string `json:"what"`
	Off  int64  `json:"off,omitempty"` // of wrong bytes in the file, and how many
	Len  int64  `json:"len,omitempty"`
	// Where the wrong bytes come from, and the file that held them, if any did.
	Source history.Source `json:"source,omitempty"`
	Origin *trace.Origin  `json:"origin,omitempty"`
}

// String is one line, whatever the path has in it.
func (d Damage) String() string { return Printable(d.Path) + ": " + d.Detail() }

// Detail is the line without the path.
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

// Printable returns the path, quoted if it is not plain.
func Printable(path string) string {
	if q := fmt.Sprintf("%q", path); q != `"`+path+`"` {
		return q
	}
	return path
}

// Names of reckon's own files in the root of a tree on a disk.
const (
	LabelName = ".reckon-data.json" // which tree this is
	CutName   = LabelName + ".cut"  // how far it had come when a snapshot was taken
)

// Beside reports whether the name may stand in a tree's root although no
// generation has it: a backup keeps reckon's own files, ext4 makes lost+found, and
// Velero leaves .velero in a volume that it restored.
func Beside(name string) bool {
	return name == LabelName || name == LabelName+".new" || name == CutName || name == "lost+found" || name == ".velero"
}

// MaxDamage is how many damages a report holds; of more it has the number.
const MaxDamage = 1000

// A Report is what a verify found.
type Report struct {
	Generation  int      `json:"generation"`
	Files       int64    `json:"files"` // names that are no directories, and are right
	Directories int64    `json:"directories"`
	Bytes       int64    `json:"bytes"` // read and compared
	Damage      []Damage `json:"damage"`
	More        int64    `json:"more"`    // damages beyond MaxDamage
	Skipped     []string `json:"skipped"` // what was not verified, and why

	mu sync.Mutex
}

// OK reports whether everything is as it should be.
func (r *Report) OK() bool { return len(r.Damage) == 0 }

// Add adds damages.
func (r *Report) Add(d ...Damage) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, d := range d {
		if len(r.Damage) == MaxDamage {
			r.More++
			continue
		}
		r.Damage = append(r.Damage, d)
	}
}

// Count counts what is right, and bytes that were compared.
func (r *Report) Count(files, directories, bytes int64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.Files, r.Directories, r.Bytes = r.Files+files, r.Directories+directories, r.Bytes+bytes
}
