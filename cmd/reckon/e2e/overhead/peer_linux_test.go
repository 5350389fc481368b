package overhead

import (
	"os/exec"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"

	"github.com/reckon-bench/reckon/reckon/machine/testenv"
)

// peer is the load generator of etcd's own developers, tools/benchmark, which make bench-peak builds.
const peer = "benchmark"

// usualPeak is a typical peak of three members on two cores, in puts a second. The peer takes a number of
// puts, not a duration.
const usualPeak = 9000

var perSecond = regexp.MustCompile(`Requests/sec:\s*([0-9.]+)`)

// peerPuts has the peer put as fast as its callers get answers from members on loopback addresses. All share
// one client, as those of reckon's load driver do.
func peerPuts(b *testing.B, l load) result {
	path := testenv.Path("bin", peer)
	members := start(b, l.nodes)
	defer members.stop()
	kv, err := clientv3.New(clientv3.Config{Endpoints: members.endpoints, Logger: zap.NewNop()})
	if err != nil {
		b.Fatal(err)
	}
	preload(kv)
	_ = kv.Close() // whose context ends with it
	total := int(usualPeak * l.Seconds)
	puts := func(total int) []string {
		return []string{
			"put", "--endpoints", strings.Join(members.endpoints, ","), "--clients", strconv.Itoa(l.callers), "--conns", "1",
			"--total", strconv.Itoa(total), "--key-space-size", strconv.Itoa(keys), "--val-size", strconv.Itoa(l.size),
		}
	}
	if n := int(usualPeak * l.Warmup.Seconds()); n > 0 { // the peer has no warm-up, so this warms the members alone
		if out, err := exec.Command(path, puts(n)...).CombinedOutput(); err != nil {
			b.Fatalf("warm up with %s: %v\n%s", path, err, out)
		}
	}
	args := puts(total)
	meter, begin := startMeter(), time.Now()
	out, err := exec.Command(path, args...).CombinedOutput()
	end := time.Now()
	meter.end()
	said := perSecond.FindSubmatch(out)
	if err != nil || said == nil || strings.Contains(string(out), "Error distribution") {
		b.Fatalf("%s %s: %v\n%s", path, strings.Join(args, " "), err, out)
	}
	rate, _ := strconv.ParseFloat(string(said[1]), 64) // the expression lets only numbers through
	return result{rate: rate, offered: total, seconds: end.Sub(begin).Seconds(), used: meter.between(begin, end)}
}
