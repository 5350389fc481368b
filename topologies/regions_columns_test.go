package topologies_test

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/link"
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
	conflict := topology.(reckon.Contradicted).Contradiction()
	l, err := topology.Layout()
	if err := cmp.Or(conflict, err, l.Links.Validate()); err != nil {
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
		{"from,to,rtt,bitrate_mbps\na,b,40,20" + rest, "--link-rate=1mbit", "20 Mbit/s | 30ms, rate 1 Mbit/s |"},
		{"from,to,rtt,Bandwidth\na,b,40,2 Mbit/s" + rest, "", "20ms, rate 2 Mbit/s | 30ms |"},
		{"from,to,rtt,samples,min_us\na,b,40,9,1" + rest, "", "unused columns: samples, min_us"},
		{"from,to,rtt,loss,loss_max\na,b,40,5,9" + rest, "", lossy},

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
		if err := os.WriteFile(path, []byte(tc.file), 0o666); err != nil {
			t.Fatal(err)
		}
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
