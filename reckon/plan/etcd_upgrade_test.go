package plan

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestPrerequisites(t *testing.T) {
	for _, c := range []struct {
		from, to, minimum string
		auth              bool
	}{
		{"3.5.0", "3.6.17", "3.5.32", true},
		{"3.5.31", "3.6", "3.5.32", true},
		{"3.5.32", "3.6.17", "", true},
		{"3.5", "3.6", "", true},
		{"3.5.0", "3.5.36", "", true},
		{"3.6.10", "3.7.3", "3.6.11", true},
		{"3.6.11", "3.7.3", "", true},
		{"3.6.0", "3.5.36", "", true},
		{"3.4.23", "3.5.36", "", false},
		{"", "3.7.3", "", true},
		{"main-abc123", "3.7.3", "", true},
	} {
		minimum := EtcdUpgradeMinimum(c.from, c.to)
		auth := EtcdUpgradeSupportsAuth(c.from, c.to)
		assert.Equal(t, c.minimum, minimum, "%+v", c)
		assert.Equal(t, c.auth, auth, "%+v", c)
	}
}
