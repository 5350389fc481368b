package reckon

import "io"

// A LogTimer is a recorder that can store when the bytes of a log arrived.
type LogTimer interface {
	// LogTimes opens the file of those times for appending, and returns the size of the log, which must exist.
	LogTimes(name string) (times io.WriteCloser, logSize int64, err error)
}
