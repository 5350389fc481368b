package admin

import (
	"context"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
)

// Bootstrapper is a system whose new cluster forms sooner if one member is started before the others.
type Bootstrapper interface {
	// FirstMember returns the member to start first.
	FirstMember(members []reckon.Member) reckon.Member
	// AwaitPeerServer returns when the member answers its peers, when that cannot be found out, or when ctx ends. dial
	// connects from the member's own host.
	AwaitPeerServer(ctx context.Context, m reckon.Member, dial reckon.Dial)
}

// A Prefiller is a System whose members can start with data.
type Prefiller interface {
	// HasUserData reports whether the data is the user's own. Then none of it may reach a result.
	HasUserData() bool
	// Dataset checks the data before anything is started, and returns nil if the members start empty. The error is
	// for the user. The system gets the dataset back as part of Prepared.
	Dataset(ctx context.Context) (*reckon.Dataset, error)
	// WriteDataset writes the data to a new file, and calls progress with the bytes written so far.
	WriteDataset(ctx context.Context, file string, progress func(bytes int64)) error
	// IndexDataset reads that file, and returns an index that no longer needs it.
	IndexDataset(ctx context.Context, file string) (DatasetIndex, error)
	// Prefill returns the command that makes the member's data directory from that file.
	Prefill(file string, m reckon.Member, peers []reckon.Member) reckon.Command
	// Redact returns a line of a member's log without the user's data.
	Redact(line []byte) []byte
}

// A DatasetIndex knows the data with which the members started.
type DatasetIndex interface {
	// Compare reads that data from the member's own state, and counts the differences.
	Compare(ctx context.Context, m reckon.Member, dial reckon.Dial) (history.InitialData, error)
}

// StartupLogReader is a system whose members log the settings that they ignore.
type StartupLogReader interface {
	// Ignored returns a warning if the log line names such a setting. last reports that no such line can follow.
	Ignored(line []byte) (what string, last bool)
}
