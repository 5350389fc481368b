package check

import "strings"

// A Kind says which guarantee a check judges. It is the check's whole name as its workload gave it, so the check
// "stopwatch" is not of the kind Watch.
type Kind string

// The kinds that reckon treats in a way of their own.
const (
	KindAPI          Kind = "api"
	KindBackups      Kind = "backups"
	KindConverges    Kind = "converges"
	KindCycles       Kind = "cycles"
	KindDurable      Kind = "durable"
	KindFiletree     Kind = "filetree"
	KindInitialData  Kind = "initial-data"
	KindKibishii     Kind = "kibishii"
	KindLease        Kind = "lease"
	KindLinearizable Kind = "linearizable"
	KindLock         Kind = "lock"
	KindMembers      Kind = "members"
	KindRecovers     Kind = "recovers"
	KindReplicas     Kind = "replicas"
	KindRevisions    Kind = "revisions"
	KindSessions     Kind = "sessions"
	KindStale        Kind = "stale"
	KindWatch        Kind = "watch"
)

// KindOf returns the kind of the check that gave the result.
func KindOf(r Result) Kind {
	if r.Kind != "" {
		return r.Kind
	}
	// Summaries before definitions 17 have only the name, which may begin with a workload's.
	return Kind(r.Name[strings.LastIndexByte(r.Name, ' ')+1:])
}
