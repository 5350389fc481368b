package foreign

import (
	"errors"
	"fmt"
	"math"
)

// Instants before and after everything that a history has.
const (
	before = math.MinInt64 / 4
	after  = math.MaxInt64 / 4
)

// A span has the places in the file where an operation begins and ends.
type span struct{ call, end int64 }

// A pairing brings the beginnings and ends of operations together.
type pairing struct {
	ops      []Op
	places   []span
	open     map[int]int // by process: its operation under way
	moments  int64
	latest   int64 // the time of the last moment
	untimed  bool  // a moment has no time, or an operation ends before it begins: the file has the order
	tied     bool  // moments in a row have the same time, of which the file has the order
	unsorted bool  // the file is not in order of time
	answered bool
	// Of jepsen.independent is a history whose operations all begin with a pair of key and value.
	paired, single bool
}

func (p *pairing) take(m moment) error {
	p.moments++
	p.untimed = p.untimed || !m.timed
	if p.moments > 1 {
		p.tied = p.tied || m.time == p.latest
		p.unsorted = p.unsorted || m.time < p.latest
	}
	p.latest = m.time
	i, busy := p.open[m.process]
	busy = busy && !m.nobody
	if m.what == "invoke" {
		if busy {
			return fmt.Errorf("process %d begins something while its last operation is under way", m.process)
		}
		if m.nobody {
			return errors.New("an operation begins without :process, so it cannot be matched with its completion")
		}
		p.open[m.process] = len(p.ops)
		return p.begin(m)
	}
	if busy {
		delete(p.open, m.process)
	} else {
		i = len(p.ops)
		if err := p.begin(m); err != nil {
			return err
		}
		p.ops[i].Unbegun = true
	}
	p.places[i].end = p.moments
	o := &p.ops[i]
	o.End = m.time
	o.Final = o.Final || m.final
	p.untimed = p.untimed || o.End < o.Call
	o.Failed = m.what == "fail"
	o.Unknown = m.what == "info"
	switch {
	case m.what == "ok" && o.Do == "txn":
		o.Parts = m.parts
	case m.what == "ok" && o.Do == "read":
		o.Unknown = !m.valued // it says nothing
		o.Value = ednText(m.answer(o.Key))
	case o.Failed && o.Do == "cas" && p.answered:
		o.Failed = false
		o.Unmatched = true
	}
	return nil
}

// begin adds an operation. Until the end of the file its key and values are texts as of EDN.
func (p *pairing) begin(m moment) error {
	o := Op{Line: m.line, Process: m.process, Do: m.do, Key: m.key, Parts: m.parts, Call: m.time, End: after}
	o.Final = m.final
	v := m.value
	if m.do != "txn" && m.key == "" {
		if key, of, ok := independent(m.do, v); ok {
			o.Key, v, p.paired = ednText(key), of, true
		} else {
			p.single = true
		}
	}
	switch pair, _ := v.([]any); {
	case m.do == "txn":
	case m.do != "cas":
		o.Value = ednText(v)
	case len(pair) != 2:
		return fmt.Errorf("cas of %.40s: expected [FROM TO] as :value, or [KEY [FROM TO]] with a key", ednText(v))
	default:
		o.From, o.Value = ednText(pair[0]), ednText(pair[1])
	}
	p.ops = append(p.ops, o)
	p.places = append(p.places, span{p.moments, after})
	return nil
}

// independent returns the key and the value of a pair, as jepsen.independent makes them.
func independent(do string, v any) (key, value any, ok bool) {
	pair, _ := v.([]any)
	if len(pair) != 2 {
		return nil, nil, false
	}
	if _, inner := pair[1].([]any); do == "cas" && !inner {
		return nil, nil, false
	}
	return pair[0], pair[1], true
}

// end returns the operations. Those under way may yet take effect.
func (p *pairing) end() (History, error) {
	if len(p.ops) == 0 {
		return nil, errors.New("it contains no operations")
	}
	for _, i := range p.open {
		p.ops[i].Unknown = true
	}
	pairs := p.paired && p.single // the values themselves are pairs
	h := p.ops[:0]
	for i, o := range p.ops {
		if o.Do == "read" && (o.Unknown || o.Failed) {
			continue
		}
		if p.untimed || p.tied && !p.unsorted {
			o.Call = p.places[i].call
			o.End = p.places[i].end
		}
		if o.Unbegun {
			o.Call = before
			o.End = after
		}
		if pairs && o.Key != "" && o.Do != "cas" {
			o.Key, o.Value = "", "["+o.Key+" "+o.Value+"]"
		}
		o.Nil = o.Do == "read" && o.Value == "nil"
		o.Key = shown(o.Key)
		o.From = shown(o.From)
		o.Value = shown(o.Value)
		h = append(h, o)
	}
	return h, nil
}

// shown returns the text of a value as people want to see it: a string without quotation marks, and
// nothing for nil.
func shown(text string) string {
	if text == "nil" {
		return ""
	}
	if text != "" && text[0] == '"' {
		if v, err := parseEDN(text); err == nil {
			return v.(string)
		}
	}
	return text
}
