package server

import (
	"bufio"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"os"
	"path/filepath"

	"github.com/reckon-bench/reckon/reckon/machine/files"
)

// magic begins every file, with the format's version as its last byte.
const magic = "RKGOSSP\x01"

// headerBytes is the size of a file's header: magic and the cluster's id.
const headerBytes = int64(len(magic) + 8)

// frameHeaderBytes is a frame's length and checksum.
const frameHeaderBytes = 8

// walMaxFrameBytes is the longest record. A length beyond it is damage.
const walMaxFrameBytes = 64 << 20

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

func walHeader(cluster uint64) []byte {
	return binary.LittleEndian.AppendUint64([]byte(magic), cluster)
}

// WALAppendFrame appends a record with its length and checksum.
func WALAppendFrame(b, record []byte) []byte {
	b = binary.LittleEndian.AppendUint32(b, uint32(len(record)))
	b = binary.LittleEndian.AppendUint32(b, crc32.Checksum(record, castagnoli))
	return append(b, record...)
}

// ErrWALDamaged is the error of a frame that is not as it was written.
var ErrWALDamaged = errors.New("damaged frame")

// WALFrames reads frames until the end or the first damaged one, and returns the size of the valid frames. The record is
// valid only during the call of do.
func WALFrames(r io.Reader, do func(record []byte) error) (validBytes int64, err error) {
	var head [frameHeaderBytes]byte
	var buffer []byte
	for {
		if _, err := io.ReadFull(r, head[:]); err == io.EOF {
			return validBytes, nil
		} else if err != nil {
			return validBytes, ErrWALDamaged
		}
		n := binary.LittleEndian.Uint32(head[:])
		if n == 0 || n > walMaxFrameBytes {
			return validBytes, ErrWALDamaged
		}
		if uint32(cap(buffer)) < n {
			// It grows as bytes come, so that a damaged length costs no memory that the file does
			// not have.
			buffer = make([]byte, 0, min(n, 1<<20))
		}
		buffer = buffer[:0]
		for uint32(len(buffer)) < n {
			step := min(n-uint32(len(buffer)), 1<<20)
			at := len(buffer)
			buffer = append(buffer, make([]byte, step)...)
			if _, err := io.ReadFull(r, buffer[at:]); err != nil {
				return validBytes, ErrWALDamaged
			}
		}
		if crc32.Checksum(buffer, castagnoli) != binary.LittleEndian.Uint32(head[4:]) {
			return validBytes, ErrWALDamaged
		}
		if err := do(buffer); err != nil {
			return validBytes, err
		}
		validBytes += frameHeaderBytes + int64(n)
	}
}

// replay loads the newest snapshot and all segments since, and opens the last.
func (w *wal) replay(load func([]byte) error) error {
	logs, snaps, err := listFiles(w.o.Dir)
	if err != nil {
		return fmt.Errorf("open log: %w", err)
	}
	var from uint64
	if len(snaps) > 0 {
		from = snaps[len(snaps)-1]
		if err := w.loadSnapshot(from, load); err != nil {
			return fmt.Errorf("open log: %w", err)
		}
	}
	for len(logs) > 0 && logs[0] < from {
		logs = logs[1:]
	}
	for i, n := range logs {
		if i > 0 && n != logs[i-1]+1 {
			return fmt.Errorf("open log: %s is missing from %s", logName(logs[i-1]+1), w.o.Dir)
		}
		if err := w.loadSegment(n, i == len(logs)-1, load); err != nil {
			return fmt.Errorf("open log: %w", err)
		}
	}
	if err := removeObsolete(w.o.Dir, from); err != nil {
		w.o.Logf("remove old segments: %v", err)
	}
	if len(logs) == 0 {
		if err := w.startSegment(max(from, 1)); err != nil {
			return fmt.Errorf("begin log: %w", err)
		}
		return nil
	}
	w.sinceSnapshot = w.size
	return nil
}

// checkHeader reads a file's header, and returns an error unless its format and cluster match.
func (w *wal) checkHeader(f *os.File, r io.Reader) error {
	head := make([]byte, headerBytes)
	if _, err := io.ReadFull(r, head); err != nil {
		return io.ErrUnexpectedEOF
	}
	switch {
	case string(head[:len(magic)-1]) != magic[:len(magic)-1]:
		return fmt.Errorf("%s is no log of a gossip store", f.Name())
	case head[len(magic)-1] != magic[len(magic)-1]:
		return fmt.Errorf("%s has version %d of the format: this program knows version %d",
			f.Name(), head[len(magic)-1], magic[len(magic)-1])
	case binary.LittleEndian.Uint64(head[len(magic):]) != w.o.Cluster:
		return fmt.Errorf("%s belongs to another cluster", f.Name())
	}
	return nil
}

