package history

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// A Verb distinguishes operations on keys from the operations on leases, and from those of the workload api.
type Verb uint8

const (
	// Data is the verb of operations on keys: Kind, Delete and Txn say which.
	Data Verb = iota
	// Grant creates the lease Lease, with a time to live of TTL seconds.
	Grant
	// KeepAlive renews the lease.
	KeepAlive
	// Revoke ends the lease, and deletes its keys.
	Revoke
	// API is a request of the workload api. Key names it, and a record of its own has the request and the answer.
	API
)

func (v Verb) String() string {
	switch v {
	case Data:
		return "data"
	case Grant:
		return "grant"
	case KeepAlive:
		return "keep-alive"
	case Revoke:
		return "revoke"
	case API:
		return "api"
	}
	return fmt.Sprintf("Verb(%d)", uint8(v))
}

const (
	// LockPrefix is the prefix of the names of locks. No workload writes their keys itself.
	LockPrefix = "lock/"
	// ElectionPrefix is the prefix of the locks that are acquired by winning an election.
	ElectionPrefix = LockPrefix + "election-"
)

// A Txn is an operation on more than one key, or on one under a condition, in the terms of etcd: if
// every comparison holds, the actions of Then are carried out, else those of Else; all of them at
// one instant. A range is a transaction with one action and no condition.
type Txn struct {
	If   []Compare `json:"if,omitempty"`
	Then []Action  `json:"then,omitempty"`
	Else []Action  `json:"else,omitempty"`

	Held    bool     `json:"held,omitempty"`    // of the answer: every comparison held
	Answers []Answer `json:"answers,omitempty"` // one for each action that was carried out
}

// A Compare is a condition on one key. A key that does not exist has the revisions and version 0,
// and every comparison of its value fails.
type Compare struct {
	Key    string `json:"key"`
	Prefix bool   `json:"prefix,omitempty"` // it must hold for all keys that begin with Key; there may be none
	What   What   `json:"what"`
	Is     string `json:"is"` // "=", "!=", "<" or ">"
	Number int64  `json:"number,omitempty"`
	Value  string `json:"value,omitempty"` // of ValueOf
}

// What is the property of a key that a Compare tests.
type What string

// The properties of a key that can be compared.
const (
	ModifiedOf What = "modified" // the revision of its last change
	CreatedOf  What = "created"  // the revision at which it was created
	VersionOf  What = "version"  // how often it was written since
	ValueOf    What = "value"
)

// LastSeen is a placeholder for a Number. When the client sends the operation, it fills in what it last saw of the key.
// A compare-and-swap thus needs no separate read.
const LastSeen = -1

// An Action is a part of a transaction.
type Action struct {
	Do  Do     `json:"do"`
	Key string `json:"key"`
	// Prefix: not the key alone, but all that begin with it.
	Prefix bool `json:"prefix,omitempty"`
	// Start, of Get with Prefix, leaves out the keys before it: lists come in pages.
	Start string `json:"start,omitempty"`
	Value string `json:"value,omitempty"` // of Put
	Lease int64  `json:"lease,omitempty"` // of Put: the key is deleted with it
	Limit int64  `json:"limit,omitempty"` // of Get: at most so many keys; 0: all
	// At, of Get, is the revision as of which the keys are read; 0 reads the present.
	At int64 `json:"at,omitempty"`
}

// Do is the type of an Action.
type Do string

// The actions of a transaction.
const (
	Get    Do = "get"
	Put    Do = "put"
	Delete Do = "delete"
	// Append puts the key's value followed by a space and Value: the client knows the present
	// value, and has the transaction compare it.
	Append Do = "append"
)

// An Answer is the result of one action.
type Answer struct {
	Keys  []KV  `json:"keys,omitempty"`  // of Get, in order of key
	Count int64 `json:"count,omitempty"` // of Get: all matching keys, ignoring the limit; of Delete: the deleted keys
}

// A KV is a key with its properties in the store.
type KV struct {
	Key      string `json:"key"`
	Value    string `json:"value"`
	Created  int64  `json:"created"`
	Modified int64  `json:"modified"`
	Version  int64  `json:"version"` // Untold where the record of another program does not have it
	Lease    int64  `json:"lease,omitempty"`
}

// Untold is the Version of a key if the response does not include it.
const Untold = -1

// Taken returns the actions of the branch that the store executed, according to the response.
func (t *Txn) Taken() []Action {
	if t.Held {
		return t.Then
	}
	return t.Else
}

// Wrote reports whether the operation is an acknowledged write that the store has to keep. Requests for leases and locks
// are not, nor is a transaction that changed no key.
func (o *Op) Wrote() bool {
	return o.Kind == Write && o.Outcome == OK && o.Verb == Data && (o.Txn == nil || o.Txn.Changed())
}

