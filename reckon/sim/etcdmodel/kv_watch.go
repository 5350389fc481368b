package etcdmodel

import (
	"github.com/reckon-bench/reckon/reckon/history"
)

// A Watcher is a stream of the changes of some keys, as one member serves it.
type Watcher struct {
	Key    string
	Prefix bool
	Next   int64 // the revision from which on changes have not been sent; one of the future waits for it
}

// TakeChanges returns the changes that have not been sent, all of those that there are, and moves on past
// them. The error is errCompacted.
func (w *Watcher) TakeChanges(s *kv) ([]history.Change, error) {
	if w.Next > s.revision {
		return nil, nil
	}
	all, err := s.Since(w.Next, w.Key, w.Prefix)
	if err == nil {
		w.Next = s.revision + 1
	}
	return all, err
}
