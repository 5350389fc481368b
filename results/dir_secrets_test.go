package results

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/apprecord"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/plan"
)

func TestEventsLoseAPlainWordUnlessItIsReckons(t *testing.T) {
	secrets := plan.Secrets{}
	secrets.Mask("client-cmd", "DB_PASSWORD=election ./client")
	for _, c := range []struct {
		event history.Event
		keeps bool
	}{
		{history.NewInconclusive(`what it prints is no frame: "login with election\n"`), false},
		{history.Event{Kind: history.Unsettled, Finding: "./status: exit status 1: bad election"}, false},
		{apprecord.New(apprecord.ProblemFound, "c1", `{"rule":"election"}`), true},
		{history.Event{Kind: history.Injected, Detail: "killed n1 in an election"}, true},
	} {
		dir, err := Create(filepath.Join(t.TempDir(), "run"))
		require.NoError(t, err)
		require.NoError(t, errors.Join(dir.WritePlan(PlanFile{Secrets: secrets}), dir.Event(c.event), dir.Close()))
		got, err := os.ReadFile(dir.Path(EventsFile))
		assert.NoError(t, err, "want the word kept: %v", c.keeps)
		assert.Equal(t, c.keeps, strings.Contains(string(got), "election"), "want the word kept: %v", c.keeps)
	}
}
