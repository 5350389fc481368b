package cli

import (
	"errors"
	"fmt"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/results"
)

// The exit statuses that do not come from a verdict (results.Status has those).
const (
	UsageStatus   = 2  // wrong usage, or a machine that cannot run it: nothing was started
	HarnessStatus = 3  // the harness itself failed
	exUsage       = 64 // EX_USAGE of sysexits.h, for commands in which 2 means something else
)

// ExitStatus is an error that ends the command with this exit status and prints no further message.
type ExitStatus int

func (s ExitStatus) Error() string { return fmt.Sprintf("exit status %d", int(s)) }

// VerdictError returns nil for a valid verdict, and the exit status of any other.
func VerdictError(v check.Verdict) error { return StatusOf(results.Status(v.String())) }

// StatusOf returns nil for the status of valid runs, and the exit status of any other.
func StatusOf(s results.Status) error {
	if n := s.Exit(); n != 0 {
		return ExitStatus(n)
	}
	return nil
}

// statusError is an error with an exit status of its own.
type statusError struct {
	error
	status int
}

func (e statusError) Unwrap() error { return e.error }

// HarnessError marks the error as one of the harness, not of the user: exit status 3. Nil and ErrInterrupted stay
// as they are.
func HarnessError(err error) error {
	if err == ErrInterrupted {
		return err
	}
	return withStatus(HarnessStatus, err)
}

// UsageError marks the error as wrong usage of a command whose exit status 2 means something else: 64.
// Nil stays nil.
func UsageError(err error) error { return withStatus(exUsage, err) }

// ErrInterrupted ends the command with exit status 4, that of an unknown verdict.
var ErrInterrupted = withStatus(4, errors.New("interrupted"))

func withStatus(status int, err error) error {
	if err == nil {
		return nil
	}
	return statusError{err, status}
}

// ExitCode returns the exit status for the error that a command returned, and whether the error still
// has to be printed. An error without a status of its own is wrong usage, unless the disk is full.
func ExitCode(err error) (status int, needsPrinting bool) {
	var silent ExitStatus
	var own statusError
	switch {
	case err == nil:
		return 0, false
	case errors.As(err, &silent):
		return int(silent), false
	case errors.As(err, &own):
		return own.status, true
	case isDiskFull(err):
		return HarnessStatus, true
	}
	return UsageStatus, true
}
