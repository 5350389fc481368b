package history

import (
	"bytes"
	"encoding/json"
	"fmt"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"
)

// An opDecoder decodes recorded operations and changes without reflection.
type opDecoder struct {
	seen   map[string]string // names that recur in every line are stored once
	values strings.Builder   // the last values, which share their memory

	// Scratch buffers for readList.
	compares []Compare
	actions  []Action
	answers  []Answer
	keys     []KV
}

// NewRoundTrip returns a function that encodes an operation and decodes it again. Its result is what a reader of the
// record gets, for example with long values abridged. The function is not safe for concurrent use.
func NewRoundTrip() func(Op) (Op, error) {
	d := opDecoder{seen: map[string]string{}}
	var line []byte
	var recorded Op // declared here so that it is allocated once
	return func(o Op) (Op, error) {
		line = o.AppendJSON(line[:0])
		recorded = Op{}
		err := d.decode(line, &recorded)
		return recorded, err
	}
}

// decode reads the line. Anything unusual (an escape, a new field) is left to encoding/json, and so
// is an error.
func (d *opDecoder) decode(line []byte, o *Op) error {
	if d.fastOp(line, o) {
		return nil
	}
	*o = Op{}
	return o.UnmarshalJSON(line)
}

// fastOp reads the line into o and reports whether it understood all of it. It is one flat switch, because it runs for
// every field of every operation.
func (d *opDecoder) fastOp(line []byte, o *Op) bool {
	r := reader{d: d, b: line}
	var stage, kind, outcome bool // if one is missing, the slow path reports the error
	r.object(func(name []byte) {
		switch string(name) {
		case "stage":
			stage = readEnum(&r, &o.Stage, Load, Preload, Final, Probing, Retry)
		case "kind":
			kind = readEnum(&r, &o.Kind, Read, Write)
		case "outcome":
			outcome = readEnum(&r, &o.Outcome, OK, Failed, Unknown)
		case "verb":
			readEnum(&r, &o.Verb, Data, Grant, KeepAlive, Revoke, API)
		case "client":
			o.Client = r.internedText()
		case "key":
			o.Key = r.internedText()
		case "member":
			o.Member = r.internedText()
		case "via":
			o.Via = r.internedText()
		case "error":
			o.Error = r.internedText()
		case "lock":
			o.Lock = r.value()
		case "value":
			o.Value = r.value()
		case "untold":
			o.Unobserved = r.boolean()
		case "lock_missed":
			o.LockMissed = r.boolean()
		case "delete":
			o.Delete = r.boolean()
		case "serializable":
			o.Serializable = r.boolean()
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
			r.bad = r.bad || o.Txn != nil // encoding/json would merge a repeated field
			o.Txn = r.txn()
		default:
			r.bad = true
		}
	})
	o.parseLegacyError()
	hasRequired := stage && kind && outcome
	return r.readAllCleanly() && hasRequired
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
		case c == '\\' || c < ' ' || c >= utf8.RuneSelf:
			return nil, nil, false
		}
	}
	return nil, nil, false
}

