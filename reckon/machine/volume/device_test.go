package volume

import (
	"bytes"
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon"
)

// memory is a medium.
type memory []byte

func (m memory) ReadAt(b []byte, at int64) (int, error) {
	if n := copy(b, m[at:]); n < len(b) {
		return n, io.EOF
	}
	return len(b), nil
}

func (m memory) WriteAt(b []byte, at int64) (int, error) { return copy(m[at:], b), nil }

func (memory) Sync() error { return nil }

func contents(t *testing.T, d *device, at int64, n int) []byte {
	t.Helper()
	b := make([]byte, n)
	require.NoError(t, d.read(b, at))
	return b
}

// What is written is read at once, across blocks and within one; it is on the medium once it is flushed, and
// only what is there survives the loss of power.
func TestCache(t *testing.T) {
	m := make(memory, 10*deviceBlock)
	d := newDevice(m, 1)
	old := bytes.Repeat([]byte("o"), 2*deviceBlock)
	now := bytes.Repeat([]byte("n"), deviceBlock+700)
	require.NoError(t, d.write(old, deviceBlock))
	require.NoError(t, d.flush())
	if !bytes.Equal(m[deviceBlock:3*deviceBlock], old) {
		t.Error("what was flushed is not on the medium")
	}
	require.NoError(t, d.write(now, deviceBlock+300))
	want := bytes.Clone(old)
	copy(want[300:], now)
	if got := contents(t, d, deviceBlock, 2*deviceBlock); !bytes.Equal(got, want) {
		t.Error("what was written is not read")
	}
	if !bytes.Equal(m[deviceBlock:3*deviceBlock], old) {
		t.Error("what was not flushed is on the medium")
	}
	require.NoError(t, d.apply(deviceOrders{Off: true}))
	if err := d.read(make([]byte, 1), 0); !errors.Is(err, syscall.EIO) {
		t.Errorf("without power: %v", err)
	}
	require.NoError(t, d.apply(deviceOrders{}))
	if got := contents(t, d, deviceBlock, 2*deviceBlock); !bytes.Equal(got, old) {
		t.Error("after the loss of power, not what was flushed is read")
	}
}

// With torn writes, each sector that was not flushed is the old one or the new one, and some are of each.
func TestTornWrites(t *testing.T) {
	m := make(memory, 10*deviceBlock)
	d := newDevice(m, 1)
	require.NoError(t, d.apply(deviceOrders{Flaws: []deviceFlaw{{Kind: reckon.DiskTearing}}}))
	require.NoError(t, d.write(bytes.Repeat([]byte{1}, len(m)), 0))
	require.NoError(t, d.apply(deviceOrders{Off: true, Flaws: []deviceFlaw{{Kind: reckon.DiskTearing}}}))
	kept := 0
	for at := 0; at < len(m); at += DeviceSector {
		switch bytes.Count(m[at:at+DeviceSector], []byte{1}) {
		case DeviceSector:
			kept++
		case 0:
		default:
			t.Fatal("half a sector was written")
		}
	}
	all := len(m) / DeviceSector
	assert.GreaterOrEqual(t, kept, all/4, "%d of %d sectors were written", kept, all)
	assert.LessOrEqual(t, kept, 3*all/4, "%d of %d sectors were written", kept, all)
}

// Each flaw does what it says, and nothing once it is gone.
func TestFlaws(t *testing.T) {
	m := make(memory, 10*deviceBlock)
	d := newDevice(m, 1)
	var slept []time.Duration
	d.sleep = func(t time.Duration, _ <-chan struct{}) { slept = append(slept, t) }
	with := func(f ...deviceFlaw) { t.Helper(); require.NoError(t, d.apply(deviceOrders{Flaws: f})) }
	ask := func() (read, write, flush error) {
		return d.read(make([]byte, DeviceSector), deviceBlock), d.write([]byte{1}, 0), d.flush()
	}
	with(deviceFlaw{Kind: reckon.DiskSlow, Delay: time.Second})
	r, w, f := ask()
	if assert.NoError(t, r, "slow") {
		if assert.NoError(t, w, "slow") {
			if assert.NoError(t, f, "slow") {
				if assert.Len(t, slept, 1, "slow") {
					assert.Equal(t, time.Second, slept[0], "slow")
				}
			}
		}
	}
	for _, on := range []reckon.DiskRequest{reckon.DiskReads, reckon.DiskWrites, reckon.DiskFlushes, reckon.DiskAllRequests} {
		with(deviceFlaw{Kind: reckon.DiskFailing, On: on, Share: 1})
		r, w, f := ask()
		fails := func(kind reckon.DiskRequest) bool { return on == kind || on == reckon.DiskAllRequests }
		assert.Equal(t, fails(reckon.DiskReads), r != nil, "failing %s", on)
		assert.Equal(t, fails(reckon.DiskWrites), w != nil, "failing %s", on)
		assert.Equal(t, fails(reckon.DiskFlushes), f != nil, "failing %s", on)
	}
	with(deviceFlaw{Kind: reckon.DiskBadSector, At: deviceBlock + 5})
	r, w, f = ask()
	assert.ErrorIs(t, r, syscall.EIO, "a bad sector")
	if assert.NoError(t, w, "a bad sector") {
		if assert.NoError(t, f, "a bad sector") {
			assert.NoError(t, d.read(make([]byte, DeviceSector), deviceBlock+DeviceSector), "a bad sector")
		}
	}
	with(deviceFlaw{Kind: reckon.DiskRot, At: deviceBlock + 5, Bit: 4})
	b := contents(t, d, deviceBlock, 10)
	assert.Equal(t, byte(4), b[5], "rot")
	assert.Equal(t, 9, bytes.Count(b, []byte{0}), "rot")
	with(deviceFlaw{Kind: reckon.DiskLying})
	require.NoError(t, d.write([]byte{7}, 0))
	require.NoError(t, d.flush())
	if m[0] == 7 {
		t.Error("a disk that lies has flushed")
	}
	with()
	r, w, f = ask()
	assert.NoError(t, r, "well")
	assert.NoError(t, w, "well")
	assert.NoError(t, f, "well")
	assert.Len(t, slept, 1, "well")
}