// loadSegment loads a segment, and opens it where it is the last.
func (w *wal) loadSegment(number uint64, last bool, load func([]byte) error) error {
	f, err := os.OpenFile(filepath.Join(w.o.Dir, logName(number)), os.O_RDWR, 0)
	if err != nil {
		return err
	}
	keep := false
	defer func() {
		if !keep {
			f.Close()
		}
	}()
	r := bufio.NewReaderSize(f, 1<<20)
	err = w.checkHeader(f, r)
	if last && errors.Is(err, io.ErrUnexpectedEOF) { // the crash came as it was begun
		return w.startSegment(number)
	}
	if err != nil {
		return err
	}
	validBytes, err := WALFrames(r, load)
	switch {
	case errors.Is(err, ErrWALDamaged) && last:
		if err := w.cutTail(f, headerBytes+validBytes); err != nil {
			return err
		}
	case errors.Is(err, ErrWALDamaged):
		return fmt.Errorf("%s is damaged at byte %d", f.Name(), headerBytes+validBytes)
	case err != nil:
		return fmt.Errorf("%s at byte %d: %w", f.Name(), headerBytes+validBytes, err)
	}
	if last {
		// A process that was killed may have written what it did not sync. What is read now will be
		// relied on, so it must not be in the cache alone.
		if err := syncData(f); err != nil {
			return err
		}
		keep = true
		w.file = f
		w.number = number
		w.size = headerBytes + validBytes
	}
	return nil
}

// cutTail cuts off what a crash left incomplete at the end of the segment, and keeps it in a file
// for inspection.
func (w *wal) cutTail(f *os.File, at int64) error {
	if _, err := f.Seek(at, io.SeekStart); err != nil {
		return err
	}
	tail, err := os.OpenFile(f.Name()+".torn", os.O_CREATE|os.O_WRONLY|os.O_TRUNC, 0o600)
	if err != nil {
		return err
	}
	defer tail.Close()
	n, err := io.Copy(tail, f)
	if err != nil {
		return err
	}
	w.o.Logf("cut %d bytes off the end of %s, which a crash had torn; they are in %s", n, f.Name(), tail.Name())
	if err := f.Truncate(at); err != nil {
		return err
	}
	return syncData(f)
}

// writeSnapshot writes a state to a temporary file, ends it with snapshotEnd, and then renames it.
func writeSnapshot(o walOptions, number uint64, state func(yield func([]byte) bool)) error {
	name := filepath.Join(o.Dir, snapName(number))
	f, err := os.OpenFile(name+".tmp", os.O_CREATE|os.O_WRONLY|os.O_TRUNC, 0o600)
	if err != nil {
		return err
	}
	w := bufio.NewWriterSize(f, 1<<20)
	_, err = w.Write(walHeader(o.Cluster))
	var frame []byte
	state(func(record []byte) bool {
		frame = WALAppendFrame(frame[:0], record)
		_, werr := w.Write(frame)
		err = errors.Join(err, werr)
		return err == nil
	})
	if err == nil {
		_, err = w.Write(WALAppendFrame(nil, []byte{snapshotEnd}))
	}
	if err = errors.Join(err, w.Flush()); err == nil {
		err = f.Sync()
	}
	if err = errors.Join(err, f.Close()); err != nil {
		return errors.Join(err, os.Remove(f.Name()))
	}
	if err := os.Rename(f.Name(), name); err != nil {
		return err
	}
	return files.Sync(o.Dir)
}

// snapshotEnd is the last record of a snapshot. It is a single byte with which no other record begins.
const snapshotEnd = 0

func (w *wal) loadSnapshot(number uint64, load func([]byte) error) error {
	f, err := os.Open(filepath.Join(w.o.Dir, snapName(number)))
	if err != nil {
		return err
	}
	defer f.Close()
	r := bufio.NewReaderSize(f, 1<<20)
	if err := w.checkHeader(f, r); err != nil {
		return err
	}
	complete := false
	validBytes, err := WALFrames(r, func(record []byte) error {
		if len(record) == 1 && record[0] == snapshotEnd {
			complete = true
			return nil
		}
		return load(record)
	})
	if errors.Is(err, ErrWALDamaged) || (err == nil && !complete) {
		return fmt.Errorf("%s is damaged at byte %d", f.Name(), headerBytes+validBytes)
	}
	return err
}
