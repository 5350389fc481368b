package apprecord

import (
	"errors"
	"fmt"
	"net/netip"
	"os"
	"slices"
	"strings"
	"time"
)

// A RequestFault affects the first request of each kind. Its name is that of a fault, and of an admin.Step.
type RequestFault string

// The faults on single requests.
const (
	DropRequests RequestFault = "drop-requests" // the request is not applied, and times out
	DropReplies  RequestFault = "drop-replies"  // the write is applied, and times out
	WatchGap     RequestFault = "watch-gap"     // a key changes just before the watch opens
)

// IsRequestFault reports whether the name is that of a RequestFault.
func IsRequestFault(name string) bool {
	return slices.Contains([]RequestFault{DropRequests, DropReplies, WatchGap}, RequestFault(name))
}

// AppliesTo reports whether the fault can affect requests of that kind.
func (f RequestFault) AppliesTo(k RequestKind) bool {
	switch k.Operation() {
	case "watch":
		return f == WatchGap
	case "get", "authenticate":
		return f == DropRequests
	}
	return f != WatchGap
}

// A RequestKind names the requests that probably come from one place in a program, such as "put lock/* if absent". It
// is printable ASCII without semicolons.
type RequestKind string

// A kind is cut after so many bytes: in a trace, where it has whole keys, and with IDs masked.
const maxTracedBytes, maxKindBytes = 2000, 200

// The operations with which a RequestKind can begin.
var (
	keyWrites     = []string{"put", "delete", "lock", "unlock", "campaign", "resign"}
	keyOperations = append([]string{"get", "watch"}, keyWrites...)
	operations    = append([]string{"grant", "revoke", "authenticate"}, keyOperations...)
)

// An Operation is a request, or a part of a transaction.
type Operation struct {
	Name string // such as "put"
	Keys Range
}

// NewRequest returns the request with those operations. The condition is "", or text such as "if absent". Its kind
// has the whole keys, because only the run knows which segments are IDs.
func NewRequest(condition string, ops ...Operation) (r Request) {
	var parts []string
	for _, op := range ops {
		parts = append(parts, op.Name+" "+escapeKey(op.Keys.Key))
		r.Keys = append(r.Keys, op.Keys)
	}
	r.Kind = joinOperations(parts, condition, maxTracedBytes)
	return r
}

func joinOperations(parts []string, condition string, maxBytes int) RequestKind {
	slices.Sort(parts)
	text := strings.Join(slices.Compact(parts), " and ")
	if len(text) > maxBytes {
		text = text[:maxBytes] + "..."
	}
	return RequestKind(strings.TrimSpace(text + " " + condition))
}

// MapKeys returns the kind with each escaped key replaced.
func (k RequestKind) MapKeys(replace func(operation, key string) string) RequestKind {
	var parts []string
	words := strings.Fields(string(k))
	for ; len(words) >= 2 && slices.Contains(keyOperations, words[0]); words = words[2:] {
		parts = append(parts, words[0]+" "+replace(words[0], words[1]))
		if len(words) > 2 && words[2] == "and" {
			words = words[1:]
		}
	}
	return joinOperations(parts, strings.Join(words, " "), maxKindBytes)
}

// Validate returns an error if no request can be of that kind.
func (k RequestKind) Validate() error {
	isForeign := func(r rune) bool { return r < ' ' || r > '~' || r == ';' }
	if !slices.Contains(operations, k.Operation()) || strings.ContainsFunc(string(k), isForeign) {
		return errors.New("want a kind of request as a drill prints it, such as 'put lock/* if absent'")
	}
	return nil
}

// Operation returns the name of the first operation, such as "put".
func (k RequestKind) Operation() string {
	name, _, _ := strings.Cut(string(k), " ")
	return name
}

// IsRead reports whether such requests only read keys.
func (k RequestKind) IsRead() bool { return k.Operation() == "get" }

// IsKeyWrite reports whether such requests write or delete keys.
func (k RequestKind) IsKeyWrite() bool { return slices.Contains(keyWrites, k.Operation()) }

// A Request is what a fault needs to know of a request.
type Request struct {
	Kind   RequestKind `json:"kind"`
	Keys   []Range     `json:"keys,omitzero"`
	Lease  int64       `json:"lease,omitzero"`  // that it revokes
	Filter Filter      `json:"filter,omitzero"` // of a watch

	ReadsValues bool `json:"reads_values,omitzero"` // it is a read outside a transaction, of more than names
}

// A Question asks the run whether to inject a fault. A member sends it in JSON, on a connection of its own, and holds
// the request until it has the Answer. The run decides, so that a kind is injected once in the whole cluster.
type Question struct {
	Fault   RequestFault   `json:"fault"`
	Node    string         `json:"node"`
	From    netip.AddrPort `json:"from"` // the JSON gateway hides the port
	Request Request        `json:"request"`
}

// An Answer tells a member to let the request time out. The zero value lets it pass.
type Answer struct {
	Injection int           `json:"injection"` // its number, from 1
	Timeout   time.Duration `json:"timeout_ns"`
}

// QuestionSocket returns the socket for questions, which lies in the directory of the traces. It goes through the open
// directory, because the path of a socket may have only about 100 bytes.
func QuestionSocket(dir *os.File) string { return fmt.Sprintf("/proc/self/fd/%d/questions", dir.Fd()) }

// FirstPattern returns the pattern of the kind's first operation.
func (k RequestKind) FirstPattern() string {
	_, rest, _ := strings.Cut(string(k), " ")
	pattern, _, _ := strings.Cut(rest, " ")
	return pattern
}
