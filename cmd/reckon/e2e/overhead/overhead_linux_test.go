package overhead

import (
	"cmp"
	"flag"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/moby/sys/reexec"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/lib/stats"
	"github.com/reckon-bench/reckon/reckon/machine/hosttest"
	"github.com/reckon-bench/reckon/reckon/machine/testenv"
)

// TestMain lets -short override the flags that say how much is measured.
func TestMain(m *testing.M) {
	if !reexec.Init() {
		flag.Parse()
		if testing.Short() {
			*repeats = 1
			*seconds = 1
			*warmup = 0
		}
		hosttest.Main(m)
	}
}

var (
	repeats = flag.Int("repeats", 10, "how often each side is measured")
	rounds  = flag.Int("rounds", 200, "how many turns each client of BenchmarkPeak has")
	within  = flag.Duration("within", 25*time.Minute, "do not begin a repeat that would end later than this")
	seconds = flag.Float64("seconds", 3, "how long each load lasts")
	warmup  = flag.Duration("warmup", time.Second, "how long both sides of BenchmarkOverhead send load before it is measured")
	only    = flag.String("rows", "", "a regular expression: measure only the rows whose names match")
	links   = flag.String("links", "userspace,direct", "what carries reckon's packets, one after the other")
	doc     = flag.String("doc", "", "write the tables into this file, between the comments that name them")
)

const (
	keys      = 100             // as many as the workload uniform has by default
	opTimeout = 5 * time.Second // reckon's default
)

// A load is what is offered to both sides.
type load struct {
	Rate    float64       // operations a second, one open-loop client
	Reads   bool          // linearizable reads, else puts
	Seconds float64       // 0 for as long as the flag says
	Warmup  time.Duration // of load before those seconds

	system string
	nodes  int
	size   int           // of a value, in bytes
	delay  time.Duration // one way; loopback has none
	links  string
}

func (l load) duration() time.Duration { return time.Duration(l.Seconds * float64(time.Second)) }

// A result is what one side of a comparison did.
type result struct {
	p50, p99     time.Duration
	lag          float64 // 99th percentile of how late reckon's driver dispatched, in milliseconds
	late         lateness
	acknowledged float64 // share
	offered      int
	seconds      float64 // that the load took
	packets      float64 // an operation
	used         map[string]usage
	memory       []map[string]float64 // by process, at the end of each tenth of the load
}

// lateness is how long after it was due the switch delivered a packet, in microseconds.
type lateness struct{ p50, p99 float64 }

func newResult(o offered, m *meter, l load) result {
	end := o.Start.Add(l.duration())
	r := result{
		offered: o.Offered, used: m.between(o.Start, end), lag: o.lag, late: o.late,
		acknowledged: float64(len(o.Latencies)) / float64(o.Offered), packets: o.packets / float64(o.Offered+o.warming),
		seconds: l.Seconds,
	}
	if len(o.Latencies) > 0 {
		slices.Sort(o.Latencies)
		r.p50 = stats.Quantile(o.Latencies, 0.5)
		r.p99 = stats.Quantile(o.Latencies, 0.99)
	}
	for i := range tenths {
		memory := map[string]float64{}
		for name, u := range m.at(o.Start.Add(l.duration() * time.Duration(i+1) / tenths)) {
			memory[name] = u.memory
		}
		r.memory = append(r.memory, memory)
	}
	return r
}

const tenths = 10

// binary returns the path of the reckon that is measured.
func binary(b *testing.B) string {
	path := testenv.Path("bin/reckon")
	_, err := os.Stat(path)
	require.NoError(b, err, "make build makes it")
	return path
}

// defaultDelay is the default of --link-latency.
const defaultDelay = 20 * time.Millisecond

// BenchmarkDefaultLinks prints what reckon costs on the links that most runs have. Run it with -benchtime 1x.
func BenchmarkDefaultLinks(b *testing.B) {
	rows := measure(b, false, testenv.Few(1, []*row{
		{name: "100", load: load{Rate: 100, delay: defaultDelay}},
		{name: "1,000", load: load{Rate: 1000, delay: defaultDelay}},
		{name: "4,000", load: load{Rate: 4000, delay: defaultDelay}},
	}))
	publish(b, "defaults", punctuality(rows))
}

// BenchmarkOverhead prints what reckon costs beside plain loopback. Run it with -benchtime 1x.
func BenchmarkOverhead(b *testing.B) {
	rows := measure(b, true, testenv.Few(1, []*row{
		{name: "1,000 puts/s", load: load{Rate: 1000}, most: map[string]ratios{"direct": {1.1, 1.3}, "userspace": {1.3, 1.5}}},
		{name: "2,000 puts/s", load: load{Rate: 2000}, most: map[string]ratios{"direct": {1.2, 1.3}, "userspace": {1.5, 1.8}}},
		{name: "4,000 puts/s", load: load{Rate: 4000}, most: map[string]ratios{"direct": {1.5, 2}, "userspace": {2, 2.5}}},
		{name: "2,000 puts/s, 5 ms each way", load: load{Rate: 2000, delay: 5 * time.Millisecond}, share: 0.6},
	}))
	fmt.Printf("\n%s\n%s\n%s", targets(rows), causes(rows), cpuTable(rows))
	publish(b, "overhead", latencies(rows))
}

