package lab

import (
	"archive/tar"
	"bytes"
	"errors"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// A command that would never end is killed, with all that it started.
func TestCommandsEnd(t *testing.T) {
	r := newRegion()
	cmd := exec.Command("sh", "-c", "sleep 1000 | cat")
	cmd.Stdout = &stream{GuestRegion: r, number: guestAnswers} // which cat keeps open
	err := r.within(10*time.Millisecond, cmd)
	assert.EqualError(t, err, "signal: killed")
}

// Where the files do not fit, those of the run come back without the data of nodes.
func TestFilesThatDoNotFit(t *testing.T) {
	out := t.TempDir()
	data := filepath.Join(out, nodeData)
	require.NoError(t, os.MkdirAll(data, 0o755))
	for name, size := range map[string]int{filepath.Join(data, "wal"): 8192, filepath.Join(out, "run", "plan.json"): 100} {
		require.NoError(t, os.WriteFile(name, make([]byte, size), 0o644))
	}
	r := newRegion()
	require.NoError(t, r.leave(out))
	r.set(endedAs, 1)
	end, _ := r.End()
	var names []string
	for archive := tar.NewReader(bytes.NewReader(end.Files)); ; {
		h, err := archive.Next()
		if errors.Is(err, io.EOF) {
			break
		}
		require.NoError(t, err)
		names = append(names, h.Name)
	}
	if !slices.Equal(names, []string{"run", "run/plan.json"}) {
		t.Errorf("%q came back", names)
	}
}
