package cli

import (
	"bytes"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/reckon-bench/reckon/reckon/runner"
)

// The live line never exceeds the terminal: a line that wraps is left behind, once for each update.
func TestLiveLineFits(t *testing.T) {
	for _, width := range []int{40, 80, 200} {
		var out bytes.Buffer
		s := newScreen(&out, true, func() int { return width })
		for i := range 4 {
			s.Update(runner.Progress{
				Phase: "load", Elapsed: time.Duration(i) * 10 * time.Second, Total: 30 * time.Second, OK: 1000 * i, Leader: "n1\x1b[2J", Term: 2,
				InEffect: []string{"partial-partition: cut n1 from n2, n3, n4, n5 and n6", "leader: killed n1, and much more that nobody can read"},
			})
			time.Sleep(60 * time.Millisecond) // the bar draws no more often than every 50 ms
		}
		s.Close()
		drawn := 0
		for _, line := range regexp.MustCompile(`[\r\n]`).Split(out.String(), -1) {
			line = regexp.MustCompile(`\x1b\[[0-9]*[KJ]`).ReplaceAllString(line, "")
			if n := len([]rune(strings.TrimRight(line, " "))); n >= width {
				t.Errorf("%d characters on a terminal of %d: %q", n, width, line)
			}
			if strings.Contains(line, "load") {
				drawn++
			}
			if strings.Contains(line, "\x1b") {
				t.Errorf("a control character of the record: %q", line)
			}
		}
		if drawn == 0 {
			t.Errorf("nothing was drawn: %q", out.String())
		}
	}
}

func TestNarrowLineShowsFailures(t *testing.T) {
	var out bytes.Buffer
	s := newScreen(&out, true, func() int { return 80 })
	time.Sleep(60 * time.Millisecond) // the bar draws no more often than every 50 ms
	s.Update(runner.Progress{Phase: "load", Elapsed: time.Second, Total: time.Minute})
	time.Sleep(60 * time.Millisecond)
	s.Update(runner.Progress{
		Phase: "load", Elapsed: 10 * time.Second, Total: time.Minute, OK: 90000, Failed: 12000, Unknown: 3400,
	})
	if !strings.Contains(out.String(), "12000 failed, 3400 unknown  10000 ops") {
		t.Errorf("the line is %q", out.String())
	}
}
