package etcd

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/plan"
)

func TestConfigErrorsShowNoInterpolatedValue(t *testing.T) {
	t.Setenv("SECRET", "hunter2")
	for _, name := range []string{"snapshot-count", "election-timeout", "feature-gates"} {
		e := &etcd{preVote: true}
		e.configFile = filepath.Join(t.TempDir(), "compose.yaml")
		text := "services: {etcd: {image: etcd, command: 'etcd --" + name + "=${SECRET}'}}"
		require.NoError(t, os.WriteFile(e.configFile, []byte(text), 0o600))
		_, _, _, err := e.ImportFlags(plan.Flags{configFlag: {e.configFile}}, plan.ImportTarget{Nodes: 3})
		assert.ErrorContains(t, err, name, name)
		assert.NotContains(t, err.Error(), "hunter", name)
	}
}
