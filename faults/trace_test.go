package faults

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func traceOf(t *testing.T, text string) (*linkTrace, error) {
	t.Helper()
	path := filepath.Join(t.TempDir(), "trace")
	require.NoError(t, os.WriteFile(path, []byte(text), 0o666))
	var trace linkTrace
	return &trace, trace.Set(path)
}

func spans(t *linkTrace, length time.Duration) string {
	var all []string
	for _, s := range t.spansWithin(0, length) {
		all = append(all, fmt.Sprintf("%v %v", s.from, s.shape))
	}
	return strings.Join(all, "; ")
}

// The same trace, as people and their programs write it.
func TestTraces(t *testing.T) {
	const want = "0s 40ms; 4s 300ms, loss 2.5%"
	for _, text := range []string{
		"time,latency,loss\n0s,40ms,0\n4s,300ms,2.5\n",
		"\uFEFFTime, Delay, Loss\r\n0, 40, 0\r\n4, 300, 2.5%\r\n",
		"Uplink;;\n;;\nTime (ms);Latency (s);Loss %\n0;0,04;0\n4000;0,3;2,5\n",
		"sec,delay_ms,loss_pct\n0,40,0\n4,300,2.5\n",
		"t_s,note,latency,loss,weather\n0,\"calm, dry\",40,0,\n4,2 cells down,300,2.5,rain\n",
		"loss\ttime\tlatency\n-\t0\t40\n2.5\t4\t300\n",
	} {
		trace, err := traceOf(t, text)
		if err != nil || spans(trace, 10*time.Second) != want {
			t.Errorf("%q is %s, %v; want %s", text, spans(trace, 10*time.Second), err, want)
			continue
		}
		var again linkTrace
		if err := again.Set(trace.String()); err != nil || spans(&again, 10*time.Second) != want {
			t.Errorf("%q is recorded as %s, which is %s, %v", text, trace, spans(&again, 10*time.Second), err)
		}
	}
}

func TestATraceReadsUnitsAsAListOfPairsDoes(t *testing.T) {
	for text, want := range map[string]string{
		"time,rate\n0,10 Mbps\n4,941 Mbits/sec\n":  "0s rate 10 Mbit/s; 4s rate 941 Mbit/s",
		"time,bw (Mbps)\n0,10\n4,0\n":              "0s rate 10 Mbit/s; 4s cut",
		"time,capacity\n0,unlimited\n4,0 Mbps\n":   "4s cut",
		"timeMs,delayUs\n0,500\n4000,900\n":        "0s 500µs; 4s 900µs",
		"time,rate,note\n0,9mbit,9 Mbit/s or so\n": "0s rate 9 Mbit/s",
		"time,rate\n0,0k\n2,9mbit\n4,0 Mb\n":       "0s cut; 2s rate 9 Mbit/s; 4s cut",
		"time,rate (MBps)\n0,10\n":                 `call it "rate (mbit)"`,
		"time,rate\n0,10 MBps\n":                   "may mean bits or, as in tc, bytes",
		"time,rate\n0,mbit\n":                      "want a rate",
		"time,latency,plr\n0,5,0.1\n":              `call it "loss (%)"`,
		"time,latency,mdev\n0,5,1\n":               `call it "jitter (ms)"`,
		"time,avg\n0,5\n":                          `call it "one-way (ms)"`,
		"time,plr,loss\n0,0.1,10\n":                `unknown column "plr"`,
		"time,loss,speed\n0,1,9 Mbits/sec\n":       `unknown column "speed"`,
	} {
		trace, err := traceOf(t, text)
		if got := fmt.Sprint(spans(trace, 10*time.Second), err); !strings.Contains(got, want) {
			t.Errorf("%q: got %s, want %s", text, got, want)
		}
	}
}