// readEnum reads the name of one of the known values.
func readEnum[T fmt.Stringer](r *reader, to *T, known ...T) bool {
	name := r.text()
	for _, k := range known {
		if k.String() == string(name) {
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

// packString copies b into a buffer that several strings share. Allocated separately, a short string could take twice
// its length.
func (d *opDecoder) packString(b []byte) string {
	const bufferBytes = 1 << 10
	if len(b) > bufferBytes/8 { // a long string would waste too much of the buffer's end
		return string(b)
	}
	if d.values.Len()+len(b) > d.values.Cap() {
		d.values.Reset()
		d.values.Grow(bufferBytes)
	}
	start := d.values.Len()
	d.values.Write(b)
	return d.values.String()[start:]
}

// parseInteger reads a JSON integer (RFC 8259).
func parseInteger(value []byte) (int64, bool) {
	digits := bytes.TrimPrefix(value, []byte{'-'})
	leadingZero := len(digits) > 1 && digits[0] == '0'
	if leadingZero || (len(value) > 0 && value[0] == '+') {
		return 0, false
	}
	const maxSafeDigits = 18 // more may overflow an int64
	if len(digits) == 0 || len(digits) > maxSafeDigits {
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

// parseLegacyError sets LockMissed and Via in old records, which lack them. Via is the member that answered, or the one
// in the text of the error: "through n2: context deadline exceeded".
func (o *Op) parseLegacyError() {
	o.LockMissed = o.LockMissed || (o.Lock != "" && strings.Contains(o.Error, "was not acquired"))
	if o.Via != "" {
		return
	}
	o.Via = o.Member
	if rest, ok := strings.CutPrefix(o.Error, "through "); ok && o.Via == "" {
		o.Via, _, _ = strings.Cut(rest, ": ")
	}
}

// UnmarshalJSON reads an event. Older records have some facts only in Detail, and this is the only place that parses
// it.
func (e *Event) UnmarshalJSON(b []byte) error {
	type plain Event
	if err := json.Unmarshal(b, (*plain)(e)); err != nil {
		return err
	}
	e.parseLegacyDetail()
	return nil
}

// parseLegacyDetail sets the fields that old records have only in Detail.
func (e *Event) parseLegacyDetail() {
	switch e.Kind {
	case Verified:
		for _, end := range []End{EndInjected, EndHealed} {
			if e.End == "" && strings.HasPrefix(e.Detail, string(end)) {
				e.End = end
			}
		}
		if e.Data != nil && strings.Contains(e.Detail, " is gone (signal: killed)") {
			*e = e.AsKilled()
		}
	case Held, Released:
		if e.State == "" {
			e.State = State(e.Detail)
		}
	case Degraded, Restored:
		if e.Overlay == nil {
			e.Overlay = layersOf(e.Detail)
		}
		for i := range e.Overlay {
			e.Overlay[i].parseLegacyShape()
			e.Overlay[i].parseLegacyLoss()
		}
	case Worked:
		if e.Step == "" {
			step, pass, _ := strings.Cut(e.Detail, " ")
			if rest, gaveUp := strings.CutPrefix(e.Detail, "gave up on "); gaveUp {
				step = string(GaveUp)
				pass = rest
			}
			e.Step = Step(step)
			e.Pass = pass
		}
		if e.Step == WorkerExited {
			e.parseLegacyFinding("; see logs/")
		}
	case Unsettled, Lifted:
		e.parseLegacyFinding("; it last printed:")
		e.parseLegacyFinding("; it printed nothing")
	}
}

// parseLegacyFinding sets a missing Finding to the part of Detail before the separator, if it has that.
func (e *Event) parseLegacyFinding(separator string) {
	if before, _, ok := strings.Cut(e.Detail, separator); ok && e.Finding == "" {
		e.Finding = before
	}
}

// PredatesResets reports whether a simulated run's Verified event is from a release whose simulator recorded neither
// resets nor interfaces that went down.
func (e Event) PredatesResets() bool { return strings.HasSuffix(e.Detail, "paths do as the links say") }

// parseLegacyLoss sets the Loss that old records have only in Shape. It reads only uncorrelated loss.
func (l *Layer) parseLegacyLoss() {
	if l.Loss != 0 {
		return
	}
	for part := range strings.SplitSeq(l.Shape, ", ") {
		text, isLoss := strings.CutPrefix(part, "loss ")
		percent, err := strconv.ParseFloat(strings.TrimSuffix(text, "%"), 64)
		if isLoss && err == nil && 0 < percent && percent <= 100 {
			l.Loss = percent / 100
		}
	}
}

// parseLegacyShape sets the numbers that old records have only in Shape: "20ms ±5ms normal, loss 1%, rate 2 Mbit/s".
// The text has four digits of a rate.
func (l *Layer) parseLegacyShape() {
	if l.Delay != 0 || l.Jitter != 0 || l.Rate != 0 || l.Lossy {
		return
	}
	words := strings.Fields(strings.ReplaceAll(l.Shape, ",", " "))
	units := map[string]float64{"bit/s": 1, "kbit/s": 1e3, "Mbit/s": 1e6, "Gbit/s": 1e9}
	for i, word := range words { // other words leave the numbers at 0
		l.Lossy = l.Lossy || word == "loss" || word == "burst" || word == "corrupt"
		if jitter, ok := strings.CutPrefix(word, "±"); ok {
			l.Jitter, _ = time.ParseDuration(jitter)
		} else if i == 0 {
			l.Delay, _ = time.ParseDuration(word)
		} else if units[word] > 0 {
			n, _ := strconv.ParseFloat(words[i-1], 64)
			l.Rate = uint64(n*units[word] + 0.5)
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
