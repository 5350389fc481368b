package lab

import (
	"bytes"
	"fmt"
	"time"
)

// never is later than any time at which a guest stops.
const never = 1 << 62

// StopAt sets when the guest stops next, by its own clock; at the zero time it does not.
func (r GuestRegion) StopAt(t time.Time) {
	at := uint64(never)
	if !t.IsZero() {
		at = uint64(t.UnixNano())
	}
	r.set(stopAt, at)
}

// PutCommand leaves a line for the guest's shell, which runs it when the stopped machine goes on.
func (r GuestRegion) PutCommand(line string) error {
	if len(line) > textAt-commandAt {
		return fmt.Errorf("the command has %d bytes; at most %d fit", len(line), textAt-commandAt)
	}
	copy(r[commandAt:], line)
	r.set(command, uint64(len(line)))
	return nil
}

// Answered returns the exit status of the last command.
func (r GuestRegion) Answered() int { return int(r.get(answered)) - 1 }

// An GuestEnd is what a job left.
type GuestEnd struct {
	Status   int
	Files    []byte // a tar archive of those below [Out]
	Up, Idle time.Duration
}

// End returns what the job left, and whether it has ended.
func (r GuestRegion) End() (e GuestEnd, ended bool) {
	if r.get(endedAs) == 0 {
		return e, false
	}
	files := r[filesAt:]
	files = files[:min(r.get(filesLength), uint64(len(files)))]
	return GuestEnd{
		Status: int(r.get(endedAs) - 1), Files: bytes.Clone(files),
		Up: time.Duration(r.get(endedTime)), Idle: time.Duration(r.get(idleTime)),
	}, true
}
