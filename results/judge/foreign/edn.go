package foreign

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"regexp"
	"strconv"
	"strings"
	"unicode"
)

// The code in edn*.go reads Clojure's data notation, as its printer writes it: values of any kind, several on a line or
// one over several lines.
//
//	r := newEDNReader(file)
//	for v, err := r.Next(); err != io.EOF; v, err = r.Next() { ... }
//
// A value is nil, a bool, an int64, a string, a Keyword, a Word, []any (a vector or a list), a Set, a
// Map or a Tagged.

type (
	// A Keyword is one without its colon.
	ednKeyword string
	// A Word is what has no type of its own here: a symbol, a character such as \a, a fraction, a number
	// that is not a whole one of 64 bits, a pattern, or an object that Clojure prints but cannot read.
	ednWord string
	// A Set has its elements in the order of the text.
	ednSet []any
	// A Map has its entries in the order of the text.
	ednMap []ednEntry
	// An Entry is a key with its value.
	ednEntry struct{ Key, Value any }
	// A Tagged is a value with a tag, such as #inst "2026-01-01", or a record.
	ednTagged struct {
		Tag   string
		Value any
	}
)

// deepest is how many collections may lie in each other.
const deepest = 1000

// errEnd is the end of the text within a value.
var errEnd = errors.New("the text ends in the middle of a value")

// A ednReader reads one value after the other.
type ednReader struct {
	in    *bufio.Reader
	line  int
	began int // the line on which the last value of Next begins
	depth int
	token []byte
	json  bool // colons separate, as commas do
}

// newEDNReader returns a Reader of UTF-8 text.
func newEDNReader(r io.Reader) *ednReader {
	return &ednReader{in: bufio.NewReaderSize(r, 1<<16), line: 1}
}

// newEDNJSONReader returns a Reader of JSON, of which all but the colons and null is EDN as well.
func newEDNJSONReader(r io.Reader) *ednReader {
	j := newEDNReader(r)
	j.json = true
	return j
}

// Line returns the number of the line on which the last value begins that Next looked at.
func (r *ednReader) Line() int { return r.began }

// parseEDN returns the value that a text is.
func parseEDN(s string) (any, error) {
	all, err := parseEDNAll(s)
	if err == nil && len(all) != 1 {
		return nil, fmt.Errorf("%.40q has %d values, expected one", s, len(all))
	}
	if err != nil {
		return nil, err
	}
	return all[0], nil
}

// parseEDNAll returns the values of a text.
func parseEDNAll(s string) (all []any, err error) {
	r := newEDNReader(strings.NewReader(s))
	for {
		v, err := r.read()
		if err == io.EOF {
			return all, nil
		}
		if err != nil {
			return nil, err
		}
		all = append(all, v)
	}
}

// Next returns the next value, and io.EOF after the last. Where a list is around them all, as in a
// vector of maps, its brackets are passed over: a long one never is in memory as a whole.
func (r *ednReader) Next() (any, error) {
	for {
		c, err := r.skip()
		r.began = r.line
		if err != nil {
			return nil, err
		}
		if strings.IndexByte("[]()", c) < 0 {
			return r.value(c)
		}
	}
}

// read returns the next value; io.EOF where there is none.
func (r *ednReader) read() (any, error) {
	c, err := r.skip()
	if err != nil {
		return nil, err
	}
	return r.value(c)
}

// value returns the value that begins with the byte.
func (r *ednReader) value(c byte) (any, error) {
	if r.depth++; r.depth > deepest {
		return nil, fmt.Errorf("more than %d collections in each other", deepest)
	}
	defer func() { r.depth-- }()
	switch c {
	case '"':
		return r.text()
	case '[':
		return r.until(']')
	case '(':
		return r.until(')')
	case '{':
		return r.entries()
	case ']', ')', '}':
		return nil, fmt.Errorf("did not expect %q", c)
	case '#':
		return r.dispatch()
	case '^': // metadata, which belongs to the value after it
		if _, err := r.must(); err != nil {
			return nil, err
		}
		return r.must()
	case '\\':
		return r.character()
	}
	return r.word(c)
}

// must returns the next value of a collection that has not ended.
func (r *ednReader) must() (any, error) {
	v, err := r.read()
	if err == io.EOF {
		err = errEnd
	}
	return v, err
}

// dispatch reads what begins with #.
func (r *ednReader) dispatch() (any, error) {
	c, err := r.next()
	if err != nil {
		return nil, errEnd
	}
	switch c {
	case '{':
		all, err := r.until('}')
		return ednSet(all), err
	case '"': // a pattern
		s, err := r.text()
		return ednWord("#" + string(appendQuoted(nil, s))), err
	case '<':
		return r.unreadable()
	case '(', '[':
		return r.value(c)
	}
	tag, err := r.wordFrom(c)
	if err != nil {
		return nil, err
	}
	if c == '#' || c == '\'' { // ##Inf, #'name/of-a-var
		return ednWord("#" + tag), nil
	}
	v, err := r.must()
	return ednTagged{tag, v}, err
}

