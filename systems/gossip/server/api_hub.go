package server

import (
	"sync"

	"github.com/reckon-bench/reckon/systems/gossip/internal/core"
)

// APIHub keeps the newest changes, so that watches can be behind by a bounded number of them.
type APIHub struct {
	mu      sync.Mutex
	changes []core.Change
	bytes   int
	missed  int64 // sequence number of the newest change that is not kept any more
	wake    chan struct{}
}

const (
	// maxKeptChanges bounds how many changes are kept, maxKeptBytes the bytes of their entries.
	maxKeptChanges = 100_000
	maxKeptBytes   = 64 << 20
)

// newAPIHub returns an empty hub. Changes up to the sequence number are not available from it.
func newAPIHub(seq int64) *APIHub { return &APIHub{missed: seq, wake: make(chan struct{})} }

// Publish adds changes, in order of sequence number.
func (h *APIHub) Publish(changes []core.Change) {
	if len(changes) == 0 {
		return
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, c := range changes {
		h.changes = append(h.changes, c)
		h.bytes += c.Entry.Size()
	}
	for len(h.changes) > maxKeptChanges || h.bytes > maxKeptBytes {
		h.bytes -= h.changes[0].Entry.Size()
		h.missed = h.changes[0].Entry.Mod
		h.changes[0] = core.Change{}
		h.changes = h.changes[1:]
	}
	close(h.wake)
	h.wake = make(chan struct{})
}

// Since returns up to limit changes with sequence numbers above seq, and a channel that is closed when there are more.
// known is false if some of those changes are no longer kept.
func (h *APIHub) Since(seq int64, limit int) (changes []core.Change, more <-chan struct{}, known bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if seq < h.missed {
		return nil, nil, false
	}
	low := 0
	high := len(h.changes)
	for low < high {
		if mid := (low + high) / 2; h.changes[mid].Entry.Mod <= seq {
			low = mid + 1
		} else {
			high = mid
		}
	}
	rest := h.changes[low:]
	return append([]core.Change(nil), rest[:min(len(rest), limit)]...), h.wake, true
}

// Missed returns the sequence number up to which changes are not kept any more.
func (h *APIHub) Missed() int64 {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.missed
}
