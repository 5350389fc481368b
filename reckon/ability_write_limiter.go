package reckon

import (
	"context"

	"github.com/reckon-bench/reckon/reckon/history"
)

// A WriteLimiter is a reckon.Guest that asks before it sends a request that stores data.
type WriteLimiter interface {
	// LimitWrites sets whom all of the guest's clients ask. It must not be called while one of them writes.
	LimitWrites(AdmitWrite)
}

// AdmitWrite returns an error if a request of that many bytes must not be sent. Otherwise done must be called with the
// request's outcome.
type AdmitWrite func(ctx context.Context, bytes int) (done func(history.Outcome), err error)
