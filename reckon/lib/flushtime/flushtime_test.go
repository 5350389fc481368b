package flushtime

import (
	"math"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// histogram returns lines of the metric for pairs of a bound and a cumulative count.
func histogram(pairs ...string) (lines string) {
	for i := 0; i < len(pairs); i += 2 {
		lines += bucketMetric + `{le="` + pairs[i] + `"} ` + pairs[i+1] + "\n"
	}
	return lines
}

const (
	bucketMetric = metric + "_bucket"
	earlyFioJSON = `{"fio version": "3", "jobs": [{"sync": {"lat_ns": {"max": 9, "percentile": {"90": 5}}}}]}`
	fioSection   = `    sync (usec): min=1000, max=1200.0k, avg=4100.00, stdev=3000.00
    sync percentiles (msec):
     | 50.00th=[    3],
     | 99.00th=[   20]
`
	measured = "1ms-3ms:500000ppm,3ms-20ms:490000ppm,20ms-1.2s:10000ppm"
)

var files = []struct{ name, content, want string }{
	{"bare milliseconds", "# of the disk\n4\n4.5\n\n900\n", "4ms-4ms:1,4.5ms-4.5ms:1,900ms-900ms:1"},
	{"units", "\uFEFF4.1ms\r\n4200 us\r\n1.5s\r\n", "4.1ms-4.2ms:2,1.5s-1.5s:1"},
	{"seconds", "fsync (s)\n4e-3\n0.25\n", "4ms-4ms:1,250ms-250ms:1"},
	{"a unit in a long heading", "Times in microseconds\n4000\n", "4ms-4ms:1"},
	{"an empty cell", "when,fsync\n1,\n2,4.5\n", "4.5ms-4.5ms:1"},
	{"a missing first value", "fsync_us\nNaN\n800\n", "800µs-800µs:1"},
	{"a word as the first value", "fsync_us\ntimeout\n800\n", "800µs-800µs:1"},
	{"a total", "host,fsync (ms)\na,NaN\na,3\nb,3\nTotal,6\n", "3ms-3ms:2"},
	{"percentiles", "percentile,fsync (ms)\n50,3\n99,20\n", "3ms-3ms:500000ppm,3ms-20ms:490000ppm,20ms-20ms:10000ppm"},
	{"percentages", "percent,fsync\n0%,1\n50%,3\n99%,20\n100%,1200\n", measured},
	{"a column p", "p,fsync\n0,1\n50,3\n99,20\n100,1200\n", measured},
	{"numbered samples", "count,fsync\n1,3\n2,3\n", "3ms-3ms:2"},
	{"quantiles", "quantile,fsync\n0,1\n0.5,3\n0.99,20\n1,1200\n", measured},
	{"labelled percentiles", "stat,fsync\nmin,1\nmean,9\np50,3\np99,20\nmax,1200\n", measured},
	{"fio's text", "  clat percentiles (usec):\n   | 50.00th=[    6], 99.00th=[    9]\n" + fioSection, measured},
	{"fio's JSON", `fio: a warning
{"disk_util": [{}], "fio version": "fio-3.33", "jobs": [{"sync": {"lat_ns": {"min": 1000000, "max": 1200000000,
  "percentile": {"50.000000": 3000000, "99.000000": 20000000}}}}]}`, measured},
	{"fio's JSON at intervals", earlyFioJSON + earlyFioJSON + `fio: terminating on signal 2
{"fio version": "3", "jobs": [{"sync": {"lat_ns": {"min": 1000000, "max": 1200000000,
  "percentile": {"50": 3000000, "99": 20000000}}}}]}
$ echo ${?}`, measured},
	{
		"fio's text at intervals",
		strings.Join([]string{strings.Replace(fioSection, "20]", "4]", 1), fioSection, ""}, "Run status group 0 \n"),
		measured,
	},
	{"a table", "when;fsync_ms\n1;2,5\n2;-\n3;2,5\n", "2.5ms-2.5ms:2"},
	{
		"all metrics",
		"# TYPE go_goroutines gauge\ngo_goroutines 7\n# TYPE " + metric + " histogram\n" +
			histogram("0.001", "0", "0.002", "1e+06", "0.004", "1e+06", "0.008", "1.000002e+06", "+Inf", "1000003") +
			metric + "_sum 1500\n" + metric + "_count 1000003\n",
		"1ms-2ms:1000000,4ms-8ms:2,8ms-16ms:1",
	},
	{
		"two members, pasted with a prompt",
		strings.ReplaceAll("$ grep fsync metrics\n  "+strings.Repeat(histogram("0.001", "3", "+Inf", "4"), 2),
			"\n", "\r\n"),
		"0s-1ms:6,1ms-2ms:2",
	},
}

func TestRead(t *testing.T) {
	for _, f := range files {
		d, err := read([]byte(f.content))
		assert.NoError(t, err, f.name)
		assert.Equal(t, f.want, d.String(), f.name)
	}
}

func TestRefusals(t *testing.T) {
	for content, want := range map[string]string{
		earlyFioJSON + earlyFioJSON[:30]: "report 2",
		"":                               "no times",
		"0.004\n0.005\n":                 `"fsync (s)"`,
		"4000\n5000\n":                   `"fsync (us)"`,
		"# fsync in microseconds\n400\n": `line 1 says "fsync in microseconds"`,
		"percentile\n50\n99\n":           "without times",
		"4\nslow\n":                      "line 2",
		"4\n-1\n":                        "line 2",
		"4\n2h\n":                        "line 2",
		"10, 4200, 1\n20, 4300, 1\n":     "3 columns",
		"etcd_server_has_leader 1\n":     "have no " + bucketMetric,

		fioSection + fioSection:                            "--group_reporting",
		`{"fio version": "3", "jobs": [{}]}`:               "--fdatasync=1",
		"percentile,fsync\n50,3\n99,2\n":                   "ascend",
		"percentile,fsync\n50,3\n50,4\n":                   "only once",
		"fsync,count\n1,9000\n5,990\n900,10\n":             "column of counts",
		histogram("0.001", "3"):                            "incomplete",
		histogram("0.001", "0", "+Inf", "0"):               "no fsync",
		histogram("0.001", "5", "0.002", "3", "+Inf", "5"): "cumulative",
		histogram("0.001", "0.25", "+Inf", "1"):            "not a rate",
		histogram("soon", "1", "+Inf", "1"):                "want seconds",
		"\n" + bucketMetric + "{le=\n":                     "line 2",
	} {
		_, err := read([]byte(content))
		assert.ErrorContains(t, err, want, "%q", content)
	}
}

func TestOneTruncatedHistogramAmongSeveralIsRefused(t *testing.T) {
	pairs := []string{"0.001", "0", "0.002", "10", "0.004", "100", "+Inf", "100"}
	whole := histogram(pairs...)
	for end := 2; end < len(pairs); end += 2 {
		truncated := histogram(pairs[:end]...)
		for _, content := range []string{whole + truncated, truncated + whole} {
			d, err := read([]byte(content))
			assert.ErrorContains(t, err, "incomplete", "%d buckets: %v", end/2, d)
		}
	}
	if _, err := read([]byte(whole + histogram(pairs[2:]...))); err != nil {
		t.Errorf("without an empty first bucket: %v", err)
	}
}

func TestRareTimesKeepTheirShare(t *testing.T) {
	const listed, draws = 10_000, 2_000_000
	d, err := read([]byte(strings.Repeat("2\n3\n", (listed-2)/2) + "1900\n2000\n"))
	require.NoError(t, err)
	rng := rand.New(rand.NewPCG(1, 2))
	long := 0.
	for range draws {
		if took := d.Draw(rng); took >= 1900*time.Millisecond && took <= 2*time.Second {
			long++
		} else if took != 2*time.Millisecond && took != 3*time.Millisecond {
			t.Fatalf("drew %v, which is not in the list", took)
		}
	}
	if want := 2. * draws / listed; math.Abs(long-want) > 4*math.Sqrt(want) {
		t.Errorf("%v long fsyncs, expected about %v", long, want)
	}
}

func TestSummary(t *testing.T) {
	d, err := Parse("1ms-3ms:98,1s-2s:2")
	const want = "100 fsyncs with a median of 2.02ms, a p99 of 1.5s and a maximum of 2s"
	assert.NoError(t, err)
	assert.Equal(t, want, d.Summary())
	for _, wrong := range []string{"", "1ms-2ms:0", "2ms-1ms:1", "2ms-3ms:1,1ms-2ms:1", "1ms-2h:1", "1ms:4"} {
		if _, err := Parse(wrong); err == nil {
			t.Errorf("%q is taken", wrong)
		}
	}
}

// FuzzRead reads files: what is taken can be drawn from, and a plan can record it and read it again.
func FuzzRead(f *testing.F) {
	for _, file := range files {
		f.Add([]byte(file.content))
	}
	f.Fuzz(func(t *testing.T, content []byte) {
		d, err := read(content)
		if err != nil {
			return
		}
		var again Distribution
		err = again.Set(d.String())
		require.NoError(t, err)
		require.Equal(t, d.String(), again.String())
		low, high := d.Quantile(0), d.Quantile(1)
		require.GreaterOrEqual(t, low, time.Duration(0), "%v has times from %v to %v", d, low, high)
		require.GreaterOrEqual(t, high, low, "%v has times from %v to %v", d, low, high)
		require.LessOrEqual(t, high, maxTime, "%v has times from %v to %v", d, low, high)
	})
}
