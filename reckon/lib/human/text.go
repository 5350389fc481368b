package human

import (
	"bytes"
	"fmt"
	"io"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// The code in text*.go decodes text files: UTF-8, or UTF-16 if a byte order mark says so. It refuses anything else,
// because other encodings cannot be told apart by their bytes.

// DecodeText returns the text as UTF-8, without a byte order mark.
func DecodeText(b []byte) ([]byte, error) { return io.ReadAll(NewTextReader(bytes.NewReader(b))) }

// NewTextReader returns a reader that decodes r as Decode does.
func NewTextReader(r io.Reader) io.Reader {
	return transform.NewReader(r, transform.Chain(unicode.BOMOverride(transform.Nop), new(validator)))
}

// A validator copies UTF-8, and names the line of anything else. A zero byte is a sign of UTF-16 without a mark.
type validator struct{ lines int }

func (v *validator) Reset() { v.lines = 0 }

func (v *validator) Transform(dst, src []byte, atEOF bool) (written, read int, err error) {
	written, read, err = encoding.UTF8Validator.Transform(dst, src, atEOF)
	if zero := bytes.IndexByte(src[:read], 0); zero >= 0 {
		written = zero
		read = zero
		err = encoding.ErrInvalidUTF8
	}
	v.lines += bytes.Count(src[:read], []byte("\n"))
	if err == encoding.ErrInvalidUTF8 {
		err = fmt.Errorf(`line %d has the byte 0x%02X, so the file is not UTF-8 text; save it as UTF-8, `+
			`which a spreadsheet calls "CSV UTF-8"`, v.lines+1, src[read])
	}
	return written, read, err
}
