package reckon

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"strings"

	"github.com/reckon-bench/reckon/reckon/flags"
	"github.com/reckon-bench/reckon/reckon/history"
)

// This file is what an administrator does to the members of a running store, beyond starting and ending them: the steps
// that faults take (Cluster), and what a store must be able to do for them (System).

// A AdminStep is one thing that is done to a member.
type AdminStep string

// The steps. Taking one back is part of what they mean.
const (
	// AdminReplace has the cluster forget a member whose process has ended. Taken back, before the process is
	// started again, it joins as a new member without data, under the old one's name and address.
	AdminReplace AdminStep = "replaced"
	// AdminReplaceByLearner is Replace, but the new member does not vote.
	AdminReplaceByLearner AdminStep = "replaced by a learner"
	// AdminPromote does nothing. Taken back, once the process runs again, the learner has caught up and votes.
	AdminPromote AdminStep = "promoted"
	// AdminErase erases the data of a member whose process has ended. It is started again under its old
	// identity, as though its disk had been replaced and nobody had told the cluster.
	AdminErase AdminStep = "erased"
	// AdminLose erases the data of a member whose process has ended, as though its machine were gone for good.
	// Taken back, before the process is started again, it joins those that are left as a new member.
	AdminLose AdminStep = "lost"
	// AdminSalvage has the member make a new cluster of itself alone at its next start, with the data that it
	// has: what it never received is lost. Taken back, once it runs again, that it does is observed.
	AdminSalvage AdminStep = "salvaged"
	// AdminSave saves a snapshot of the store, taken through the member.
	AdminSave AdminStep = "saved"
	// AdminRestore erases the data of a member whose process has ended, with those of all others. Taken back,
	// before the process is started again, it has what was in the last snapshot: what is newer is lost.
	AdminRestore AdminStep = "restored"
	// AdminSwitch has the member run the plan's other version from its next start on. Taken back, that it does
	// is observed.
	AdminSwitch AdminStep = "switched"
	// AdminReconfigure gives the member the plan's new settings from its next start on. Taken back, that it runs with
	// them is observed.
	AdminReconfigure AdminStep = "reconfigured"
	// AdminLower allows the members to run the plan's other version, which is an older one. Taken back, that
	// their data is fit for it is observed.
	AdminLower AdminStep = "lowered"
	// AdminFill puts the store into the state that it has once its quota of disk space is used up. Taken back,
	// the store is compacted, its members are defragmented, and it takes writes again.
	AdminFill AdminStep = "full"
	// AdminCompact has the store forget what was before its newest revision.
	AdminCompact AdminStep = "compacted"
	// AdminDefragment has the member begin to rewrite its database, during which it serves nobody. Taken back,
	// it has done so.
	AdminDefragment AdminStep = "defragmented"
	// AdminRefuse has new connections to the member refused (RST), while those that it has go on.
	AdminRefuse AdminStep = "refusing"
	// AdminDisconnect resets every connection that the member has with other hosts, once.
	AdminDisconnect AdminStep = "disconnected"
	// AdminExpire has the member show a certificate that has expired.
	AdminExpire AdminStep = "expired certificate"
	// AdminExpireClients has all clients show such certificates; the member refuses them.
	AdminExpireClients AdminStep = "clients' expired certificates"
	// AdminTrustBoth has the member trust a second authority beside the first from its next start on, and
	// TrustSecond that one alone. Taken back, once it runs again, that it does is observed.
	AdminTrustBoth   AdminStep = "trusting both authorities"
	AdminTrustSecond AdminStep = "trusting the second authority"
	// AdminRenew has every host show a certificate of the second authority.
	AdminRenew AdminStep = "renewed certificates"
)

// bumped is the form of the steps that RestoreBumped returns.
const bumped = string(AdminRestore) + " with a bump of %d"

// AdminRestoreBumped returns Restore for a store whose revisions go on so many above the snapshot's, and that takes all
// revisions up to there for compacted. Without a bump it returns Restore itself.
func AdminRestoreBumped(by int64) AdminStep {
	if by == 0 {
		return AdminRestore
	}
	return AdminStep(fmt.Sprintf(bumped, by))
}

// Restores reports whether the step restores a snapshot, and by how much it bumps the revision.
func (s AdminStep) Restores() (bump int64, ok bool) {
	_, err := fmt.Sscanf(string(s), bumped, &bump)
	return bump, err == nil || s == AdminRestore
}

// backUpPrefix precedes the host in the steps that AdminBackUpTo returns.
const backUpPrefix = "backed up to "

