package disk

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"

	"github.com/reckon-bench/reckon/reckon/flags"
	"github.com/reckon-bench/reckon/reckon/lib/atomicfile"
	"github.com/reckon-bench/reckon/reckon/machine/files"
	"github.com/reckon-bench/reckon/workloads/data/damage"
	"github.com/reckon-bench/reckon/workloads/data/stream"
	"github.com/reckon-bench/reckon/workloads/data/tree"
)

// LabelName is the label's name in a tree's root.
const LabelName = damage.LabelName

// A Label says what a directory holds.
type Label struct {
	Format     int       `json:"format"` // stream.Version
	Spec       tree.Spec `json:"spec"`
	Generation int       `json:"generation"` // the last complete generation; -1 for none
	Writing    int       `json:"writing"`    // the generation being written; -1 for none
	Owners     bool      `json:"owners"`     // whether files were given their owners
	Xattrs     bool      `json:"xattrs"`     // and their extended attributes
	Holes      bool      `json:"holes"`      // and holes
	// Hosts is n if the trees host1 to hostn were generated together, and otherwise 0.
	Hosts int `json:"hosts,omitempty"`
	// Host names the directory that the tree belongs in, such as host2. Single trees and older labels have none.
	Host string `json:"host,omitempty"`
}

// maxLabelBytes limits how much is read of a label or a cut.
const maxLabelBytes = 1 << 20

// noGeneration is the value of a Label's Generation or Writing if there is none.
const noGeneration = -1

// ReadLabel returns the label of the directory. If there is none, the error wraps fs.ErrNotExist.
func ReadLabel(dir string) (l Label, err error) {
	path := filepath.Join(dir, LabelName)
	text, err := flags.ReadFile(path, maxLabelBytes)
	if errors.Is(err, fs.ErrNotExist) {
		return l, fmt.Errorf("read %s: %w; generate writes this label to identify the tree", path, fs.ErrNotExist)
	}
	if err != nil {
		return l, fmt.Errorf("read %s: %w", path, err)
	}
	if err := json.Unmarshal(text, &l); err != nil {
		return l, fmt.Errorf("read %s: %w", path, err)
	}
	if l.Format != stream.Version {
		return l, fmt.Errorf("read %s: format %d; this reckon has format %d", path, l.Format, stream.Version)
	}
	if err := l.Spec.Validate(); err != nil {
		return l, fmt.Errorf("read %s: %w", path, err)
	}
	return l, nil
}

// write replaces the label atomically, and returns once the new one is durable.
func (l Label) write(dir string) error {
	text, err := json.MarshalIndent(l, "", "  ")
	if err != nil {
		return fmt.Errorf("write label: %w", err)
	}
	if err := atomicfile.ReplaceSynced(filepath.Join(dir, LabelName), append(text, '\n'), 0o644); err != nil {
		return err
	}
	if err := syncDirectory(dir); err != nil {
		return fmt.Errorf("write label: %w", err)
	}
	return nil
}

// syncDirectory flushes the directory's entries, if the file system supports that.
func syncDirectory(dir string) error {
	err := files.Sync(dir)
	if errors.Is(err, syscall.EINVAL) || errors.Is(err, errors.ErrUnsupported) {
		return nil
	}
	return err
}

// isReservedName reports whether a name in the directory with that number belongs to reckon or to the file
// system instead of the tree.
func isReservedName(directory uint64, name string) bool {
	return directory == 0 && damage.IsAllowedInRoot(name)
}

// Prepare returns the label with which to generate into dir, and creates dir if it is missing. It refuses a
// directory that holds anything else.
func Prepare(dir string, s tree.Spec, generation int, o Options) (Label, error) {
	l, err := ReadLabel(dir)
	switch {
	case err == nil:
		return l, l.checkResumable(dir, s, generation)
	case !errors.Is(err, fs.ErrNotExist):
		return l, err
	}
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return l, fmt.Errorf("generate: %w", err)
	}
	entries, err := os.ReadDir(dir)
	if err != nil {
		return l, fmt.Errorf("generate: %w", err)
	}
	for _, e := range entries {
		if !isReservedName(0, e.Name()) {
			return l, fmt.Errorf("generate into %s: it contains %q and is not a generated tree; "+
				"want an empty directory", dir, e.Name())
		}
	}
	return Label{
		Format: stream.Version, Spec: s, Generation: noGeneration, Writing: noGeneration,
		Owners: !o.NoOwners, Xattrs: !o.NoXattrs, Holes: !o.NoHoles,
	}, nil
}

// checkResumable returns an error unless the label is that of a finished or interrupted Generate of the same
// spec and generation.
func (l Label) checkResumable(dir string, s tree.Spec, generation int) error {
	switch {
	case l.Spec != s:
		return fmt.Errorf("generate into %s: holds a tree of another configuration (seed %d, %d files, %d bytes); "+
			"use an empty directory, or that configuration", dir, l.Spec.Seed, l.Spec.Files, l.Spec.Size)
	case l.Writing == noGeneration && l.Generation != generation:
		return fmt.Errorf("generate into %s: holds generation %d; use advance for the next generation, "+
			"or generate into an empty directory", dir, l.Generation)
	case l.Writing != noGeneration && (l.Writing != generation || l.Generation != noGeneration):
		return fmt.Errorf("generate into %s: generation %d is incomplete; finish it with the command that began it",
			dir, l.Writing)
	}
	return nil
}
