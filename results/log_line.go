package results

import (
	"strconv"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/human"
)

// A LogLine is a line of a log, or an event. Its text is untrusted.
type LogLine struct {
	At      time.Duration // since the start of the load
	Source  string        // "n2", "app-c1", or Reckon
	Level   string        // as the process wrote it, or Fault; "" if it is not known
	Message string
	Fields  string // the other values of a structured line: "took=208ms remote-peer-id=n3"
	Repeats int    // how many later lines were folded into this one

	subject string // the fields that distinguish lines with the same message: a node's peers and error, or all
}

const (
	// LogReckon is the source of events.
	LogReckon = "reckon"
	// LogFault is the level of injections and heals.
	LogFault = "fault"
)

// Time formats the line's time in seconds.
func (l LogLine) Time() string { return strconv.FormatFloat(l.At.Seconds(), 'f', 3, 64) }

// Text returns the message and the fields as one printable line, cut to limit characters, and the number of repeats.
func (l LogLine) Text(limit int) string {
	s := human.Line(history.Printable(l.Message+" "+l.Fields), limit)
	if l.Repeats > 0 {
		s += " (" + human.Count(l.Repeats+1) + " times)"
	}
	return s
}
