package matrix

import (
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/flags"
)

func TestAJobEmbedsTheConfigurationButNotItsEnvironmentFile(t *testing.T) {
	t.Chdir(t.TempDir())
	flags.ForgetOpened()
	t.Cleanup(flags.ForgetOpened)
	const file = "{system: etcd, topology: simple, workload: uniform, fault: none, flags: {etcd-config: compose.yaml}}"
	for name, text := range map[string]string{
		"m.yaml":       file,
		"compose.yaml": "services: {etcd: {image: etcd, env_file: etcd.env}}",
		"etcd.env":     "ETCD_SNAPSHOT_COUNT=5000",
	} {
		require.NoError(t, os.WriteFile(name, []byte(text), 0o666))
	}
	f, cells := plannedMatrix(t, "m.yaml")
	in := findJobInputs(f, cells)
	embedded, err := in.embed()
	require.NoError(t, err, "embed: want only compose.yaml")
	require.Len(t, embedded, 1, "embed: want only compose.yaml")
	require.Equal(t, "compose.yaml", embedded[0].Path, "embed: want only compose.yaml")
	var out strings.Builder
	in.report(&out, embedded)
	for _, want := range []string{"embeds the configuration compose.yaml,", "also needs etcd.env;"} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("report: got %q, want it to have %q", out.String(), want)
		}
	}
}
