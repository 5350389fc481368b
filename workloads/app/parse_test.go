package app

import (
	"slices"
	"strings"
	"testing"
)

func TestExpansionsArePlainText(t *testing.T) {
	for line, want := range map[string][]string{
		`"/x $(etcdctl get \"my key\")"`:  {`/x $(etcdctl get "my key")`},
		`"${etcd.endpoints}" ${a.b} $'c'`: {"${etcd.endpoints}", "${a.b}", "$c"},
		"\"a ` b\" \"\\`\" '\\`'":         {"a ` b", "`", "\\`"},
		`"\$a \\$( \d" '\$' \$ '\'"${"`:   {`$a \$( \d`, `\$`, "$", `\${`},
	} {
		if c, err := ParseCommand(line); err != nil || !slices.Equal(c.Args, want) {
			t.Errorf("%s: got %q and %v, want %q", line, c.Args, err, want)
		}
	}
	if _, err := ParseCommand("a $(cat b)"); err == nil || !strings.Contains(err.Error(), "sh -c") {
		t.Errorf("a command substitution without quotes: got %v, want the advice to use a shell", err)
	}
}
