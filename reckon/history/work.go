package history

import "time"

// WithWork adds to a Verified event how long the store worked for the injection, as for a backup. The event itself may
// be later, because a heal waits for its planned time.
func (e Event) WithWork(took time.Duration) Event {
	e.Data["work_s"] = took.Seconds()
	return e
}

// Work returns the time that WithWork added, and whether the event has one.
func (e Event) Work() (time.Duration, bool) {
	took, ok := e.Data["work_s"]
	return max(0, seconds(took)), ok
}
