package proc

import (
	"cmp"
	"encoding/json"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/lib/human"
)

// QuoteRunning is Quote for a program that still runs. The end of its log is mostly routine, so of a log in JSON it
// quotes only the message of the last warning or error, or else of the last line.
func (l *LastWords) QuoteRunning() string {
	l.mu.Lock()
	lines := strings.Split(string(l.last), "\n")
	l.mu.Unlock()
	var last, warning string
	for _, line := range lines[:len(lines)-1] { // the rest is not a whole line
		var entry struct{ Level, Msg, Error string }
		_ = json.Unmarshal([]byte(line), &entry) // plain text has no message
		last = strings.TrimSuffix(entry.Msg+": "+entry.Error, ": ")
		if !slices.Contains([]string{"", "debug", "info"}, strings.ToLower(entry.Level)) {
			warning = last
		}
	}
	if last == "" {
		return l.Quote()
	}
	return "; it last printed:\n    " + human.Line(cmp.Or(warning, last), 200)
}
