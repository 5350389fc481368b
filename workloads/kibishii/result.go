package kibishii

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"
)

// A Command is an operation on a tree. The names are the original's.
type Command string

const (
	CmdGenerate Command = "generate"
	CmdVerify   Command = "verify"
)

// A Result is the outcome of generating or verifying one tree, or the progress so far. Its JSON has the original's
// keys, and adds others.
type Result struct {
	Cmd Command `json:"cmd"`
	GenerateCounts
	VerifyCounts
	Outcome
}

// GenerateCounts are the counters of a generate.
type GenerateCounts struct {
	GeneratedFiles int64 `json:"generatedFiles"`
	GeneratedDirs  int64 `json:"generatedDirs"` // without the root
	// LeftoverFiles counts the entries that were there before, and that a verify will report as extra.
	LeftoverFiles int64 `json:"leftoverFiles,omitempty"`
	// Recheck is what a worker that came back found in its tree, before it wrote again.
	Recheck *VerifyCounts `json:"recheck,omitempty"`
}

// VerifyCounts are the counters of a verify. At its end, the verified, missing and corrupted files add up to the Spec's
// number of files. Likewise, the verified and missing directories add up to its number of directories.
type VerifyCounts struct {
	MissingFiles   int64    `json:"missingFiles"`   // including those in missing directories
	MissingDirs    int64    `json:"missingDirs"`    // also if not a directory or unreadable; includes subdirectories
	CorruptedFiles int64    `json:"corruptedFiles"` // present, but not verified, for any reason
	VerifiedFiles  int64    `json:"verifiedFiles"`
	VerifiedDirs   int64    `json:"verifiedDirs"`
	ExtraFiles     int64    `json:"extraFiles"`           // entries that are not in the Spec, without their contents
	Damage         []Damage `json:"damage,omitempty"`     // the first MaxDamage, in no particular order
	MoreDamage     int64    `json:"moreDamage,omitempty"` // how many more there were

	Identity   bool   `json:"identity,omitempty"`   // the blocks' node, volume and path were verified
	FromMemory string `json:"fromMemory,omitempty"` // why files could not be read from their device

	// With Options.Snapshot: Passes spans the accepted blocks, and is nil if there are none. UnwrittenFiles counts the
	// corrupted files that only lack writes: they are too short, or hold zeros or earlier passes.
	Passes         *PassRange `json:"passes,omitempty"`
	UnwrittenFiles int64      `json:"unwrittenFiles,omitempty"`

	// Without Options.Snapshot: OtherPassFiles counts the corrupted files of which every block is intact, but from
	// another pass. OtherPasses spans those blocks.
	OtherPassFiles int64      `json:"otherPassFiles,omitempty"`
	OtherPasses    *PassRange `json:"otherPasses,omitempty"`

	AbsentNodes []string `json:"absentNodes,omitempty"` // nodes that the tree's FleetFile names, and that took no part
}

// Damaged reports whether anything is missing, corrupted or extra.
func (c VerifyCounts) Damaged() bool {
	counts := []int64{c.MissingFiles, c.MissingDirs, c.CorruptedFiles, c.ExtraFiles, int64(len(c.Damage)), c.MoreDamage}
	return slices.ContainsFunc(counts, func(n int64) bool { return n != 0 })
}

// A PassRange is the oldest and the newest pass that some data holds.
type PassRange struct {
	Oldest int32 `json:"oldest"`
	Newest int32 `json:"newest"`
}

// With returns the range that also includes the pass. r may be nil, and is not changed.
func (r *PassRange) With(pass int32) *PassRange {
	switch {
	case r == nil:
		return &PassRange{pass, pass}
	case pass < r.Oldest || pass > r.Newest:
		return &PassRange{min(r.Oldest, pass), max(r.Newest, pass)}
	}
	return r
}

// Union returns the range that includes both. Either may be nil.
func (r *PassRange) Union(other *PassRange) *PassRange {
	if other == nil {
		return r
	}
	return r.With(other.Oldest).With(other.Newest)
}

// MaxDamage limits the length of a Result's Damage.
const MaxDamage = 100

