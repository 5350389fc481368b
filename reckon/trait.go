package reckon

// A Trait is a property of a fault, which it states in [Word.Traits]. Several are combined with |. Code that decides
// asks for a trait, and never tests a fault's name.
type Trait uint

// The traits.
const (
	Instant       Trait = 1 << iota // it takes no time, and nothing happens at its planned end
	Irreversible                    // it changes the cluster for good, so it cannot repeat
	ProcessOnly                     // it can kill or pause a frontend server in place of a node, and does nothing else
	Regional                        // its target is a region
	DiskErrors                      // it makes a disk fail or return damaged data, so a node may exit
	Throttles                       // it limits a node's CPU time, which raises the machine's CPU pressure
	RaisesLoad                      // it changes the rate of the load
	Clones                          // it starts a copy of its target, which runs even while the target is dead
	Silent                          // it ends connections without telling either end
	Restores                        // it saves a snapshot, and later restores it
	RevokesLeases                   // it revokes an application's leases
	DamagesTree                     // it damages a worker's tree, which the next verify must find
	Harmless                        // it only makes the effects of other faults visible
	RunsCommand                     // it runs the command of --app-change
	RandomTarget                    // without --fault-target, chance decides whether it hits the leader
	HitsAll                         // it always hits every live node at once
	TakesTurns                      // it hits the nodes of its target one after another
	PlainKill                       // it only kills its target, and is named after its default target
	LeaderLink                      // it hits the link from the leader to a follower, of which one is the target
	TargetOrEnds                    // it takes --fault-target only in place of the ends of links
	Procedure                       // it is an operator's task, whose time is the measure "procedure time"
)

// A FaultGroup is a heading under which faults are listed, and its argument of reckon list.
type FaultGroup string

// The groups of faults. A fault that names none is listed under "other".
const (
	CrashFaults    FaultGroup = "crash"
	NetworkFaults  FaultGroup = "network" // their heal waits for no store, so a late one is the harness's defect
	DiskFaults     FaultGroup = "disk"
	OverloadFaults FaultGroup = "overload"
	AdminFaults    FaultGroup = "admin"
)
