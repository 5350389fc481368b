package history

import (
	"fmt"
	"strings"
	"time"
)

// A Notice is one message of a watch stream, or a step in the stream's life. A stream is opened
// once; when the client loses it, or moves it to another member, it opens it again from the
// revision after the last one that it received.
type Notice struct {
	Stream string        `json:"stream"` // "c1/2": the client host, and the stream's number there
	At     time.Duration `json:"at"`     // when the client received it, since the epoch
	Kind   NoticeKind    `json:"kind"`
	Member string        `json:"member,omitempty"` // through which the stream runs

	Key    string `json:"key,omitempty"`    // of WatchOpened: the watched key
	Prefix bool   `json:"prefix,omitempty"` // of WatchOpened: all keys that begin with Key
	// From, of WatchOpened, is the first revision whose events are requested; 0: from now on.
	From int64 `json:"from,omitempty"`

	// Store is the store's revision in the message; for WatchCreated the one after which events of
	// a stream from now on begin; for WatchProgress the one up to which all events have been sent.
	Store     int64    `json:"store,omitempty"`
	Compacted int64    `json:"compacted,omitempty"` // of WatchCanceled: the oldest revision that can be watched
	Changes   []Change `json:"changes,omitempty"`   // of WatchEvents, in the order in which they arrived
	Error     string   `json:"error,omitempty"`     // of WatchCanceled and WatchLost
}

// NoticeKind is the kind of a Notice.
type NoticeKind string

// The kinds of notices.
const (
	WatchOpened   NoticeKind = "opened"   // the client asked for the stream
	WatchCreated  NoticeKind = "created"  // the store confirmed it
	WatchEvents   NoticeKind = "events"   // keys changed
	WatchProgress NoticeKind = "progress" // nothing but the revision that the stream has reached
	WatchCanceled NoticeKind = "canceled" // the store ended it
	WatchLost     NoticeKind = "lost"     // the connection ended, or the client moves the stream
	WatchClosed   NoticeKind = "closed"   // the client ended it for good
)

func (n Notice) String() string {
	var s strings.Builder
	s.WriteString(fmt.Sprintf("%s %s", n.Stream, n.Kind))
	if n.Kind == WatchOpened {
		s.WriteString(fmt.Sprintf(" on %s from revision %d", n.Key, n.From))
	}
	if n.Store != 0 {
		s.WriteString(fmt.Sprintf(" at revision %d", n.Store))
	}
	for _, c := range n.Changes {
		s.WriteString(" " + c.String())
	}
	return s.String()
}

// String returns the change for people: "k=v at revision 7".
func (c Change) String() string {
	if c.Deleted {
		return fmt.Sprintf("%s deleted at revision %d", c.Key, c.Revision)
	}
	return fmt.Sprintf("%s=%s at revision %d", c.Key, c.Value, c.Revision)
}
