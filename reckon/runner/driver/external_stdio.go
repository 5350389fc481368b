package driver

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"io"
	"iter"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
)

// Reckon and the program exchange frames over the program's standard input (->) and output (<-). A frame is a length (4
// bytes, little endian) and a JSON object. Operations with "prereq" are to be done at once, and their results are
// ignored.
//
//	-> {"kind":"preload","prereq":true,"operation":{"payload":{"kind":"read","key":"7"},"time":0}}
//	-> {"kind":"preload","prereq":false,"operation":{"payload":{"kind":"write","key":"7","value":"00a"},"time":0.01}}
//	-> {"kind":"finalise"}           <- {"kind":"ready"}
//	-> {"kind":"start"}              <- {"kind":"result","t_submitted":..,"t_result":..,"result":"Success","op_kind":"write","clientid":"0","other":{"target":"..","expected_start":..}}
//	                                 <- {"kind":"finished"}
//
// "time" is in seconds since the arrival of "start"; the times of a result are in Unix seconds. A
// result need not name its key, so there must be exactly one for each operation: in order of
// expected_start they are the schedule. "other" may also have "key", "value" and "revision": with the
// value that each read returned, the checks can judge reads too.

// A message is a frame to the program.
type message struct {
	Kind      string     `json:"kind"`
	Prereq    *bool      `json:"prereq,omitempty"`
	Operation *operation `json:"operation,omitempty"`
}

type operation struct {
	Payload payload `json:"payload"`
	Time    float64 `json:"time"` // seconds since the start
}

type payload struct {
	Kind  string  `json:"kind"`
	Key   string  `json:"key"`
	Value *string `json:"value,omitempty"`
}

// preloadMessage returns the message that hands the operation over.
func preloadMessage(op reckon.Op, prereq bool) message {
	p := payload{Kind: op.Kind.String(), Key: op.Key}
	if op.Kind == history.Write {
		p.Value = &op.Value
	}
	return message{"preload", &prereq, &operation{p, op.Due.Seconds()}}
}

// A result is a message from the program, of any kind.
type result struct {
	Kind      string   `json:"kind"`
	Submitted *float64 `json:"t_submitted"` // Unix seconds
	Returned  *float64 `json:"t_result"`
	Result    string   `json:"result"` // "Success", or what went wrong
	OpKind    string   `json:"op_kind"`
	Other     struct {
		Target   string          `json:"target"`
		Expected *float64        `json:"expected_start"`
		Key      *string         `json:"key"`
		Value    json.RawMessage `json:"value"` // null where a read found no such key
		Revision int64           `json:"revision"`
	} `json:"other"`

	arrived time.Time // when it was read
}

// isPresent reports whether r is a real result, not the zero value that marks a missing one.
func (r result) isPresent() bool { return r.Returned != nil }

// contradicts reports whether the result is of another kind than op, or names another key.
func (r result) contradicts(op reckon.Op) bool {
	return r.OpKind != op.Kind.String() || (r.Other.Key != nil && *r.Other.Key != op.Key)
}

// clockLead returns a lower bound on how far the program's clock is ahead.
func (r result) clockLead() time.Duration {
	return time.Duration((*r.Returned - float64(r.arrived.UnixNano())/1e9) * float64(time.Second))
}

// success is the result of an operation that succeeded.
const success = "Success"

// maxFrameBytes is the largest frame that is read, in bytes. Plain text decodes to a larger length.
const maxFrameBytes = 1 << 20

func writeFrame(w io.Writer, m message) error {
	b, err := json.Marshal(m)
	if err != nil {
		return err
	}
	_, err = w.Write(append(binary.LittleEndian.AppendUint32(nil, uint32(len(b))), b...))
	return err
}

// readFrame reads the next frame, and returns io.EOF at the end of the output.
func readFrame(r io.Reader) (m result, err error) {
	var head [4]byte
	if _, err := io.ReadFull(r, head[:]); err != nil {
		if err == io.ErrUnexpectedEOF {
			return m, fmt.Errorf("its output ends within a frame")
		}
		return m, err
	}
	n := binary.LittleEndian.Uint32(head[:])
	if n > maxFrameBytes {
		rest := make([]byte, 60)
		k, _ := io.ReadFull(r, rest) // as much as there is
		return m, fmt.Errorf("what it prints is no frame: %q", append(head[:], rest[:k]...))
	}
	body := make([]byte, n)
	if _, err := io.ReadFull(r, body); err != nil {
		return m, fmt.Errorf("its output ends within a frame")
	}
	if err := json.Unmarshal(body, &m); err != nil {
		return m, fmt.Errorf("a frame of it cannot be read: %w: %.100q", err, body)
	}
	return m, m.validate(body)
}

// validate returns an error if a result lacks a field that it needs, or contradicts itself.
func (r result) validate(body []byte) error {
	if r.Kind != "result" {
		return nil
	}
	switch {
	case r.Submitted == nil || r.Returned == nil || r.Other.Expected == nil:
		return fmt.Errorf("a result of it lacks t_submitted, t_result or other.expected_start: %.200q", body)
	case r.OpKind != history.Read.String() && r.OpKind != history.Write.String():
		return fmt.Errorf("a result of it has op_kind %q, not read or write", r.OpKind)
	case *r.Returned < *r.Submitted:
		return fmt.Errorf("a result of it came before it was submitted: %.200q", body)
	}
	return nil
}

// schedule returns the whole load. Each operation is due at a different microsecond, because results are matched to
// operations by due time.
func schedule(ops iter.Seq[reckon.Op], duration time.Duration) (all []reckon.Op) {
	last := -time.Microsecond
	for op := range ops {
		if op.Due >= duration {
			break
		}
		op.Due = max(op.Due.Round(time.Microsecond), last+time.Microsecond)
		last = op.Due
		all = append(all, op)
	}
	return all
}

