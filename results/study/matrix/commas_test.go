package matrix_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/unicode"

	"github.com/reckon-bench/reckon/results/study/matrix"
)

func TestListsWithMixedCommasAreRefusedUnlessStored(t *testing.T) {
	for flags, want := range map[string]string{
		"rate: [100, 2,500]":                     "m.yaml:2: only some commas",
		"rate: [1,000, 2,500]":                   "[1, 000, 2, 500]",
		"rate: [100,\n 2,500]":                   "[100, 2, 500]",
		"link-latency: [1,5ms, 20ms]":            "[1, 5ms, 20ms]",
		"wan-regions: [[zürich,bern, genève]]":   "[zürich, bern, genève]",
		"rate: [100, 2500]":                      "",
		"rate: [100,200,500]":                    "",
		"rate: [100,200,500,], duration: 1s":     "",
		"rate: [&a 100,200,500]":                 "",
		"wan-regions: ['a,b', 'c,d', 'e,f']":     "",
		"wan-regions: [[a,b,c], [d,e,f], [g,h]]": "",
	} {
		text := "{system: etcd, topology: wan, workload: uniform, fault: none,\n flags: {" + flags + "}}"
		_, err := matrix.Parse("m.yaml", []byte(text))
		if assert.Equal(t, want == "", err == nil, flags) {
			assert.False(t, err != nil && !strings.Contains(err.Error(), want), "%s: got %v, want %q", flags, err, want)
		}
		if _, err := matrix.ParseStored("m.yaml", []byte(text)); err != nil {
			t.Errorf("%s, as stored: %v", flags, err)
		}
	}
}

func TestOnlyAStoredFileMayHaveAFormerEncoding(t *testing.T) {
	const text = "{system: etcd, topology: wan, workload: uniform, fault: none, flags: {client-regions: zürich}}"
	for _, e := range []encoding.Encoding{
		charmap.Windows1252,
		unicode.UTF16(unicode.LittleEndian, unicode.IgnoreBOM), unicode.UTF16(unicode.BigEndian, unicode.IgnoreBOM),
	} {
		content, _ := e.NewEncoder().Bytes([]byte(text))
		_, err := matrix.Parse("m.yaml", content)
		assert.ErrorContains(t, err, "save it as UTF-8", "%v", e)
		f, err := matrix.ParseStored("m.yaml", content)
		require.NoError(t, err, "%v, as stored", e)
		cells, err := f.Cells()
		if assert.NoError(t, err, "%v, as stored", e) {
			assert.Equal(t, "zürich", cells[0].Flags["client-regions"][0], "%v, as stored", e)
			assert.Equal(t, string(content), string(f.Text), "%v, as stored", e)
		}
	}
}
