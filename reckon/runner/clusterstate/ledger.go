package clusterstate

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
)

// A Ledger lists what each injection has done and not undone. The zero value is empty and ready. It is safe for
// concurrent use.
type Ledger struct {
	mu      sync.Mutex
	entries map[int][]*entry // by injection
}

// An entry is something that an injection did and has not undone.
type entry struct {
	what string // "n2 dead"
	undo func(context.Context) error
}

// Enter records what the injection did, and returns the function that undoes it and removes it from the ledger. Once
// undone, undoing it again does nothing; if undoing fails, the entry stays.
func (l *Ledger) Enter(injection int, what string, undo func(context.Context) error) func(context.Context) error {
	e := &entry{what: what}
	var mu sync.Mutex
	done := false
	e.undo = func(ctx context.Context) error {
		mu.Lock()
		defer mu.Unlock()
		if done {
			return nil
		}
		if err := undo(ctx); err != nil {
			return err
		}
		done = true
		l.remove(injection, e)
		return nil
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.entries == nil {
		l.entries = map[int][]*entry{}
	}
	l.entries[injection] = append(l.entries[injection], e)
	return e.undo
}

func (l *Ledger) remove(injection int, e *entry) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.entries[injection] = slices.DeleteFunc(l.entries[injection], func(x *entry) bool { return x == e })
}

// HasEntries reports whether any injection has something in effect.
func (l *Ledger) HasEntries() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, left := range l.entries {
		if len(left) > 0 {
			return true
		}
	}
	return false
}

// Undo undoes everything that the injection still has in effect, the latest first, and returns a description of it, ""
// for nothing. An injection that failed, or was healed, must leave nothing behind: a fault that never ends would make
// the rest of the run meaningless.
func (l *Ledger) Undo(ctx context.Context, injection int) string {
	l.mu.Lock()
	left := slices.Clone(l.entries[injection])
	l.mu.Unlock()
	var what []string
	for _, e := range slices.Backward(left) {
		w := e.what
		if err := e.undo(ctx); err != nil {
			w += fmt.Sprintf(" (which cannot be undone: %v)", err)
		}
		what = append(what, w)
	}
	return strings.Join(what, ", ")
}