// clockTolerance is by how much the start of the load may differ between two results: some programs
// count in milliseconds.
const clockTolerance = 2 * time.Millisecond

// match sorts the results into the order of the schedule. It returns an error unless each operation
// has exactly one that fits.
func match(schedule []reckon.Op, results []result) error {
	if len(results) != len(schedule) {
		return fmt.Errorf("it gave %d results for %d operations", len(results), len(schedule))
	}
	slices.SortStableFunc(results, func(a, b result) int { return cmp.Compare(*a.Other.Expected, *b.Other.Expected) })
	minBase := math.Inf(1)
	maxBase := math.Inf(-1)
	for i, r := range results {
		op := schedule[i]
		if i > 0 && *r.Other.Expected == *results[i-1].Other.Expected {
			return fmt.Errorf("two of its results have the same expected_start, %f: "+
				"their operations cannot be identified", *r.Other.Expected)
		}
		if r.contradicts(op) {
			return fmt.Errorf("its result number %d by expected_start is a %s, and the schedule has %s there",
				i+1, r.OpKind, op)
		}
		if *r.Submitted < *r.Other.Expected-clockTolerance.Seconds() {
			return fmt.Errorf("it submitted %s before it was due", op)
		}
		base := *r.Other.Expected - op.Due.Seconds()
		minBase = min(minBase, base)
		maxBase = max(maxBase, base)
	}
	if maxBase-minBase > clockTolerance.Seconds() {
		return fmt.Errorf("its expected_start does not follow the schedule: it is off by up to %.0f ms",
			1e3*(maxBase-minBase))
	}
	return nil
}

// matchPartial returns the results of an interrupted load in the order of the schedule, with a zero result for each
// operation that has none. It assumes that most operations have one, including the first. A result is matched by its
// due time, and must be four times as near to its operation as to the neighbouring ones. It returns an error if more
// than 1% of the results are ambiguous, or if a result contradicts its operation.
func matchPartial(schedule []reckon.Op, results []result) ([]result, error) {
	matched := make([]result, len(schedule))
	if len(results) == 0 || len(schedule) == 0 {
		return matched, nil
	}
	slices.SortStableFunc(results, func(a, b result) int { return cmp.Compare(*a.Other.Expected, *b.Other.Expected) })
	base := *results[0].Other.Expected - schedule[0].Due.Seconds()
	distance := func(i int, r *result) float64 {
		if i < 0 || i >= len(schedule) {
			return math.Inf(1)
		}
		return math.Abs(*r.Other.Expected - base - schedule[i].Due.Seconds())
	}
	ambiguous := 0
	i := 0
	for k := range results {
		r := &results[k]
		for distance(i+1, r) <= distance(i, r) {
			i++
		}
		off := distance(i, r)
		switch op := schedule[i]; {
		case off > clockTolerance.Seconds():
			return nil, fmt.Errorf("its expected_start does not follow the schedule: it is off by %.0f ms", 1e3*off)
		case matched[i].isPresent() || 4*off > min(distance(i-1, r), distance(i+1, r)):
			ambiguous++
		case r.contradicts(op):
			return nil, fmt.Errorf("its result for %v into the load is a %s, and the schedule has %s there",
				op.Due, r.OpKind, op)
		default:
			matched[i] = *r
		}
	}
	if ambiguous > len(results)/100 {
		return nil, fmt.Errorf("the load was cut short, "+
			"and %d of its %d results cannot be told apart by their expected_start", ambiguous, len(results))
	}
	return matched, nil
}

// floatTimeError is the rounding error of a Unix time as a 64-bit float. The interval of an operation is
// widened by it, so that two operations that overlapped are never recorded as one after the other.
const floatTimeError = 500 * time.Nanosecond

// applyTo gives the operation the outcome and times of the result. base is the wall clock's reading at
// zero of the run's clock, in nanoseconds.
func (r result) applyTo(op *reckon.Op, base int64, members []reckon.Member) {
	instant := func(unix float64) time.Duration {
		seconds, fraction := math.Modf(unix)
		return time.Duration(int64(seconds)*int64(time.Second) + int64(fraction*float64(time.Second)) - base)
	}
	op.Call, op.Return = instant(*r.Submitted)-floatTimeError, instant(*r.Returned)+floatTimeError
	op.Member = memberAt(r.Other.Target, members)
	op.Error = ""
	op.Via = op.Member
	op.Outcome = history.Unknown
	if r.Result != success {
		op.Error = cmp.Or(r.Result, "the client program gave no reason")
		if op.Kind == history.Read {
			op.Outcome = history.Failed
		}
		return
	}
	op.Outcome = history.OK
	op.Revision = r.Other.Revision
	if op.Kind == history.Read {
		op.Unobserved = !r.readValue(&op.Value)
	}
}

// readValue decodes the value that the read returned, and reports whether the result has one.
func (r result) readValue(to *string) bool {
	if bytes.Equal(r.Other.Value, []byte("null")) {
		*to = ""
		return true
	}
	return len(r.Other.Value) > 0 && json.Unmarshal(r.Other.Value, to) == nil
}

// memberAt returns the member whose name or address is in the target, or "".
func memberAt(target string, members []reckon.Member) string {
	host := strings.TrimPrefix(strings.TrimPrefix(target, "http://"), "https://")
	host, _, _ = strings.Cut(host, ":")
	for _, m := range members {
		if host == m.Name || host == m.Addr.String() {
			return m.Name
		}
	}
	return ""
}
