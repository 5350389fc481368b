package link

import (
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
)

// BacklogKind is the event of one sample of TCP's state. It has the same At as a sample of the traffic. For each path
// with unsent bytes, Data has the fields of Sockets, under keys such as "n1>n2 unsent".
const BacklogKind history.EventKind = "backlog"

const (
	unsentSuffix        = " unsent"
	segmentsSuffix      = " segments"
	retransmittedSuffix = " retransmitted"

	fullBufferKey = "full_send_buffer" // has the FullBuffer of any path
)

// Sockets is the state of the TCP sockets that send on one path.
type Sockets struct {
	Unsent        uint64 // bytes that were written to them, and have not been sent once
	Segments      uint64 // segments with data that they sent since the previous sample, with retransmissions
	Retransmitted uint64 // those of Segments that were retransmissions
	FullBuffer    uint64 // the bytes of a send buffer below root's, if it held one of them back since then
}

// NewBacklog returns the event for the state of the paths' sockets.
func NewBacklog(at time.Duration, paths map[Path]Sockets) history.Event {
	e := history.Event{At: at, Kind: BacklogKind, Data: map[string]float64{}}
	for path, s := range paths {
		if s.FullBuffer > 0 {
			e.Data[fullBufferKey] = float64(s.FullBuffer)
		}
		if s.Unsent > 0 {
			name := path.String()
			e.Data[name+unsentSuffix] = float64(s.Unsent)
			e.Data[name+segmentsSuffix] = float64(s.Segments)
			e.Data[name+retransmittedSuffix] = float64(s.Retransmitted)
		}
	}
	return e
}

// FullBuffer returns the bytes of the small send buffer that the event shows to be full, or 0.
func FullBuffer(e history.Event) uint64 {
	if e.Kind != BacklogKind {
		return 0
	}
	return uint64(max(0, e.Data[fullBufferKey]))
}

// readBacklog is the inverse of NewBacklog.
func readBacklog(e history.Event) map[Path]Sockets {
	paths := map[Path]Sockets{}
	for key, unsent := range e.Data {
		name, isUnsent := strings.CutSuffix(key, unsentSuffix)
		if from, to, isPath := strings.Cut(name, ">"); isUnsent && isPath && unsent > 0 {
			paths[Path{From: from, To: to}] = Sockets{
				Unsent: uint64(unsent), Segments: uint64(max(0, e.Data[name+segmentsSuffix])),
				Retransmitted: uint64(max(0, e.Data[name+retransmittedSuffix])),
			}
		}
	}
	return paths
}

// BackloggedPaths returns the paths that had unsent bytes in any sample, in the order of their hosts. sampled is false
// if the record lacks TCP's state.
func (t Traffic) BackloggedPaths() (paths []Path, sampled bool) {
	all := map[Path]Sockets{}
	for _, sample := range t.Sockets {
		maps.Copy(all, sample)
		sampled = sampled || sample != nil
	}
	return slices.SortedFunc(maps.Keys(all), comparePaths), sampled
}
