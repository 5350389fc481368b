package history

import (
	"bytes"
	"encoding/json"
	"slices"
	"strconv"
)

// appendTxn appends the transaction as encoding/json would, except that values are abridged.
func appendTxn(b []byte, t *Txn) []byte {
	start := len(b)
	b = append(b, '{')
	b = appendList(b, "if", t.If, appendCompare)
	b = appendList(b, "then", t.Then, appendAction)
	b = appendList(b, "else", t.Else, appendAction)
	if t.Held {
		b = append(b, `"held":true,`...)
	}
	b = appendList(b, "answers", t.Answers, appendAnswer)
	return closeObject(b, start)
}

// appendList appends a field with a comma after it, nothing where the list is empty.
func appendList[T any](b []byte, name string, all []T, appendItem func([]byte, *T) []byte) []byte {
	if len(all) == 0 {
		return b
	}
	b = append(b, '"')
	b = append(b, name...)
	b = append(b, `":[`...)
	for i := range all {
		if i > 0 {
			b = append(b, ',')
		}
		b = appendItem(b, &all[i])
	}
	return append(b, `],`...)
}

// closeObject ends the object that began at start, whose fields each left a comma behind.
func closeObject(b []byte, start int) []byte {
	if len(b) > start+1 {
		b = b[:len(b)-1]
	}
	return append(b, '}')
}

func appendText(b []byte, name, value string) []byte {
	b = append(b, '"')
	b = append(b, name...)
	b = append(b, `":`...)
	return append(appendString(b, value), ',')
}

func appendNumber(b []byte, name string, n int64) []byte {
	if n == 0 {
		return b
	}
	b = append(b, '"')
	b = append(b, name...)
	b = append(b, `":`...)
	return append(strconv.AppendInt(b, n, 10), ',')
}

func appendCompare(b []byte, c *Compare) []byte {
	start := len(b)
	b = appendText(append(b, '{'), "key", c.Key)
	if c.Prefix {
		b = append(b, `"prefix":true,`...)
	}
	b = appendText(b, "what", string(c.What))
	b = appendText(b, "is", c.Is)
	b = appendNumber(b, "number", c.Number)
	if c.Value != "" {
		b = appendText(b, "value", Abridge(c.Value))
	}
	return closeObject(b, start)
}

func appendAction(b []byte, a *Action) []byte {
	start := len(b)
	b = appendText(append(b, '{'), "do", string(a.Do))
	b = appendText(b, "key", a.Key)
	if a.Prefix {
		b = append(b, `"prefix":true,`...)
	}
	if a.Start != "" {
		b = appendText(b, "start", a.Start)
	}
	if a.Value != "" {
		b = appendText(b, "value", Abridge(a.Value))
	}
	b = appendNumber(b, "lease", a.Lease)
	b = appendNumber(b, "limit", a.Limit)
	b = appendNumber(b, "at", a.At)
	return closeObject(b, start)
}

func appendAnswer(b []byte, a *Answer) []byte {
	start := len(b)
	b = appendList(append(b, '{'), "keys", a.Keys, appendKV)
	b = appendNumber(b, "count", a.Count)
	return closeObject(b, start)
}

func appendKV(b []byte, kv *KV) []byte {
	start := len(b)
	b = appendText(append(b, '{'), "key", kv.Key)
	b = appendText(b, "value", Abridge(kv.Value))
	for _, f := range [...]struct {
		name string
		n    int64
	}{{`"created":`, kv.Created}, {`"modified":`, kv.Modified}, {`"version":`, kv.Version}} {
		b = append(b, f.name...)
		b = append(strconv.AppendInt(b, f.n, 10), ',')
	}
	b = appendNumber(b, "lease", kv.Lease)
	return closeObject(b, start)
}

// A reader reads JSON as it is written above. Anything else (an escape, a space, a null, an empty
// list) sets bad, and is left to encoding/json.
type reader struct {
	d   *opDecoder
	b   []byte
	bad bool
}

func (r *reader) txn() *Txn {
	t := &Txn{}
	r.object(func(name []byte) {
		switch string(name) {
		case "if":
			t.If = readList(r, t.If, &r.d.compares, r.compare)
		case "then":
			t.Then = readList(r, t.Then, &r.d.actions, r.action)
		case "else":
			t.Else = readList(r, t.Else, &r.d.actions, r.action)
		case "answers":
			t.Answers = readList(r, t.Answers, &r.d.answers, r.answer)
		case "held":
			t.Held = r.boolean()
		default:
			r.bad = true
		}
	})
	return t
}

// consume consumes the byte if it is next.
func (r *reader) consume(c byte) bool {
	if r.bad || len(r.b) == 0 || r.b[0] != c {
		return false
	}
	r.b = r.b[1:]
	return true
}

func (r *reader) expect(c byte) {
	if !r.consume(c) {
		r.bad = true
	}
}

