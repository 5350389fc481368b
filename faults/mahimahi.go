package faults

import (
	"errors"
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"
)

const (
	// packetBits is the size of Mahimahi's packets.
	packetBits = 1500 * 8
	// maxMahimahiDuration is the maximum length of a Mahimahi trace.
	maxMahimahiDuration = 24 * time.Hour
)

// isMahimahi reports whether the text begins like a Mahimahi trace, with a line that has only a whole number.
func isMahimahi(text string) bool {
	first, _, _ := strings.Cut(strings.TrimSpace(text), "\n")
	return strings.Trim(strings.TrimSpace(first), "0123456789") == "" && first != ""
}

// convertMahimahi turns a Mahimahi trace into CSV rows with the rate of each second. Each line of the trace is a
// millisecond at which a packet could be sent. The trace repeats after its last line, as the manual page of mm-link
// describes.
func convertMahimahi(text string) (rows []string, err error) {
	var packets []uint64 // by second
	last := uint64(0)
	n := 0
	for line := range strings.Lines(text) {
		n++
		if line = strings.TrimSpace(line); line == "" {
			continue
		}
		ms, err := strconv.ParseUint(line, 10, 32)
		switch {
		case err != nil:
			return nil, fmt.Errorf("line %d: want milliseconds, as Mahimahi's traces have them, or a first row that names columns", n)
		case ms < last:
			return nil, fmt.Errorf("line %d: %d after %d: want the milliseconds in order", n, ms, last)
		case ms > uint64(maxMahimahiDuration.Milliseconds()):
			return nil, fmt.Errorf("line %d: longer than a day", n)
		}
		for last = ms; uint64(len(packets)) <= ms/1000; {
			packets = append(packets, 0)
		}
		packets[ms/1000]++
	}
	if last == 0 {
		return nil, errors.New("the trace lasts no time: want its last line above 0")
	}
	// The time after the last whole second gets its own row if it is at least half a second.
	parts := max(1, int((last+500)/1000))
	for _, more := range packets[parts:] {
		packets[parts-1] += more
	}
	for i, n := range packets[:parts] {
		length := 1.
		if i == parts-1 {
			length = float64(last)/1000 - float64(i)
		}
		rate := fmt.Sprintf(",%.0fbit", math.Round(float64(n*packetBits)/length))
		if i == 0 || !strings.HasSuffix(rows[len(rows)-1], rate) {
			rows = append(rows, fmt.Sprintf("%ds%s", i, rate))
		}
	}
	if len(rows) > 1 { // else it never changes
		rows = append(rows, fmt.Sprintf("%v,%s", time.Duration(last)*time.Millisecond, repeatMarker))
	}
	return append([]string{"time,rate"}, rows...), nil
}
