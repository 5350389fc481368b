package history

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

func TestLockWaitOfRecordedOperations(t *testing.T) {
	for fields, want := range map[string]time.Duration{
		`"error":"never sent","lock_missed":true`:                 10,
		`"error":"never sent: the lock l was not acquired: EOF"`:  10, // as earlier releases wrote it
		`"error":"never sent: paused with the lock l: timed out"`: 7,
	} {
		const line = `{"stage":"load","kind":"write","outcome":"failed","lock":"l","paused":3,"waited":10,%s}`
		var o Op
		err := o.UnmarshalJSON(fmt.Appendf(nil, line, fields))
		assert.NoError(t, err, fields)
		assert.Equal(t, want, o.LockWait(), fields)
	}
}
