package cli

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestFit(t *testing.T) {
	for _, c := range []struct{ name, text, want string }{
		{"text that fits keeps its lines", "one\ntwo\n\n  -a   three\n", "one\ntwo\n\n  -a   three\n"},
		{"a paragraph is filled again", `
This line is somewhat longer than forty columns, and it
took 1.5 s.
- A list item stays one.`, `
This line is somewhat longer than forty
columns, and it took 1.5 s.
- A list item stays one.`},
		{"a number keeps its unit", "The longest outage of that run was 1.50 s.", `The longest outage of that run was
1.50 s.`},
		{"a description stays beside its term", `
  --all  print the full descriptions and the
         names of the flags`, `
  --all  print the full descriptions and
         the names of the flags`},
		{"or goes below it", `
  --result-location string   the run's directory`, `
  --result-location string
      the run's directory`},
		{"a command can be pasted", `
  reckon etcd simple uniform leader --threshold 'p99 < 2s' --seed 1   a gate`, `
  reckon etcd simple uniform leader \
    --threshold 'p99 < 2s' --seed 1
      a gate`},
	} {
		if got := Fit(c.text, 40); got != c.want {
			t.Errorf("%s: got\n%s\nwant\n%s", c.name, got, c.want)
		}
		if got := Fit(c.text, 0); got != c.text {
			t.Errorf("%s: a pipe gets\n%s", c.name, got)
		}
	}
}

func TestTableFitsTheTerminal(t *testing.T) {
	const piped = `
run          verdict  found  outage  reason
etcd leader  valid           1.20 s  every planned fault was injected and healed
etcd pause   invalid  1 key  0.50 s  lost
`
	for width, want := range map[int]string{0: piped, 80: piped, 70: `
run          verdict  found  outage  reason
etcd leader  valid           1.20 s  every planned fault was injected
                                     and healed
etcd pause   invalid  1 key  0.50 s  lost
`, 25: `
run          verdict
etcd leader  valid
    outage: 1.20 s
    reason: every planned
    fault was injected
    and healed
etcd pause   invalid
    found: 1 key
    outage: 0.50 s
    reason: lost
`} {
		var out strings.Builder
		table := Table(Sized{&out, width}, "run", "verdict", "found", "outage", "reason")
		table.AddRow("etcd leader", "valid", "", "1.20 s", "every planned fault was injected and healed")
		table.AddRow("etcd pause", "invalid", "1 key", "0.50 s", "lost")
		err := table.Flush()
		assert.NoError(t, err, "%d columns", width)
		assert.Equal(t, want, "\n"+out.String(), "%d columns", width)
	}
}
