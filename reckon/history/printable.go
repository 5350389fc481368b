package history

import (
	"bytes"
	"io"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Printable returns the text with every character that cannot be printed, except for ends of lines
// and tabs, written as in Go: a control character becomes "\\x1b". A record may contain anything
// that a store, a file's name or a stranger put there, and must neither control a terminal nor
// break a drawing.
func Printable(s string) string {
	if !strings.ContainsFunc(s, isUnprintable) && utf8.ValidString(s) {
		return s
	}
	var b strings.Builder
	for i, r := range s {
		switch _, size := utf8.DecodeRuneInString(s[i:]); {
		case r == utf8.RuneError && size == 1:
			b.WriteString(`\x` + strconv.FormatUint(uint64(s[i])|0x100, 16)[1:])
		case isUnprintable(r):
			quoted := strconv.QuoteRuneToASCII(r)
			b.WriteString(quoted[1 : len(quoted)-1])
		default:
			b.WriteRune(r)
		}
	}
	return b.String()
}

func isUnprintable(r rune) bool { return !unicode.IsGraphic(r) && r != '\n' && r != '\t' }

// PrintableWriter returns a writer that passes on Printable text. Where a call of Write ends within a
// character, that character is passed on with the next call.
func PrintableWriter(w io.Writer) io.Writer { return &printableWriter{w: w} }

type printableWriter struct {
	w    io.Writer
	half []byte // the beginning of a character
}

func (p *printableWriter) Write(b []byte) (int, error) {
	all := append(p.half, b...)
	whole := len(all)
	for i := max(0, len(all)-utf8.UTFMax+1); i < len(all); i++ {
		if utf8.RuneStart(all[i]) && !utf8.FullRune(all[i:]) {
			whole = i
			break
		}
	}
	p.half = bytes.Clone(all[whole:])
	if _, err := io.WriteString(p.w, Printable(string(all[:whole]))); err != nil {
		return 0, err
	}
	return len(b), nil
}
