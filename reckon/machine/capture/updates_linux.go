package capture

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/reckon-bench/reckon/reckon/link"
)

// updates are the changes that the process has received so far.
type updates struct {
	fd      int
	partial []byte // of a line
	changes []change
	drops   map[dropKey][]link.Drop
	over    bool // no more changes will follow
}

// maxChanges bounds how many changes are kept; a run has some thousands.
const maxChanges = 1 << 16

// A dropKey identifies the packet of a drop.
type dropKey struct {
	from   string
	packet link.Fingerprint
}

// maxDrops bounds the drops whose packet has not been found: where the rings overflow, some never
// are.
const maxDrops = 1 << 15

// drop keeps the drops until their packets are written.
func (u *updates) drop(drops []link.Drop) {
	if len(u.drops)+len(drops) > maxDrops || u.drops == nil {
		u.drops = map[dropKey][]link.Drop{}
	}
	for _, d := range drops {
		k := dropKey{d.Path.From, d.Packet}
		u.drops[k] = append(u.drops[k], d)
	}
}

// takeDrop returns and removes the drop of the packet, if there is one. Identical packets are
// matched in the order in which they were sent.
func (u *updates) takeDrop(from string, k Packet) (link.Drop, bool) {
	if k.Direction != Outbound || len(u.drops) == 0 || !isIPv4(k.Data) {
		return link.Drop{}, false
	}
	key := dropKey{from, link.FingerprintOf(k.Data[etherLen:])}
	found := u.drops[key]
	switch len(found) {
	case 0:
		return link.Drop{}, false
	case 1:
		delete(u.drops, key)
	default:
		u.drops[key] = found[1:]
	}
	return found[0], true
}

// describe returns the drop as a comment.
func describe(d link.Drop) string {
	part := func(n int, why string) string {
		switch {
		case n == 0:
			return ""
		case d.Of == 1:
			return fmt.Sprintf("lost: %s %s", d.Path, why)
		}
		return fmt.Sprintf("lost: %d of its %d wire packets, %s %s", n, d.Of, d.Path, why)
	}
	parts := []string{
		part(d.Lost, "is lossy"), part(d.Large, "drops packets above its MTU"), part(d.Overflow, "has a full queue"),
		part(d.Cut, "was cut while the packet was under way"),
	}
	return strings.Join(slices.DeleteFunc(parts, func(s string) bool { return s == "" }), "; ")
}

// first waits for the first line.
func (u *updates) first(v any) error {
	var line []byte
	for b := make([]byte, 1); ; { // byte by byte, to leave the next line unread
		n, err := unix.Read(u.fd, b)
		switch {
		case errors.Is(err, unix.EINTR):
			continue
		case err != nil:
			return err
		case n == 0:
			return io.ErrUnexpectedEOF
		case b[0] == '\n':
			return json.Unmarshal(line, v)
		}
		line = append(line, b[0])
	}
}

// read reads the available lines without waiting.
func (u *updates) read() error {
	buf := make([]byte, 64<<10)
	for !u.over {
		fds := []unix.PollFd{{Fd: int32(u.fd), Events: unix.POLLIN}}
		if n, err := unix.Poll(fds, 0); err != nil || n == 0 {
			return nil // nothing available, or a signal: the next round reads again
		}
		n, err := unix.Read(u.fd, buf)
		if err != nil && !errors.Is(err, unix.EINTR) {
			return fmt.Errorf("read updates: %w", err)
		}
		u.over = err == nil && n == 0
		u.take(buf[:max(n, 0)])
	}
	return nil
}

func (u *updates) take(b []byte) {
	u.partial = append(u.partial, b...)
	for {
		line, rest, ok := bytes.Cut(u.partial, []byte{'\n'})
		if !ok {
			return
		}
		var c change
		switch err := json.Unmarshal(line, &c); { // an invalid line only costs a comment
		case err != nil:
		case c.Drops != nil:
			u.drop(c.Drops)
		case len(u.changes) < maxChanges:
			u.changes = append(u.changes, c)
		}
		u.partial = slices.Clone(rest)
	}
}
