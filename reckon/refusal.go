package reckon

import "fmt"

// A SlowLinksError refuses a plan because its links are too slow. A matrix leaves such a cell out, and runs the others.
type SlowLinksError struct {
	For string // ForLeader or ForClients
	Err error
}

// What links can be too slow for. The clients' limits are reckon's own, and say nothing about the store.
const (
	ForLeader  = "a leader"
	ForClients = "reckon's clients"
)

func (e SlowLinksError) Error() string { return e.Err.Error() }

// WithRealRun adds to the simulator's refusal of a plan whether a real run accepts it. realErr is the error of planning
// that run. A mistake that has nothing to do with the simulator stays as it is.
func WithRealRun(refusal, realErr error) error {
	switch {
	case realErr == nil:
		return fmt.Errorf("%w; a real run can do this", refusal)
	case realErr.Error() == refusal.Error():
		return refusal
	}
	return fmt.Errorf("%w; a real run is refused too: %v", refusal, realErr)
}
