package workloads

import (
	"context"
	"log/slog"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/workloads/kibishii"
)

func TestFirstDamageIsKeptUpToTheLimit(t *testing.T) {
	root := t.TempDir()
	dir := filepath.Join(t.TempDir(), "c1")
	// Each call is another process of the worker. The arguments are paths, each followed by its content.
	verify := func(files ...string) {
		r := kibishii.Result{
			Damage: []kibishii.Damage{{Path: "missing"}, {Path: "."}}}
		for i := 0; i < len(files); i += 2 {
			r.Damage = append(r.Damage, kibishii.Damage{Path: files[i]})
			require.NoError(t, os.WriteFile(filepath.Join(root, files[i]), []byte(files[i+1]), 0o666))
		}
		content := func(
			context.Context, kibishii.Command, string, kibishii.Spec, kibishii.Options,
		) (kibishii.Result, error) {
			return r, nil
		}
		keeping := keepDamagedFiles(content, dir, 10, slog.Default())
		got, err := keeping(t.Context(), kibishii.CmdVerify, root, kibishii.Spec{}, kibishii.Options{})
		require.NoError(t, err)
		require.Len(t, got.Damage, len(r.Damage))
	}
	verify("a", "first", "b", "123456")
	verify("a", "later", "c", "123456", "d", "12345", "e", "1")
	for path, want := range map[string]string{"a": "first", "b": "", "c": "", "d": "12345", "e": "", "missing": ""} {
		got, err := os.ReadFile(filepath.Join(dir, path))
		assert.Equal(t, want, string(got), "the copy of %s", path)
		assert.Equal(t, want != "", err == nil, "the copy of %s", path)
	}
}