// AdminBackUpTo returns the step in which the member begins to send a snapshot to the host. Taken back, all of it has
// arrived intact.
func AdminBackUpTo(host string) AdminStep { return AdminStep(backUpPrefix + host) }

// BacksUp reports whether the step is a backup, and to which host.
func (s AdminStep) BacksUp() (host string, ok bool) {
	return strings.CutPrefix(string(s), backUpPrefix)
}

// A AdminCluster is a reckon.Cluster on which an administrator can act.
type AdminCluster interface {
	// Administer returns when the step has been taken on the node. undo takes it back.
	Administer(ctx context.Context, n Node, s AdminStep) (undo func(context.Context) error, err error)
}

// Administer takes the step on a node of the cluster.
func Administer(ctx context.Context, c Cluster, n Node, s AdminStep) (undo func(context.Context) error, err error) {
	a, ok := c.(AdminCluster)
	if !ok {
		return nil, errors.New("nobody administers this cluster")
	}
	return a.Administer(ctx, n, s)
}

// A AdminSystem is a reckon.System whose members can be replaced and promoted, and whose space can run out.
// Requests go through another member than the one that they are about.
type AdminSystem interface {
	Maintained
	// Members returns the names of the members by identity, and which of them are learners.
	Members(ctx context.Context, through Member, dial Dial) (all map[uint64]string, learners map[uint64]bool, err error)
	// Remove has the cluster forget the member.
	Remove(ctx context.Context, m, through Member, dial Dial) error
	// Add announces a new member, which may start from then on with reckon.Member.Joins.
	Add(ctx context.Context, m, through Member, learner bool, dial Dial) error
	// Promote makes a learner a member that votes. It is an error while the learner has not caught up.
	Promote(ctx context.Context, m, through Member, dial Dial) error
	// Full declares the members' space used up, or that there is room again.
	Full(ctx context.Context, through Member, full bool, dial Dial) error
	// CanLower returns an error if members of the version that runs cannot be replaced by older ones.
	CanLower() error
	// CanBecome returns an error if members cannot go on as the other version, once both are prepared.
	CanBecome(next System, lower bool) error
	// Lower allows the members to run an older version, "3.6.16".
	Lower(ctx context.Context, to string, through Member, dial Dial) error
	// Lowered returns an error while the member's data is not fit for that version.
	Lowered(ctx context.Context, to string, m Member, dial Dial) error
	// Save writes a snapshot of the store to the file, and returns its revision.
	Save(ctx context.Context, m Member, file string, dial Dial) (revision int64, err error)
	// Restored returns the program that makes the data of the member, one of peers in a new cluster, out of a
	// snapshot.
	Restored(file string, m Member, peers []Member) Command
	// Defragmented returns how often the member has rewritten its database since its start, and whether it
	// is at it, by its own count.
	Defragmented(ctx context.Context, m Member, dial Dial) (times int, busy bool, err error)
	// Running returns the version that the member's process reports.
	Running(ctx context.Context, m Member, dial Dial) (version string, err error)
}

// A AdminBumper is a System that can be restored with a bump of its revision (RestoreBumped).
type AdminBumper interface {
	// Bumped returns the program of System.Restored with that bump.
	Bumped(restore Command, by int64) Command
	// Saved yields the changes that a snapshot has, in order. A store that was restored with a bump has forgotten
	// them.
	Saved(file string) iter.Seq2[history.Change, error]
}

// An AdminBackupSource is a System whose members send snapshots to other hosts.
type AdminBackupSource interface {
	// BackUp receives a snapshot over a connection of its own, and returns its size. It calls begun when the first part
	// has arrived. It returns a [DamagedSnapshotError] if the member ends a snapshot without an error, but not with the
	// size and the hash that it states.
	BackUp(ctx context.Context, m Member, dial Dial, begun func()) (bytes int64, err error)
}

// A DamagedSnapshotError says what is wrong with a snapshot, as in "has another hash than stated". It is the store's
// fault, unlike a broken connection.
type DamagedSnapshotError string

func (e DamagedSnapshotError) Error() string { return "the snapshot " + string(e) }

// An AdminReconfigurable is a System whose members can be restarted with other settings.
type AdminReconfigurable interface {
	// SetNewSettings gives the settings of members that are [Member.Reconfigured]. It is called before the plan asks
	// the system for its limits and timeouts, which then cover both the old and the new settings.
	SetNewSettings(flags.Assignments)
	// LoggedSettings describes the new settings as they appear at the beginning of a process's log. It returns an error
	// if that does not show them all.
	LoggedSettings(m Member, log []byte) (seen string, err error)
}
