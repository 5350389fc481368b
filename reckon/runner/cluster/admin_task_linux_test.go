package cluster

import (
	"context"
	"errors"
	"testing"
	"time"
)

func TestAVerificationEndsWithItsMembersProcess(t *testing.T) {
	a := operate(t, "n1", "n2")
	a.Bound = time.Minute
	var ended error
	task{a, unseen{}, a.member("n2")}.verifyHealAsync(func(ctx context.Context) (string, error) {
		a.Monitor.RecordExit(1, "n2", errors.New("exit status 1"))
		<-ctx.Done()
		ended = ctx.Err()
		return "", ended
	})
	a.Verified()
	if ended != context.Canceled {
		t.Errorf("the verification ended with %v, want %v", ended, context.Canceled)
	}
}