func TestTraceWithBareNumbers(t *testing.T) {
	for text, want := range map[string]string{
		"time,rate\n0,20\n4,1\n":                  `write the unit, as in 20mbit, or call the column "rate (mbit)"`,
		"time,latency\n0,0.04\n4,0.3\n":           `call the column "latency (s)" or "latency (ms)"`,
		"time,rate (mbit)\n0,20\n4,1\n":           "0s rate 20 Mbit/s; 4s rate 1 Mbit/s",
		"Rates in Mbit/s\ntime,rate\n0,20\n4,1\n": `line 1 says "Rates in Mbit/s"`,
		"time,rate\n0,2000000\n4,500\n":           "0s rate 2 Mbit/s; 4s rate 500 bit/s",
	} {
		trace, err := traceOf(t, text)
		if got := fmt.Sprint(spans(trace, 10*time.Second), err); !strings.Contains(got, want) {
			t.Errorf("%q: %s, want %s", text, got, want)
		}
	}
	if err := new(linkTrace).Set("time,rate,latency;0,20,0.04"); err != nil {
		t.Errorf("the trace of a recorded plan: %v", err)
	}
}

// A trace of Mahimahi's begins again at its last packet, also where it is shorter than a second, and
// one of 18 minutes is used as far as the fault lasts.
func TestMahimahiBeginsAgain(t *testing.T) {
	long := &strings.Builder{}
	for ms := range 18 * 60 * 1000 {
		if ms/1000%2 == 0 && ms%10 == 0 || ms%100 == 99 {
			fmt.Fprintln(long, ms+1)
		}
	}
	for _, tc := range []struct{ text, want string }{
		{"12\n", "0s rate 1 Mbit/s"}, // a packet of 12000 bits every 12 ms
		{"0\n500\n1000\n2000\n", "0s rate 24 kbit/s"},
		{"500\n1500\n1600\n2000\n", "0s rate 12 kbit/s; 1s rate 36 kbit/s; 2s rate 12 kbit/s; 3s rate 36 kbit/s; 4s rate 12 kbit/s"},
		{long.String(), "0s rate 1.308 Mbit/s; 1s rate 120 kbit/s; 2s rate 1.32 Mbit/s; 3s rate 120 kbit/s; 4s rate 1.32 Mbit/s"},
	} {
		trace, err := traceOf(t, tc.text)
		got := spans(trace, 5*time.Second)
		assert.NoError(t, err, "%.20q", tc.text)
		assert.Equal(t, tc.want, got, "%.20q", tc.text)
	}
	for text, want := range map[string]string{"0\n": "has a length of 0", "5\n3\n": "want the milliseconds in order", "1\nx\n": "line 2: want milliseconds", "99999999\n": "longer than a day"} {
		_, err := traceOf(t, text)
		assert.ErrorContains(t, err, want, "%q", text)
	}
}

func TestTraceSpans(t *testing.T) {
	const repeating = "time,latency\n0,1ms\n1,2ms\n3,repeat\n"
	for _, tc := range []struct {
		text string
		to   time.Duration // the window begins at 10 s
		want string
	}{
		{repeating, 15 * time.Second, "10s-11s 1ms; 11s-13s 2ms; 13s-14s 1ms; 14s-15s 2ms"},
		{repeating, 13500 * time.Millisecond, "10s-11s 1ms; 11s-13s 2ms; 13s-13.5s 1ms"},
		{repeating, 13499 * time.Millisecond, "10s-11s 1ms; 11s-13.499s 2ms"},
		{repeating, 10 * time.Second, ""},
		{"time,latency\n0,1ms\n1,repeat\n", 15 * time.Second, "10s-15s 1ms"},
		{"time,latency\n0,1ms\n0.5,\n2,3ms\n", 15 * time.Second, "10s-10.5s 1ms; 12s-15s 3ms"},
		{"time,rate\n0,1001\n1,0.0mbit\n", 12 * time.Second, "10s-11s rate 1.001 kbit/s; 11s-12s cut"},
		{"time,burst\n0,\"1,25\"\n", 12 * time.Second, "10s-12s burst p 1% r 25%"},

		// Mahimahi: the rest after the last whole second has its own row from half a second on.
		{"100\n1499\n", 12 * time.Second, "10s-12s rate 16.01 kbit/s"},
		{"100\n1500\n", 12 * time.Second, "10s-11s rate 12 kbit/s; 11s-11.5s rate 24 kbit/s; 11.5s-12s rate 12 kbit/s"},
		{"100\n100\n\n3000\n", 13 * time.Second, "10s-11s rate 24 kbit/s; 11s-12s cut; 12s-13s rate 12 kbit/s"},
	} {
		trace, err := traceOf(t, tc.text)
		var all []string
		for _, s := range trace.spansWithin(10*time.Second, tc.to) {
			all = append(all, fmt.Sprintf("%v-%v %v", s.from, s.to, s.shape))
		}
		got := strings.Join(all, "; ")
		assert.NoError(t, err, "%q until %v", tc.text, tc.to)
		assert.Equal(t, tc.want, got, "%q until %v", tc.text, tc.to)
	}
}

