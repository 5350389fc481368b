package etcd

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestOnlyFamilies(t *testing.T) {
	const wanted = `# HELP wal_seconds The latency.
# TYPE wal_seconds histogram
wal_seconds_bucket{le="0.001"} 5
wal_seconds_bucket{le="+Inf"} 6
wal_seconds_sum 0.01
wal_seconds_count 6
# TYPE sent_total counter
sent_total{to="a b"} 3
# TYPE leader gauge
leader 1
`
	text := strings.Replace(wanted, "# TYPE sent_total", "# HELP other_seconds wal_seconds\nother_seconds_sum 4\nleader_changes 1\nsent_total_sum{x=\"leader\"} 2\n# TYPE sent_total", 1)
	got, err := filterFamilies(strings.NewReader(text), func(family []byte) bool {
		return slices.Contains([]string{"wal_seconds", "sent_total", "leader"}, string(family))
	})
	want := strings.Replace(wanted, "# TYPE sent_total", "sent_total_sum{x=\"leader\"} 2\n# TYPE sent_total", 1)
	if assert.NoError(t, err) {
		assert.Equal(t, want, got.String())
	}
}
