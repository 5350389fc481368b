package reckon

import "context"

// A Prefiller is a System whose members can start with data.
type Prefiller interface {
	// HasUserData reports whether the data is the user's own. Then none of it may reach a result.
	HasUserData() bool
	// Dataset checks the data before anything is started, and returns nil if the members start empty. The error is
	// for the user. The system gets the dataset back as part of Prepared.
	Dataset(ctx context.Context) (*Dataset, error)
	// WriteDataset writes the data to a new file, and calls progress with the bytes written so far.
	WriteDataset(ctx context.Context, file string, progress func(bytes int64)) error
	// Prefill returns the command that makes the member's data directory from that file.
	Prefill(file string, m Member, peers []Member) Command
	// Redact returns a line of a member's log without the user's data.
	Redact(line []byte) []byte
}

// A Dataset describes the data with which members start. It has no key and no value of that data.
type Dataset struct {
	Bytes    int64  `json:"bytes"`
	Revision int64  `json:"revision"`         // of the store before the run's first change
	SHA256   string `json:"sha256,omitempty"` // of the user's database
	Prefix   string `json:"prefix,omitempty"` // of the load's keys in the store; the record has them without it
}
