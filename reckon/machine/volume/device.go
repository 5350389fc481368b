package volume

import (
	"errors"
	"io"
	"maps"
	"math/rand/v2"
	"slices"
	"sync"
	"syscall"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/lib/flushtime"
)

// The code in device*.go emulates a disk in user space: a process serves a file, from which the kernel makes a block
// device. As on a real disk, writes stay in a cache until they are flushed. The device can be slow, fail requests,
// ignore flushes and corrupt data.

// DeviceSector is the size in bytes of an atomic write.
const DeviceSector = 512

// deviceBlock is the size in bytes of a cache entry.
const deviceBlock = 4096

// A medium keeps what is on it when the power is cut.
type medium interface {
	io.ReaderAt
	io.WriterAt
	Sync() error
}

// deviceOrders is the configuration of a device: its power, faults and recording.
type deviceOrders struct {
	Off    bool         `json:"off,omitempty"` // it has no power, and its cache is lost
	Flaws  []deviceFlaw `json:"troubles,omitempty"`
	Record *string      `json:"record,omitempty"` // the file in which requests are recorded from now on; "": none
	// Log is the location of the store's log. A fault with Times delays only the first flush after a write to the log,
	// because one fsync takes one or two flushes, and the store syncs other files too.
	Log []deviceExtent `json:"log,omitempty"`
}

// An deviceExtent is a range of the device, in bytes. To is not part of it.
type deviceExtent struct{ From, To int64 }

// A deviceFlaw is a disk fault and its location on the device.
type deviceFlaw struct {
	reckon.DiskFault
	At  int64 `json:"at,omitempty"`  // in bytes
	Bit byte  `json:"bit,omitempty"` // the mask of the bits to flip
}

// A device is a disk with a volatile cache: what is written stays there, where every later read sees it,
// until a flush puts it on the medium. Losing its power loses the cache.
type device struct {
	medium medium
	sleep  func(time.Duration, <-chan struct{}) // until that time has passed, or the channel is closed

	mu      sync.Mutex
	cache   map[int64][]byte // blocks that no flush has put on the medium, by number
	free    [][]byte         // blocks that are not in use
	orders  deviceOrders
	changed chan struct{} // closed when there are new orders
	rng     *rand.Rand
	log     *recording // nil: nothing is recorded

	measured   []flushtime.Distribution // of the faults that have Times
	logWritten bool                     // the store's log was written since the last flush began
}

// maxCachedBlocks limits the cache to 64 MiB. Beyond that it is written back, even without a flush.
const maxCachedBlocks = 64 << 20 / deviceBlock

func newDevice(m medium, seed uint64) *device {
	return &device{
		medium: m, sleep: sleep, cache: map[int64][]byte{}, changed: make(chan struct{}),
		rng: rand.New(rand.NewPCG(seed, 0)),
	}
}

func sleep(d time.Duration, ended <-chan struct{}) {
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case <-t.C:
	case <-ended:
	}
}

// apply puts the orders into effect, and wakes the requests that are waiting.
func (d *device) apply(o deviceOrders) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	measured, err := measuredTimes(o.Flaws)
	if err != nil {
		return err
	}
	d.measured = measured
	if o.Off && !d.orders.Off {
		err = d.dropCache()
	}
	if o.Record != nil {
		if d.log != nil {
			err = errors.Join(err, d.log.close())
			d.log = nil
		}
		if *o.Record != "" && err == nil {
			if err = d.writeBack(); err == nil { // what is recorded begins with what the medium holds
				d.log, err = newRecording(*o.Record)
			}
		}
	}
	d.orders = o
	close(d.changed)
	d.changed = make(chan struct{})
	return err
}

// measuredTimes returns the fsync time distributions of the faults that have one.
func measuredTimes(flaws []deviceFlaw) (all []flushtime.Distribution, err error) {
	for _, f := range flaws {
		if f.Times == "" {
			continue
		}
		times, err := flushtime.Parse(f.Times)
		if err != nil {
			return nil, err
		}
		all = append(all, times)
	}
	return all, nil
}

// dropCache discards the cache on a power cut. With torn writes, a random subset of its sectors reaches the medium
// first.
func (d *device) dropCache() error {
	torn := slices.ContainsFunc(d.orders.Flaws, func(f deviceFlaw) bool { return f.Kind == reckon.DiskTearing })
	for _, n := range slices.Sorted(maps.Keys(d.cache)) {
		for at := 0; torn && at < deviceBlock; at += DeviceSector {
			if d.rng.IntN(2) == 0 {
				if _, err := d.medium.WriteAt(d.cache[n][at:at+DeviceSector], n*deviceBlock+int64(at)); err != nil {
					return err
				}
			}
		}
	}
	clear(d.cache)
	return d.medium.Sync()
}

