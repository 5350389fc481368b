package lab

import (
	"bytes"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func newRegion() GuestRegion { return make(GuestRegion, filesAt+4096) }

func TestJobPassesThroughTheRegion(t *testing.T) {
	r := newRegion()
	if _, err := r.job(); err == nil {
		t.Error("an empty region has a job")
	}
	want := guestJob{Args: []string{"/bin/x", "a b", "é"}, Env: []string{"A=1"}, Seed: 1<<64 - 1}
	require.NoError(t, r.PutJob(want))
	got, err := r.job()
	assert.NoError(t, err)
	assert.True(t, slices.Equal(got.Args, want.Args), "got %+v, err %v", got, err)
	assert.True(t, slices.Equal(got.Env, want.Env), "got %+v, err %v", got, err)
	assert.Equal(t, want.Seed, got.Seed)
	if err := r.PutJob(guestJob{Args: []string{strings.Repeat("x", textAt)}}); err == nil {
		t.Error("a command line that does not fit was taken")
	}
}

// Text arrives once, in order and by its stream, however it was read; what does not fit is left out
// as a whole.
func TestTextPassesThroughTheRegion(t *testing.T) {
	r := newRegion()
	var got [3]bytes.Buffer
	read := 0
	pass := func() {
		read = r.Text(read, func(stream uint32, b []byte) { got[stream].Write(b) })
	}
	r.putText(guestStdout, []byte("one "))
	r.putText(guestStderr, []byte("two "))
	pass()
	pass()
	r.putText(guestStdout, []byte("three"))
	r.putText(guestStdout, nil)
	r.putText(guestStdout, make([]byte, filesAt))
	pass()
	assert.Equal(t, "one three", got[guestStdout].String())
	assert.Equal(t, "two ", got[guestStderr].String())
	f := &regionFiles{GuestRegion: r}
	if _, err := f.Write(make([]byte, 4000)); err != nil {
		t.Error(err)
	}
	if _, err := f.Write(make([]byte, 4000)); err == nil {
		t.Error("files beyond the region were taken")
	}
}
