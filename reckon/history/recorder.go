package history

import "io"

// A Recorder keeps what happens in a run, as it happens. It is safe for concurrent use. What has
// been given to it is kept, however the run ends.
type Recorder interface {
	Op(op Op) error
	// Ops appends whole lines of operations that are encoded already (Op.AppendJSON): load
	// drivers encode, so that the runner need not decode a million of them.
	Ops(lines []byte) error
	// Notices appends whole lines of notices of watch streams, encoded like operations.
	Notices(lines []byte) error
	// API appends a whole line of the record of the workload api.
	API(line []byte) error
	Event(e Event) error
	Change(c Change) error
	Pass(p Pass) error
	// Log opens the log of a process for appending: a restart must not truncate it.
	Log(name string) (io.WriteCloser, error)
	// LogTimes opens, for appending, the file that says when the bytes of a log arrived. It returns the size of the
	// log, which must exist.
	LogTimes(name string) (times io.WriteCloser, logSize int64, err error)
	// Scratch makes a directory for a process's data, on the disk that holds the run.
	Scratch(name string) (dir string, err error)
}
