package rules

import (
	"bytes"
	"compress/gzip"
	"io"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/apprecord"
)

func compress(text string) []byte {
	var packed bytes.Buffer
	w := gzip.NewWriter(&packed)
	io.WriteString(w, text)
	w.Close()
	return packed.Bytes()
}

func sampleRecord(t testing.TB) []byte {
	w := newScenario(apprecord.Config{}, nil)
	w.put("cfg/\xff")
	w.judge(t, apprecord.Updates, nil)
	return w.record.Bytes()
}

func TestControlExcusesOnlyWhatItGivesUp(t *testing.T) {
	pool := func(w *world) { w.register("c1", 2, "svc/2"); w.register("c1", 3, "svc/3") }
	control := newScenario(apprecord.Config{}, pool)
	control.revoke(1, 2)
	control.register("c1", 4, "svc/1") // it has done without this one for a time
	control.wait(20)
	for want, lost := range map[string][]int64{"kept": {1, 2}, "broken": {1, 2, 3}} {
		w := newScenario(apprecord.Config{}, pool)
		w.revoke(lost...)
		if got := w.judge(t, apprecord.Registrations, nil); !strings.HasPrefix(got, "broken") {
			t.Fatalf("without the control: %s", got)
		}
		var changed bytes.Buffer
		require.NoError(t, apprecord.CopyWithExpectations(&changed, &w.record, control.kept()))
		replayed, _, err := Replay(&changed)
		if assert.NoError(t, err, "%d of 3 keys lost", len(lost)) {
			assert.Equal(t, want, string(replayed.Findings()[0].Outcome), "%d of 3 keys lost", len(lost))
		}
	}
}

func TestDamagedRecordIsNotJudged(t *testing.T) {
	whole := sampleRecord(t)
	flipped := bytes.Clone(whole)
	flipped[len(flipped)-6] ^= 1
	for _, c := range []struct {
		record []byte
		want   string
	}{
		{nil, "cut off"},
		{whole[:len(whole)/2], "cut off"},
		{flipped, "checksum"},
		{[]byte("this is no archive"), "invalid header"},
		{compress("{}\n"), "names no format"},
		{compress(`{"format":2,"mode":7}` + "\n"), "its format is 2, and this reckon reads formats up to 1"},
		{compress(`{"format":1}` + "\n[\n"), "line 2"},
	} {
		_, _, err := Replay(bytes.NewReader(c.record))
		assert.ErrorContains(t, err, c.want)
	}
}

func FuzzReplay(f *testing.F) {
	unpacked, _ := gzip.NewReader(bytes.NewReader(sampleRecord(f)))
	text, _ := io.ReadAll(unpacked)
	f.Add(string(text))
	f.Add(`{"format":1}` + "\n" + `{"kind":"settled","from_ns":1}` + "\n" + `{"kind":"end"}` + "\n")
	f.Fuzz(func(t *testing.T, text string) {
		tracker, _, err := Replay(bytes.NewReader(compress(text)))
		if err == nil && len(tracker.Findings()) == 0 {
			t.Error(tracker.Findings())
		}
	})
}
