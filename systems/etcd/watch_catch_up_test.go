package etcd

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
)

func TestCatchUpWaitsLongerAfterATimeout(t *testing.T) {
	const ms = time.Millisecond
	// An attempt ends after some time, unless its context does first.
	type attempt struct {
		takes time.Duration
		done  bool
	}
	silent := attempt{takes: time.Hour}
	refused := attempt{takes: 100 * ms}
	for name, tc := range map[string]struct {
		attempts []attempt // the last is repeated
		want     time.Duration
		wantDone bool
		behind   bool
	}{
		"up to date":      {[]attempt{{40 * ms, true}}, 40 * ms, true, true},
		"a silent member": {[]attempt{silent, {40 * ms, true}}, 2540 * ms, true, true},
		"slow":            {[]attempt{{4000 * ms, true}}, 6500 * ms, true, true},
		"slower":          {[]attempt{{13000 * ms, true}}, 30500 * ms, true, true},
		"all silent":      {[]attempt{silent}, 37500 * ms, false, true},
		"through a proxy": {[]attempt{silent}, 5000 * ms, false, false},
		"all refuse":      {[]attempt{refused}, 5000 * ms, false, true},
	} {
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			next := tc.attempts
			isDone := false
			catchUp(t.Context(), catchUpTimeout/2, func(ctx context.Context) (bool, bool) {
				a := next[0]
				next = next[min(1, len(next)-1):]
				select {
				case <-time.After(a.takes):
					isDone = a.done
				case <-ctx.Done():
				}
				return isDone, tc.behind
			})
			got := time.Since(began)
			assert.Equal(t, tc.want, got, name)
			assert.Equal(t, tc.wantDone, isDone, name)
		})
	}
}
