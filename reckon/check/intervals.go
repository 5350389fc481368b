package check

import "github.com/reckon-bench/reckon/reckon/history"

// An Interval holds the call time, return time and outcome of an operation that another program recorded. Times may be
// in any unit. [1, 2] and [2, 3] are concurrent.
type Interval struct {
	Call, Return int64
	Outcome      history.Outcome
}