// BenchmarkScale prints what runs of growing size cost. Run it with -benchtime 1x.
func BenchmarkScale(b *testing.B) {
	const idle = 1 // a run without any operation has nothing to check
	delay := 5 * time.Millisecond
	rows := measure(b, false, testenv.Few(1, []*row{
		{name: "memory, 50 hosts, idle", load: load{system: "memory", nodes: 50, Rate: idle, delay: delay}},
		{name: "memory, 50 hosts, 100/s", load: load{system: "memory", nodes: 50, Rate: 100, delay: delay}},
		{name: "etcd, 3 nodes, idle", load: load{Rate: idle, delay: delay}},
		{name: "etcd, 3 nodes, 100/s", load: load{Rate: 100, delay: delay}},
		{name: "etcd, 9 nodes, 100/s", load: load{nodes: 9, Rate: 100, delay: delay}},
		{name: "etcd, 25 nodes, idle", load: load{nodes: 25, Rate: idle, delay: delay}},
		{name: "etcd, 25 nodes, 100/s", load: load{nodes: 25, Rate: 100, delay: delay}},
		{name: "etcd, 3 nodes, 500/s", load: load{Rate: 500, delay: delay}},
		{name: "etcd, 3 nodes, 500/s of 1 KiB", load: load{Rate: 500, size: 1 << 10, delay: delay}},
		{name: "etcd, 3 nodes, 100/s of 64 KiB", load: load{Rate: 100, size: 64 << 10, delay: delay}},
		{name: longLoad, load: load{Rate: 1000, Seconds: 60, delay: delay}},
	}))
	fmt.Printf("\n%s", memory(rows))
	publish(b, "scale", growth(rows))
}

// longLoad is the row whose memory is shown over time. It has as many operations as ten minutes at
// the default rate.
const longLoad = "etcd, 3 nodes, 1,000/s for 1 min"

// measure measures the rows in turn, as often as there are repeats and time. Where they are compared,
// loopback takes its turn too, unless the links delay.
func measure(b *testing.B, compare bool, rows []*row) []*row {
	hosttest.Need(b)
	rows = slices.DeleteFunc(rows, func(r *row) bool { return !regexp.MustCompile(*only).MatchString(r.name) })
	begin := time.Now()
	for b.Loop() {
		for i := range *repeats {
			if took := time.Since(begin); i > 0 && took+took/time.Duration(i) > *within {
				break
			}
			for _, r := range rows {
				r.measure(b, compare)
			}
		}
	}
	b.ReportMetric(0, "ns/op")
	return rows
}

// measure measures each side of the row once.
func (r *row) measure(b *testing.B, compare bool) {
	l := &r.load
	l.system = cmp.Or(l.system, "etcd")
	l.nodes = cmp.Or(l.nodes, 3)
	l.size = cmp.Or(l.size, 10)
	l.Seconds = cmp.Or(l.Seconds, *seconds)
	if compare {
		l.Warmup = *warmup
	}
	var plain result
	if compare && l.delay == 0 {
		plain = loopback(b, *l)
		r.add("loopback", plain)
	}
	for name := range strings.SplitSeq(*links, ",") {
		if l.links = name; name == "direct" && l.delay > 0 {
			continue // with a delay, nothing is direct
		}
		run := emulated(b, *l)
		r.add(name, run)
		if plain.offered > 0 {
			r.add(control+name, ballasted(b, *l, plain, run))
		}
	}
}

// publish prints the text, and writes it into the file of the flag -doc between the comments
// "<!-- NAME -->" and "<!-- end -->". With -short it only looks for the comments.
func publish(b *testing.B, name, text string) {
	fmt.Printf("\n%s\n", text)
	if *doc == "" {
		return
	}
	old, err := os.ReadFile(*doc)
	require.NoError(b, err)
	begins := "<!-- " + name + " -->\n"
	ends := "<!-- end -->"
	before, rest, found := strings.Cut(string(old), begins)
	_, after, ended := strings.Cut(rest, ends)
	if !found || !ended {
		b.Fatalf("%s has no %s followed by %s", *doc, strings.TrimSpace(begins), ends)
	}
	if testing.Short() {
		return
	}
	require.NoError(b, os.WriteFile(*doc, []byte(before+begins+"\n"+text+"\n"+ends+after), 0o666))
}
