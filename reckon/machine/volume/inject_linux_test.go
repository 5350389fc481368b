package volume

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"github.com/reckon-bench/reckon/reckon"
)

// served returns a volume on a block device of reckon's own, with a log on it.
func served(t testing.TB) (v *Volume, log string) {
	t.Helper()
	v = madeOn(t, "device")
	log = filepath.Join(v.Dir(), "wal", "0.wal")
	require.NoError(t, os.Mkdir(filepath.Dir(log), 0o755))
	require.NoError(t, os.WriteFile(log, bytes.Repeat([]byte("log"), 10_000), 0o644))
	return v, log
}

// Every disk fault is seen while it is in effect and not afterwards, and the data survive it.
func TestDiskFaults(t *testing.T) {
	v, log := served(t)
	before, err := os.ReadFile(log)
	require.NoError(t, err)
	const ifAborted = -1 // once if ext4 has aborted its journal, which is the kernel's choice
	for _, c := range []struct {
		t    reckon.DiskFault
		seen string
		ends int // how often the process must be ended, or ifAborted
	}{
		{reckon.DiskFault{Kind: reckon.DiskSlow, Delay: 60 * time.Millisecond, Spread: time.Millisecond}, "has not returned after 60ms", 0},
		{reckon.DiskFault{Kind: reckon.DiskSlow, Times: "1ms-1ms:1,60ms-60ms:2"}, "has not returned after 60ms", 0},
		{reckon.DiskFault{Kind: reckon.DiskStalled}, "has not returned", 0},
		{reckon.DiskFault{Kind: reckon.DiskFull}, "no space left on device", 0},
		{reckon.DiskFault{Kind: reckon.DiskLying}, "not on the medium", 0},
		{reckon.DiskFault{Kind: reckon.DiskTearing}, "nothing to be seen", 0},
		{reckon.DiskFault{Kind: reckon.DiskBadSector}, "0.wal cannot be read", 2},
		{reckon.DiskFault{Kind: reckon.DiskRot}, "of 0.wal is", 2},
		{reckon.DiskFault{Kind: reckon.DiskFailing, On: reckon.DiskReads, Share: 0.5}, "input/output error", 0},
		{reckon.DiskFault{Kind: reckon.DiskFailing, On: reckon.DiskFlushes, Share: 1}, "input/output error", ifAborted},
		{reckon.DiskFault{Kind: reckon.DiskFailing, On: reckon.DiskAllRequests, Share: 0.2}, "error", ifAborted},
	} {
		ended := 0
		stop := func() error { ended++; return nil }
		end, seen, err := v.Inject(c.t, stop)
		require.NoError(t, err, "%v", c.t)
		require.Contains(t, seen, c.seen, "%v", c.t)
		over, err := end()
		require.NoError(t, err, "%v: is over: %q, %v; the process was ended %d times", c.t, over, err, ended)
		require.False(t, ended != c.ends && (c.ends != ifAborted || ended > 1),
			"%v: is over: %q, %v; the process was ended %d times", c.t, over, err, ended)
		t.Logf("%v: %s; over: %s", c.t, seen, over)
		after, err := os.ReadFile(log)
		require.NoError(t, err, "%v", c.t)
		require.True(t, bytes.Equal(before, after), "%v: the log has changed: %v", c.t, err)
		err = errors.Join(v.probeWrite(), v.flushed.commitJournal())
		require.NoError(t, err, "%v: the process was ended %d times, and the file system is still aborted", c.t, ended)
	}
}

// A segment of the log that is made while the disk has measured times gets them too.
func TestMeasuredTimesFollowANewSegment(t *testing.T) {
	v, log := served(t)
	write(t, log, "first", true)
	_, _, err := v.Inject(reckon.DiskFault{Kind: reckon.DiskSlow, Times: "300ms-300ms:1"}, nothing)
	require.NoError(t, err)
	next, err := os.Create(filepath.Join(filepath.Dir(log), "1.tmp"))
	require.NoError(t, err)
	defer next.Close()
	require.NoError(t, unix.Fallocate(int(next.Fd()), 0, 0, 1<<20))
	at, err := extents(next)
	require.NoError(t, err)
	require.NotEmpty(t, at)
	known := func() bool {
		v.mu.Lock()
		defer v.mu.Unlock()
		return slices.Contains(v.log, at[0])
	}
	for deadline := time.Now().Add(30 * time.Second); !known(); time.Sleep(10 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("the device has not been told of %v", at)
		}
	}
	begun := time.Now()
	_, err = next.WriteString("entry")
	err = errors.Join(err, next.Sync())
	assert.NoError(t, err)
	assert.GreaterOrEqual(t, time.Since(begun), 300*time.Millisecond)
}

