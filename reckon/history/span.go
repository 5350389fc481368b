package history

import "time"

// MinOutageMillis is the length of the shortest outage. A shorter period of service is also too short to get anything
// done, and a shorter wait does not count as unanswered.
const MinOutageMillis = 500

// SpanOf is a span of time in some unit. Its user says whether the ends are included.
type SpanOf[T time.Duration | float64] struct{ From, To T }

type (
	// Time is a span whose ends count from the run's epoch.
	Span = SpanOf[time.Duration]
	// Seconds is a span whose ends count from the start of the load.
	SpanSeconds = SpanOf[float64]
)

// Length returns how long the span lasts.
func (s SpanOf[T]) Length() T { return s.To - s.From }
