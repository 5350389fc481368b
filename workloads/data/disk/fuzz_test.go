//go:build linux

package disk

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

// FuzzLabel reads what generated directories say of themselves: it is refused, or is written so that
// it reads as the same again.
func FuzzLabel(f *testing.F) {
	f.Add([]byte(`{"format":1,"spec":{"Seed":1,"Size":100,"Files":1},"generation":0,"writing":-1}`))
	f.Add([]byte(`{"generation":1,"written":2,"writing":[3,-4],"begun":9223372036854775807}`))
	dir := f.TempDir()
	f.Fuzz(func(t *testing.T, text []byte) {
		for _, name := range []string{LabelName, CutName} {
			require.NoError(t, os.WriteFile(filepath.Join(dir, name), text, 0o600))
		}
		if c, err := ReadCut(dir); err == nil {
			c.indeterminateFiles()
		}
		l, err := ReadLabel(dir)
		if err != nil {
			return
		}
		require.NoError(t, l.write(dir))
		again, err := ReadLabel(dir)
		require.NoError(t, err, "%q", text)
		require.True(t, again == l, "%q is %+v, and again %+v, %v", text, l, again, err)
	})
}
