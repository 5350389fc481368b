package results

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/apprecord"
	"github.com/reckon-bench/reckon/reckon/history"
)

func TestFindingsComeFromTheApplicationsRecord(t *testing.T) {
	var record bytes.Buffer
	r := apprecord.NewRecorder(&record, apprecord.Config{})
	r.Add(apprecord.Input{At: 1, Kind: apprecord.WaitEnded})
	r.Close()
	whole := record.Bytes()
	for name, c := range map[string]struct {
		file     string
		content  []byte
		replayed bool
		notes    int
	}{
		"recorded":            {apprecord.RecordFile, whole, true, 0},
		"kept with user data": {filepath.Join(ScratchDir, apprecord.ScratchName, apprecord.RecordFile), whole, true, 0},
		"an older run":        {"other", nil, false, 0},
		"cut off":             {apprecord.RecordFile, whole[:20], false, 1},
	} {
		d := newDir(t.TempDir())
		stored := apprecord.Watches.Judge(apprecord.Problem{What: "stored"})
		err := errors.Join(d.Event(apprecord.NewFinding(stored)), d.Close(),
			os.MkdirAll(filepath.Dir(d.Path(c.file)), 0o777), os.WriteFile(d.Path(c.file), c.content, 0o666))
		require.NoError(t, err)
		h, notes, err := d.Sparse()
		require.NoError(t, err)
		has := func(step history.Step) bool {
			return slices.ContainsFunc(h.Events, func(e history.Event) bool { return e.Step == step })
		}
		assert.Equal(t, c.replayed, has(apprecord.RuleUnchecked), name)
		assert.NotEqual(t, c.replayed, has(apprecord.RuleBroken), name)
		assert.Len(t, notes, c.notes, name)
	}
}
