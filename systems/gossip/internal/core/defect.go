package core

// Defect is a fault that is built in on purpose, so that tests can show that it is detected. The
// zero value is none.
type Defect string

const (
	// ArrivalOrder: the entry that arrives last wins, whatever its stamp. A defect of the original.
	ArrivalOrder Defect = "arrival-order"
	// ForgetLog: a restart begins with an empty disk. A defect of the original.
	ForgetLog Defect = "forget-log"
	// NoTimer: members exchange entries only by pushes, which are not passed on. A defect of the
	// original.
	NoTimer Defect = "no-timer"
	// FailedIsDone: an exchange that failed counts as done, and its entries are not sent again. A
	// defect of the original.
	FailedIsDone Defect = "failed-is-done"
	// NoTimeout: an unanswered request is never given up. A defect of the original.
	NoTimeout Defect = "no-timeout"
	// NeverCollect: tombstones stay. A defect of the original.
	NeverCollect Defect = "never-collect"
	// OneStampASecond: stamps count seconds, and nothing distinguishes stamps of one second. A
	// defect of the original.
	OneStampASecond Defect = "one-stamp-a-second"
	// FixedGrace: tombstones are dropped some seconds after they were written, whether or not all
	// members have them, as Cassandra does after days.
	FixedGrace Defect = "fixed-grace"
	// VolatileAcks: confirmations of other members count before the entry is on their disk.
	VolatileAcks Defect = "volatile-acks"
	// TrustOldDisk: a member that comes back with an older disk keeps its identity.
	TrustOldDisk Defect = "trust-old-disk"
	// AckFirst: a write is acknowledged before it is on disk.
	AckFirst Defect = "ack-first"
	// WallClockStamps: stamps are the member's own time, whatever stamps it has seen.
	WallClockStamps Defect = "wall-clock-stamps"
)

// Defects lists them.
var Defects = []Defect{
	ArrivalOrder, ForgetLog, NoTimer, FailedIsDone, NoTimeout, NeverCollect, OneStampASecond, FixedGrace, VolatileAcks,
	TrustOldDisk, AckFirst, WallClockStamps,
}

// countAsDone implements the defect FailedIsDone: the present state counts as what the other side
// has.
func (n *Node) countAsDone(s *session) {
	if n.cfg.Defect != FailedIsDone {
		return
	}
	if n.assumedSent == nil {
		n.assumedSent = map[uint64]map[uint64]bool{}
	}
	if n.assumedSent[s.peer] == nil {
		n.assumedSent[s.peer] = map[uint64]bool{}
	}
	for _, id := range n.data.IDs() {
		n.assumedSent[s.peer][id] = true
	}
}

// fixedGraceMillis is how long FixedGrace keeps tombstones, in milliseconds.
const fixedGraceMillis = 3000
