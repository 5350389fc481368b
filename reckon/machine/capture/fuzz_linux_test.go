package capture

import (
	"fmt"
	"io"
	"net/netip"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/link"
)

// FuzzUpdates reads what the run tells the capture: cuts, drops and notes. It is the same in whatever
// pieces the pipe delivers it, no more is kept than was sent, and all of it can be written to a file.
func FuzzUpdates(f *testing.F) {
	packet := make([]byte, etherLen+20)
	packet[12] = 8
	packet[etherLen] = 0x45
	packet[etherLen+16] = 10
	packet[etherLen+19] = 2
	sent := link.FingerprintOf(packet[etherLen:])
	f.Add([]byte(fmt.Sprintf(`{"at":5,"note":"healed"}`+"\n"+`{"at":6,"cut":["n1>n2","n2>n1"]}`+"\n"+`{"at":0,"drops":[{"path":"n1>n2","packet":%d,"lost":1,"of":1}]}`+"\n", sent)), uint8(7))
	f.Add([]byte(`{"at":-1,"cut":[]}`+"\n"+`{"cut":["n1"]}`+"\n\n"+`{"drops":[{},{"path":"n1>n2","overflow":-3}]}`+"\nhalf"), uint8(1))
	names := map[netip.Addr]string{netip.AddrFrom4([4]byte{10, 0, 0, 2}): "n2"}
	f.Fuzz(func(t *testing.T, text []byte, size uint8) {
		var whole, pieces updates
		whole.take(text)
		for rest := text; len(rest) > 0; {
			n := min(len(rest), int(size)+1)
			pieces.take(rest[:n])
			rest = rest[n:]
		}
		require.Equal(t, pieces.changes, whole.changes,
			"%+v in one piece, %+v in pieces of %d bytes", whole, pieces, int(size)+1)
		require.Equal(t, pieces.drops, whole.drops,
			"%+v in one piece, %+v in pieces of %d bytes", whole, pieces, int(size)+1)
		require.Equal(t, string(pieces.partial), string(whole.partial),
			"%+v in one piece, %+v in pieces of %d bytes", whole, pieces, int(size)+1)
		if lines := strings.Count(string(text), "\n"); len(whole.changes) > lines {
			t.Fatalf("%d changes in %d lines", len(whole.changes), lines)
		}
		file, err := NewWriter(io.Discard, Head{Interface: "eth0", Names: names}, LeastLimit)
		require.NoError(t, err)
		h := &hostFile{host: "n1", names: names, file: file}
		for at := int64(0); at < 10; at += 5 {
			h.write(Packet{At: at, Data: packet, Direction: Outbound}, &whole)
			require.NoError(t, h.err)
		}
	})
}
