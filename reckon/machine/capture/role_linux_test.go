package capture

import (
	"io"
	"os"
	"testing"
	"time"
	"unsafe"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"
)

// On a busy machine the process may have had no time to write what passed long before the end: it takes that
// time then, however long it is, and leaves out only what passed later.
func TestWhatPassedBeforeTheEndIsWritten(t *testing.T) {
	const before = 5
	always, err := os.Open(os.DevNull) // which can always be read: no round waits
	require.NoError(t, err)
	defer always.Close()
	file, err := NewWriter(io.Discard, Head{Interface: "eth0"}, LeastLimit)
	require.NoError(t, err)
	p := &hostFile{host: "n1", file: file, ring: &ring{fd: int(always.Fd()), memory: make([]byte, 8*blockSize)}}
	end := time.Now().Add(-time.Hour)
	for i := range before + 1 {
		at := end.Add(time.Duration(i-before)*time.Second + time.Millisecond) // the last one is later
		p.ring.next = i
		b := p.ring.block()
		b.Num_pkts = 1
		b.Offset_to_first_pkt = uint32(headerSize)
		b.Ts_first_pkt = unix.TpacketBDTS{Sec: uint32(at.Unix()), Usec: uint32(at.Nanosecond())}
		h := (*unix.Tpacket3Hdr)(unsafe.Pointer(&p.ring.memory[i*blockSize+headerSize]))
		h.Sec = uint32(at.Unix())
		h.Nsec = uint32(at.Nanosecond())
		h.Mac = uint16(4 * headerSize)
		h.Snaplen = etherLen
		h.Len = etherLen
		b.Block_status = unix.TP_STATUS_USER
	}
	p.ring.next = 0
	r := recorder{updates: updates{over: true}, files: []*hostFile{p}}
	err = r.finish(end)
	if assert.NoError(t, err) {
		assert.Equal(t, uint64(before), file.packets)
	}
}