// What a disk that lies has flushed is lost with the power, and what was flushed before is not.
func TestLyingDiskLosesPower(t *testing.T) {
	v, log := served(t)
	write(t, log, "true", true)
	end, _, err := v.Inject(reckon.DiskFault{Kind: reckon.DiskLying}, nothing)
	require.NoError(t, err)
	write(t, log+"2", "a lie", true)
	_, err = v.Cut(nil, nil)
	require.NoError(t, err)
	seen, err := v.On()
	assert.NoError(t, err)
	assert.Contains(t, seen, "without some of what was flushed")
	if b, err := os.ReadFile(log); string(b) != "true" {
		t.Errorf("what was flushed before: %q, %v", b, err)
	}
	if b, _ := os.ReadFile(log + "2"); len(b) > 0 {
		t.Errorf("what was flushed by a disk that lies is there: %q", b)
	}
	if _, err := end(); err != nil {
		t.Error(err)
	}
}

// A disk that stalls can lose its power, and be closed.
func TestStalledDiskEnds(t *testing.T) {
	v, _ := served(t)
	_, _, err := v.Inject(reckon.DiskFault{Kind: reckon.DiskStalled}, nothing)
	require.NoError(t, err)
	if seen, err := v.Cut(nil, nil); err != nil {
		t.Fatal(err)
	} else {
		t.Log(seen)
	}
	v.Release()
	_, err = v.On()
	require.NoError(t, err)
	_, _, err = v.Inject(reckon.DiskFault{Kind: reckon.DiskStalled}, nothing)
	require.NoError(t, err)
}

// The end of another fault does not wait for a disk that stalls.
func TestStalledDiskHasOtherFaults(t *testing.T) {
	v, _ := served(t)
	for _, other := range []reckon.DiskFault{{Kind: reckon.DiskSlow, Delay: 60 * time.Millisecond}, {Kind: reckon.DiskTearing}} {
		over, _, err := v.Inject(other, nothing)
		require.NoError(t, err)
		responds, _, err := v.Inject(reckon.DiskFault{Kind: reckon.DiskStalled}, nothing)
		require.NoError(t, err)
		seen, err := over()
		assert.NoError(t, err, "%v is over", other)
		assert.Contains(t, seen, "another fault stalls the disk", "%v is over", other)
		seen, err = responds()
		assert.NoError(t, err, "the disk responds again")
		assert.Contains(t, seen, "the flush that hung has returned", "the disk responds again")
	}
}

// A disk that stalls and whose power was cut is mounted once it responds, and not waited for without end.
func TestStalledDiskIsMounted(t *testing.T) {
	v, _ := served(t)
	responds, _, err := v.Inject(reckon.DiskFault{Kind: reckon.DiskStalled}, nothing)
	require.NoError(t, err)
	_, err = v.Cut(nil, nil)
	require.NoError(t, err)
	_, err = v.On()
	assert.ErrorContains(t, err, "stalled", "a disk that stalls is mounted")
	mounted := make(chan error)
	go func() {
		_, err := v.On()
		mounted <- err
	}()
	if seen, err := responds(); err != nil {
		t.Errorf("the disk responds again: %q, %v", seen, err)
	}
	if err := <-mounted; err != nil {
		t.Error(err)
	}
}

// What a disk that lied has lost with its power is accounted for, though it is well by the time it is mounted.
func TestLyingDiskIsWellBeforePowerReturns(t *testing.T) {
	v, _ := served(t)
	well, _, err := v.Inject(reckon.DiskFault{Kind: reckon.DiskLying}, nothing)
	require.NoError(t, err)
	_, err = v.Cut(nil, nil)
	require.NoError(t, err)
	_, err = well()
	require.NoError(t, err)
	seen, err := v.On()
	assert.NoError(t, err)
	assert.Contains(t, seen, "without some of what was flushed")
}