// LockWait returns a lower bound on how long the client waited for others to release the lock. That is Waited minus its
// own pause, or all of Waited if it never got the lock.
func (o *Op) LockWait() time.Duration {
	if o.LockMissed {
		return o.Waited
	}
	return max(0, o.Waited-o.Paused)
}

// NoLease reports whether the store rejected the operation because its lease was gone, which counts as a response. It
// is false for the lease of a lock, because the operation was then never sent.
func (o *Op) NoLease() bool {
	return o.Outcome != OK && o.Lock == "" && strings.HasSuffix(o.Error, "requested lease not found")
}

// Answered reports whether the store served the operation. A refusal because a lease is gone counts, since it also
// takes a leader.
func (o *Op) Answered() bool { return o.Outcome == OK || o.NoLease() }

// Changed reports whether a transaction that was answered changed any key.
func (t *Txn) Changed() bool {
	for n, a := range t.Taken() {
		deleted := a.Do == Delete && n < len(t.Answers) && t.Answers[n].Count > 0
		if a.Do == Put || a.Do == Append || deleted {
			return true
		}
	}
	return false
}

// Writes reports whether any action may change a key.
func (t *Txn) Writes() bool {
	for _, actions := range [][]Action{t.Then, t.Else} {
		for i := range actions {
			if actions[i].Do != Get {
				return true
			}
		}
	}
	return false
}

// IsRange reports whether the transaction only reads keys, in one action and without a condition.
func (t *Txn) IsRange() bool {
	return len(t.If) == 0 && len(t.Then) == 1 && len(t.Else) == 0 && t.Then[0].Do == Get
}

// Request returns the transaction without its answer.
func (t *Txn) Request() *Txn { return &Txn{If: t.If, Then: t.Then, Else: t.Else} }

// Plan returns the transaction as planned: without the answer, and with LastSeen where the client
// may have filled something in. Values are as in the record.
func (t *Txn) Plan() *Txn {
	p := &Txn{If: slices.Clone(t.If), Then: slices.Clone(t.Then), Else: slices.Clone(t.Else)}
	for i := range p.If {
		if p.If[i].What == ModifiedOf {
			p.If[i].Number = LastSeen
		}
		p.If[i].Value = Abridge(p.If[i].Value)
	}
	for _, actions := range [][]Action{p.Then, p.Else} {
		for i := range actions {
			if actions[i].At != 0 {
				actions[i].At = LastSeen
			}
			actions[i].Value = Abridge(actions[i].Value)
		}
	}
	return p
}

// Appended returns the list value after an Append of the element.
func Appended(value, element string) string {
	if value == "" {
		return element
	}
	return value + " " + element
}

func (t *Txn) String() string {
	var b strings.Builder
	separator := "if "
	for _, c := range t.If {
		b.WriteString(separator + c.String())
		separator = " and "
	}
	if len(t.If) > 0 {
		b.WriteString(" then ")
	}
	b.WriteString(actionsText(t.Then))
	if len(t.Else) > 0 {
		b.WriteString(" else " + actionsText(t.Else))
	}
	return b.String()
}

func actionsText(actions []Action) string {
	var all []string
	for _, a := range actions {
		all = append(all, a.String())
	}
	return strings.Join(all, ", ")
}

func (c Compare) String() string {
	if c.Prefix {
		c.Key += "*"
	}
	if c.What == ValueOf {
		return fmt.Sprintf("%s of %s %s %s", c.What, c.Key, c.Is, c.Value)
	}
	if c.Number == LastSeen {
		return fmt.Sprintf("%s of %s %s last seen", c.What, c.Key, c.Is)
	}
	return fmt.Sprintf("%s of %s %s %d", c.What, c.Key, c.Is, c.Number)
}

func (a Action) String() string {
	text := string(a.Do) + " " + a.Key
	if a.Prefix {
		text += "*"
	}
	if a.Start != "" {
		text += " from " + a.Start
	}
	if a.Do == Append {
		text += " + " + a.Value
	}
	if a.Do == Put {
		text += "=" + a.Value
	}
	if a.Lease != 0 {
		text += fmt.Sprintf(" with lease %x", a.Lease)
	}
	if a.Limit != 0 {
		text += fmt.Sprintf(" limit %d", a.Limit)
	}
	if a.At != 0 {
		text += fmt.Sprintf(" at revision %d", a.At)
	}
	return text
}

func (a Answer) String() string {
	var all []string
	for _, kv := range a.Keys {
		all = append(all, kv.Key+"="+kv.Value)
	}
	text := strings.Join(all, " ")
	if a.Count != int64(len(a.Keys)) {
		text = strings.TrimSpace(fmt.Sprintf("%s (%d in all)", text, a.Count))
	}
	if text == "" {
		return "none"
	}
	return text
}
