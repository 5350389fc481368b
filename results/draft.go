package results

import (
	"io/fs"
	"os"
	"path/filepath"
)

// Discard is the draft of a directory to which nothing is to be written.
const Discard = os.DevNull

// WithDraft returns the same run, except that WriteFile and MakeDir write below the path draft. ApplyDraft then changes
// the run itself. The path "" is no draft.
func (d *Dir) WithDraft(draft string) *Dir {
	drafted := newDir(d.path)
	drafted.made = d.made
	drafted.madeIn = d.madeIn
	drafted.draft = draft
	return drafted
}

// Draft returns the argument of WithDraft.
func (d *Dir) Draft() string { return d.draft }

// Has reports whether the run or its draft has the file or directory.
func (d *Dir) Has(name string) bool {
	_, err := os.Stat(d.newestPath(name))
	return err == nil
}

// newestPath returns the path of the file in the draft if that has one, and else in the run.
func (d *Dir) newestPath(name string) string {
	if d.draft != "" {
		if _, err := os.Lstat(filepath.Join(d.draft, name)); err == nil {
			return filepath.Join(d.draft, name)
		}
	}
	return d.Path(name)
}

// ApplyDraft moves the files of the draft into the run. That takes no space on the disk.
func (d *Dir) ApplyDraft() error {
	if _, err := os.Lstat(d.draft); err != nil { // nothing was written
		return nil
	}
	return fs.WalkDir(os.DirFS(d.draft), ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || name == "." {
			return err
		}
		if entry.IsDir() {
			return d.WithDraft("").MakeDir(name)
		}
		return os.Rename(filepath.Join(d.draft, name), d.Path(name))
	})
}
