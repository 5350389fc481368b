package cli

import (
	"bytes"
	"strings"
	"testing"
)

// What is drawn is the last state, in bytes, or in files where there are no bytes.
func TestBar(t *testing.T) {
	for want, all := range map[string]Amount{"verify 3/4 files": {4, 1 << 20}, "generate 3/4 files": {4, 0}} {
		var out bytes.Buffer
		stop := make(chan struct{})
		close(stop)
		what, _, _ := strings.Cut(want, " ")
		draw(&out, what, func() (Amount, Amount) { return Amount{3, all.Bytes / 2}, all }, stop)
		if !strings.Contains(out.String(), want) {
			t.Errorf("want %q, got %q", want, out.String())
		}
		out.Reset()
		draw(&out, what, func() (done, all Amount) { return done, all }, stop)
		if out.Len() > 0 {
			t.Errorf("drew %q before it is known how much there is", out.String())
		}
	}
}
