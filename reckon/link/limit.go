package link

import "time"

// Parameters of RateQueue.
const (
	fullPacket = 1500 * 8              // bits of a full wire packet
	topRate    = 10e9                  // bits a second: about what one machine moves
	buffering  = 50 * time.Millisecond // of traffic, in addition to what is being delayed
	maxLimit   = 1 << 18               // packets: 375 MiB of full ones
	headroom   = 2                     // for packets that are not full
)

// RateQueue returns how many wire packets a fabric must be able to hold for the path, including those that are being
// delayed. It only bounds memory, and does not depend on the Rate, whose queue is limited in bytes. netem's own
// default, 1000 packets, fills up with 10 ms of a fast path, and then loses packets that no shape asked to lose.
func (s Shape) QueueLimit() int {
	held := s.Delay.Seconds() + 4*s.Jitter.Seconds() + buffering.Seconds()
	return int(min(headroom*topRate*held/fullPacket, maxLimit))
}
