package topologies_test

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/spf13/pflag"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/plan"
)

// describeWAN returns the shapes from n1 to n2, from n2 to n1, from n1 to n3 and from n1 to c1, and then the notes. If a
// new run refuses the arguments, it returns the error. recorded is what a plan has for --wan-matrix.
func describeWAN(args ...string) (text, recorded string) {
	w, _ := reckon.Topologies.Lookup("wan")
	fs := pflag.NewFlagSet(w.Name, pflag.ContinueOnError)
	topology := w.New(fs)
	if err := fs.Parse(args); err != nil {
		return err.Error(), ""
	}
	recorded = fs.Lookup("wan-matrix").Value.String()
	conflict := topology.(plan.Contradicted).Contradiction()
	l, err := topology.Layout()
	if conflict != nil {
		return conflict.Error(), recorded
	}
	if err != nil {
		return err.Error(), recorded
	}
	if err := l.Links.Validate(); err != nil {
		return err.Error(), recorded
	}
	shape := func(from, to string) link.Shape { return l.Links[link.Path{From: from, To: to}] }
	return fmt.Sprintf("%v | %v | %v | %v | %q", shape("n1", "n2"), shape("n2", "n1"), shape("n1", "n3"),
		shape("n1", "c1"), topology.(reckon.Noter).Notes()), recorded
}

