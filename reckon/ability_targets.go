package reckon

// Targets is a set of the kinds of values that --fault-target can have.
type Targets uint

// The kinds of targets, and the usual sets of them.
const (
	LeaderTarget Targets = 1 << iota
	NodeTarget           // follower, random, or a node's name
	GroupTarget          // followers, majority, or a list of nodes
	AllTarget
	ClientTarget // client hosts, if the workload has something there to hit

	OneNode  = LeaderTarget | NodeTarget
	AnyNodes = OneNode | GroupTarget | AllTarget
)

// A Targeter is a fault that may take a target. Other faults take none, unless a user's own accepts it in Validate.
type Targeter interface {
	Targets() Targets
}
