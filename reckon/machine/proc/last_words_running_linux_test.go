package proc

import (
	"fmt"
	"io"
	"testing"
)

func TestRunningProgramIsQuotedWithoutJSON(t *testing.T) {
	const routine = `{"level":"info","msg":"vote"}` + "\n"
	const warning = `{"level":"warn","msg":"rejected","error":"timeout"}` + "\n"
	for log, want := range map[string]string{
		warning + routine + `{"lev`: "rejected: timeout",
		routine + routine:           "vote",
		"starting\nwaiting\n":       "starting\n    waiting",
	} {
		l := NewLastWords(io.Discard)
		fmt.Fprint(l, log)
		if got := l.QuoteRunning(); got != "; it last printed:\n    "+want {
			t.Errorf("%q: got %q", log, got)
		}
	}
}
