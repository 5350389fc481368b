package plan

import "github.com/reckon-bench/reckon/reckon"

// Timeline is a fault that consists of entries.
type Timeline interface {
	// Entry returns the entry at a position from 1, as in reckon.Strike.
	Entry(position int) TimelineEntry
}

// A TimelineEntry is what the user asked of one entry.
type TimelineEntry struct {
	Target    string // "" for the fault's own
	HasLength bool
	Draws     bool // its fault draws other faults at random
}

// InjectionCounter is a fault that can count its injections without building them.
type InjectionCounter interface {
	Injections(reckon.Setting) int
}

// FlagSharer is a fault that leaves some of its flags to other faults of the same comma-separated list.
type FlagSharer interface {
	ShareFlagsWith(faults []string)
}

// VersionedLoad is a workload that can still generate the operations of earlier releases, with which their records are
// compared.
type VersionedLoad interface {
	UseLoadVersion(version int)
}

// Contradicted is a Topology whose flags can conflict. A new run with a conflict is rejected, but a recorded run keeps
// the meaning that it had.
type Contradicted interface {
	Contradiction() error
}

// A StandInChooser is a system without a leader, whose seed picks the node that faults take for one.
type StandInChooser interface {
	// ChooseStandIns names the first such node. The seed replaces the run's in picking its successors.
	ChooseStandIns(first string, seed uint64)
}

// CommandRunner is a system or workload that runs programs of the user's.
type CommandRunner interface {
	// UserCommands returns the arguments of each command, followed by other text that names its files. An argument may
	// be a whole line for a shell.
	UserCommands(members []reckon.Member) [][]string
}
