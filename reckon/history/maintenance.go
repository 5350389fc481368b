package history

// This file has the events of requests for hashes and for the store's history that failed. Compactions and
// defragmentations have their errors in their own events.

// HashFailedKind is the event of a node that was asked for its hash during the load, and gave none.
const HashFailedKind EventKind = "hash-failed"

// NewHashFailed returns an event of HashFailedKind.
func NewHashFailed(node string, err error) Event {
	return Event{Kind: HashFailedKind, Subject: node, Detail: err.Error()}
}

// CollectRefusedKind is the event of a store that served after the load, but refused to give its history or its hash.
const CollectRefusedKind EventKind = "collect-refused"

// NewCollectRefused returns an event of CollectRefusedKind. answer is the store's part of the error.
func NewCollectRefused(err error, answer string) Event {
	return Event{Kind: CollectRefusedKind, Detail: err.Error(), Finding: answer}
}
