package link_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/spf13/pflag"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/link"
)

// Each output has round trips with a mean of 40 ms.
func TestPingOutput(t *testing.T) {
	for name, output := range map[string]string{
		"Linux": `PING db (192.0.2.1) 56(84) bytes of data.
64 bytes from db (192.0.2.1): icmp_seq=1 ttl=60 time=30.5 ms
64 bytes from db (192.0.2.1): icmp_seq=1 ttl=60 time=900 ms (DUP!)
From 192.0.2.9 icmp_seq=2 Destination Host Unreachable
[1700000000.25] 64 bytes from db (192.0.2.1): icmp_seq=3 ttl=60 time=49.5 ms
^C
--- db ping statistics ---
3 packets transmitted, 2 received, +1 duplicates, 33% packet loss, time 2003ms
rtt min/avg/max/mdev = 30.5/40.0/49.5/9.5 ms
`,
		"macOS": "16 bytes from 2001:db8::1, icmp_seq=0 hlim=57 time=35.000 ms\nRequest timeout for icmp_seq 1\n" +
			"64 bytes from 192.0.2.1: icmp_seq=2 ttl=57 time=45.000 ms\n",
		"Windows": "\uFEFFPinging 192.0.2.1 with 32 bytes of data:\r\n" +
			"Reply from 192.0.2.1: bytes=32 time=79.5ms TTL=54\r\n" +
			"Request timed out.\r\nReply from 192.0.2.1: bytes=32 time<1ms TTL=54\r\n" +
			"    Minimum = 0ms, Maximum = 79ms\r\n",
		"French Windows": "Réponse de 192.0.2.1 : octets=32 temps=30 ms TTL=57\n" +
			"Réponse de 192.0.2.1 : octets=32 temps=50 ms TTL=57\n",
		"German": "64 Bytes von 192.0.2.1: icmp_seq=1 ttl=60 Zeit=39,5 ms\n" +
			"64 Bytes von 192.0.2.1: icmp_seq=2 ttl=60 Zeit=40,5 ms\n",
	} {
		_, mean, _, err := readParts(strings.NewReader(output))
		assert.NoError(t, err, name)
		assert.Equal(t, 20*time.Millisecond, mean, name)
	}
	quiet := "PING db (192.0.2.1) 56(84) bytes of data.\nrtt min/avg/max/mdev = 30.5/40.0/49.5/9.5 ms\n"
	_, _, _, err := readParts(strings.NewReader(quiet))
	assert.ErrorContains(t, err, "-q", "a summary alone")
}

func TestPingShapesAndNotes(t *testing.T) {
	reply := func(sequence, ms int) string { return fmt.Sprintf("icmp_seq=%d ttl=60 time=%d ms\n", sequence, ms) }
	for want, output := range map[string]string{
		"shape 250µs;":               strings.Repeat("Reply from 192.0.2.1: bytes=32 time<1ms TTL=64\n", 4),
		"30% of the pings were lost": reply(1, 2) + "10 packets transmitted, 7 received, 30% packet loss\n",
		"29.29%, unless it has another loss, as from --link-loss": reply(1, 2) + reply(4, 3),
		"delayed by more than 201ms":                              reply(1, 802) + strings.Repeat(reply(1, 2), 511),
	} {
		value := filepath.Join(t.TempDir(), "ping.txt")
		require.NoError(t, os.WriteFile(value, []byte(output), 0o666))
		for range 2 { // the file, and then what a plan records of it
			f := link.NewFlags(time.Second)
			fs := pflag.NewFlagSet("", pflag.ContinueOnError)
			f.Bind(fs, "link-")
			setErr := fs.Set("link-distribution", value)
			shape, err := f.Shape()
			if got := fmt.Sprintf("shape %v; %q", shape, f.Notes()); !strings.Contains(got, want) {
				t.Errorf("%s, %v, %v; expected %s", got, setErr, err, want)
			}
			value = fs.Lookup("link-distribution").Value.String()
		}
	}
}

func TestLostPingsBecomeTheLoss(t *testing.T) {
	file := filepath.Join(t.TempDir(), "ping.txt")
	const pings = "icmp_seq=1 ttl=60 time=40 ms\n100 packets transmitted, 81 received, 19% packet loss\n"
	require.NoError(t, os.WriteFile(file, []byte(pings), 0o666))
	for args, want := range map[string]string{
		"":                  "20ms, loss 10%", // 81 % of the round trips survive both directions
		"--link-loss=2":     "20ms, loss 2%",
		"--link-loss=0":     "20ms",
		"--netem=loss 3%":   "20ms, loss 3%",
		"--link-burst=1,50": link.Shape{Delay: 20 * time.Millisecond, Burst: link.Burst{P: 0.01, R: 0.5, Bad: 1}}.String(),
	} {
		value := file
		for range 2 { // the file, and then what a plan records of it
			f := link.NewFlags(time.Second)
			fs := pflag.NewFlagSet("", pflag.ContinueOnError)
			f.Bind(fs, "link-")
			f.BindNetem(fs, "netem")
			require.NoError(t, fs.Parse([]string{"--link-distribution", value, args}))
			got, err := f.Shape()
			assert.NoError(t, err, "%s with %q", value, args)
			assert.Equal(t, want, got.String(), "%s with %q", value, args)
			value = fs.Lookup("link-distribution").Value.String()
		}
	}
}

