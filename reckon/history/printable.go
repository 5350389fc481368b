package history

import (
	"bytes"
	"encoding/hex"
	"io"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Printable returns the text with every unprintable character escaped as in Go, such as "\x1b". It keeps newlines and
// tabs. A record may contain anything that a store, a file name or a stranger put there, and must neither control a
// terminal nor break a figure.
func Printable(s string) string {
	if !strings.ContainsFunc(s, isUnprintable) && utf8.ValidString(s) {
		return s
	}
	var b strings.Builder
	for i, r := range s {
		switch _, size := utf8.DecodeRuneInString(s[i:]); {
		case r == utf8.RuneError && size == 1:
			b.WriteString(`\x` + hex.EncodeToString([]byte{s[i]}))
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
	w       io.Writer
	partial []byte // the first bytes of a character that the last Write split
}

func (p *printableWriter) Write(b []byte) (int, error) {
	all := append(p.partial, b...)
	complete := len(all)
	for i := max(0, len(all)-utf8.UTFMax+1); i < len(all); i++ {
		if utf8.RuneStart(all[i]) && !utf8.FullRune(all[i:]) {
			complete = i
			break
		}
	}
	p.partial = bytes.Clone(all[complete:])
	if _, err := io.WriteString(p.w, Printable(string(all[:complete]))); err != nil {
		return 0, err
	}
	return len(b), nil
}
