package foreign

import (
	"errors"
	"slices"
	"strconv"
	"strings"
	"unicode/utf16"
	"unicode/utf8"
)

var escapes = map[byte]byte{'n': '\n', 't': '\t', 'r': '\r', 'b': '\b', 'f': '\f', '"': '"', '\\': '\\', '/': '/', '\'': '\''}

// text reads a string after its first quotation mark.
func (r *ednReader) text() (string, error) {
	b := r.token[:0]
	defer func() { r.token = b }()
	for {
		c, err := r.next()
		if err != nil {
			return "", errors.New("a string has no end")
		}
		if c == '"' {
			return string(b), nil
		}
		if c != '\\' {
			b = append(b, c)
			continue
		}
		if c, err = r.next(); err != nil {
			return "", errors.New("a string has no end")
		}
		switch as, ok := escapes[c]; {
		case ok:
			b = append(b, as)
		case c == 'u':
			b, err = r.unit(b)
			if err != nil {
				return "", err
			}
		default: // of a pattern: \d
			b = append(b, '\\', c)
		}
	}
}

// unit appends the character after \u: four digits, or two such groups.
func (r *ednReader) unit(b []byte) ([]byte, error) {
	digits, _ := r.in.Peek(4)
	code, err := strconv.ParseUint(string(digits), 16, 16)
	if err != nil || len(digits) < 4 {
		return b, errors.New(`\u in a string needs four hexadecimal digits`)
	}
	_, _ = r.in.Discard(4) // they were seen
	c := rune(code)
	if more, _ := r.in.Peek(6); utf16.IsSurrogate(c) && len(more) == 6 && string(more[:2]) == `\u` {
		if low, err := strconv.ParseUint(string(more[2:]), 16, 16); err == nil {
			c = utf16.DecodeRune(c, rune(low))
			_, _ = r.in.Discard(6) // they were seen
		}
	}
	return utf8.AppendRune(b, c), nil
}

// ednText returns a value as text that Parse reads. Equal values have equal texts: the elements of a set
// and the keys of a map are sorted.
func ednText(v any) string { return string(appendText(nil, v)) }

func appendText(b []byte, v any) []byte {
	switch v := v.(type) {
	case nil:
		return append(b, "nil"...)
	case bool:
		return strconv.AppendBool(b, v)
	case int64:
		return strconv.AppendInt(b, v, 10)
	case string:
		return appendQuoted(b, v)
	case ednKeyword:
		return append(append(b, ':'), v...)
	case ednWord:
		return append(b, v...)
	case []any:
		b = append(b, '[')
		for i, x := range v {
			if i > 0 {
				b = append(b, ' ')
			}
			b = appendText(b, x)
		}
		return append(b, ']')
	case ednSet:
		all := make([]string, len(v))
		for i, x := range v {
			all[i] = ednText(x)
		}
		slices.Sort(all)
		return append(append(append(b, "#{"...), strings.Join(all, " ")...), '}')
	case ednMap:
		all := make([]string, len(v))
		for i, e := range v {
			all[i] = ednText(e.Key) + " " + ednText(e.Value)
		}
		slices.Sort(all)
		return append(append(append(b, '{'), strings.Join(all, ", ")...), '}')
	case ednTagged:
		return appendText(append(append(append(b, '#'), v.Tag...), ' '), v.Value)
	}
	panic("edn: a value of no type that Reader returns")
}

func appendQuoted(b []byte, s string) []byte {
	b = append(b, '"')
	for i := range len(s) {
		switch c := s[i]; c {
		case '"', '\\':
			b = append(b, '\\', c)
		case '\n':
			b = append(b, `\n`...)
		default:
			b = append(b, c)
		}
	}
	return append(b, '"')
}
