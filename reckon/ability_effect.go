package reckon

import "context"

// SpaceReporter is a reckon.System whose members report the space that they use.
type SpaceReporter interface {
	Space(ctx context.Context, m Member, dial Dial) (Space, error)
}

// Space is what a member's database holds.
type Space struct {
	Bytes          int64 // the size of its file
	OldestRevision int64 // older ones have been compacted
	// Compactions is how many the member's process has finished, and Compacted how many revisions of keys they removed.
	Compactions, Compacted int64
}

// CatchUpWaiter is a reckon.System whose members can wait until they are up to date.
type CatchUpWaiter interface {
	// AwaitCatchUp returns once the member has applied every write that was acknowledged before the call.
	AwaitCatchUp(ctx context.Context, m Member, dial Dial) error
}
