package link

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

func TestTraceMeanAndJitter(t *testing.T) {
	const ms = time.Millisecond
	const longTail = 31750969 * time.Nanosecond // 127 ms at the largest deviate, 32767/8192
	for _, tc := range []struct {
		text         string
		mean, jitter time.Duration
		first, last  int16 // deviates
	}{
		{"10\n20\n", 15 * ms, 5 * ms, -Scale, Scale},
		{"0ns\n2ns\n", 1, 1, -Scale, Scale},
		{"0\n1h\n", 30 * time.Minute, 30 * time.Minute, -Scale, Scale},
		{strings.Repeat("10\n", 127) + "138\n", 11 * ms, longTail, -258, 32767},
		{strings.Repeat("138\n", 127) + "10\n", 137 * ms, longTail, -32767, 258},
		{"time,delay (us)\n1,300\n2,-\n3,100\n", 200 * time.Microsecond, 100 * time.Microsecond, -Scale, Scale},
	} {
		trace, err := ReadTrace(strings.NewReader(tc.text))
		d := trace.Distribution
		mean := trace.Mean
		jitter := trace.Jitter
		if err != nil || mean != tc.mean || jitter != tc.jitter {
			t.Errorf("%.20q: got %v ± %v, %v, want %v ± %v", tc.text, mean, jitter, err, tc.mean, tc.jitter)
			continue
		}
		table := d.Table()
		assert.Equal(t, tc.first, table[0], "%.20q", tc.text)
		assert.Equal(t, tc.last, table[traceSize-1], "%.20q", tc.text)
	}
}

func TestTraceNotesAndErrors(t *testing.T) {
	const nine = "1\n2\n3\n4\n5\n6\n7\n8\n9\n"
	reply := func(sequence int) string { return fmt.Sprintf("icmp_seq=%d ttl=60 time=2 ms\n", sequence) }
	fast := strings.Repeat("1\n", 254)
	for _, tc := range []struct{ text, want string }{ // the notes after the first, or the error
		{nine, "[]"},
		{nine + "10\n", "[the delays stand in ascending order"},
		{strings.Repeat("5\n", 10), "[]"},
		{"100\n80\n" + fast, "[]"},
		{"100\n79.98\n" + fast, "[no packet is delayed by more than 89.99ms"},
		{reply(0), "[]"},
		{reply(0) + reply(1), "[]"},
		{
			reply(3) + reply(4) + reply(6),
			"[25% of the pings were lost, so each direction loses 13.4%",
		},
		{reply(1) + reply(9) + "2 packets transmitted, 0% packet loss\n", "[]"},
		{"icmp_seq=1 time=9999999 ms\n", "must be from 0 to an hour"},
		{"1h1ns\n", "must be from 0 to an hour"},
		{"rtt,delay\n1,2\n", "2 columns of delays"},
		{"rtt\n-\n", "no delay in it"},
		{"## RTT\n\n| | |\n|-|-|\n| 1 | 40 |\n| 2 | 44 |\n", "2 columns, and none is called delay or rtt"},
		{"percentile,rtt\n50,3\n99,20\n", "a table of percentiles"},
	} {
		trace, err := ReadTrace(strings.NewReader(tc.text))
		got := fmt.Sprint(err)
		if err == nil {
			got = fmt.Sprint(trace.notes[1:])
		}
		if !strings.Contains(got, tc.want) {
			t.Errorf("%.40q: got %s, want %s", tc.text, got, tc.want)
		}
	}
}

func TestAUnitOnlyInTheHeadingIsRefused(t *testing.T) {
	m, err := readDelayTable([]byte("## RTT (s)\n\n| |\n|-|\n| 2 |\n"))
	assert.ErrorContains(t, err, `line 1 says "## RTT (s)", but the table gives no unit`,
		"%v, %q; want a refusal that quotes the heading", m.delays, m.kind)
}

// Tables take the middle of each of their equal steps of probability.
func TestSampleIsCentred(t *testing.T) {
	p := sample(func(p float64) float64 { return p })
	first, last := p[0], p[tableSize-1]
	assert.Equal(t, 0.5/tableSize, first, "got probabilities from %v to %v", first, last)
	assert.Equal(t, 1-0.5/tableSize, last, "got probabilities from %v to %v", first, last)
}
