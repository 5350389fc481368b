package check

import (
	"fmt"
	"maps"
	"slices"

	"github.com/reckon-bench/reckon/reckon/history"
)

// Members checks that each node that served after the load lists the members and learners that the acknowledged steps
// leave. A step without an answer may have either result. All nodes begin as voting members.
//
// It is Unknown if a node gave no list, or if a list differs after the user ran a command on a host. In a run without a
// step, it applies only if a list differs.
func Members(h *history.History, nodes []string) (r Result, applies bool) {
	r = Result{Name: string(KindMembers), Kind: KindMembers}
	possible, steps := possibleRoles(h, nodes)
	lists := 0
	for _, e := range h.Events {
		if e.Kind != history.MemberListKind {
			continue
		}
		lists++
		if e.Detail != "" {
			r.Detail = e.Subject + " did not list the members: " + e.Detail
			continue
		}
		wrong := wrongEntry(e.MemberList(), possible)
		if wrong == "" {
			continue
		}
		r.Detail = e.Subject + " " + wrong
		if eventOf(h, history.Typed) != nil {
			r.Detail += ", which a command on a host may have caused"
		} else {
			r.Verdict = Invalid
			r.Brief = r.Detail
		}
		return r, true
	}
	switch {
	case lists == 0:
		r.Detail = "the run ended before the nodes could list the members"
	case r.Detail == "":
		r.Verdict = Valid
		r.Detail = fmt.Sprintf("%s listed the members that %s left", count(lists, "node"), count(steps, "step"))
	}
	return r, steps > 0
}

// possibleRoles returns the roles that each node may have when the members are listed, and the number of steps.
func possibleRoles(h *history.History, nodes []string) (possible map[string][]history.Role, steps int) {
	possible = map[string][]history.Role{}
	for _, node := range nodes {
		possible[node] = []history.Role{history.Voter}
	}
	for _, e := range h.Events {
		if e.Kind == history.MemberListKind { // a session at the prompt may take further steps
			break
		}
		if e.Kind != history.MemberStepKind {
			continue
		}
		steps++
		role, isAcknowledged := e.MemberStep()
		if isAcknowledged {
			possible[e.Subject] = nil
		}
		possible[e.Subject] = append(possible[e.Subject], role)
	}
	return possible, steps
}

// wrongEntry describes the first entry of the list that no step explains, or returns "".
func wrongEntry(list history.MemberList, possible map[string][]history.Role) string {
	for _, name := range slices.Sorted(maps.Keys(list)) {
		if possible[name] == nil {
			return "lists " + name + ", which was never added"
		}
	}
	for _, name := range slices.Sorted(maps.Keys(possible)) {
		roles := list[name]
		want := possible[name]
		switch {
		case len(roles) > 1:
			return "lists " + name + " more than once"
		case len(roles) == 0 && !slices.Contains(want, history.NoMember):
			return fmt.Sprintf("does not list %s, which is %v", name, want[0])
		case len(roles) == 1 && !slices.Contains(want, roles[0]):
			return fmt.Sprintf("lists %s as %v, but it is %v", name, roles[0], want[0])
		}
	}
	return ""
}
