package foreign

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"regexp"
	"strconv"
	"strings"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/lib/human"
)

// A moment is one entry of a file: an operation begins, or ends.
type moment struct {
	line    int
	process int
	nobody  bool   // the entry names no process
	what    string // "invoke", "ok", "fail" or "info"
	do      string
	key     string
	value   any
	valued  bool // the entry has a value, which may be nil
	parts   []check.AppendPart
	time    int64
	timed   bool
	final   bool // the entry carries :final?, as the last reads of Maelstrom do
}

// answer returns the value of a read, without its key.
func (m *moment) answer(key string) any {
	if pair, _ := m.value.([]any); len(pair) == 2 && key != "" && m.key == "" && ednText(pair[0]) == key {
		return pair[1]
	}
	return m.value
}

// moments reads the entries of a history in whichever form it has, judging by how it begins.
func moments(r io.Reader, take func(moment) error) error {
	in := bufio.NewReaderSize(human.NewTextReader(r), 1<<16)
	head, err := in.Peek(1 << 12)
	if err != nil && err != io.EOF {
		return err
	}
	switch {
	case jsonBegins.Match(head):
		return entries(newEDNJSONReader(in), take)
	case mapsBegin.Match(head):
		return entries(newEDNReader(in), take)
	}
	return lines(in, take)
}

var (
	// jsonBegins matches an object of JSON, whose keys are strings with a colon after them.
	jsonBegins = regexp.MustCompile(`^[\s\[]*\{\s*"[^"]*"\s*:`)
	// mapsBegin matches a collection of EDN, perhaps after comments.
	mapsBegin = regexp.MustCompile(`^(\s|,|;[^\r\n]*[\r\n])*[\[({#^]`)
)

// entries reads EDN and JSON.
func entries(r *ednReader, take func(moment) error) error {
	for {
		v, err := r.Next()
		if err == io.EOF {
			return nil
		}
		if err == nil {
			err = entry(v, r.Line(), take)
		}
		if err != nil {
			return fmt.Errorf("line %d: %w", r.Line(), err)
		}
	}
}

var errEntry = errors.New("expected a map such as {:process 0, :type :invoke, :f :read, :value nil}")

// entry takes a value that is to be a map, or a record.
func entry(v any, line int, take func(moment) error) error {
	if record, ok := v.(ednTagged); ok {
		v = record.Value
	}
	m, ok := v.(ednMap)
	if !ok {
		return errEntry
	}
	e := moment{line: line}
	var process any
	for _, x := range m {
		switch name(x.Key) {
		case "type":
			e.what = name(x.Value)
		case "f":
			e.do = name(x.Value)
		case "process":
			process = x.Value
		case "key":
			e.key = ednText(x.Value)
		case "value":
			e.value = x.Value
			e.valued = true
		case "final?":
			e.final = x.Value == true
		case "time":
			e.time, e.timed = x.Value.(int64)
		}
	}
	if e.what == "" {
		return fmt.Errorf("%w; it has no :type", errEntry)
	}
	switch p := process.(type) {
	case int64:
		e.process = int(p)
	case nil:
		e.nobody = true
	default:
		if _, word := p.(ednKeyword); word || name(p) == "nemesis" {
			return nil // not of a client
		}
		return fmt.Errorf(":process %.40s: expected a number, or :nemesis", ednText(p))
	}
	return e.completeEntry(take)
}

// name returns a keyword, which in JSON is a string with its colon or without.
func name(v any) string {
	switch v := v.(type) {
	case ednKeyword:
		return string(v)
	case string:
		return strings.TrimPrefix(v, ":")
	}
	return ""
}

// verbs are the operations that models know, and other names of them.
var verbs = map[string]string{
	"read": "read", "get": "read", "write": "write", "put": "write", "cas": "cas", "append": "append", "txn": "txn",
	"add": "add", "transfer": "transfer",
}

// completeEntry completes the entry and passes it on.
func (m moment) completeEntry(take func(moment) error) (err error) {
	switch m.what {
	case "invoke", "ok", "fail", "info":
	default:
		return fmt.Errorf("type :%s: expected :invoke, :ok, :fail or :info", m.what)
	}
	if all, list := m.value.([]any); m.do == "" && list && len(all) > 0 {
		if _, list = all[0].([]any); list {
			m.do = "txn" // as Elle's histories have it
		}
	}
	do := verbs[m.do]
	const known = ":read, :write, :cas, :get, :put, :append, :txn, :add or :transfer"
	if m.do == "" {
		return errors.New("the entry has no :f; expected " + known)
	}
	if do == "" {
		return fmt.Errorf("reckon has no model for the operation :%s; it judges %s", m.do, known)
	}
	if m.do = do; do == "txn" {
		if m.parts, err = parts(m.value); err != nil {
			return err
		}
	}
	return take(m)
}

