package history

import (
	"fmt"
	"testing"
	"time"
)

func TestLockWaitOfRecordedOperations(t *testing.T) {
	for fields, want := range map[string]time.Duration{
		`"error":"never sent","lock_missed":true`:                 10,
		`"error":"never sent: the lock l was not acquired: EOF"`:  10, // as earlier releases wrote it
		`"error":"never sent: paused with the lock l: timed out"`: 7,
	} {
		const line = `{"stage":"load","kind":"write","outcome":"failed","lock":"l","paused":3,"waited":10,%s}`
		var o Op
		if err := o.UnmarshalJSON(fmt.Appendf(nil, line, fields)); err != nil || o.LockWait() != want {
			t.Errorf("%s: got %v and %v, want %v", fields, o.LockWait(), err, want)
		}
	}
}
