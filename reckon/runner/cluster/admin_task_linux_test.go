package cluster

import (
	"context"
	"errors"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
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

// etcd exits with status 0 or 1, by chance, if it is started although the cluster has refused to add it.
func TestAFailedHealExplainsAnyExitOfTheProcessStartedAfterIt(t *testing.T) {
	for _, tc := range []struct {
		name  string
		state reckon.State // during the heal
		fails error
		want  string
	}{
		{"started after a failed heal", reckon.Dead, errRefused, "ended n1"},
		{"started after a heal", reckon.Dead, nil, string(history.Inconclusive)},
		{"started before a failed heal", reckon.Paused, errRefused, string(history.Inconclusive)},
	} {
		t.Run(tc.name, func(t *testing.T) {
			b := newBed(t, "n1")
			b.Monitor.Start()
			a := NewAdministrator(AdministratorConfig{Cluster: b.Cluster})
			release := b.hold(t, 0, tc.state)
			heal := task{a, unseen{}, reckon.Member{Name: "n1"}}.recordingFailure(func(context.Context) error {
				return tc.fails
			})
			require.Equal(t, tc.fails, heal(t.Context()))
			release()
			b.Answers("n1", following, nil)
			b.Verified()

			require.NoError(t, b.find("n1").process.Signal(syscall.SIGTERM))
			b.awaitSaid(t, tc.want)
		})
	}
}