func TestEachPairHasItsOwnImpairments(t *testing.T) {
	const (
		losses = "from,to,rtt_ms,loss_pct\n"
		rest   = "\na,c,60\nb,c,80\n"
		rates  = "from,to,rtt,bandwidth\n"
		full   = "a,b,40,0\na,c,60,0.1\nb,c,80,0\n"
		lossy  = "20ms, loss 5% | 20ms, loss 5% | 30ms | wire |"
	)
	for _, tc := range []struct{ file, flags, want string }{
		{losses + "a,b,40,5" + rest, "", lossy},
		{losses + "a,b,40,5" + rest, "", "links have their own loss"},
		{losses + "a,b,40,5\nb,a,40,1" + rest, "", "20ms, loss 5% | 20ms, loss 1% | 30ms |"},
		{losses + "a,b,40,5\nb,a,40," + rest, "", "20ms, loss 5% | 20ms | 30ms |"},
		{losses + "b,a,,2\na,b,40,5" + rest, "", "20ms, loss 5% | 20ms, loss 2% | 30ms |"},
		{losses + "a,b,40,0" + rest, "--link-loss=1", "20ms | 20ms | 30ms, loss 1% | wire |"},
		{losses + "a,b,40,0" + rest, "--link-loss=1 --link-correlation=loss:5", "20ms | 20ms | 30ms, loss 1% corr"},
		{losses + "a,b,40,5\na,a,2,1" + rest, "--link-rate=1gbit", "rate 1 Gbit/s | 1ms, loss 1% |"},
		{"from;to;RTT (ms);Packet Loss (%)\r\na;b;40;5,0\r\na;c;60;\r\nb;c;80;-\r\n", "", lossy},
		{"from to rtt loss (%)\na b 40 ms 5\na c 60\nb c 80 0 %\n", "", lossy},
		{"|loss|to|from|rtt|\n|-|-|-|-|\n|5 %|a|b|40|\n||c|a|60|\n||c|b|80|\n", "--wan-regions=a,b,c", lossy},
		{"from,to,rtt,jitter\na,b,40,3" + rest, "--link-jitter=10%", "20ms ±3ms | 20ms ±3ms | 30ms ±3ms |"},
		{"from,to,rtt,jitter (us)\na,b,40,0" + rest, "--link-jitter=2", "20ms | 20ms | 30ms ±2ms |"},
		{"from,to,rtt,jitter\na,b,40,30" + rest, "--link-distribution=normal", "20ms ±30ms normal | 30ms | wire"},
		{"from,to,rtt,bitrate_mbps\na,b,40,20" + rest, "--link-rate=1mbit", "20 Mbit/s | 30ms, shared rate 1 Mbit/s |"},
		{"from,to,rtt,Bandwidth\na,b,40,2 Mbit/s" + rest, "", "20ms, shared rate 2 Mbit/s | 30ms |"},
		{"from,to,rtt,samples,min_us\na,b,40,9,1" + rest, "", "unused columns: samples, min_us"},
		{"from,to,rtt,loss,loss_max\na,b,40,5,9" + rest, "", lossy},
		{"from,to,rtt,sample_rate\na,b,40,9" + rest, "", "unused columns: sample_rate"},
		{"from,to,rtt,jitter\na,a,0.3,0.2\na,b,40,1" + rest, "", "30ms | 150µs ±150µs |"},
		{rates + "a,b,40,Unlimited" + rest, "--link-rate=1mbit", "20ms | 20ms | 30ms, shared rate 1 Mbit/s |"},
		{rates + "a,b,40,0\na,c,60,10mbit\nb,c,80,0\n", "", "20ms | 20ms | 30ms, shared rate 10 Mbit/s |"},
		{"from,to,rtt,rate (Mbps)\na,b,40,0.0\na,c,60,10\nb,c,80\n", "", "20ms | 20ms | 30ms, shared rate 10 Mbit/s |"},
		{rates + "a,b,40,941 Mbits/sec" + rest, "", "20ms, shared rate 941 Mbit/s | 30ms |"},
		{rates + "a,b,40,1 Gbps" + rest, "", "20ms, shared rate 1 Gbit/s | 30ms |"},
		{losses + full, "--link-jitter=1", "20ms ±1ms | 20ms ±1ms | 30ms ±1ms, loss 0.1% |"},
		{losses + full + "b,a,40,\n", "--link-loss=5", "20ms | 20ms, loss 5% |"},
		{losses + full + "d,a,2\nd,b,2\nd,c,2\n", "--link-loss=5 --client-regions=d", "| 1ms, loss 5% |"},
		{losses + full, "--link-loss=5 --wan-regions=a,a,a", "wire | wire | wire | wire |"},
		{"from,to,rtt,bw\na,b,40,10 Mbps" + rest, "", "20ms, shared rate 10 Mbit/s | 30ms |"},
		{"from,to,rtt,Capacity (Gbit/s)\na,b,40,1" + rest, "", "20ms, shared rate 1 Gbit/s | 30ms |"},
		{"from,to,rtt,jitterUs\na,b,40,500" + rest, "", "20ms ±500µs |"},
		{"from,to,rtt,loss,plr\na,b,40,5,0.05" + rest, "", lossy},
		{"from,to,rtt,avg,jitter,mdev\na,b,40,9,1,2" + rest, "", "unused columns: avg, mdev"},

		{"from,to,rtt,plr\na,b,40,0.05" + rest, "", `call it "loss (%)"`},
		{"from to rtt plr\na b 40 500\n", "", `call it "loss (%)"`},
		{"from,to,rtt,mdev\na,b,40,2" + rest, "", `call it "jitter (ms)"`},
		{"from,to,avg\na,b,40" + rest, "", `call it "rtt (ms)"`},
		{"from,to,min,avg,max\na,b,30,40,50" + rest, "", `call it "rtt (ms)"`},
		{"from,to,rtt,bw (kB/s)\na,b,40,5000" + rest, "", `call it "rate (mbit)"`},
		{"# rates in kB/s\nfrom,to,rtt,rate\na,b,40,5000" + rest, "", `a bare rate is bits a second`},
		{losses + full, "--link-loss=5", "--link-loss would have no effect"},
		{losses + full, "--link-loss=0", "--link-loss would have no effect"},
		{losses + full + "a,d,9\n", "--link-loss=5 --wan-regions=a,a,c", "--link-loss would have no effect"},
		{"from,to,rtt,jitter\n" + full, "--link-jitter=1", "--link-jitter would have no effect"},
		{"from,to,rtt,rate_mbit\n" + full, "--link-rate=1mbit", "--link-rate would have no effect"},
		{losses + "a,b,40" + rest + "bb,a,,5\n", "", `no row has a time for "bb"`},
		{rates + "a,b,40,10000\na,c,60,0\nb,c,80,100\n", "", "at most 100 bit/s"},
		{rates + "a,b,40,100 MBps" + rest, "", "may mean bits or, as in tc, bytes"},
		{"from,to,rtt,bandwidth (MBps)\na,b,40,5" + rest, "", `call it "rate (mbit)"`},
		{"from,to,rtt,LinkRate\na,b,40,5" + rest, "", `call it "rate (mbit)"`},
		{"from,to,rtt,throughput_mbps\na,b,40,5" + rest, "", `call it "rate (mbit)"`},
		{"from,to,rtt,PacketLossPct\na,b,40,5" + rest, "", `call it "loss (%)"`},
		{"from,to,rtt,drop_pct\na,b,40,5" + rest, "", `call it "loss (%)"`},
		{"from,to,rtt,lost\na,b,40,5" + rest, "", `call it "loss (%)"`},

		{losses + "a,b,40,100" + rest, "", "from a to b: loss 100: nothing would ever arrive"},
		{losses + "a,b,40,5\na,d,9,100" + rest, "--wan-regions=a,b,c", lossy},
		{losses + "a,b,40,high" + rest, "", `line 2: loss "high"`},
		{losses + "a,b,40,5\nA,B,40,6" + rest, "", "line 3: a second row"},
		{"from,to,loss\na,b,5\n", "", "want exactly one called rtt"},
		{"from,to,rtt,jitter\na,b,40,30" + rest, "", "add --link-distribution normal"},
		{"from,to,rtt,rate\na,b,40,100" + rest, "", "a bare rate is bits a second"},
		{"from,to,rtt,rate,bandwidth\na,b,40" + rest, "", "two columns of rate"},
		{"from,to,rtt,loss_ratio\na,b,40,0.05" + rest, "", `call it "loss (%)"`},
		{"from,to,rtt,rate (MB/s)\na,b,40,5" + rest, "", `call it "rate (mbit)"`},
		{"from,to,rtt (s),jitter\na,b,0.04,0.002\n", "", `write "jitter (ms)" or "jitter (s)"`},
		{losses + "a,b,40,5" + rest, "--link-distribution=normal", "must be above 0 for the distribution"},
	} {
		path := filepath.Join(t.TempDir(), "links.csv")
		require.NoError(t, os.WriteFile(path, []byte(tc.file), 0o666))
		got, recorded := describeWAN(append(strings.Fields(tc.flags), "--wan-matrix", path)...)
		if !strings.Contains(got, tc.want) {
			t.Errorf("%q %s: got %s, want %s", tc.file, tc.flags, got, tc.want)
		}
		again, _ := describeWAN(append(strings.Fields(tc.flags), "--wan-matrix", recorded)...)
		if recorded != "" && again != got {
			t.Errorf("%q is recorded as %q: got %s, want %s", tc.file, recorded, again, got)
		}
	}
}

