package human

import (
	"io"
	"strings"
	"testing"
	"testing/iotest"
	"unicode/utf8"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/simplifiedchinese"
	"golang.org/x/text/encoding/unicode"
)

func encoded(t *testing.T, e encoding.Encoding, s string) string {
	t.Helper()
	out, err := e.NewEncoder().String(s)
	require.NoError(t, err)
	return out
}

var (
	littleEndian = unicode.UTF16(unicode.LittleEndian, unicode.IgnoreBOM)
	bigEndian    = unicode.UTF16(unicode.BigEndian, unicode.IgnoreBOM)
)

func TestAByteOrderMarkSaysTheEncoding(t *testing.T) {
	const table = "rtt,São Paulo,Zürich\r\nSão Paulo,—,201\r\n"
	for _, want := range []string{"", "a", "é", table, strings.Repeat("北\n", 5000)} {
		marked := "\uFEFF" + want
		for _, given := range []string{want, marked, encoded(t, littleEndian, marked), encoded(t, bigEndian, marked)} {
			got, err := DecodeText([]byte(given))
			assert.Equal(t, want, string(got), "%.40q", given)
			assert.NoError(t, err, "%.40q", given)
			slow, err := io.ReadAll(NewTextReader(iotest.OneByteReader(strings.NewReader(given))))
			assert.Equal(t, want, string(slow), "%.40q, byte by byte", given)
			assert.NoError(t, err, "%.40q, byte by byte", given)
		}
	}
}

func TestOtherEncodingsAreRefusedWithTheLineAndTheByte(t *testing.T) {
	for given, want := range map[string]string{
		encoded(t, charmap.Windows1252, "rtt,a\nZürich,1\n"): "line 2 has the byte 0xFC",
		encoded(t, charmap.Windows1251, "rtt,a\nМосква,1\n"): "line 2 has the byte 0xCC",
		encoded(t, simplifiedchinese.GBK, "a\n\n北京"):         "line 3 has the byte 0xB1",
		encoded(t, littleEndian, "rtt"):                      "line 1 has the byte 0x00",
		encoded(t, bigEndian, "rtt"):                         "line 1 has the byte 0x00",
		"\uFEFFZürich\nGen\xE8":                              "line 2 has the byte 0xE8",
		strings.Repeat("é\n", 9000) + "\xE8ve":               "line 9001 has the byte 0xE8",
	} {
		_, err := DecodeText([]byte(given))
		if assert.Error(t, err, "%.40q", given) {
			assert.True(t, strings.HasPrefix(err.Error(), want), "%.40q: got %v, want %s", given, err, want)
			assert.ErrorContains(t, err, "save it as UTF-8", "%.40q", given)
		}
	}
}

// FuzzDecode holds that what is decoded is UTF-8 and decodes to itself.
func FuzzDecode(f *testing.F) {
	for _, s := range []string{"a,b\n", "\uFEFFé", "\xFF\xFEa\x00", "\x00a", "S\xE3o", "\xE3\xE3\xE3\xE3", "\xE3é"} {
		f.Add([]byte(s))
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		one, err := DecodeText(b)
		if err != nil || strings.HasPrefix(string(one), "\uFEFF") {
			return
		}
		again, err := DecodeText(one)
		require.NoError(t, err, "%q", b)
		require.True(t, utf8.Valid(one), "%q is %q, which is %q, %v", b, one, again, err)
		require.Equal(t, string(one), string(again), "%q", b)
	})
}

func BenchmarkDecode(b *testing.B) {
	text := strings.Repeat("{:process 1, :type :ok, :f :read, :value 12}\n", 100_000)
	b.SetBytes(int64(len(text)))
	for b.Loop() {
		_, err := io.Copy(io.Discard, NewTextReader(strings.NewReader(text)))
		require.NoError(b, err)
	}
}
