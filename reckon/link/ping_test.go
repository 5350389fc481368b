package link_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/spf13/pflag"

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
		if _, mean, _, err := readParts(strings.NewReader(output)); err != nil || mean != 20*time.Millisecond {
			t.Errorf("%s: a mean of %v one way, %v", name, mean, err)
		}
	}
	quiet := "PING db (192.0.2.1) 56(84) bytes of data.\nrtt min/avg/max/mdev = 30.5/40.0/49.5/9.5 ms\n"
	if _, _, _, err := readParts(strings.NewReader(quiet)); err == nil || !strings.Contains(err.Error(), "-q") {
		t.Errorf("a summary alone: %v", err)
	}
}

func TestPingShapesAndNotes(t *testing.T) {
	reply := func(sequence, ms int) string { return fmt.Sprintf("icmp_seq=%d ttl=60 time=%d ms\n", sequence, ms) }
	for want, output := range map[string]string{
		"shape 250µs;":               strings.Repeat("Reply from 192.0.2.1: bytes=32 time<1ms TTL=64\n", 4),
		"30% of the pings were lost": reply(1, 2) + "10 packets transmitted, 7 received, 30% packet loss\n",
		"loses 50%, unless it has another loss, as from --link-loss": reply(1, 2) + reply(8, 3),
		"delayed by more than 101ms":                                 reply(1, 802) + strings.Repeat(reply(1, 2), 511),
	} {
		value := filepath.Join(t.TempDir(), "ping.txt")
		if err := os.WriteFile(value, []byte(output), 0o666); err != nil {
			t.Fatal(err)
		}
		for range 2 { // the file, and then what a plan records of it
			f, fs := link.NewFlags(time.Second), pflag.NewFlagSet("", pflag.ContinueOnError)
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
	if err := os.WriteFile(file, []byte(pings), 0o666); err != nil {
		t.Fatal(err)
	}
	for args, want := range map[string]string{
		"":                  "20ms, loss 10%", // 81 % of the round trips survive both directions
		"--link-loss=2":     "20ms, loss 2%",
		"--link-loss=0":     "20ms",
		"--netem=loss 3%":   "20ms, loss 3%",
		"--link-burst=1,50": link.Shape{Delay: 20 * time.Millisecond, Burst: link.Burst{P: 0.01, R: 0.5, Bad: 1}}.String(),
	} {
		value := file
		for range 2 { // the file, and then what a plan records of it
			f, fs := link.NewFlags(time.Second), pflag.NewFlagSet("", pflag.ContinueOnError)
			f.Bind(fs, "link-")
			f.BindNetem(fs, "netem")
			if err := fs.Parse([]string{"--link-distribution", value, args}); err != nil {
				t.Fatal(err)
			}
			if got, err := f.Shape(); err != nil || got.String() != want {
				t.Errorf("%s with %q: got %v and %v, want %s", value, args, got, err, want)
			}
			value = fs.Lookup("link-distribution").Value.String()
		}
	}
}
