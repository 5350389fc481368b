package world

import (
	"context"
	"crypto/rand"
	"io"
	"runtime/pprof"
	"strconv"
	"sync"
	"sync/atomic"
	"unsafe"

	"github.com/reckon-bench/reckon/reckon/sim/loop"
)

// This file makes the random numbers repeat that package raft draws for its election timeouts.
//
// It draws them from crypto/rand.Reader, which is one for the whole process. So that a run repeats, and
// several can run side by side, the reader is replaced once by one that asks which goroutine is
// reading: the goroutine of a simulation gets that simulation's random stream, every other the real
// thing.

// A goroutine is told by its profiler labels, which are inherited by those that it starts. Package pprof can
// set them but not read them, so the functions behind it are called. They keep their signatures, as others
// use them too (go.dev/issue/67401). A stack trace would also tell goroutines apart, but takes a tenth of a simulation's time.

//go:linkname labels runtime/pprof.runtime_getProfLabel
func labels() unsafe.Pointer

//go:linkname setLabels runtime/pprof.runtime_setProfLabel
func setLabels(unsafe.Pointer)

var replacement = &reader{real: rand.Reader}

var replaceReader = sync.OnceFunc(func() { rand.Reader = replacement })

type reader struct {
	real    io.Reader
	count   atomic.Int64 // of streams, so that the real thing costs no more than that while there are none
	streams sync.Map     // of *Stream, by the labels of their goroutine
}

// jitterSeed has raft draw its jitter on the calling goroutine from the stream, until release is called, on the same
// goroutine. Every start and event of a program that uses package raft happens in between. Meanwhile a
// profile shows the goroutine with the label "simulated seed".
func jitterSeed(stream *JitterStream) (release func()) {
	replaceReader()
	before := labels()
	pprof.SetGoroutineLabels(stream.labels)
	mine := labels()
	if mine == before { // already seeded, further up
		return func() {}
	}
	replacement.streams.Store(mine, stream)
	replacement.count.Add(1)
	return func() {
		replacement.count.Add(-1)
		replacement.streams.Delete(mine)
		setLabels(before)
	}
}

// JitterStream is a simulation's stream of random bytes.
type JitterStream struct {
	next   func() uint64
	labels context.Context
}

// newJitter makes the loop's stream.
func newJitter(l *loop.Loop) *JitterStream {
	seed := pprof.Labels("simulated seed", strconv.FormatUint(l.Seed(), 10))
	return &JitterStream{l.Rand("raft jitter").Uint64, pprof.WithLabels(context.Background(), seed)}
}

func (j *JitterStream) Read(b []byte) (int, error) {
	for i := range b {
		b[i] = byte(j.next() >> 56)
	}
	return len(b), nil
}

func (r *reader) Read(b []byte) (int, error) {
	if r.count.Load() > 0 {
		if stream, ok := r.streams.Load(labels()); ok {
			return stream.(*JitterStream).Read(b)
		}
	}
	return r.real.Read(b)
}