// parts reads the parts of a transaction as Elle's list-append has them.
func parts(v any) (parts []check.AppendPart, err error) {
	all, ok := v.([]any)
	if !ok && v != nil {
		return nil, errors.New("expected a list of parts such as [:append 5 1] and [:r 5 [1]] as :value of a :txn")
	}
	for _, x := range all {
		part, _ := x.([]any)
		if len(part) == 2 && name(part[0]) == "r" {
			part = append(part, nil) // before it was read
		}
		if isRegisterPart(part) {
			return nil, fmt.Errorf("reckon has no model for transactions on registers, such as %.60s "+
				"(Elle's rw-register); it judges those that append to lists (list-append)", ednText(x))
		}
		if len(part) != 3 || name(part[0]) != "append" && name(part[0]) != "r" {
			return nil, fmt.Errorf("part %.60s: expected [:append KEY ELEMENT] or [:r KEY LIST]", ednText(x))
		}
		p := check.AppendPart{Key: plain(part[1]), Read: name(part[0]) == "r"}
		if list, ok := part[2].([]any); ok && p.Read {
			for _, e := range list {
				p.List = append(p.List, plain(e))
			}
		} else if !p.Read {
			p.Value = plain(part[2])
		}
		parts = append(parts, p)
	}
	return parts, nil
}

// isRegisterPart reports whether the part of a transaction writes a register, or has read a number from one.
func isRegisterPart(part []any) bool {
	if len(part) != 3 {
		return false
	}
	_, number := part[2].(int64)
	return name(part[0]) == "w" || (name(part[0]) == "r" && number)
}

func plain(v any) string { return shown(ednText(v)) }

// entryLine is an entry as Jepsen logs it, and writes it to history.txt: process, type, operation,
// value and perhaps an error. A log has a time, a level and the name of the logger before it.
var entryLine = regexp.MustCompile(`^(?:.*\bjepsen\.util:?\s+(?:-\s+)?)?(:?[\w-]+)\s+:(invoke|ok|fail|info)\s+:([\w-]+)(?:\s+(.*))?$`)

// logLine is any line of a log: its level comes after the time.
var logLine = regexp.MustCompile(`^(\S+\s+){0,2}(TRACE|DEBUG|INFO|WARN|ERROR)\b`)

// lines reads the text form.
func lines(in io.Reader, take func(moment) error) error {
	s := bufio.NewScanner(in)
	s.Buffer(nil, 1<<26)
	s.Split(anyLine)
	log := false // it may have lines of other kinds
	for n := 1; s.Scan(); n++ {
		at := strings.TrimSpace(s.Text())
		if at == "" || at[0] == ';' {
			continue
		}
		m := entryLine.FindStringSubmatch(at)
		if log = log || logLine.MatchString(at); log && m == nil {
			continue
		}
		err := errors.New("expected a line such as 0 :invoke :write 1, or a map such as {:process 0, :type :invoke, :f :write, :value 1}")
		if m != nil {
			err = parseColumns(m, n, take)
		}
		if err != nil {
			return fmt.Errorf("line %d: %w", n, err)
		}
	}
	return s.Err()
}

// anyLine splits at the ends of lines of any system: LF, CR LF, and CR alone.
func anyLine(data []byte, atEOF bool) (advance int, line []byte, err error) {
	i := bytes.IndexAny(data, "\r\n")
	switch {
	case i < 0 && atEOF && len(data) > 0:
		return len(data), data, nil
	case i < 0, data[i] == '\r' && i+1 == len(data) && !atEOF:
		return 0, nil, nil
	case data[i] == '\r' && i+1 < len(data) && data[i+1] == '\n':
		return i + 2, data[:i], nil
	}
	return i + 1, data[:i], nil
}

// parseColumns takes the columns of a line.
func parseColumns(columns []string, line int, take func(moment) error) error {
	if columns[1][0] == ':' {
		return nil // not of a client
	}
	process, err := strconv.Atoi(columns[1])
	if err != nil {
		return fmt.Errorf("process %q: expected a number", columns[1])
	}
	e := moment{line: line, process: process, what: columns[2], do: columns[3]}
	if values, err := parseEDNAll(columns[4]); err != nil && len(values) == 0 {
		return err
	} else if len(values) > 0 {
		e.value = values[0]
		e.valued = true // a reason may follow, in any form
	}
	return e.completeEntry(take)
}