// readAllCleanly reports whether all input was read without anything unusual.
func (r *reader) readAllCleanly() bool { return !r.bad && len(r.b) == 0 }

// object reads a JSON object. It calls field with each name, and field must read the value.
func (r *reader) object(field func(name []byte)) {
	r.expect('{')
	if r.consume('}') {
		return
	}
	for !r.bad {
		name := r.text()
		r.expect(':')
		if r.bad {
			return
		}
		field(name)
		if !r.consume(',') {
			r.expect('}')
			return
		}
	}
}

// readList reads a JSON array. A repeated field sets bad, because encoding/json would merge it. The elements are
// collected in scratch and then copied, so that the result has no spare capacity.
func readList[T any](r *reader, existing []T, scratch *[]T, readItem func(*T)) []T {
	r.expect('[')
	if existing != nil {
		r.bad = true
	}
	all := (*scratch)[:0]
	for !r.bad {
		all = append(all, *new(T))
		readItem(&all[len(all)-1])
		if !r.consume(',') {
			r.expect(']')
			break
		}
	}
	*scratch = all
	return slices.Clone(all)
}

func (r *reader) text() []byte {
	s, rest, ok := plainString(r.b)
	if !ok {
		r.bad = true
	}
	r.b = rest
	return s
}

func (r *reader) internedText() string { return r.d.intern(r.text()) }
func (r *reader) value() string        { return r.d.packString(r.text()) }

func (r *reader) boolean() bool {
	rest, isTrue := bytes.CutPrefix(r.b, []byte("true"))
	if !isTrue {
		var isFalse bool
		rest, isFalse = bytes.CutPrefix(r.b, []byte("false"))
		r.bad = r.bad || !isFalse
	}
	r.b = rest
	return isTrue
}

func (r *reader) number() int64 {
	end := 0
	for end < len(r.b) && isIntegerByte(r.b[end]) {
		end++
	}
	n, ok := parseInteger(r.b[:end])
	if !ok {
		r.bad = true
	}
	r.b = r.b[end:]
	return n
}

func isIntegerByte(c byte) bool { return c == '-' || (c >= '0' && c <= '9') }

func (r *reader) compare(c *Compare) {
	r.object(func(name []byte) {
		switch string(name) {
		case "key":
			c.Key = r.internedText()
		case "prefix":
			c.Prefix = r.boolean()
		case "what":
			c.What = What(r.internedText())
		case "is":
			c.Is = r.internedText()
		case "number":
			c.Number = r.number()
		case "value":
			c.Value = r.value()
		default:
			r.bad = true
		}
	})
}

func (r *reader) action(a *Action) {
	r.object(func(name []byte) {
		switch string(name) {
		case "do":
			a.Do = Do(r.internedText())
		case "key":
			a.Key = r.internedText()
		case "prefix":
			a.Prefix = r.boolean()
		case "start":
			a.Start = r.internedText()
		case "value":
			a.Value = r.value()
		case "lease":
			a.Lease = r.number()
		case "limit":
			a.Limit = r.number()
		case "at":
			a.At = r.number()
		default:
			r.bad = true
		}
	})
}

func (r *reader) answer(a *Answer) {
	r.object(func(name []byte) {
		switch string(name) {
		case "keys":
			a.Keys = readList(r, a.Keys, &r.d.keys, r.kv)
		case "count":
			a.Count = r.number()
		default:
			r.bad = true
		}
	})
}

func (r *reader) kv(kv *KV) {
	r.object(func(name []byte) {
		switch string(name) {
		case "key":
			kv.Key = r.internedText()
		case "value":
			kv.Value = r.value()
		case "created":
			kv.Created = r.number()
		case "modified":
			kv.Modified = r.number()
		case "version":
			kv.Version = r.number()
		case "lease":
			kv.Lease = r.number()
		default:
			r.bad = true
		}
	})
}

// decodeChange decodes a line of the store's change history.
func (d *opDecoder) decodeChange(line []byte, c *Change) error {
	if d.fastChange(line, c) {
		return nil
	}
	*c = Change{}
	return json.Unmarshal(line, c)
}

// fastChange reads the line into c and reports whether it understood all of it.
func (d *opDecoder) fastChange(line []byte, c *Change) bool {
	r := reader{d: d, b: line}
	r.object(func(name []byte) {
		switch string(name) {
		case "revision":
			c.Revision = r.number()
		case "version":
			c.Version = r.number()
		case "created":
			c.Created = r.number()
		case "key":
			c.Key = r.internedText()
		case "value":
			c.Value = r.value()
		case "deleted":
			c.Deleted = r.boolean()
		case "member":
			c.Member = r.internedText()
		case "lease":
			c.Lease = r.number()
		default:
			r.bad = true
		}
	})
	return r.readAllCleanly()
}
