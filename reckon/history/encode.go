package history

import (
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"strconv"
	"time"
	"unicode/utf8"
)

// AbridgeOver is the length in bytes above which the record holds Abridge of a value instead of the
// value.
const AbridgeOver = 64

// Abridge returns a value of up to AbridgeOver bytes unchanged. It replaces a longer one by its first 20 bytes, its
// length and 128 bits of its SHA-256, so equal values stay equal and different ones stay different. Abridging an
// abridged value does not change it.
func Abridge(value string) string {
	if len(value) <= AbridgeOver {
		return value
	}
	h := sha256.Sum256([]byte(value))
	return fmt.Sprintf("%s…%d:%x", value[:20], len(value), h[:16])
}

// opJSON is an Op as a line of ops.jsonl; times are nanoseconds since the epoch.
type opJSON struct {
	Stage      string        `json:"stage"`
	Client     string        `json:"client"`
	Process    int           `json:"process"`
	Kind       string        `json:"kind"`
	Key        string        `json:"key"`
	Value      string        `json:"value"`
	Due        time.Duration `json:"due"`
	Call       time.Duration `json:"call"`
	Return     time.Duration `json:"return"`
	Outcome    string        `json:"outcome"`
	Error      string        `json:"error"`
	Revision   int64         `json:"revision"`
	Version    int64         `json:"version"`
	Member     string        `json:"member"`
	Via        string        `json:"via"`
	Unobserved bool          `json:"untold"`
	Delete     bool          `json:"delete"`
	// Older recordings, whose operations only read and wrote one key, lack the remaining fields.
	Verb         string        `json:"verb"`
	Txn          *Txn          `json:"txn"`
	Serializable bool          `json:"serializable"`
	Store        int64         `json:"store"`
	Created      int64         `json:"created"`
	Lease        int64         `json:"lease"`
	TTL          int64         `json:"ttl"`
	Lock         string        `json:"lock"`
	LockMissed   bool          `json:"lock_missed"`
	Paused       time.Duration `json:"paused"`
	Waited       time.Duration `json:"waited"`
	Queued       time.Duration `json:"queued"`
	Lapsed       time.Duration `json:"lapsed"`
}

// AppendJSON appends the operation as one JSON object, without a newline. It does not use
// encoding/json because a load driver calls it for every operation while it has to keep time.
func (o Op) AppendJSON(b []byte) []byte {
	b = append(b, `{"stage":"`...)
	b = append(b, o.Stage.String()...)
	b = append(b, `","client":`...)
	b = appendString(b, o.Client)
	b = append(b, `,"process":`...)
	b = strconv.AppendInt(b, int64(o.Process), 10)
	b = append(b, `,"kind":"`...)
	b = append(b, o.Kind.String()...)
	b = append(b, `","key":`...)
	b = appendString(b, o.Key)
	b = append(b, `,"value":`...)
	b = appendString(b, Abridge(o.Value))
	b = append(b, `,"due":`...)
	b = strconv.AppendInt(b, int64(o.Due), 10)
	b = append(b, `,"call":`...)
	b = strconv.AppendInt(b, int64(o.Call), 10)
	b = append(b, `,"return":`...)
	b = strconv.AppendInt(b, int64(o.Return), 10)
	b = append(b, `,"outcome":"`...)
	b = append(b, o.Outcome.String()...)
	b = append(b, '"')
	b = appendOptionalText(b, `,"error":`, o.Error)
	b = appendOptionalNumber(b, `,"revision":`, o.Revision)
	b = appendOptionalNumber(b, `,"version":`, o.Version)
	b = appendOptionalText(b, `,"member":`, o.Member)
	b = appendOptionalText(b, `,"via":`, o.Via)
	if o.Unobserved {
		b = append(b, `,"untold":true`...)
	}
	if o.Delete {
		b = append(b, `,"delete":true`...)
	}
	return append(o.appendExtraFields(b), '}')
}

