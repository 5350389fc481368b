package lab

import (
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"sync/atomic"
	"unsafe"
)

// A GuestRegion is memory that the machine shares with the host. Reading and writing it takes the guest
// the same instructions whatever the host does, so nothing of the host's timing gets in.
//
//	0         header: see the offsets below, each a word of 64 bits
//	jobAt     what the guest is to do, as JSON
//	commandAt what it is asked while it is stopped, a line for a shell
//	textAt    what it has written so far, in frames: stream, length, bytes
//	filesAt   what it leaves at its end, a tar archive
type GuestRegion []byte

// guestSize is that of a region.
const guestSize = 512 << 20

const (
	jobAt     = 4 << 10
	commandAt = 512 << 10
	textAt    = 1 << 20
	filesAt   = 64 << 20
)

// Offsets in the header.
const (
	jobLength   = 0
	textLength  = 8
	filesLength = 16
	endedAs     = 24 // the status of what ran, plus one; 0: it has not ended
	endedTime   = 32 // the guest's time since its start, in ns
	idleTime    = 40 // how much of that it was idle, in ns
	stopAt      = 48 // when the guest is to stop next, by its clock, in ns since 1970
	command     = 56 // the length of the command; 0: there is none
	answered    = 64 // the command's exit status, plus one
)

// Streams in frames of text.
const (
	guestStdout     = 1
	guestStderr     = 2
	guestAnswers    = 3 // the standard output of commands that are run in the stopped machine
	guestComplaints = 4 // their standard error
)

func (r GuestRegion) word(at int) *uint64 { return (*uint64)(unsafe.Pointer(&r[at])) }

func (r GuestRegion) get(at int) uint64 { return atomic.LoadUint64(r.word(at)) }

func (r GuestRegion) set(at int, v uint64) { atomic.StoreUint64(r.word(at), v) }

// A guestJob is what the machine runs.
type guestJob struct {
	Args []string // of reckon
	Env  []string // in addition to PATH and HOME
	Seed uint64   // of the kernel's random numbers
}

// PutJob gives the machine its job.
func (r GuestRegion) PutJob(j guestJob) error {
	b, err := json.Marshal(j)
	if err != nil {
		return err
	}
	if len(b) > commandAt-jobAt {
		return fmt.Errorf("the command line has %d bytes; at most %d fit", len(b), commandAt-jobAt)
	}
	copy(r[jobAt:], b)
	r.set(jobLength, uint64(len(b)))
	return nil
}

func (r GuestRegion) job() (j guestJob, err error) {
	n := r.get(jobLength)
	if n == 0 || n > commandAt-jobAt {
		return j, errors.New("there is no job")
	}
	err = json.Unmarshal(r[jobAt:jobAt+n], &j)
	return j, err
}

const frameHeader = 8

// putText appends a frame. What does not fit is lost: the header of the archive must stay whole.
func (r GuestRegion) putText(stream uint32, b []byte) {
	n := int(r.get(textLength))
	if textAt+n+frameHeader+len(b) > filesAt {
		return
	}
	binary.LittleEndian.PutUint32(r[textAt+n:], stream)
	binary.LittleEndian.PutUint32(r[textAt+n+4:], uint32(len(b)))
	copy(r[textAt+n+frameHeader:], b)
	r.set(textLength, uint64(n+frameHeader+len(b)))
}

// Text calls write for each frame from the byte offset from, and returns the offset after the last frame.
func (r GuestRegion) Text(from int, write func(stream uint32, b []byte)) int {
	end := min(int(r.get(textLength)), filesAt-textAt)
	for from+frameHeader <= end {
		b := r[textAt+from:]
		stream := binary.LittleEndian.Uint32(b)
		n := int(binary.LittleEndian.Uint32(b[4:]))
		if stream == 0 || from+frameHeader+n > end { // nothing was written there, whatever the length says
			break
		}
		write(stream, b[frameHeader:frameHeader+n])
		from += frameHeader + n
	}
	return from
}

var errNoRoom = fmt.Errorf("the run's files exceed %d MB", (guestSize-filesAt)>>20)

// regionFiles is an io.Writer into the region's archive.
type regionFiles struct {
	GuestRegion
	n int
}

func (f *regionFiles) Write(b []byte) (int, error) {
	if filesAt+f.n+len(b) > len(f.GuestRegion) {
		return 0, errNoRoom
	}
	copy(f.GuestRegion[filesAt+f.n:], b)
	f.n += len(b)
	return len(b), nil
}
