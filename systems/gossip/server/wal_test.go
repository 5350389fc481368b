package server

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// store is a process that keeps a list of records: its state is the list.
type store struct {
	t    *testing.T
	log  *wal
	done chan error

	mu      sync.Mutex
	records []string
	next    uint64
	pending map[uint64]string
	last    uint64
	failed  int
	cond    *sync.Cond
}

func open(t *testing.T, o walOptions) (*store, error) {
	s := &store{t: t, done: make(chan error, 1), pending: map[uint64]string{}}
	s.cond = sync.NewCond(&s.mu)
	if o.Durability == "" {
		o.Durability = WALSync
	}
	o.Logf = t.Logf
	var err error
	s.log, err = openWAL(o, func(r []byte) error {
		if strings.HasPrefix(string(r), "reset") {
			s.records = nil
		} else {
			s.records = append(s.records, string(r))
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	go func() { s.done <- s.log.Run(walEvents{s.written, s.fail, s.snapshot}) }()
	return s, nil
}

func mustOpen(t *testing.T, o walOptions) *store {
	t.Helper()
	s, err := open(t, o)
	require.NoError(t, err)
	return s
}

func (s *store) written(id uint64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for s.last < id {
		s.last++
		if r, ok := s.pending[s.last]; ok {
			s.records = append(s.records, r)
		}
	}
	s.cond.Broadcast()
}

func (s *store) fail(err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.log.Discard()
	s.last = s.next
	s.failed = s.failed + 1
	s.cond.Broadcast()
}

// snapshot replaces the list by itself, after a record that empties it: loading it over the log
// would show doubles.
func (s *store) snapshot() func(func([]byte) bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	list := slices.Clone(s.records)
	return func(yield func([]byte) bool) {
		if !yield([]byte("reset")) {
			return
		}
		for _, r := range list {
			if !yield([]byte(r)) {
				return
			}
		}
	}
}

func (s *store) add(r string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.next++
	s.pending[s.next] = r
	s.log.Submit(s.next, []byte(r))
}

// wait waits until all that was added is written or failed.
func (s *store) wait() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	for s.last < s.next {
		s.cond.Wait()
	}
	return slices.Clone(s.records)
}

func (s *store) close() {
	s.t.Helper()
	s.log.Close()
	if err := <-s.done; err != nil {
		s.t.Error(err)
	}
}

// TestKeeps: what was written is there after a restart, through snapshots, whatever the durability.
func TestKeeps(t *testing.T) {
	for _, d := range walDurabilities {
		o := walOptions{Dir: filepath.Join(t.TempDir(), "data"), Cluster: 7, Durability: WALDurability(d), Compact: 20_000}
		var want []string
		for life := range 4 {
			s := mustOpen(t, o)
			if got := s.wait(); !slices.Equal(got, want) {
				t.Fatalf("%s: start %d found %d records, want %d", d, life, len(got), len(want))
			}
			for i := range 1500 {
				r := fmt.Sprintf("record %d of life %d %s", i, life, strings.Repeat("x", i%50))
				want = append(want, r)
				s.add(r)
				if i%100 == 0 {
					s.wait()
				}
			}
			s.wait()
			s.close()
		}
		logs, snaps, err := listFiles(o.Dir)
		if assert.NoError(t, err, d) {
			assert.Len(t, snaps, 1, d)
			if assert.LessOrEqual(t, len(logs), 2, d) {
				assert.GreaterOrEqual(t, logs[0], uint64(2), d)
			}
		}
	}
}

// inMemory returns a directory where syncs cost nothing, if there is one.
func inMemory(t *testing.T) string {
	dir, err := os.MkdirTemp("/dev/shm", "gossip-wal-")
	if err != nil {
		return t.TempDir()
	}
	t.Cleanup(func() { os.RemoveAll(dir) })
	return dir
}

// TestTornTail: wherever a crash cuts the last segment, or whatever it leaves there, all whole
// records before it are read, and writing goes on.
func TestTornTail(t *testing.T) {
	dir := inMemory(t)
	o := walOptions{Dir: dir, Cluster: 7}
	s := mustOpen(t, o)
	var want []string
	var ends []int64
	for i := range 8 {
		r := fmt.Sprint("record ", i, strings.Repeat("y", i*3))
		s.add(r)
		s.wait()
		want = append(want, r)
		ends = append(ends, s.log.size)
	}
	s.close()
	name := filepath.Join(dir, logName(1))
	whole, err := os.ReadFile(name)
	require.NoError(t, err)
	for cut := 0; cut < len(whole); cut += 3 { // records have lengths of every remainder
		for _, junk := range []string{"", "\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00", "\xff\xff\xff\xff12345678"} {
			require.NoError(t, os.WriteFile(name, append(slices.Clone(whole[:cut]), junk...), 0o600))
			if junk != "" && cut < len(magic)+8 {
				continue
			}
			s := mustOpen(t, o)
			n := 0
			for n < len(ends) && ends[n] <= int64(cut) {
				n++
			}
			if got := s.wait(); !slices.Equal(got, want[:n]) {
				t.Fatalf("cut at %d: read %d records, want %d", cut, len(got), n)
			}
			s.add("more")
			s.wait()
			s.close()
			s = mustOpen(t, o)
			if got := s.wait(); !slices.Equal(got, append(slices.Clone(want[:n]), "more")) {
				t.Fatalf("cut at %d: then read %q", cut, got)
			}
			s.close()
		}
	}
}

// TestSegmentsEndOnDisk: there is no new segment before the old one is synced, as only of the last one may a loss
// of power tear off the end.
func TestSegmentsEndOnDisk(t *testing.T) {
	for _, d := range walDurabilities {
		dir := t.TempDir()
		l, err := openWAL(walOptions{Dir: dir, Durability: WALDurability(d)}, func([]byte) error { return nil })
		require.NoError(t, err)
		defer l.lock.Close()
		l.file.Close() // so that it cannot be synced
		if err := l.snapshot(walEvents{}); !errors.Is(err, errWALFatal) {
			t.Errorf("%s: a segment that cannot be synced: %v", d, err)
		}
		logs, _, err := listFiles(dir)
		assert.NoError(t, err, d)
		assert.Len(t, logs, 1, d)
	}
}

// TestDamageIsAnError: a bit that is wrong before the end of what was written is not passed over in
// silence.
func TestDamageIsAnError(t *testing.T) {
	dir := t.TempDir()
	o := walOptions{Dir: dir, Cluster: 7, Compact: 500}
	s := mustOpen(t, o)
	for i := range 100 {
		s.add(fmt.Sprint("record ", i))
		s.wait()
	}
	s.close()
	_, snaps, err := listFiles(dir)
	require.NoError(t, err)
	require.Len(t, snaps, 1)
	name := filepath.Join(dir, snapName(snaps[0]))
	b, err := os.ReadFile(name)
	require.NoError(t, err)
	for _, at := range []int{0, 7, 10, 20, 30, len(b) / 2, len(b) - 1} {
		bad := slices.Clone(b)
		bad[at] ^= 4
		require.NoError(t, os.WriteFile(name, bad, 0o600))
		if s, err := open(t, o); err == nil {
			t.Errorf("a wrong bit at byte %d of a snapshot was not noticed", at)
			s.close()
		} else if at == 0 {
			t.Log(err)
		}
	}
}

// TestRefuses: a directory of another cluster, another version, another program, or in use.
func TestRefuses(t *testing.T) {
	dir := t.TempDir()
	s := mustOpen(t, walOptions{Dir: dir, Cluster: 7})
	_, err := open(t, walOptions{Dir: dir, Cluster: 7})
	assert.ErrorContains(t, err, "another process uses it", "in use")
	s.add("x")
	s.wait()
	s.close()
	_, err = open(t, walOptions{Dir: dir, Cluster: 8})
	assert.ErrorContains(t, err, "another cluster", "of another cluster")
	name := filepath.Join(dir, logName(1))
	for content, want := range map[string]string{"RKGOSSP\x02" + "12345678": "version 2", "something else entirely": "no log"} {
		require.NoError(t, os.WriteFile(name, []byte(content), 0o600))
		_, err := open(t, walOptions{Dir: dir, Cluster: 7})
		assert.ErrorContains(t, err, want, "%q", content)
	}
}

// TestDiskFull: a write for which there is no room fails clearly and leaves nothing behind, and
// writing goes on when there is.
func TestDiskFull(t *testing.T) {
	dir := t.TempDir()
	s := mustOpen(t, walOptions{Dir: dir, Cluster: 7})
	s.add("before")
	s.wait()
	var old syscall.Rlimit
	require.NoError(t, syscall.Getrlimit(syscall.RLIMIT_FSIZE, &old))
	limit := old
	limit.Cur = uint64(s.log.size) + 100 // EFBIG in place of ENOSPC: the same way through the code
	require.NoError(t, syscall.Setrlimit(syscall.RLIMIT_FSIZE, &limit))
	s.add(strings.Repeat("z", 5000))
	s.wait()
	require.NoError(t, syscall.Setrlimit(syscall.RLIMIT_FSIZE, &old))
	s.add("after")
	got := s.wait()
	assert.Equal(t, []string{"before", "after"}, got)
	assert.Equal(t, 1, s.failed)
	s.close()
	if s = mustOpen(t, walOptions{Dir: dir, Cluster: 7}); !slices.Equal(s.wait(), []string{"before", "after"}) {
		t.Errorf("after a restart %q", s.wait())
	}
	s.close()
}

// FuzzFrames: whatever bytes follow the header, what is read before the first damage is what was
// written there.
func FuzzFrames(f *testing.F) {
	f.Add(WALAppendFrame(WALAppendFrame(nil, []byte("one")), []byte("two")))
	f.Add([]byte{0, 0, 0, 0, 0, 0, 0, 0})
	f.Add([]byte{255, 255, 255, 3, 0, 0, 0, 0, 1})
	f.Fuzz(func(t *testing.T, b []byte) {
		var again []byte
		right, err := WALFrames(strings.NewReader(string(b)), func(r []byte) error {
			again = WALAppendFrame(again, r)
			return nil
		})
		assert.False(t, err != nil && !errors.Is(err, ErrWALDamaged), "%d bytes right of %d, %v", right, len(b), err)
		if assert.Equal(t, int64(len(again)), right) {
			assert.Equal(t, string(b[:right]), string(again))
		}
		if err == nil && right != int64(len(b)) {
			t.Errorf("%d bytes of %d passed over in silence", len(b)-int(right), len(b))
		}
	})
}
