package history

// This file has the event of a failed step of --hash-every. Compactions and defragmentations have their errors in their
// own events.

// HashFailedKind is the event of a node that was asked for its hash during the load, and gave none.
const HashFailedKind EventKind = "hash-failed"

// NewHashFailed returns an event of HashFailedKind.
func NewHashFailed(node string, err error) Event {
	return Event{Kind: HashFailedKind, Subject: node, Detail: err.Error()}
}
