package command

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/cmd/reckon/cli/clitest"
)

// TestDrillEnforcesEachRule does the same for a drill, which needs real runs.
func TestServerAndSiteHaveNoDeadLinks(t *testing.T) {
	t.Parallel()
	const file = "{system: etcd, topology: simple, workload: uniform, fault: [none, leader], reports: on-demand, " +
		"repeats: 1, flags: {duration: 6s, rate: 20, max-key: 4}}"
	night := func(name string) []string {
		return strings.Fields("matrix m.yaml --simulate --baseline runs --seed " + name + " --resume runs/" + name)
	}
	for name, tc := range map[string]struct {
		commands [][]string
		reached  []string
	}{
		"run": {
			[][]string{{"simulate", "etcd", "simple", "uniform", "none", "--duration=1s", "--result-location=runs/one"}},
			[]string{"one/report.html"},
		},
		"matrix": {
			[][]string{{"matrix", "m.yaml", "--simulate", "--resume", "runs/m"}},
			[]string{"m/index.html", "m/plots/overview.svg"},
		},
		"nightly": {[][]string{night("1"), night("2")}, []string{"1/index.html", "2/plots/overview.svg"}},
	} {
		t.Run(name, func(t *testing.T) {
			if testing.Short() && name != "matrix" {
				t.Skip("-short follows only the links of a matrix")
			}
			t.Parallel()
			root := t.TempDir()
			runs := filepath.Join(root, "runs")
			require.NoError(t, os.Mkdir(runs, 0o777))
			require.NoError(t, os.WriteFile(filepath.Join(root, "m.yaml"), []byte(file), 0o666))
			for _, args := range tc.commands {
				cmd := exec.Command("reckon", args...)
				cmd.Dir = root
				cmd.Env = append(os.Environ(), "RECKON_TEST_FIGURES=svg", "XDG_CACHE_HOME="+t.TempDir())
				out, err := cmd.CombinedOutput()
				require.NoError(t, err, "%q: %v: %s", args, err, out)
			}
			clitest.CrawlResults(t, "reckon", runs, tc.reached...)
		})
	}
}