// admit delays a request as the faults demand, and returns the error with which it must fail, if any. The caller holds
// mu, which admit releases while it waits.
func (d *device) admit(kind reckon.DiskRequest) error {
	for {
		var wait time.Duration
		stalled := false
		for _, f := range d.orders.Flaws {
			switch {
			case f.Kind == reckon.DiskStalled:
				stalled = true
			case f.Kind == reckon.DiskSlow && kind == reckon.DiskFlushes:
				wait = max(wait, f.Delay+time.Duration(d.rng.ExpFloat64()*float64(f.Spread)))
			}
		}
		if kind == reckon.DiskFlushes && d.logWritten && !stalled {
			d.logWritten = false
			for _, times := range d.measured {
				wait = max(wait, times.Draw(d.rng))
			}
		}
		changed := d.changed
		if d.orders.Off || (!stalled && wait == 0) {
			break
		}
		d.mu.Unlock()
		if stalled {
			<-changed
		} else {
			d.sleep(wait, changed)
		}
		d.mu.Lock()
		if !stalled {
			break
		}
	}
	if d.orders.Off {
		return syscall.EIO
	}
	for _, f := range d.orders.Flaws {
		if f.Kind == reckon.DiskFailing && (f.On == kind || f.On == reckon.DiskAllRequests) && d.rng.Float64() < f.Share {
			return syscall.EIO
		}
	}
	return nil
}

// read fills b from offset at. Cached blocks take precedence over the medium.
func (d *device) read(b []byte, at int64) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	if err := d.admit(reckon.DiskReads); err != nil {
		return err
	}
	if _, err := d.medium.ReadAt(b, at); err != nil && err != io.EOF {
		return err
	}
	for n := at / deviceBlock; n*deviceBlock < at+int64(len(b)); n++ {
		if cached, ok := d.cache[n]; ok {
			from := max(at, n*deviceBlock)
			copy(b[from-at:], cached[from-n*deviceBlock:])
		}
	}
	for _, f := range d.orders.Flaws {
		sectorStart := f.At / DeviceSector * DeviceSector
		switch {
		case f.Kind == reckon.DiskBadSector && at < sectorStart+DeviceSector && sectorStart < at+int64(len(b)):
			return syscall.EIO
		case f.Kind == reckon.DiskRot && at <= f.At && f.At < at+int64(len(b)):
			b[f.At-at] ^= f.Bit
		}
	}
	return nil
}

// write writes b to the cache.
func (d *device) write(b []byte, at int64) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	if err := d.admit(reckon.DiskWrites); err != nil {
		return err
	}
	if len(d.measured) > 0 && !d.logWritten {
		end := at + int64(len(b))
		d.logWritten = slices.ContainsFunc(d.orders.Log, func(e deviceExtent) bool { return at < e.To && e.From < end })
	}
	if d.log != nil {
		if err := d.log.write(b, at); err != nil {
			return err
		}
	}
	for len(b) > 0 {
		n := at / deviceBlock
		cached, err := d.cacheBlock(n, at%deviceBlock == 0 && len(b) >= deviceBlock)
		if err != nil {
			return err
		}
		done := copy(cached[at%deviceBlock:], b)
		b = b[done:]
		at = at + int64(done)
	}
	if len(d.cache) > maxCachedBlocks {
		return d.writeBack()
	}
	return nil
}

// cacheBlock returns the cache entry of block n. A new entry is read from the medium, unless the whole block is about
// to be written.
func (d *device) cacheBlock(n int64, whole bool) ([]byte, error) {
	if b, ok := d.cache[n]; ok {
		return b, nil
	}
	var b []byte
	if last := len(d.free) - 1; last >= 0 {
		b = d.free[last]
		d.free = d.free[:last]
	} else {
		b = make([]byte, deviceBlock)
	}
	if !whole {
		clear(b)
		if _, err := d.medium.ReadAt(b, n*deviceBlock); err != nil && err != io.EOF {
			return nil, err
		}
	}
	d.cache[n] = b
	return b, nil
}

// flush writes the cache to the medium, unless the disk is lying.
func (d *device) flush() error {
	d.mu.Lock()
	defer d.mu.Unlock()
	if err := d.admit(reckon.DiskFlushes); err != nil {
		return err
	}
	if slices.ContainsFunc(d.orders.Flaws, func(f deviceFlaw) bool { return f.Kind == reckon.DiskLying }) {
		return nil
	}
	err := d.writeBack()
	if err == nil && d.log != nil {
		err = d.log.flush() // recorded before the caller learns that the flush succeeded
	}
	return err
}

// maxRunBlocks is the most adjacent blocks that writeBack writes in one call.
const maxRunBlocks = 64

// writeBack puts the cache on the medium.
func (d *device) writeBack() error {
	var run []byte
	var from int64
	write := func() error {
		if len(run) == 0 {
			return nil
		}
		_, err := d.medium.WriteAt(run, from*deviceBlock)
		run = run[:0]
		return err
	}
	for _, n := range slices.Sorted(maps.Keys(d.cache)) {
		adjacent := n == from+int64(len(run))/deviceBlock
		if (len(run) > 0 && !adjacent) || len(run) == maxRunBlocks*deviceBlock {
			if err := write(); err != nil {
				return err
			}
		}
		if len(run) == 0 {
			from = n
		}
		run = append(run, d.cache[n]...)
	}
	if err := write(); err != nil {
		return err
	}
	d.free = slices.AppendSeq(d.free, maps.Values(d.cache)) // not earlier: after an error they stay in the cache
	clear(d.cache)
	return d.medium.Sync()
}
