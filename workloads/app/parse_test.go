package app

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestExpansionsArePlainText(t *testing.T) {
	for line, want := range map[string][]string{
		`"/x $(etcdctl get \"my key\")"`:  {`/x $(etcdctl get "my key")`},
		`"${etcd.endpoints}" ${a.b} $'c'`: {"${etcd.endpoints}", "${a.b}", "$c"},
		"\"a ` b\" \"\\`\" '\\`'":         {"a ` b", "`", "\\`"},
		`"\$a \\$( \d" '\$' \$ '\'"${"`:   {`$a \$( \d`, `\$`, "$", `\${`},
	} {
		c, err := ParseCommand(line)
		assert.NoError(t, err, line)
		assert.True(t, slices.Equal(c.Args, want), "%s: got %q and %v, want %q", line, c.Args, err, want)
	}
	_, err := ParseCommand("a $(cat b)")
	assert.ErrorContains(t, err, "sh -c", "a command substitution without quotes: want the advice to use a shell")
}
