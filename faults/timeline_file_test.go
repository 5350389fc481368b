package faults

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

// The line that breaks a timeline is named, wherever it is, also in a file so long that one reading
// for each line would take minutes.
func TestBrokenLine(t *testing.T) {
	const entry = "- {fault: leader, at: 1s, for: 2s}\n"
	long := strings.Repeat(entry, 8000) // some 270 kB
	for _, c := range []struct {
		text string
		want int
	}{
		{"- {fault: leader\n- {", 1},
		{entry + "\t- x\n", 2},
		{entry + entry + "- fault: leader\n  at: 1s\n   for: 2s\n" + entry, 5},
		{entry + "- {fault: leader,\n   at: 1s,\n   for: 2s}\n- {fault: ]}\n", 5},
		{entry + "- {fault: leader,\n   at: 1s,\n" + long, 2},
		{entry + entry + "- {fault: leader,\n" + strings.Repeat("\n", 100), 3},
		{long + "- {fault: ]}\n", 8001},
		{long + "- {fault: ]}\n" + long, 8001},
		{long + "\tat: 1s\n" + long, 8001},
	} {
		if got := firstInvalidLine(c.text); got != c.want {
			t.Errorf("%d bytes beginning %.40q: line %d, want %d", len(c.text), c.text, got, c.want)
		}
		if _, err := readTimeline([]byte(c.text)); err == nil {
			t.Errorf("%d bytes beginning %.40q: no error", len(c.text), c.text)
		}
	}
}

func TestTimelineIsRecordedInFull(t *testing.T) {
	const (
		text = "{fault: cut, at: 1, for: 2, every: 5, when: leader-change, within: 3, queue: q, with: {to: [n1, n2]}}"
		want = `[{"fault":"cut","at":"1s","for":"2s","every":"5s","when":"leader-change","within":"3s","queue":"q",` +
			`"with":{"cut":"drop","fault-both-ways":"false","fault-to":"n1,n2"}}]`
	)
	var read timeline
	if got := read.String(); got != "" {
		t.Errorf("without entries: got %s", got)
	}
	err := read.Set(text)
	assert.NoError(t, err)
	assert.Equal(t, want, read.String())
	if err := read.Set("{fault: pause, within: 3}"); err == nil {
		t.Error(`"within" is accepted without "when"`)
	}
}

func TestTimelineSizeLimit(t *testing.T) {
	const entry = "{fault: pause}"
	for size, ok := range map[int]bool{maxTimelineBytes: true, maxTimelineBytes + 1: false} {
		if err := new(timeline).Set(entry + strings.Repeat(" ", size-len(entry))); (err == nil) != ok {
			t.Errorf("%d bytes: got %v", size, err)
		}
	}
}
