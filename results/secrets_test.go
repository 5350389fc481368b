package results

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/plan"
)

func TestLogsHideSecretsThatSpanWrites(t *testing.T) {
	const secret = "planted-token"
	dir, err := Create(filepath.Join(t.TempDir(), "run"))
	require.NoError(t, err)
	secrets := plan.Secrets{}
	secrets.Mask("app", "TOKEN="+secret+" ./server")
	require.NoError(t, dir.WritePlan(PlanFile{Secrets: secrets}))
	log, err := dir.Log("app")
	require.NoError(t, err)
	hidden := strings.Repeat("*", len(secret))
	filler := strings.Repeat(".", 1<<20-len(secret)-4) // the second secret also spans two chunks
	for _, text := range []string{secret, filler, secret[:4], secret[4:]} {
		_, err := io.WriteString(log, text)
		require.NoError(t, err)
	}
	if got, _ := os.ReadFile(dir.Path(LogsDir, "app.log")); !strings.HasPrefix(string(got), hidden) {
		t.Errorf("before the run's end: got %.20q, want %q", got, hidden)
	}
	require.NoError(t, errors.Join(log.Close(), dir.Close()))
	if got, _ := os.ReadFile(dir.Path(LogsDir, "app.log")); string(got) != hidden+filler+hidden {
		t.Errorf("got %d bytes that end with %q, want %d and %q",
			len(got), got[max(0, len(got)-20):], len(hidden+filler+hidden), hidden)
	}
}

func TestErrorsOfOperationsLoseSecrets(t *testing.T) {
	dir, err := Create(filepath.Join(t.TempDir(), "run"))
	require.NoError(t, err)
	secrets := plan.Secrets{}
	secrets.Mask("client-cmd", "./client db://me:planted-url@db")
	require.NoError(t, dir.WritePlan(PlanFile{Secrets: secrets}))
	op := history.Op{Kind: history.Read, Outcome: history.Failed, Error: `connect "db://me:planted-url@db": refused`}
	require.NoError(t, errors.Join(dir.Op(op), dir.Ops(op.AppendJSON(nil)), dir.Close()))
	const want = `"error":"connect \"db://me:REDACTED@db\": refused"`
	if got, _ := os.ReadFile(dir.Path(OpsFile)); strings.Count(string(got), want) != 2 {
		t.Errorf("got %s, want %s twice", got, want)
	}
}

// Earlier releases recorded the commands of reckon observe as they were typed, and only in the command line.
func TestAnObservedRunOfAnEarlierReleaseLosesItsSecrets(t *testing.T) {
	dir, err := Create(filepath.Join(t.TempDir(), "run"))
	require.NoError(t, err)
	f := PlanFile{Command: "reckon observe --fault-cmd='TOKEN=planted-token ./break'", Observed: &Observed{}}
	dir.readPrivate(&f)
	if want := "reckon observe --fault-cmd='REDACTED'"; f.Command != want {
		t.Errorf("got %q, want %q", f.Command, want)
	}
	if !f.ExposesSecrets {
		t.Error("got a run that exposes no secrets, want one that does")
	}
}
