package volume

import (
	"bufio"
	"encoding/binary"
	"errors"
	"io"
	"os"
	"time"
)

// A DeviceRequest is a write or a flush that a block device recorded.
type DeviceRequest struct {
	When time.Time // when it was written; of a flush, when it was complete
	At   int64     // in bytes
	Data []byte    // nil: a flush
}

// A recording is the file of a device's writes and flushes, in order: for each the time in nanoseconds, the
// offset and the length, 8 bytes each, and the bytes. A flush has the length 0.
type recording struct {
	file *os.File
	w    *bufio.Writer
}

func newRecording(path string) (*recording, error) {
	f, err := os.Create(path)
	if err != nil {
		return nil, err
	}
	return &recording{f, bufio.NewWriterSize(f, 1<<20)}, nil
}

func (r *recording) write(b []byte, at int64) error {
	var head []byte
	for _, n := range []int64{time.Now().UnixNano(), at, int64(len(b))} {
		head = binary.BigEndian.AppendUint64(head, uint64(n))
	}
	_, err := r.w.Write(head)
	if err == nil {
		_, err = r.w.Write(b)
	}
	return err
}

func (r *recording) flush() error { return r.write(nil, 0) }

func (r *recording) close() error { return errors.Join(r.w.Flush(), r.file.Close()) }

// ReadDeviceRecording returns the requests of the file that a recording device wrote.
func ReadDeviceRecording(path string) (all []DeviceRequest, err error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	in := bufio.NewReaderSize(f, 1<<20)
	for {
		var head [3]int64
		if err := binary.Read(in, binary.BigEndian, &head); err == io.EOF {
			return all, nil
		} else if err != nil {
			return nil, err
		}
		q := DeviceRequest{When: time.Unix(0, head[0]), At: head[1]}
		if head[2] > 0 {
			q.Data = make([]byte, head[2])
			if _, err := io.ReadFull(in, q.Data); err != nil {
				return nil, err
			}
		}
		all = append(all, q)
	}
}
