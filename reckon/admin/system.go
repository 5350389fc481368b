package admin

import (
	"context"
	"iter"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/flags"
	"github.com/reckon-bench/reckon/reckon/history"
)

// A System is a store whose members can be replaced, restored, upgraded and reconfigured, and whose space can run out.
// A request goes through another member than the one that it is about.
type System interface {
	Compactor

	// Members returns the names of the members by identity, and which of them are learners.
	Members(
		ctx context.Context, through reckon.Member, dial reckon.Dial,
	) (all map[uint64]string, learners map[uint64]bool, err error)
	// Remove has the cluster forget the member.
	Remove(ctx context.Context, m, through reckon.Member, dial reckon.Dial) error
	// Add announces a new member, which may start from then on with reckon.Member.Joins.
	Add(ctx context.Context, m, through reckon.Member, learner bool, dial reckon.Dial) error
	// Promote makes a learner a member that votes. It is an error while the learner has not caught up.
	Promote(ctx context.Context, m, through reckon.Member, dial reckon.Dial) error
	// Full declares the members' space used up, or that there is room again.
	Full(ctx context.Context, through reckon.Member, full bool, dial reckon.Dial) error
	// CanLower returns an error if members of the version that runs cannot be replaced by older ones.
	CanLower() error
	// CanBecome returns an error if members cannot go on as the other version, once both are prepared.
	CanBecome(next reckon.System, lower bool) error
	// Lower allows the members to run an older version, "3.6.16".
	Lower(ctx context.Context, to string, through reckon.Member, dial reckon.Dial) error
	// Lowered returns an error while the member's data is not fit for that version.
	Lowered(ctx context.Context, to string, m reckon.Member, dial reckon.Dial) error
	// Restored returns the program that makes the data of the member, one of peers in a new cluster, out of a
	// snapshot.
	Restored(file string, m reckon.Member, peers []reckon.Member) reckon.Command
	// Defragmented returns how often the member has rewritten its database since its start, and whether it
	// is at it, by its own count.
	Defragmented(ctx context.Context, m reckon.Member, dial reckon.Dial) (times int, busy bool, err error)
	// Running returns the version that the member's process reports.
	Running(ctx context.Context, m reckon.Member, dial reckon.Dial) (version string, err error)

	// Bumped returns the program of Restored with a bump of the revision.
	Bumped(restore reckon.Command, by int64) reckon.Command
	// Saved yields the changes that a snapshot has, in order. A store that was restored with a bump has forgotten
	// them.
	Saved(file string) iter.Seq2[history.Change, error]

	// BackUp receives a snapshot over a connection of its own, and writes it to the file. It calls begun when the first
	// part has arrived. It returns a [DamagedSnapshotError] if the member ends a snapshot without an error, but not with
	// the size and the hash that it states.
	BackUp(ctx context.Context, m reckon.Member, file string, dial reckon.Dial, begun func()) (Backup, error)
	// InspectSnapshot reads all of a file that BackUp wrote. It returns its revision, and the sum of the keys that the
	// store's history covers. It returns a [DamagedSnapshotError] if the file is no sound database.
	InspectSnapshot(ctx context.Context, file string) (revision int64, keys history.KeySum, err error)

	// Refusal returns the store's answer if err says that the store refused a request. It returns "" if the request
	// succeeded or got no answer.
	Refusal(err error) string

	// SetNewSettings gives the settings of members that are [reckon.Member.Reconfigured]. It is called before the
	// plan asks the system for its limits and timeouts, which then cover both the old and the new settings.
	SetNewSettings(flags.Assignments)
	// LoggedSettings describes the new settings as they appear at the beginning of a process's log. It returns an error
	// if that does not show them all.
	LoggedSettings(m reckon.Member, log []byte) (seen string, err error)

	// AwaitCatchUp returns once the member has applied every write that was acknowledged before the call.
	AwaitCatchUp(ctx context.Context, m reckon.Member, dial reckon.Dial) error

	// Space returns the space that the member uses.
	Space(ctx context.Context, m reckon.Member, dial reckon.Dial) (Space, error)

	// UpgradeWarnings returns a line for each reason against a rolling upgrade to the other version.
	UpgradeWarnings(to reckon.System) []string
}

// A Backup is a snapshot that has arrived.
type Backup struct {
	Bytes       int64
	MinRevision int64 // what its member reported before it was asked for the snapshot
}

// A DamagedSnapshotError says what is wrong with a snapshot, as in "has another hash than stated". It is the store's
// fault, unlike a broken connection.
type DamagedSnapshotError string

func (e DamagedSnapshotError) Error() string { return "the snapshot " + string(e) }

// Space is what a member's database holds.
type Space struct {
	Bytes          int64 // the size of its file
	OldestRevision int64 // older ones have been compacted
	// Compactions is how many the member's process has finished, and Compacted how many revisions of keys they removed.
	Compactions, Compacted int64
}

// RefusalOf is System.Refusal for any system. It returns "" for one that cannot be administered.
func RefusalOf(s reckon.System, err error) string {
	if administered, ok := s.(System); ok {
		return administered.Refusal(err)
	}
	return ""
}