// A request to a disk that stalls returns once it does not any more.
func TestStall(t *testing.T) {
	d := newDevice(make(memory, deviceBlock), 1)
	require.NoError(t, d.apply(deviceOrders{Flaws: []deviceFlaw{{Kind: reckon.DiskStalled}}}))
	returned := make(chan error, 1)
	go func() { returned <- d.flush() }()
	select {
	case err := <-returned:
		t.Fatalf("a flush returned: %v", err)
	case <-time.After(20 * time.Millisecond): // it may be too short to see it, and never fails for that
	}
	require.NoError(t, d.apply(deviceOrders{}))
	require.NoError(t, <-returned)
}

// A recording has every write and flush in order, and what it begins with is on the medium.
func TestRecording(t *testing.T) {
	m := make(memory, 10*deviceBlock)
	d := newDevice(m, 1)
	require.NoError(t, d.write([]byte("before"), 0))
	path := filepath.Join(t.TempDir(), "requests")
	require.NoError(t, d.apply(deviceOrders{Record: &path}))
	if !bytes.HasPrefix(m, []byte("before")) {
		t.Error("what was written before is not on the medium")
	}
	require.NoError(t, d.write([]byte("one"), 100))
	require.NoError(t, d.flush())
	require.NoError(t, d.write(bytes.Repeat([]byte("2"), 2*deviceBlock), deviceBlock))
	require.NoError(t, d.apply(deviceOrders{Record: new(string)}))
	require.NoError(t, d.write([]byte("after"), 0))
	all, err := ReadDeviceRecording(path)
	require.NoError(t, err)
	if assert.Len(t, all, 3) {
		assert.Equal(t, int64(100), all[0].At)
		assert.Equal(t, "one", string(all[0].Data))
		if assert.Nil(t, all[1].Data) {
			assert.Len(t, all[2].Data, 2*deviceBlock)
			assert.False(t, all[2].When.Before(all[0].When), "%+v", all)
		}
	}
}

// Measured times are drawn once for each fsync of the log, however many flushes it takes, and not for other files.
func TestMeasuredTimesFollowTheLog(t *testing.T) {
	image, err := os.Create(filepath.Join(t.TempDir(), "image"))
	require.NoError(t, err)
	defer image.Close()
	d := newDevice(image, 1)
	var slept []time.Duration
	d.sleep = func(wait time.Duration, _ <-chan struct{}) { slept = append(slept, wait) }
	slow := deviceFlaw{Kind: reckon.DiskSlow, Times: "7ms-7ms:1"}
	require.NoError(t, d.apply(deviceOrders{Flaws: []deviceFlaw{slow}, Log: []deviceExtent{{From: deviceBlock, To: 3 * deviceBlock}}}))
	for n, waits := range []int{0, 1, 2, 2} {
		require.NoError(t, d.write(make([]byte, deviceBlock), int64(n)*deviceBlock))
		require.NoError(t, d.flush())
		require.NoError(t, d.flush())
		if !slices.Equal(slept, slices.Repeat([]time.Duration{7 * time.Millisecond}, waits)) {
			t.Fatalf("after block %d the disk has waited for %v", n, slept)
		}
	}
}

// fullMedium is a medium that refuses writes.
type fullMedium struct{ memory }

func (fullMedium) WriteAt([]byte, int64) (int, error) { return 0, syscall.ENOSPC }

// A flush that fails leaves its blocks in the cache, where later writes must not reuse them.
func TestFailedFlushKeepsCache(t *testing.T) {
	d := newDevice(fullMedium{make(memory, 2*deviceBlock)}, 1)
	first := bytes.Repeat([]byte("a"), deviceBlock)
	require.NoError(t, d.write(first, 0))
	if err := d.flush(); err == nil {
		t.Fatal("the flush succeeded on a full medium")
	}
	require.NoError(t, d.write(bytes.Repeat([]byte("b"), deviceBlock), deviceBlock))
	if !bytes.Equal(contents(t, d, 0, deviceBlock), first) {
		t.Error("a write to another block changed the first one")
	}
}