func TestInvalidTraces(t *testing.T) {
	for text, want := range map[string]string{
		"time,latency\n":                      "and at least one more",
		"time\n0\n":                           "want a first row",
		"latency,loss\n1,2\n":                 "want a first row",
		"time,delay,latency\n0,1,1\n":         "two columns of latency",
		"time,latency,signal\n0,5,-70\n":      `unknown column "signal"`,
		"time,loss,latncy\n0,5,40ms\n":        `did you mean "latency"`,
		"time,loss,speed\n0,5,2mb\n":          `unknown column "speed"`,
		"time,loss,speed\n0,5,2 MB/s\n":       `unknown column "speed"`,
		"time,loss,distributon\n0,5,normal\n": `did you mean "distribution"`,
		"time,note\n0,calm\n":                 "want a column such as latency",
		"time,latency\n1,5\n":                 "line 2: the first time must be 0",
		"time,latency\n0,5\n2,6\n2.499,7\n":   "line 4: the first time must be 0, and each at least 500ms",
		"time,latency\n0,repeat\n":            `line 2: "repeat" is only allowed`,
		"time,latency\n0,5\n1,repeat\n2,6\n":  `line 3: "repeat" is only allowed`,
		"time,latency\n0,5,6\n":               "3 cells for 2 columns",
		"time,latency\n,5\n":                  "line 2: time",
		"time,corrupt\n0,100\n":               "would fail its checksum",
		"time,latency,jitter\n0,1ms,2ms\n":    "must not exceed the latency",
		"time,rate\n0,1000\n":                 "at most 1000 bit/s",
		fmt.Sprint(24*60*60*1000+1, "\n"):     "line 1: longer than a day",
	} {
		_, err := traceOf(t, text)
		assert.ErrorContains(t, err, want, "%q", text)
	}
	perSecond, _, err := countPackets("86400000")
	assert.NoError(t, err, "a Mahimahi trace of exactly a day")
	assert.Len(t, perSecond, 86401, "a Mahimahi trace of exactly a day")
}

// FuzzLinkTrace holds that what is taken is recorded as what means the same, and that a fault's parts
// follow each other within it.
func FuzzLinkTrace(f *testing.F) {
	for _, s := range []string{"time,latency,loss\n0s,40ms,0\n4s,300ms,2.5\n9,repeat\n", "12\n", "0\n700\n3100\n", "Time (ms);rate (mbit);burst\n0;1,5;1,25\n900;0;\n", "time,latency\n0,\n"} {
		f.Add([]byte(s))
	}
	path := filepath.Join(f.TempDir(), "trace")
	f.Fuzz(func(t *testing.T, b []byte) {
		var one, again linkTrace
		if os.WriteFile(path, b, 0o666) != nil || one.Set(path) != nil {
			return
		}
		err := again.Set(one.String())
		require.NoError(t, err, "%q is recorded as %q, and that as %q, %v", b, one.text, again.text, err)
		require.Equal(t, one.String(), again.String(),
			"%q is recorded as %q, and that as %q, %v", b, one.text, again.text, err)
		require.Equal(t, spans(&one, time.Minute), spans(&again, time.Minute),
			"%q is recorded as %q, and that as %q, %v", b, one.text, again.text, err)
		last := time.Duration(0)
		for _, s := range one.spansWithin(0, time.Minute) {
			require.GreaterOrEqual(t, s.from, last, "%q has a part from %v to %v after %v", b, s.from, s.to, last)
			require.Greater(t, s.to, s.from, "%q has a part from %v to %v after %v", b, s.from, s.to, last)
			require.LessOrEqual(t, s.to, time.Minute, "%q has a part from %v to %v after %v", b, s.from, s.to, last)
			last = s.to
		}
	})
}
