// Package admin has the contracts for what an administrator does to a store, beyond starting and stopping its nodes. A
// fault takes a [Step] on a [Cluster], and the store carries it out as a [System]. The other interfaces are optional
// ones of a [reckon.System], which etcd has.
package admin

import (
	"fmt"
	"strings"
)

// A Step is one thing that is done to a member.
type Step string

// The steps. Taking one back is part of what they mean.
const (
	// Replace has the cluster forget a member whose process has ended. Taken back, before the process is
	// started again, it joins as a new member without data, under the old one's name and address.
	Replace Step = "replaced"
	// ReplaceByLearner is Replace, but the new member does not vote.
	ReplaceByLearner Step = "replaced by a learner"
	// Promote does nothing. Taken back, once the process runs again, the learner has caught up and votes.
	Promote Step = "promoted"
	// Erase erases the data of a member whose process has ended. It is started again under its old
	// identity, as though its disk had been replaced and nobody had told the cluster.
	Erase Step = "erased"
	// Lose erases the data of a member whose process has ended, as though its machine were gone for good.
	// Taken back, before the process is started again, it joins those that are left as a new member.
	Lose Step = "lost"
	// Salvage has the member make a new cluster of itself alone at its next start, with the data that it
	// has: what it never received is lost. Taken back, once it runs again, that it does is observed.
	Salvage Step = "salvaged"
	// Save saves a snapshot of the store, taken through the member.
	Save Step = "saved"
	// Restore erases the data of a member whose process has ended, with those of all others. Taken back,
	// before the process is started again, it has what was in the last snapshot: what is newer is lost.
	Restore Step = "restored"
	// Switch has the member run the plan's other version from its next start on. Taken back, that it does
	// is observed.
	Switch Step = "switched"
	// Reconfigure gives the member the plan's new settings from its next start on. Taken back, that it runs with
	// them is observed.
	Reconfigure Step = "reconfigured"
	// Lower allows the members to run the plan's other version, which is an older one. Taken back, that
	// their data is fit for it is observed.
	Lower Step = "lowered"
	// Fill puts the store into the state that it has once its quota of disk space is used up. Taken back,
	// the store is compacted, its members are defragmented, and it takes writes again.
	Fill Step = "full"
	// Compact has the store forget what was before its newest revision.
	Compact Step = "compacted"
	// Defragment has the member begin to rewrite its database, during which it serves nobody. Taken back,
	// it has done so.
	Defragment Step = "defragmented"
	// Refuse has new connections to the member refused (RST), while those that it has go on.
	Refuse Step = "refusing"
	// Disconnect resets every connection that the member has with other hosts, once.
	Disconnect Step = "disconnected"
	// Expire has the member show a certificate that has expired.
	Expire Step = "expired certificate"
	// ExpireClients has all clients show such certificates; the member refuses them.
	ExpireClients Step = "clients' expired certificates"
	// TrustBoth has the member trust a second authority beside the first from its next start on, and
	// TrustSecond that one alone. Taken back, once it runs again, that it does is observed.
	TrustBoth   Step = "trusting both authorities"
	TrustSecond Step = "trusting the second authority"
	// Renew has every host show a certificate of the second authority.
	Renew Step = "renewed certificates"
)

// bumped is the form of the steps that RestoreBumped returns.
const bumped = string(Restore) + " with a bump of %d"

// RestoreBumped returns Restore for a store whose revisions go on so many above the snapshot's, and that takes all
// revisions up to there for compacted. Without a bump it returns Restore itself.
func RestoreBumped(by int64) Step {
	if by == 0 {
		return Restore
	}
	return Step(fmt.Sprintf(bumped, by))
}

// Restores reports whether the step restores a snapshot, and by how much it bumps the revision.
func (s Step) Restores() (bump int64, ok bool) {
	_, err := fmt.Sscanf(string(s), bumped, &bump)
	return bump, err == nil || s == Restore
}

// backUpPrefix precedes the host in the steps that BackUpTo returns.
const backUpPrefix = "backed up to "

// BackUpTo returns the step in which the member begins to send a snapshot to the host. Taken back, all of it has
// arrived intact.
func BackUpTo(host string) Step { return Step(backUpPrefix + host) }

// BacksUp reports whether the step is a backup, and to which host.
func (s Step) BacksUp() (host string, ok bool) {
	return strings.CutPrefix(string(s), backUpPrefix)
}
