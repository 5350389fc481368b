package results

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"iter"

	"github.com/reckon-bench/reckon/reckon/history"
)

// The code in recording*.go reads a run's history from its files in order, as often as a check needs, without holding
// it as a whole; also while it is still being written.

// A Recording is a run's history that is read from its files each time it is needed, and never held
// as a whole. It implements check.Recording.
type Recording struct {
	dir    *Dir
	sparse *history.History
	notes  []string
	counts map[string]int // by file: its lines, once it has been read to its end
	err    error
}

// OpenRecording returns the run's history. Its events and passes are the only part that is held in memory.
func OpenRecording(d *Dir) (*Recording, error) {
	h, notes, err := d.Sparse()
	if err != nil {
		return nil, err
	}
	r := NewRecording(d, h)
	r.notes = notes
	return r, nil
}

// NewRecording is OpenRecording for a run whose events and passes have been read into h.
func NewRecording(d *Dir, h *history.History) *Recording {
	return &Recording{dir: d, sparse: h, counts: map[string]int{}}
}

// Sparse returns what is held in memory, as results.Dir.Sparse does.
func (r *Recording) Sparse() (h history.History, notes []string) { return *r.sparse, r.notes }

// Events returns the events in order of time.
func (r *Recording) Events() []history.Event { return r.sparse.Events }

// Err returns the first error of reading, which ended the sequence in which it occurred.
func (r *Recording) Err() error { return r.err }

// Ops yields the operations, each with its index.
func (r *Recording) Ops() iter.Seq2[int32, *history.Op] {
	return func(yield func(int32, *history.Op) bool) {
		i := int32(-1)
		for o := range decodeLines(r, OpsFile, history.EachOp) {
			if i++; !yield(i, o) {
				return
			}
		}
	}
}

// Changes yields the store's change history.
func (r *Recording) Changes() iter.Seq[*history.Change] {
	return decodeLines(r, ChangesFile, history.EachLine[history.Change])
}

// Notices yields what watch streams received.
func (r *Recording) Notices() iter.Seq[*history.Notice] {
	return decodeLines(r, WatchesFile, history.EachLine[history.Notice])
}

// Lines returns how many lines there are of operations, changes and notices, by file. It reads those files that
// have not been read to their end.
func (r *Recording) Lines() map[string]int {
	if _, read := r.counts[OpsFile]; !read {
		for range r.Ops() {
		}
	}
	if _, read := r.counts[ChangesFile]; !read {
		for range r.Changes() {
		}
	}
	if _, read := r.counts[WatchesFile]; !read {
		for range r.Notices() {
		}
	}
	return r.counts
}

// errStopIteration ends reading when the consumer of a sequence stops.
var errStopIteration = errors.New("enough")

// decodeLines yields the records in the file. A missing file has none, and a truncated last line is skipped.
func decodeLines[T any](r *Recording, name string, each func(io.Reader, func(*T) error) (bool, error)) iter.Seq[*T] {
	return func(yield func(*T) bool) {
		f, err := OpenRegular(r.dir.Path(name))
		if errors.Is(err, fs.ErrNotExist) {
			r.counts[name] = 0
			return
		}
		n := 0
		if err == nil {
			defer f.Close()
			_, err = each(f, func(t *T) error {
				if n++; !yield(t) {
					return errStopIteration
				}
				return nil
			})
		}
		if err == nil {
			r.counts[name] = n
		}
		if err != nil && !errors.Is(err, errStopIteration) && r.err == nil {
			r.err = fmt.Errorf("read history: %s: %w", r.dir.Path(name), err)
		}
	}
}
