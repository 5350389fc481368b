package results

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"slices"

	"github.com/reckon-bench/reckon/reckon/history"
)

// History reads the whole record. A missing file counts as empty, and a truncated last line is left out. It returns a
// note for each. Any other unreadable line is an error, because a crash does not explain it.
func (d *Dir) History() (*history.History, []string, error) {
	return d.history(func(h *history.History, required bool, notes *[]string) (err error) {
		h.Ops, err = readStream(d, OpsFile, history.ReadOps, required, notes)
		return err
	})
}

// Packed is like History, but stores the operations in a Log. That takes a third of the memory, so longer runs can be
// checked.
func (d *Dir) Packed() (*history.History, []string, error) {
	return d.history(func(h *history.History, required bool, notes *[]string) (err error) {
		h.Log, err = readStream(d, OpsFile, history.ReadLog, required, notes)
		return err
	})
}

// An opsReader reads the operations into h. See readStream for required and notes.
type opsReader func(h *history.History, required bool, notes *[]string) error

// history reads the whole record, using readOps for the operations.
func (d *Dir) history(readOps opsReader) (*history.History, []string, error) {
	h, sparse, err := d.Sparse()
	if err != nil {
		return nil, nil, err
	}
	// A system without a history of its own records no changes, and a workload of workers alone no operations.
	var notes []string
	if err = readOps(h, len(h.Passes) == 0, &notes); err != nil {
		return nil, nil, err
	}
	notes = append(notes, sparse...)
	if h.Changes, err = readStream(d, ChangesFile, history.ReadLines[history.Change], false, &notes); err != nil {
		return nil, nil, err
	}
	if h.Notices, err = readStream(d, WatchesFile, history.ReadLines[history.Notice], false, &notes); err != nil {
		return nil, nil, err
	}
	return h, notes, nil // the changes stay unsorted, because their order is checked
}

// Sparse reads only the events and the workers' passes, which stay small in a long run. It returns notes as History
// does.
func (d *Dir) Sparse() (*history.History, []string, error) {
	var (
		h     history.History
		notes []string
		err   error
	)
	if h.Passes, err = readStream(d, PassesFile, history.ReadLines[history.Pass], false, &notes); err != nil {
		return nil, nil, err
	}
	if h.Events, err = d.readEvents(&notes); err != nil {
		return nil, nil, err
	}
	if h.Events, err = d.replayApplication(h.Events, &notes); err != nil {
		return nil, nil, err
	}
	slices.SortStableFunc(h.Passes, func(a, b history.Pass) int { return cmp.Compare(a.Call, b.Call) })
	return &h, notes, nil
}

// readStream reads one file of the record. A missing file counts as empty, and adds a note if it is required.
func readStream[T any](
	d *Dir, name string, read func(io.Reader) (T, bool, error), required bool, notes *[]string,
) (all T, err error) {
	f, err := OpenRegular(d.Path(name))
	if errors.Is(err, fs.ErrNotExist) {
		if required {
			*notes = append(*notes, name+" is missing: nothing was recorded in it")
		}
		return all, nil
	}
	if err != nil {
		return all, fmt.Errorf("read history: %w", err)
	}
	defer f.Close()
	all, cut, err := read(f)
	if err != nil {
		return all, fmt.Errorf("read history: %s: %w", d.Path(name), err)
	}
	if cut {
		*notes = append(*notes, name+" ends in half a line, which was left out: the recorder was cut off")
	}
	return all, nil
}

// EachOp calls do for each recorded operation, without loading them all into memory. The note says whether the end of
// the record was cut off.
func (d *Dir) EachOp(do func(*history.Op) error) (note string, err error) {
	f, err := OpenRegular(d.Path(OpsFile))
	if err != nil {
		return "", fmt.Errorf("read operations: %w", err)
	}
	defer f.Close()
	cut, err := history.EachOp(f, do)
	if err != nil {
		return "", fmt.Errorf("read operations: %s: %w", d.Path(OpsFile), err)
	}
	if cut {
		note = OpsFile + " ends in half a line, which was left out: the recorder was cut off"
	}
	return note, nil
}

// Events reads the recorded events in order of time.
func (d *Dir) Events() ([]history.Event, error) {
	var notes []string
	return d.readEvents(&notes)
}

// readEvents reads the events and sorts them by time. It appends to notes as readStream does.
func (d *Dir) readEvents(notes *[]string) ([]history.Event, error) {
	all, err := readStream(d, EventsFile, history.ReadLines[history.Event], true, notes)
	// Several goroutines record events, and each reads the clock before it writes.
	slices.SortStableFunc(all, func(a, b history.Event) int { return cmp.Compare(a.At, b.At) })
	return all, err
}

// OpenRegular opens a file of a record for reading. It refuses anything but a regular file, or a
// link to one: opening a FIFO would wait for a writer, and a device such as /dev/zero has no end.
func OpenRegular(path string) (*os.File, error) {
	info, err := os.Stat(path)
	if err != nil {
		return nil, err
	}
	if !info.Mode().IsRegular() {
		return nil, fmt.Errorf("open %s: not a regular file (%v)", path, info.Mode().Type())
	}
	return os.Open(path)
}

// ReadRegular reads a whole file that OpenRegular opens.
func ReadRegular(path string) ([]byte, error) {
	f, err := OpenRegular(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	return io.ReadAll(f)
}

// endFile holds the error of a runner that could not record its own end.
const endFile = "runner.json"

type runnerEnd struct {
	Error string `json:"error"`
}

// NoteRunnerEnd records the error of a runner that could not record its own end. It uses a file separate from the
// events.
func (d *Dir) NoteRunnerEnd(why error) error {
	b, err := json.Marshal(runnerEnd{why.Error()})
	if err != nil {
		return err
	}
	return os.WriteFile(d.Path(endFile), append(b, '\n'), 0o666)
}

// RunnerEnd returns the error saved by NoteRunnerEnd. It returns "" if the runner ended normally or recorded the
// reason itself.
func (d *Dir) RunnerEnd() string {
	b, err := ReadRegular(d.Path(endFile))
	if errors.Is(err, fs.ErrNotExist) {
		return ""
	}
	if err != nil {
		return "how the runner ended cannot be read: " + err.Error()
	}
	var end runnerEnd
	if err := json.Unmarshal(b, &end); err != nil {
		return "the runner ended, and " + endFile + " cannot be read: " + err.Error()
	}
	return end.Error
}
