package lab

import (
	"bytes"
	"encoding/binary"
	"testing"

	"github.com/stretchr/testify/require"
)

// FuzzRegion reads a region in which the other side has left anything: lengths that lead out of it,
// half a frame, no job. What is read lies where it belongs, and all text is read once.
func FuzzRegion(f *testing.F) {
	r := newRegion()
	require.NoError(f, r.PutJob(guestJob{Args: []string{"/bin/x", "a b", "é"}, Env: []string{"A=1"}, Seed: 1<<64 - 1}))
	r.putText(guestStdout, []byte("one "))
	r.putText(guestStderr, []byte("two\n"))
	r.putText(guestStdout, nil)
	r.set(endedAs, 1)
	r.set(filesLength, 3)
	const header = answered + 8
	job := r[jobAt:][:r.get(jobLength)]
	text := r[textAt:][:r.get(textLength)]
	f.Add(bytes.Clone(r[:header]), bytes.Clone(job), bytes.Clone(text))
	f.Add(bytes.Repeat([]byte{0xff}, header), []byte("{}"), bytes.Repeat([]byte{0xff}, 8))
	f.Add(binary.LittleEndian.AppendUint64(nil, 4), []byte("null"), []byte{})
	f.Fuzz(func(t *testing.T, head, job, text []byte) {
		head = head[:min(len(head), header)]
		job = job[:min(len(job), commandAt-jobAt)]
		text = text[:min(len(text), filesAt-textAt)]
		clear(r[:header])
		for at, b := range map[int][]byte{0: head, jobAt: job, textAt: text} {
			copy(r[at:], b)
			defer clear(r[at:][:len(b)])
		}
		written := r.get(textLength)
		total := uint64(0)
		read := r.Text(0, func(_ uint32, b []byte) { total += frameHeader + uint64(len(b)) })
		require.Equal(t, total, uint64(read), "%d bytes of frames were read, up to %d, of %d", total, read, written)
		require.LessOrEqual(t, total, written, "%d bytes of frames were read, up to %d, of %d", total, read, written)
		require.LessOrEqual(t, total, uint64(filesAt-textAt),
			"%d bytes of frames were read, up to %d, of %d", total, read, written)
		if again := r.Text(read, func(_ uint32, b []byte) { t.Fatalf("%q was read late", b) }); again != read {
			t.Fatalf("read to %d, and then to %d", read, again)
		}
		r.Answered()
		if end, ended := r.End(); ended && len(end.Files) > len(r)-filesAt {
			t.Fatalf("%d bytes of files", len(end.Files))
		}
		j, err := r.job()
		if err != nil {
			return
		}
		require.NoError(t, r.PutJob(j))
		defer clear(r[jobAt:][:r.get(jobLength)])
		again, err := r.job()
		require.NoError(t, err, "%+v is read back as %+v, %v", j, again, err)
		require.Equal(t, j, again, "%+v is read back as %+v, %v", j, again, err)
	})
}