// A Damage is what is wrong at one path: "missing", "extra", "corrupt: block 7: sha1", "length
// 10241, want 10240", "a directory, want a file", "unreadable: input/output error", "identity:
// block 0 is n2/data:file0, want n1/data:file0".
type Damage struct {
	Path string `json:"path"` // below the root
	What string `json:"what"`
	// Found is what was found in place of the first damaged block, and when the file was last written.
	Found string `json:"found,omitempty"`
	// Size and Wrong are for contents that know which bytes are wrong, and where those come from.
	Size  int64   `json:"size,omitempty"`
	Wrong []Wrong `json:"wrong,omitempty"`
}

// Wrong is a range of damaged bytes in a file. From says where they came from.
type Wrong struct {
	Off  int64  `json:"off"`
	Len  int64  `json:"len"`
	From string `json:"from"`
}

func (d Damage) String() string { return d.Path + ": " + d.What }

// An Outcome is the part of a Result that generate and verify share.
type Outcome struct {
	Bytes           int64  `json:"bytes"`     // written, or read
	Completed       bool   `json:"completed"` // it has ended, even with an error, as in the original
	CompletedTime   string `json:"completedTime,omitempty"`
	Error           string `json:"error,omitempty"`           // why it could not finish
	ErrorStackTrace string `json:"errorStackTrace,omitempty"` // the same, with one line for each cause

	// Worked is how long a worker spent on its tree, without waiting for etcd.
	Worked time.Duration `json:"workedNanos,omitempty"`
}

// MarshalJSON leaves out the counts of the other command.
func (r Result) MarshalJSON() ([]byte, error) {
	if r.Cmd == CmdGenerate {
		return json.Marshal(struct {
			Cmd Command `json:"cmd"`
			GenerateCounts
			Outcome
		}{r.Cmd, r.GenerateCounts, r.Outcome})
	}
	return json.Marshal(struct {
		Cmd Command `json:"cmd"`
		VerifyCounts
		Outcome
	}{r.Cmd, r.VerifyCounts, r.Outcome})
}

// Success reports whether the operation completed without an error and found no damage.
func (r Result) Success() bool { return r.Completed && r.Error == "" && !r.Damaged() }

// String returns a one-line summary, without the time and the bytes.
func (r Result) String() string {
	verb := "verified "
	files := r.VerifiedFiles
	dirs := r.VerifiedDirs
	if r.Cmd == CmdGenerate {
		verb = "generated "
		files = r.GeneratedFiles
		dirs = r.GeneratedDirs
	}
	parts := []string{verb + countNoun(files, "file", "files") + ", " + countNoun(dirs, "directory", "directories")}
	for _, c := range []struct {
		n                        int64
		singular, plural, suffix string
	}{
		{r.MissingFiles, "file", "files", " missing"}, {r.MissingDirs, "directory", "directories", " missing"},
		{r.CorruptedFiles, "file", "files", " corrupted"}, {r.ExtraFiles, "extra", "extra", ""},
	} {
		if c.n > 0 {
			parts = append(parts, countNoun(c.n, c.singular, c.plural)+c.suffix)
		}
	}
	return strings.Join(parts, "; ")
}

func countNoun(n int64, singular, plural string) string {
	if n == 1 {
		plural = singular
	}
	return fmt.Sprintf("%d %s", n, plural)
}

// complete marks the result as completed now, with the error if there is one.
func (r *Result) complete(err error) {
	r.Completed = true
	r.CompletedTime = time.Now().UTC().Format(completedLayout)
	if err == nil {
		return
	}
	r.Error = err.Error()
	var chain []string
	for ; err != nil; err = errors.Unwrap(err) {
		chain = append(chain, err.Error())
	}
	r.ErrorStackTrace = strings.Join(chain, "\n")
}

// completedLayout is how the original writes a time, which is Java's Date.toString.
const completedLayout = "Mon Jan 02 15:04:05 MST 2006"

func describeCorrupt(n int64, what string) string {
	return fmt.Sprintf("corrupt: block %d: %s", n, what)
}

func describeWrongHash(block int64) string { return describeCorrupt(block, "sha1") }

// FailsFirstHash reports whether the file's first block does not match its own hash, as with another block size.
func (d Damage) FailsFirstHash() bool { return strings.Contains(d.What, describeWrongHash(0)) }
