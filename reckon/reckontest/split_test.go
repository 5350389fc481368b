package reckontest

import (
	"strings"
	"testing"
)

func TestQuotesKeepAValueTogether(t *testing.T) {
	for _, tc := range []struct{ line, want string }{
		{"uniform  --faults 'leader at=5s; pause'\n--rate 5", "uniform|--faults|leader at=5s; pause|--rate|5"},
		{`--faults="lossy netem='loss 5%'"`, "--faults=lossy netem='loss 5%'"},
		{`--threshold p99<1s --faults {"fault":"leader"}`, `--threshold|p99<1s|--faults|{"fault":"leader"}`},
		{`--fault-when log~"a\d" it's 'open`, `--fault-when|log~"a\d"|it's|'open`},
	} {
		if got := strings.Join(splitArguments(tc.line), "|"); got != tc.want {
			t.Errorf("%s: got %s, want %s", tc.line, got, tc.want)
		}
	}
}
