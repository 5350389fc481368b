package apprecord

import (
	"bufio"
	"compress/gzip"
	"encoding/json"
	"errors"
	"fmt"
	"io"
)

const (
	// RecordFile is the name of the record in a run's directory. It has a recordHeader, and then a recordLine for each
	// input.
	RecordFile = "application.jsonl.gz"
	// ScratchName names the directory in a run's scratch that has the traces. A run from a user's snapshot has its
	// record there too, so that it is removed with the nodes' data.
	ScratchName = "traces"
	// maxRecordBytes bounds a record before compression.
	maxRecordBytes = 128 << 20

	recordFormat = 1
)

// ErrIncomplete is the error of a record that ends before the rules were judged.
var ErrIncomplete = fmt.Errorf("it was cut off, or reached its limit of %d MiB", maxRecordBytes>>20)

type recordHeader struct {
	Format int `json:"format"`
	Config
}

type recordLine struct {
	Input
	Stored *storedSnapshot `json:"snapshot,omitzero"`
}

// A Recorder writes a tracker's inputs. It leaves out all from the first one that exceeds maxRecordBytes.
type Recorder struct {
	out      *gzip.Writer
	room     int
	previous Snapshot
}

// NewRecorder begins a record.
func NewRecorder(w io.Writer, c Config) *Recorder {
	r := &Recorder{out: gzip.NewWriter(w), room: maxRecordBytes}
	r.writeLine(recordHeader{recordFormat, c})
	return r
}

// Add appends the input. Close reports errors.
func (r *Recorder) Add(in Input) {
	if r.room < 0 {
		return
	}
	line := recordLine{Input: in}
	if in.Kind == SnapshotTaken {
		line.Stored = storeSnapshot(in.Snapshot, r.previous)
		r.previous = in.Snapshot
	}
	r.writeLine(line)
}

func (r *Recorder) writeLine(v any) {
	line, _ := json.Marshal(v) // no field can fail
	if r.room -= len(line) + 1; r.room >= 0 {
		_, _ = r.out.Write(append(line, '\n')) // the writer keeps its first error
	}
}

// Close ends the record, and returns the first error of its writer.
func (r *Recorder) Close() error { return r.out.Close() }

// CopyWithExpectations copies a scenario's record, with other expectations and the same inputs.
func CopyWithExpectations(to io.Writer, record io.Reader, x Expectations) error {
	var r *Recorder
	begin := func(c Config) {
		x.Hosts = c.Expected.Hosts
		x.Requests = c.Expected.Requests
		c.Expected = x
		r = NewRecorder(to, c)
	}
	if err := ReadRecord(record, begin, func(in Input) { r.Add(in) }); err != nil {
		return err
	}
	return r.Close()
}

// ReadRecord calls begin with the header, and then add with each input.
func ReadRecord(record io.Reader, begin func(Config), add func(Input)) error {
	unpacked, err := gzip.NewReader(record)
	if err == nil {
		err = readLines(unpacked, begin, add)
	}
	if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
		return ErrIncomplete
	}
	return err
}

func readLines(text io.Reader, begin func(Config), add func(Input)) error {
	lines := bufio.NewReader(io.LimitReader(text, maxRecordBytes))
	decode := func(v any) error {
		line, err := lines.ReadBytes('\n')
		if err != nil {
			return err
		}
		return json.Unmarshal(line, v)
	}
	var header recordHeader
	switch err := decode(&header); {
	case header.Format > recordFormat:
		return fmt.Errorf("its format is %d, and this reckon reads formats up to %d: use a newer reckon",
			header.Format, recordFormat)
	case err != nil:
		return fmt.Errorf("line 1: %w", err)
	case header.Format < 1:
		return errors.New("line 1: it names no format")
	}
	begin(header.Config)
	var previous Snapshot
	for number := 2; ; number++ {
		var line recordLine
		if err := decode(&line); err != nil {
			return fmt.Errorf("line %d: %w", number, err)
		}
		if line.Stored != nil {
			previous = line.Stored.restore(previous)
			line.Snapshot = previous
		}
		add(line.Input)
		if line.Kind == WaitEnded {
			_, err := io.Copy(io.Discard, lines) // gzip verifies its checksum at the end
			return err
		}
	}
}
