package apprecord

import (
	"regexp"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
)

// CrashLag is how long before an exit the sign of its crash may have been printed.
const CrashLag = time.Second

var crashSigns = regexp.MustCompile(`^(?:\{.*"msg": ?")?` +
	`(?:panic: |fatal error: |thread '.*panicked|Traceback \(most recent|Exception in thread "main")`)

// IsCrashSign reports whether the line, or its message in JSON, begins a Go or Rust panic, a Python traceback or an
// uncaught Java exception.
func IsCrashSign(line string) bool {
	// Most lines of a flood skip the pattern.
	return line != "" && strings.Contains("{pftTE", line[:1]) && crashSigns.MatchString(line)
}

const crashKey = "crashed"

// WithCrash returns the Exited event with the fact whether the program printed the sign of a crash.
func WithCrash(exit history.Event, crashed bool) history.Event {
	exit.Data = map[string]float64{crashKey: 0}
	if crashed {
		exit.Data[crashKey] = 1
	}
	return exit
}

// Crashed returns the fact of WithCrash. In runs of earlier releases, only the instance's log has it.
func Crashed(exit history.Event) (crashed, isRecorded bool) {
	value, isRecorded := exit.Data[crashKey]
	return value == 1, isRecorded
}

// LogSource returns the name of the instance's log, without its extensions: "app-c1".
func LogSource(instance string) string { return Service(instance) + "-" + Host(instance) }

// ProbeLogSource returns the name of the log that has what the instance's failed probes printed.
func ProbeLogSource(instance string) string { return LogSource(instance) + "-probe" }
