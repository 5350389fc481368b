package numbers

import (
	"archive/zip"
	"errors"
	"io/fs"
	"os"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/machine/resources"
	"github.com/reckon-bench/reckon/results"
)

// The real run had 60 busy programs from 6 to 10 s, and fast fsyncs. Other work's writes are added from 1 to 4 s.
func TestFastFsyncsDismissOnlyOtherWorksWrites(t *testing.T) {
	records, err := zip.OpenReader("../testdata/disturbed/records.zip")
	require.NoError(t, err)
	defer records.Close()
	path := t.TempDir()
	files, err := fs.Sub(records, "cpu60x4")
	require.NoError(t, errors.Join(err, os.CopyFS(path, files)))
	dir, err := results.Open(path)
	require.NoError(t, err)
	h, _, err := dir.History()
	require.NoError(t, err)
	start, _ := h.PhaseStart("load")
	for _, e := range h.Events {
		if e.Kind == history.Noise && e.At > start+time.Second && e.At < start+4*time.Second {
			e.Data["psi_io_pct"] = 100
			e.Data[resources.OwnWritesKey] = 0
			e.Data[resources.OtherWritesKey] = 300
		}
	}
	got := NewReading(h, Info{Duration: 14 * time.Second}).AllDisturbances()
	if assert.Len(t, got, 1, "want only the burst from 6 s") {
		assert.NotEqual(t, results.DisturbedByDisk, got[0].Cause, "want only the burst from 6 s")
		assert.GreaterOrEqual(t, got[0].Span[0], 6.0, "want only the burst from 6 s")
	}
}
