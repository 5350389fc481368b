package history

import (
	"bytes"
	"encoding/json"
	"fmt"
	"strconv"
	"strings"
	"time"
)

// An opDecoder reads JSON objects as they are recorded.
type opDecoder struct {
	seen   map[string]string // names that recur in every line are stored once
	values strings.Builder   // the last values, which share their memory

	// what lists grow in
	compares []Compare
	actions  []Action
	answers  []Answer
	keys     []KV
}

// decode reads the line. Anything unusual (an escape, a new field) is left to encoding/json, and so
// is an error.
func (d *opDecoder) decode(line []byte, o *Op) error {
	if d.fast(line, o) {
		return nil
	}
	*o = Op{}
	return o.UnmarshalJSON(line)
}

// fast reads the line into o and reports whether it understood all of it.
func (d *opDecoder) fast(line []byte, o *Op) bool {
	r := reader{d: d, b: line}
	var stage, kind, outcome bool // encoding/json reports which field is missing
	r.object(func(name []byte) {
		switch string(name) {
		case "stage":
			stage = oneOf(&r, &o.Stage, Load, Preload, Final, Probing)
		case "kind":
			kind = oneOf(&r, &o.Kind, Read, Write)
		case "outcome":
			outcome = oneOf(&r, &o.Outcome, OK, Failed, Unknown)
		case "verb":
			oneOf(&r, &o.Verb, Data, Grant, KeepAlive, Revoke)
		case "client":
			o.Client = r.word()
		case "key":
			o.Key = r.word()
		case "member":
			o.Member = r.word()
		case "via":
			o.Via = r.word()
		case "error":
			o.Error = r.word()
		case "lock":
			o.Lock = r.value()
		case "value":
			o.Value = r.value()
		case "untold":
			o.Unobserved = r.truth()
		case "delete":
			o.Delete = r.truth()
		case "serializable":
			o.Serializable = r.truth()
		case "process":
			o.Process = int(r.number())
		case "due":
			o.Due = time.Duration(r.number())
		case "call":
			o.Call = time.Duration(r.number())
		case "return":
			o.Return = time.Duration(r.number())
		case "revision":
			o.Revision = r.number()
		case "version":
			o.Version = r.number()
		case "created":
			o.Created = r.number()
		case "store":
			o.Store = r.number()
		case "lease":
			o.Lease = r.number()
		case "ttl":
			o.TTL = r.number()
		case "paused":
			o.Paused = time.Duration(r.number())
		case "waited":
			o.Waited = time.Duration(r.number())
		case "queued":
			o.Queued = time.Duration(r.number())
		case "lapsed":
			o.Lapsed = time.Duration(r.number())
		case "txn":
			r.bad = r.bad || o.Txn != nil // which encoding/json would merge
			o.Txn = r.txn()
		default:
			r.bad = true
		}
	})
	o.readVia()
	return !r.bad && len(r.b) == 0 && stage && kind && outcome
}

// plainString reads a string without escapes that holds only printable ASCII.
func plainString(b []byte) (s, rest []byte, ok bool) {
	if len(b) == 0 || b[0] != '"' {
		return nil, nil, false
	}
	for i := 1; i < len(b); i++ {
		switch c := b[i]; {
		case c == '"':
			return b[1:i], b[i+1:], true
		case c == '\\' || c < 0x20 || c >= 0x80:
			return nil, nil, false
		}
	}
	return nil, nil, false
}

// oneOf reads one of the words that are known.
func oneOf[T fmt.Stringer](r *reader, to *T, known ...T) bool {
	word := r.text()
	for _, k := range known {
		if k.String() == string(word) {
			*to = k
			return true
		}
	}
	r.bad = true
	return false
}

func (d *opDecoder) intern(b []byte) string {
	if s, ok := d.seen[string(b)]; ok {
		return s
	}
	s := string(b)
	d.seen[s] = s
	return s
}

// keep returns a string that shares its memory with those before and after it: short ones would each
// take up to twice their length.
func (d *opDecoder) keep(b []byte) string {
	const room = 1 << 10
	if len(b) > room/8 {
		return string(b)
	}
	if d.values.Len()+len(b) > d.values.Cap() {
		d.values.Reset()
		d.values.Grow(room)
	}
	start := d.values.Len()
	d.values.Write(b)
	return d.values.String()[start:]
}

// wholeNumber reads a JSON integer (RFC 8259).
func wholeNumber(value []byte) (int64, bool) {
	digits := bytes.TrimPrefix(value, []byte{'-'})
	if len(digits) > 1 && digits[0] == '0' || len(value) > 0 && value[0] == '+' {
		return 0, false
	}
	if len(digits) == 0 || len(digits) > 18 {
		n, err := strconv.ParseInt(string(value), 10, 64)
		return n, err == nil
	}
	n := int64(0)
	for _, c := range digits {
		if c < '0' || c > '9' {
			return 0, false
		}
		n = 10*n + int64(c-'0')
	}
	if len(digits) < len(value) {
		n = -n
	}
	return n, true
}

// readVia takes the member that an operation was sent through from what old records have: the
// member that answered, or the text of the error, "through n2: context deadline exceeded".
func (o *Op) readVia() {
	if o.Via != "" {
		return
	}
	o.Via = o.Member
	if rest, ok := strings.CutPrefix(o.Error, "through "); ok && o.Via == "" {
		o.Via, _, _ = strings.Cut(rest, ": ")
	}
}

// UnmarshalJSON reads an event. In records that are older than typed facts, the facts are in the
// text alone: this is the only place where the old rule applies.
func (e *Event) UnmarshalJSON(b []byte) error {
	type plain Event
	if err := json.Unmarshal(b, (*plain)(e)); err != nil {
		return err
	}
	e.readText()
	return nil
}

// readText takes from the text of an old record what now has fields of its own.
func (e *Event) readText() {
	switch e.Kind {
	case Verified:
		for _, end := range []End{EndStruck, EndHealed} {
			if e.End == "" && strings.HasPrefix(e.Detail, string(end)) {
				e.End = end
			}
		}
	case Held, Released:
		if e.State == "" {
			e.State = State(e.Detail)
		}
	case Degraded, Restored:
		if e.Overlay == nil {
			e.Overlay = layersOf(e.Detail)
		}
	case Worked:
		if e.Step == "" {
			step, pass, _ := strings.Cut(e.Detail, " ")
			if rest, gave := strings.CutPrefix(e.Detail, "gave up on "); gave {
				step, pass = string(GaveUp), rest
			}
			e.Step, e.Pass = Step(step), pass
		}
	}
}

// layersOf reads what link.Matrix prints: a line for each shape, "cut: n1>n2 n2>n1".
func layersOf(text string) (layers []Layer) {
	for line := range strings.Lines(text) {
		shape, paths, ok := strings.Cut(strings.TrimSpace(line), ": ")
		if !ok {
			continue
		}
		for path := range strings.FieldsSeq(paths) {
			from, to, ok := strings.Cut(path, ">")
			switch {
			case !ok:
			case shape == "cut":
				layers = append(layers, Layer{From: from, To: to, Cut: true})
			default:
				layers = append(layers, Layer{From: from, To: to, Shape: shape})
			}
		}
	}
	return layers
}
