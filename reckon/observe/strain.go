package observe

import (
	"fmt"
	"time"

	"github.com/reckon-bench/reckon/reckon/lib/human"
)

const (
	// slowBy is how many times longer than usual operations take where a cluster is slow, and slowFrom
	// how long at least.
	slowBy   = 10
	slowFrom = 50 * time.Millisecond
	// slowFor is how many windows in a row have to show it.
	slowFor = 2
)

// A window is what was seen of the cluster over a few seconds.
type window struct {
	length time.Duration
	median time.Duration // of the load's operations that were acknowledged; 0 where none was
	asked  uint64        // writes of the load that were due
	others uint64        // proposals of others that the cluster committed, as far as it answered
	marked bool          // people were breaking something
}

// A strain tells when it is reckon's own load that slows the cluster down. Operations take much longer
// than one did before the load, or none is acknowledged, though nobody marked a fault; reckon asks for more
// writes than all others together; and it asks for more than the cluster carries out one after the other, so
// that requests wait for each other. At the usual 20 operations a second the last never holds.
type strain struct {
	usual time.Duration // that a write took before the load
	less  string        // what to ask for instead
	slow  int           // windows in a row
}

// look takes in a window, and returns why the load has to end; "" where it may go on.
func (s *strain) look(w window) string {
	rate := float64(w.asked) / w.length.Seconds()
	crowded := rate*s.usual.Seconds() >= 1
	slow := w.median == 0 || w.median >= max(slowBy*s.usual, slowFrom)
	if w.marked || !crowded || !slow || w.asked <= w.others {
		s.slow = 0
		return ""
	}
	if s.slow++; s.slow < slowFor {
		return ""
	}
	took := "operations take " + human.Duration(w.median)
	if w.median == 0 {
		took = "no operation is acknowledged"
	}
	return fmt.Sprintf("reckon's own load slows the cluster down: %s, and a write took %s before the load; "+
		"%s writes a second are reckon's, %s are others': want %s",
		took, human.Duration(s.usual), human.Number(rate), human.Number(float64(w.others)/w.length.Seconds()), s.less)
}