func TestTheUnitOfAListsTimesIsReadOrRefused(t *testing.T) {
	const refused = `"rtt (us)"`
	for heading, want := range map[string]string{
		"rttUs": "20µs |", "RTTus": "20µs |", "rtt-us": "20µs |", "RTT / µs": "20µs |", "avgRttMicros": "20µs |",
		"rtt.usec": "20µs |", "rttNs": "20ns |", "rttSec": "20s |", "rttS": "20s |",
		"rttMs": "20ms |", "RTTs": "20ms |", "rtt (avg)": "20ms |", "RTT (p99, ms)": "20ms |", "ms_rtt": "20ms |",
		"RTT (msec avg)": "20ms |", "rtt (milliseconds, median)": "20ms |", "RTT (50th percentile)": "20ms |",
		"RTT (measured)": "20ms |", "rtt [avg of 100]": "20ms |", "rtt (TCP)": "20ms |", "RTT's": "20ms |",
		"rtt (0.1 ms, avg)": refused, "rtt (avg ticks)": refused,
		"rttUsAvg": refused, "us_rtt": refused, "rtt (ticks)": refused, "rtt (10us)": refused, "rtt [cs]": refused,
	} {
		path := filepath.Join(t.TempDir(), "links.tsv")
		file := "from\tto\t" + heading + "\na\tb\t40\na\tc\t40\nb\tc\t40\n"
		require.NoError(t, os.WriteFile(path, []byte(file), 0o666))
		if got, _ := describeWAN("--wan-matrix", path); !strings.Contains(got, want) {
			t.Errorf("%s: got %s, want %s", heading, got, want)
		}
	}
}

const fullPairs = "from,to,rtt,loss,rate;a,b,40,0,1gbit;a,c,60,1,1gbit;b,c,80,0,1gbit"

func TestANetemLineThatEveryLinkOverridesIsRefused(t *testing.T) {
	for _, line := range []string{"loss 5%", "rate 1mbit"} {
		got, _ := describeWAN("--wan-matrix", fullPairs, "--netem", line)
		if !strings.Contains(got, "--netem would have no effect on the "+line[:4]) {
			t.Errorf("%s: got %s, want a refusal", line, got)
		}
	}
}

// A repeated run sets the recorded defaults without marking them as given. A stored run needs only its layout.
func TestOnlyAGivenLossContradictsThePairs(t *testing.T) {
	w, _ := reckon.Topologies.Lookup("wan")
	fs := pflag.NewFlagSet(w.Name, pflag.ContinueOnError)
	topology := w.New(fs)
	err := fs.Set("wan-matrix", fullPairs)
	if err == nil {
		err = fs.Lookup("link-loss").Value.Set("0")
	}
	require.NoError(t, err)
	if err := topology.(plan.Contradicted).Contradiction(); err != nil {
		t.Errorf("with a recorded default: %v", err)
	}
	err = fs.Set("link-loss", "5")
	if _, layoutErr := topology.Layout(); cmp.Or(err, layoutErr) != nil {
		t.Errorf("the layout with a given loss: %v, %v", err, layoutErr)
	}
}
