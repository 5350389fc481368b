// Package answers checks what etcd tells its clients other than the load: Kibishii's workers, and reckon itself when it
// collects the store's history.
//
// answers.go defines the record of the workers' answers, and [Check] compares it with the store's history.
// collection.go has what the watch that collects that history can do wrong.
package answers

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"sync"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
)

// File is the name of the record in a run's directory. It has a frame, a line for each answer, and another frame.
const File = "answers.jsonl"

// formatVersion is the version of the record.
const formatVersion = 1

// A Kind says what an answer is about.
type Kind string

// The kinds of answers. Failed attempts are not recorded.
const (
	Read     Kind = "read"     // a linearizable range, or a transaction that changed nothing
	Wrote    Kind = "wrote"    // a transaction that changed keys; Keys has its puts
	Created  Kind = "created"  // a watch of Ranges[0] was created
	Events   Kind = "events"   // a watch delivered Keys
	Progress Kind = "progress" // a watch has delivered all events up to Store
	Renewed  Kind = "renewed"  // a lease was granted or renewed for TTL
	// Revoking is no answer but a request, because a revocation may take effect without being answered.
	Revoking Kind = "revoking"
)

// allWatches is the Watch of a progress notice that is for all watches of its stream.
const allWatches = -1

// An Answer is one response of etcd. Times are on the run's clock.
type Answer struct {
	Kind   Kind          `json:"answer"` // first, so that LinePrefix holds
	Client string        `json:"client"`
	Node   string        `json:"node,omitempty"` // "" if it is not known
	Call   time.Duration `json:"call"`           // for a watch, when its stream was opened, which identifies the stream
	Return time.Duration `json:"return"`
	Store  int64         `json:"store,omitempty"` // the revision in the response's header
	Ranges []Range       `json:"ranges,omitempty"`
	Keys   []Key         `json:"keys,omitempty"`
	Watch  int64         `json:"watch,omitempty"` // its number in its stream
	Lease  int64         `json:"lease,omitempty"`
	TTL    int64         `json:"ttl,omitempty"` // in seconds
	// If has the conditions of a transaction, and Held is true if etcd said that all of them held. If is empty in the
	// records of earlier releases, and if the check cannot evaluate one of the conditions.
	If   []Condition `json:"if,omitempty"`
	Held bool        `json:"held,omitempty"`
}

// A Condition compares each key from Key up to End, as in a Range. Its Value is abridged, like those of the history.
type Condition struct {
	history.Compare
	End string `json:"end,omitempty"`
}

// LinePrefix is how every encoded answer begins. It tells a worker's answers from the rest of its output.
const LinePrefix = `{"answer":`

// Line returns the answer as a line of the record.
func (a *Answer) Line() []byte {
	line, _ := json.Marshal(a) // no field can fail
	return append(line, '\n')
}

// A Range is the keys from Key up to End, without End. If End is "", it is Key alone.
type Range struct {
	Key string `json:"key"`
	End string `json:"end,omitempty"`
	// At is the old revision that a read asked for, or 0.
	At int64 `json:"at,omitempty"`
	// Since is the first revision of a watch, or the minimum revision of a read's keys. It is 0 if none was requested.
	Since    int64 `json:"since,omitempty"`
	KeysOnly bool  `json:"keys_only,omitempty"`
	Keys     []Key `json:"keys,omitempty"` // what a read returned
}

// A Key is a key as it was read, put or watched. A put has no version and no creation revision.
type Key struct {
	history.Change
	Lease int64 `json:"lease,omitempty"`
}

// A frame is the first or the last line of the record.
type frame struct {
	Format  int  `json:"format,omitempty"`
	Answers *int `json:"answers,omitempty"` // in the last line: how many there are
}

// A Recorder writes the record. It is safe for concurrent use.
type Recorder struct {
	mu      sync.Mutex
	file    io.WriteCloser
	out     *bufio.Writer // it keeps its first error
	answers int
	lines   int // set by Close
}

// NewRecorder begins a record in the file.
func NewRecorder(file io.WriteCloser) *Recorder {
	r := &Recorder{file: file, out: bufio.NewWriterSize(file, 64<<10)}
	_ = json.NewEncoder(r.out).Encode(frame{Format: formatVersion}) // Close reports errors
	return r
}

// Add appends the line of an answer. Close reports errors.
func (r *Recorder) Add(line []byte) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.answers++
	_, _ = r.out.Write(line)
}

// Close ends the record and closes its file. Later answers are dropped.
func (r *Recorder) Close() error {
	r.mu.Lock()
	defer r.mu.Unlock()
	_ = json.NewEncoder(r.out).Encode(frame{Answers: &r.answers}) // Flush reports errors
	err := errors.Join(r.out.Flush(), r.file.Close())
	r.out.Reset(io.Discard)
	r.lines = r.answers + 2 // and the frames
	return err
}

// linesKey is the field of a run's last event that has the number of lines of File.
const linesKey = "answers"

// AddLines adds the number of lines of a closed record to the run's last event. A nil Recorder adds nothing.
func (r *Recorder) AddLines(done history.Event) {
	if r != nil {
		done.Data[linesKey] = float64(r.lines)
	}
}

// LinesWritten returns how many lines the run wrote to File, according to its last event. It returns -1 if that does
// not say.
func LinesWritten(done history.Event) int {
	if n, ok := done.Data[linesKey]; ok {
		return int(n)
	}
	return -1
}

// Each calls do for each answer of the record, in order. It fails if the record has lost or gained lines, because a
// missing event or revocation would be blamed on the store.
func Each(record io.Reader, do func(*Answer)) error {
	type line struct {
		Answer
		frame
	}
	lines := 0
	ended := false
	_, err := history.EachLine(record, func(l *line) error {
		lines++
		switch {
		case lines == 1 && l.Format != formatVersion:
			return fmt.Errorf("it has format %d, and this reckon reads format %d", l.Format, formatVersion)
		case lines > 1 && l.Kind != "":
			do(&l.Answer)
		}
		ended = l.Answers != nil && *l.Answers == lines-2
		return nil
	})
	if err == nil && !ended {
		return errors.New("it is not what was recorded: it has lost or gained lines")
	}
	return err
}