// unreadable reads an object as old versions of Clojure print it: #<Name text>.
func (r *ednReader) unreadable() (any, error) {
	r.token = append(r.token[:0], "#<"...)
	for open := 1; open > 0; {
		c, err := r.next()
		if err != nil || c == '\n' {
			return nil, errors.New("an object that begins with #< has no end on its line")
		}
		r.token = append(r.token, c)
		switch c {
		case '<':
			open++
		case '>':
			open--
		}
	}
	return ednWord(r.token), nil
}

// character reads one after its backslash: a, newline, u0061, or a bracket.
func (r *ednReader) character() (any, error) {
	c, _, err := r.in.ReadRune()
	if err != nil {
		return nil, errEnd
	}
	if c == '\n' {
		r.line++
	}
	if !unicode.IsLetter(c) && !unicode.IsDigit(c) {
		return ednWord(`\` + string(c)), nil
	}
	rest, err := r.rest()
	return ednWord(`\` + string(c) + rest), err
}

// until reads the values up to a bracket.
func (r *ednReader) until(end byte) ([]any, error) {
	all := []any{}
	for {
		c, err := r.skip()
		if err == io.EOF {
			return nil, errEnd
		}
		if err != nil {
			return nil, err
		}
		if c == end {
			return all, nil
		}
		v, err := r.value(c)
		if err != nil {
			return nil, err
		}
		all = append(all, v)
	}
}

func (r *ednReader) entries() (any, error) {
	all, err := r.until('}')
	if err != nil {
		return nil, err
	}
	if len(all)%2 != 0 {
		return nil, errors.New("a map has a key without a value")
	}
	m := make(ednMap, len(all)/2)
	for i := range m {
		m[i] = ednEntry{all[2*i], all[2*i+1]}
	}
	return m, nil
}

// ednNumber is one that is no int64: long, a fraction, with a point, or to another base.
var ednNumber = regexp.MustCompile(`^[+-]?(\d+(/\d+|N)?|\d+(\.\d*)?([eE][+-]?\d+)?M?|0[xX][0-9a-fA-F]+N?|\d\d?[rR][0-9a-zA-Z]+)$`)

// word reads a keyword, a number, a symbol, nil, true or false.
func (r *ednReader) word(c byte) (any, error) {
	s, err := r.wordFrom(c)
	if err != nil {
		return nil, err
	}
	switch s {
	case "nil":
		return nil, nil
	case "null":
		if r.json {
			return nil, nil
		}
	case "true", "false":
		return s == "true", nil
	}
	if s[0] == ':' {
		if s = strings.TrimLeft(s, ":"); s == "" {
			return nil, errors.New("a colon without a name")
		}
		return ednKeyword(s), nil
	}
	digit := s[0]
	if (digit == '-' || digit == '+') && len(s) > 1 {
		digit = s[1]
	}
	if digit < '0' || digit > '9' {
		return ednWord(s), nil
	}
	if n, err := strconv.ParseInt(strings.TrimSuffix(s, "N"), 10, 64); err == nil {
		return n, nil
	}
	if !ednNumber.MatchString(s) {
		return nil, fmt.Errorf("%.40q is not a number", s)
	}
	return ednWord(s), nil
}

// wordFrom reads the rest of a word whose first byte is known.
func (r *ednReader) wordFrom(c byte) (string, error) {
	r.token = append(r.token[:0], c)
	err := r.more()
	return string(r.token), err
}

func (r *ednReader) rest() (string, error) {
	r.token = r.token[:0]
	err := r.more()
	return string(r.token), err
}

// more appends the bytes up to the end of the word.
func (r *ednReader) more() error {
	for {
		c, err := r.next()
		if err == io.EOF {
			return nil
		}
		if err != nil {
			return err
		}
		if space(c) || strings.IndexByte(`"[](){};`, c) >= 0 {
			r.unread(c)
			return nil
		}
		r.token = append(r.token, c)
	}
}

func space(c byte) bool { return c <= ' ' || c == ',' }

// skip returns the next byte that is neither white space nor part of a comment.
func (r *ednReader) skip() (byte, error) {
	for {
		c, err := r.next()
		if err != nil {
			return 0, err
		}
		switch {
		case space(c), r.json && c == ':':
		case c == ';':
			for c != '\n' && c != '\r' {
				if c, err = r.next(); err != nil {
					return 0, err
				}
			}
		case c == '#':
			if after, _ := r.in.Peek(1); len(after) == 0 || after[0] != '_' {
				return c, nil
			}
			_, _ = r.next() // the _ that was seen
			if _, err := r.must(); err != nil {
				return 0, err
			}
		default:
			return c, nil
		}
	}
}

func (r *ednReader) next() (byte, error) {
	c, err := r.in.ReadByte()
	if c == '\n' {
		r.line++
	}
	return c, err
}

func (r *ednReader) unread(c byte) {
	if c == '\n' {
		r.line--
	}
	_ = r.in.UnreadByte() // a byte was read just before
}
