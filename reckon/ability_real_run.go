package reckon

import "fmt"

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
