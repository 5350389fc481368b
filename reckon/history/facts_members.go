package history

import (
	"maps"
	"slices"
	"strings"
)

// The kinds of events about the cluster's membership.
const (
	// MemberStepKind: reckon asked the cluster to give node Subject a role. See [Event.MemberStep].
	MemberStepKind EventKind = "member-step"
	// MemberListKind: after the load, node Subject listed the members. Detail is the error if it did not answer.
	MemberListKind EventKind = "member-list"
)

// A Role is what a node is to its cluster.
type Role int

// The roles. Records hold their numbers.
const (
	NoMember Role = iota
	Voter
	Learner
)

func (r Role) String() string {
	switch r {
	case Voter:
		return "a voting member"
	case Learner:
		return "a learner"
	}
	return "no member"
}

// NewMemberStep returns an event of MemberStepKind. A step that was not acknowledged may or may not have taken effect.
func NewMemberStep(node string, role Role, isAcknowledged bool) Event {
	e := Event{Kind: MemberStepKind, Subject: node, Data: data{"role": float64(role)}}
	if isAcknowledged {
		e.Data["acknowledged"] = 1
	}
	return e
}

// MemberStep returns the facts of an event of MemberStepKind.
func (e Event) MemberStep() (role Role, isAcknowledged bool) {
	return Role(e.Data["role"]), e.Data["acknowledged"] == 1
}

// A MemberList has the roles of the members by name. A name has several if several members share it.
type MemberList map[string][]Role

// listMarks precede a member's name in the keys of an event's Data. The values count such members.
var listMarks = map[Role]string{Voter: "voter ", Learner: "learner "}

// NewMemberList returns an event of MemberListKind. err is nil if the node answered.
func NewMemberList(node string, list MemberList, err error) Event {
	e := Event{Kind: MemberListKind, Subject: node, Detail: errorText(err), Data: data{}}
	for name, roles := range list {
		for _, role := range roles {
			e.Data[listMarks[role]+name]++
		}
	}
	return e
}

// MemberList returns the list of an event of MemberListKind. A name has each role at most twice.
func (e Event) MemberList() MemberList {
	list := MemberList{}
	for _, role := range slices.Sorted(maps.Keys(listMarks)) {
		for key, members := range e.Data {
			if name, ok := strings.CutPrefix(key, listMarks[role]); ok {
				list[name] = append(list[name], slices.Repeat([]Role{role}, int(max(0, min(members, 2))))...)
			}
		}
	}
	return list
}
