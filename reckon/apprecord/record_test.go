package apprecord

import (
	"bytes"
	"encoding/json"
	"errors"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestRecordEndsAtItsLimit(t *testing.T) {
	var record bytes.Buffer
	r := NewRecorder(&record, Config{})
	r.room = 100
	r.Add(Input{Kind: InstanceExited, Instance: strings.Repeat("x", 100)})
	r.Add(Input{Kind: WaitEnded}) // it would fit, but must not hide the gap
	require.NoError(t, r.Close())
	if err := ReadRecord(&record, func(Config) {}, func(Input) {}); !errors.Is(err, ErrIncomplete) {
		t.Error(err)
	}
}

func FuzzExpectationsSurviveText(f *testing.F) {
	f.Add("a b;%\n\xff\u00a0/*")
	f.Add("within 1s; 2 key svc/*")
	f.Fuzz(func(t *testing.T, text string) {
		var got Expectations
		_ = got.UnmarshalText([]byte(text)) // must not panic
		want := Expectations{Holdings: []Expectation{{2, KeyWatch, "/" + text}}}
		want.Measured = true
		want.Watchers = 3
		want.LockTime = 1
		err := got.UnmarshalText([]byte(want.String()))
		assert.NoError(t, err, "%v became %v", want, got)
		assert.Equal(t, want, got, "%v became %v", want, got)
	})
}

func FuzzRangeSurvivesJSON(f *testing.F) {
	f.Add("a b\"\n", "\xff\x00")
	f.Fuzz(func(t *testing.T, key, end string) {
		var got Entry
		_ = json.Unmarshal([]byte(key), new(Entry)) // must not panic
		line, _ := json.Marshal(Entry{Range: Range{key, end}})
		err := json.Unmarshal(line, &got)
		assert.NoError(t, err, "%s became %v", line, got.Range)
		assert.Equal(t, Range{key, end}, got.Range, "%s became %v", line, got.Range)
	})
}
