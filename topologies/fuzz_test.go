package topologies

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/lib/input"
)

// FuzzRegions reads tables of times between regions: what is taken is recorded so that it reads as
// the same table.
func FuzzRegions(f *testing.F) {
	for _, text := range []string{
		string(builtInCSV(publicCloud)), "one-way,a,b\na,,0.1\nb,33.3,7\n", "\uFEFF\"from\\to\",a,b\na,-,68.2ms\n", "rtt,a\na,\n", "rtt,a\na,NaN\n", ",\"a;b\"\n\"a;b\",1\n",
		"Title;;\n\nRTT (s);A;b\nb;0,5;\na;;0,25\nc;1;2\n", "a,b\n,a,a a\na a,1e3,-1\n",
		"from,to,rtt,jitter,loss_pct,bandwidth (mbit),samples\na,b,40,10%,5,2.5,7\nb,a,,,0\n", "from to rtt loss\na b 9 ms 1 %\n",
		"a b 90ms\nb c 0.1 s\n", "Title\nfrom,to,one-way (s)\na,b,1\nb,a,\n",
	} {
		f.Add([]byte(text))
	}
	f.Fuzz(func(t *testing.T, text []byte) {
		read, err := input.Read(text)
		if err != nil {
			return
		}
		m, err := readRegions(read)
		if err != nil {
			return
		}
		for from := range m.names {
			for to := range m.names {
				if d, err := m.delay(from, to, oneWay); err == nil {
					require.GreaterOrEqual(t, d, time.Duration(0), "%q", text)
					require.LessOrEqual(t, d, maxDelay, "%q", text)
				}
			}
		}
		var again matrixValue
		if err := again.Set(m.text()); err != nil || again.text() != m.text() {
			t.Fatalf("%q is recorded as %q, which reads as %q, %v", text, m.text(), again.text(), err)
		}
	})
}