func TestLostPingsAreCounted(t *testing.T) {
	replies := func(first, last, step int) string {
		var b strings.Builder
		for n := first; n <= last; n += step {
			fmt.Fprintf(&b, "icmp_seq=%d ttl=60 time=40 ms\n", n%65536)
		}
		return b.String()
	}
	summary := func(sent, received int) string {
		return fmt.Sprintf("%d packets transmitted, %d received, %.6g%% packet loss, time 9ms\n",
			sent, received, 100*float64(sent-received)/float64(sent))
	}
	const (
		begin   = "PING db (192.0.2.1) 56(84) bytes of data.\n"
		windows = "Reply from 192.0.2.1: bytes=32 time=40ms TTL=54\n"
		timeout = "Request timed out.\n"
		none    = "loss 0, <nil>"
		refused = "or --link-loss, which may be 0"
	)
	tenth := replies(1, 4, 1) + replies(6, 10, 1) // of the pings is lost
	for name, tc := range map[string]struct{ output, flag, want string }{
		"wrap":               {replies(65001, 70000, 1), "", none},
		"gap at the wrap":    {replies(65531, 65535, 1) + replies(65537, 65540, 1), "", "10% of the pings"},
		"reordered":          {replies(1, 9, 2) + replies(2, 10, 2), "", none},
		"two runs":           {begin + tenth + begin + replies(91, 100, 1), "", " 5% of the pings"},
		"two bare runs":      {tenth + tenth, "", "10% of the pings"},
		"two summaries":      {tenth + summary(10, 9) + replies(1, 30, 1) + summary(30, 30), "", "2.5% of the pings"},
		"one summary":        {tenth + summary(10, 9) + replies(1, 10, 1), "", " 5% of the pings"},
		"dead run":           {replies(1, 97, 1) + summary(97, 97) + begin + summary(3, 0), "", " 3% of the pings"},
		"interrupted":        {replies(1, 20, 1) + summary(21, 20), "", none},
		"interrupted BSD":    {replies(0, 19, 1) + summary(21, 20), "", none},
		"interrupted, lossy": {tenth + summary(11, 9), "", "10% of the pings"},
		"BSD":                {replies(0, 3, 1) + replies(5, 9, 1) + summary(10, 9), "", "10% of the pings"},
		"last two lost":      {replies(1, 8, 1) + summary(10, 8), "", "20% of the pings"},
		"Windows":            {windows + "Packets: Sent = 4, Lost = 3 (75% loss),\n", "", "75% of the pings"},
		"wrapped summary":    {windows + "Gesendet = 2, Verloren = 1\n (50% Verlust),\n", "", "50% of the pings"},
		"BusyBox": {
			replies(0, 990, 1) + "1000 packets transmitted, 991 packets received, 0% packet loss\n", "", " 0.9% of the",
		},
		"Windows rounds": {windows + "Packets: Sent = 200, Received = 197, Lost = 3 (1% loss),\n", "", " 1.5% of the"},
		"German Windows": {
			windows + "Pakete: Gesendet = 200, Empfangen = 199, Verloren = 1\r\n    (0% Verlust),\r\n", "", " 0.5% of",
		},
		"Chinese Windows": {windows + "数据包: 已发送 = 200，已接收 = 199，丢失 = 1 (0% 丢失)，\n", "", " 0.5% of the"},
		"decimal comma": {
			replies(1, 197, 1) + "200 Pakete übertragen, 197 empfangen, 1,5% Paketverlust\n", "", " 1.5% of the",
		},
		"timeouts":         {timeout + strings.Repeat(windows, 3), "", "25% of the pings"},
		"mostly timeouts":  {windows + strings.Repeat(timeout, 3), "", "75% of the pings"},
		"counted timeouts": {windows + timeout + "Sent = 2, Received = 1, Lost = 1 (50% loss),\n", "", "50% of the"},
		"unreachable": {
			windows + "Reply from 192.0.2.9: Destination host unreachable.\n" +
				"Sent = 2, Received = 2, Lost = 0 (0% loss),\n", "", "50% of the pings",
		},
		"macOS": {
			replies(0, 1, 1) + "Request timeout for icmp_seq 2\n" + replies(3, 3, 1), "", "25% of the pings",
		},
		"shortened":        {replies(1, 10, 1) + "...\n" + replies(991, 1000, 1), "", refused},
		"thinned":          {replies(1, 991, 10), "", refused},
		"thinned, summary": {replies(1, 991, 10) + summary(1000, 1000), "", none},
		"thinned, no loss": {replies(1, 991, 10), "--link-loss=0", none},
		"thinned, netem":   {replies(1, 991, 10), "--netem=loss 3%", "loss 0.03, <nil>"},
	} {
		value := filepath.Join(t.TempDir(), "ping.txt")
		require.NoError(t, os.WriteFile(value, []byte(tc.output), 0o666))
		for range 2 { // the file, and then what a plan records of it
			f := link.NewFlags(time.Second)
			fs := pflag.NewFlagSet("", pflag.ContinueOnError)
			f.Bind(fs, "link-")
			f.BindNetem(fs, "netem")
			require.NoError(t, fs.Parse([]string{"--link-distribution", value, tc.flag}))
			shape, err := f.ShapeWith(time.Second, link.Overrides{})
			got := fmt.Sprintf("loss %v, %v; %v", shape.Loss, f.Validate(), f.Notes())
			assert.Contains(t, got, tc.want, name)
			assert.Equal(t, tc.want == refused, err != nil, name)
			value = fs.Lookup("link-distribution").Value.String()
		}
	}
}