// appendExtraFields appends the optional fields for transactions, leases, locks and the store's revision.
func (o *Op) appendExtraFields(b []byte) []byte {
	if o.Verb != Data {
		b = append(b, `,"verb":"`...)
		b = append(b, o.Verb.String()...)
		b = append(b, '"')
	}
	if o.Serializable {
		b = append(b, `,"serializable":true`...)
	}
	b = appendOptionalNumber(b, `,"store":`, o.Store)
	b = appendOptionalNumber(b, `,"created":`, o.Created)
	b = appendOptionalNumber(b, `,"lease":`, o.Lease)
	b = appendOptionalNumber(b, `,"ttl":`, o.TTL)
	b = appendOptionalNumber(b, `,"paused":`, int64(o.Paused))
	b = appendOptionalNumber(b, `,"waited":`, int64(o.Waited))
	b = appendOptionalNumber(b, `,"queued":`, int64(o.Queued))
	b = appendOptionalNumber(b, `,"lapsed":`, int64(o.Lapsed))
	b = appendOptionalText(b, `,"lock":`, o.Lock)
	if o.LockMissed {
		b = append(b, `,"lock_missed":true`...)
	}
	if o.Txn != nil {
		b = appendTxn(append(b, `,"txn":`...), o.Txn)
	}
	return b
}

// appendOptionalText appends a field unless it is empty.
func appendOptionalText(b []byte, name, s string) []byte {
	if s == "" {
		return b
	}
	return appendString(append(b, name...), s)
}

func appendOptionalNumber(b []byte, name string, n int64) []byte {
	if n == 0 {
		return b
	}
	return strconv.AppendInt(append(b, name...), n, 10)
}

// appendString appends s as a JSON string: directly where it is plain ASCII, through encoding/json
// otherwise.
func appendString(b []byte, s string) []byte {
	for i := 0; i < len(s); i++ {
		if c := s[i]; c < ' ' || c == '"' || c == '\\' || c >= utf8.RuneSelf {
			q, _ := json.Marshal(s) // a string always marshals
			return append(b, q...)
		}
	}
	b = append(b, '"')
	b = append(b, s...)
	return append(b, '"')
}

// MarshalJSON is AppendJSON for encoding/json.
func (o Op) MarshalJSON() ([]byte, error) { return o.AppendJSON(nil), nil }

// UnmarshalJSON reads what AppendJSON wrote, and ignores unknown fields.
func (o *Op) UnmarshalJSON(b []byte) error {
	var j opJSON
	if err := json.Unmarshal(b, &j); err != nil {
		return err
	}
	*o = Op{
		Client: j.Client, Process: j.Process, Key: j.Key, Value: j.Value,
		Due: j.Due, Call: j.Call, Return: j.Return, Error: j.Error,
		Revision: j.Revision, Version: j.Version, Member: j.Member, Via: j.Via,
		Unobserved: j.Unobserved, Delete: j.Delete,
		Txn: j.Txn, Serializable: j.Serializable, Store: j.Store, Created: j.Created, Lease: j.Lease, TTL: j.TTL,
		Lock: j.Lock, LockMissed: j.LockMissed, Paused: j.Paused, Waited: j.Waited, Queued: j.Queued, Lapsed: j.Lapsed,
	}
	var stageOK, kindOK, outcomeOK, verbOK bool
	o.Stage, stageOK = parseEnum(j.Stage, Load, Preload, Final, Probing, Retry)
	o.Kind, kindOK = parseEnum(j.Kind, Read, Write)
	o.Outcome, outcomeOK = parseEnum(j.Outcome, Unknown, OK, Failed)
	o.Verb, verbOK = parseEnum(cmp.Or(j.Verb, Data.String()), Data, Grant, KeepAlive, Revoke, API)
	switch {
	case !stageOK:
		return fmt.Errorf("operation: unknown stage %s", j.Stage)
	case !kindOK:
		return fmt.Errorf("operation: unknown kind %s", j.Kind)
	case !outcomeOK:
		return fmt.Errorf("operation: unknown outcome %s", j.Outcome)
	case !verbOK:
		return fmt.Errorf("operation: unknown verb %s", j.Verb)
	}
	o.parseLegacyError()
	return nil
}

// parseEnum returns the known value whose name is s, and whether there is one.
func parseEnum[T fmt.Stringer](s string, known ...T) (T, bool) {
	for _, k := range known {
		if k.String() == s {
			return k, true
		}
	}
	var zero T
	return zero, false
}
