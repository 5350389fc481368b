package etcd

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/flags"
)

// This file has the settings for one member: --etcd-flag n3:election-timeout=3000.

// splitMember splits the member's name off a flag. It is "" for a flag of all members.
func splitMember(f flags.Assignment) (member string, plain flags.Assignment) {
	member, name, ok := strings.Cut(f.Name, ":")
	if !ok {
		return "", f
	}
	return member, flags.Assignment{Name: strings.TrimLeft(name, "-"), Value: f.Value}
}

// flagsOf returns the user's flags for a member: those for all, and then its own, which override them. If
// the name ends with reconfiguredSuffix, the new settings follow.
func (e *etcd) flagsOf(member string) flags.Assignments {
	if name, isReconfigured := strings.CutSuffix(member, reconfiguredSuffix); isReconfigured {
		return append(e.flagsOf(name), e.newSettings...)
	}
	var shared, own flags.Assignments
	for _, f := range e.flags {
		switch of, plain := splitMember(f); of {
		case "":
			shared = append(shared, plain)
		case member:
			own = append(own, plain)
		}
	}
	return append(shared, own...)
}

// configurations returns the names for flagsOf of all flags that a member has at some time.
func (e *etcd) configurations() []string {
	all := e.initialConfigurations()
	if len(e.newSettings) > 0 {
		for _, member := range e.initialConfigurations() {
			all = append(all, member+reconfiguredSuffix)
		}
	}
	return all
}

// initialConfigurations returns "", which stands for the members without flags of their own, and the names of the
// others.
func (e *etcd) initialConfigurations() []string {
	members := []string{""}
	for _, f := range e.flags {
		if member, _ := splitMember(f); !slices.Contains(members, member) {
			members = append(members, member)
		}
	}
	return members
}

// flagOf returns the value that --etcd-flag gives a flag on the member, or "".
func (e *etcd) flagOf(member, name string) (value string) {
	for _, f := range e.flagsOf(member) {
		if f.Name == name {
			value = f.Value
		}
	}
	return value
}

// electionTimeoutOf returns the member's own election timeout, or else that of the run.
func (e *etcd) electionTimeoutOf(member string) time.Duration {
	ms, _ := strconv.ParseUint(e.flagOf(member, "election-timeout"), 10, 32) // checkTimeouts reports a bad one
	return cmp.Or(time.Duration(ms)*time.Millisecond, e.electionTimeout)
}

// heartbeatOf returns the member's heartbeat interval, or 0 if its flag is no number.
func (e *etcd) heartbeatOf(member string) time.Duration {
	value := e.flagOf(member, "heartbeat-interval")
	if value == "" {
		return e.electionTimeout / 10
	}
	ms, _ := strconv.ParseUint(value, 10, 32)
	return time.Duration(ms) * time.Millisecond
}

// maxElectionTimeout returns the longest election timeout of any member.
func (e *etcd) maxElectionTimeout() (longest time.Duration) {
	for _, member := range e.configurations() {
		longest = max(longest, e.electionTimeoutOf(member))
	}
	return longest
}

// checkMembers returns an error for a flag of a member that the run does not have.
func (e *etcd) checkMembers(members []string) error {
	for _, f := range e.flags {
		if member, _ := splitMember(f); member != "" && !slices.Contains(members, member) {
			return fmt.Errorf("--etcd-flag %s: there is no member %s; the members are %s",
				f.Name, member, strings.Join(members, ", "))
		}
	}
	return nil
}

// checkTimeouts applies etcd's rules to the timeouts of each member (Validate in embed/config.go).
func (e *etcd) checkTimeouts() error {
	for _, member := range e.initialConfigurations() {
		heartbeat := e.heartbeatOf(member)
		election := e.electionTimeoutOf(member)
		if own := e.flagOf(member, "election-timeout"); own != "" && heartbeat > 0 {
			if own != milliseconds(election) || election < 5*heartbeat || election > maxElectionTimeout {
				return fmt.Errorf("--etcd-flag %s:election-timeout=%s: must be from %s to %s milliseconds, "+
					"at least five heartbeats", member, own, milliseconds(5*heartbeat), milliseconds(maxElectionTimeout))
			}
		}
		if heartbeat == 0 || heartbeat > election/5 {
			name := strings.TrimPrefix(member+":heartbeat-interval", ":")
			return fmt.Errorf("--etcd-flag %s=%s: must be from 1 to %s milliseconds, a fifth of the election timeout",
				name, e.flagOf(member, "heartbeat-interval"), milliseconds(election/5))
		}
	}
	return nil
}
