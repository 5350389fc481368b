package command

import (
	"io"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/machine/testenv"
)

// Commands share the values of a run's flags, so no line here sets one.
func TestMistakesGetAHint(t *testing.T) {
	t.Chdir(testenv.Path())
	const run, redis = "etcd simple uniform leader ", "examples/stores/redis/redis.yaml"
	for _, c := range []struct{ line, want string }{
		{"matirx x.yaml", `did you mean "matrix"`},
		{"matirx x.yaml --dry-run", `did you mean "matrix"`},
		{"log runs/latest", `did you mean "logs"`},
		{"compar a b c", `did you mean "compare"`},
		{"run nightly.yaml", "reckon matrix nightly.yaml"},
		{"nightly.yml --jobs 2", "reckon matrix nightly.yml"},
		{"plan nightly.yaml", "reckon matrix nightly.yaml --dry-run"},
		{"matrix nightly.yaml --job 2", `did you mean "--jobs"`},
		{"etcd", "want four arguments"},
		{"gosip simple uniform leader", `unknown system "gosip"`},
		{"etcd simple leader uniform", `"leader" is a fault, not a workload`},
		{"etcd simple uniform leader,kibishii", `"kibishii" is a workload, not a fault`},
		{"simulate wan etcd uniform leader", `"wan" is a topology, not a system`},
		{"plan " + redis + " simple uniform leader", "reckon plan program simple uniform leader --program " + redis},
		{run + "--dry-run", "reckon plan takes"},
		{run + "--output x", `did you mean "--result-location"`},
		{run + "-duration 10s", "two dashes: --duration"},
		{run + "-rate=5", "two dashes: --rate"},
		{run + "-durration 10s", `did you mean "--duration"`},
		{run + "-x", "unknown shorthand flag: 'x'"},
		{"matrix x.yaml -dry-run", "two dashes: --dry-run"},
		{run + "--link_latency 5", `did you mean "--link-latency"`},
		{run + "--data-dir /data", "--node-dirs"},
		{run + "--client go --system_logs=logs", "number), --system_logs (logs go"},
		{run + "--snapshot-count 5", "--etcd-flag snapshot-count=VALUE"},
	} {
		root := newRoot()
		root.SetOut(io.Discard)
		err := executeLine(root, strings.Fields(c.line))
		assert.ErrorContains(t, err, c.want, "reckon %s", c.line)
	}
}
