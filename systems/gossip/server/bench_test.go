package server

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net"
	"net/url"
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/server/v3/embed"
	"go.uber.org/goleak"
	"go.uber.org/zap"
	"google.golang.org/grpc"

	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/systems/gossip/internal/core"
)

// resident returns the process's memory, in MiB.
func resident(b *testing.B) float64 {
	text, err := os.ReadFile("/proc/self/statm")
	if err != nil {
		testenv.Skip(b, err)
	}
	pages, err := strconv.ParseInt(strings.Fields(string(text))[1], 10, 64)
	require.NoError(b, err)
	return float64(pages) * float64(os.Getpagesize()) / (1 << 20)
}

// BenchmarkMillionKeys puts a million keys of 11 bytes with values of 26 into a member, and starts
// it again on them: at most 400 MiB, and 3 s.
func BenchmarkMillionKeys(b *testing.B) {
	debug.SetGCPercent(gcPercent)
	host := testenv.LoopbackNet(b)
	o := Options{Name: "n1", Dir: filepath.Join(b.TempDir(), "data"), ListenPeer: host + "1:2380", ListenClient: host + "1:2379", Durability: "none"}
	s, err := Start(o)
	require.NoError(b, err)
	const keys, batch = 1_000_000, 10_000
	for first := 0; first < keys; first += batch {
		ops := make([]core.Op, batch)
		for i := range ops {
			ops[i] = core.Op{Key: fmt.Sprintf("key-%07d", first+i), Value: fmt.Sprintf("value-%020d", first+i)}
		}
		_, err := s.Write(context.Background(), ops)
		require.NoError(b, err)
	}
	b.ReportMetric(resident(b), "MiB-written")
	require.NoError(b, s.Close())
	for b.Loop() {
		s = nil
		runtime.GC()
		debug.FreeOSMemory()
		before := resident(b)
		began := time.Now()
		s, err = Start(o)
		require.NoError(b, err)
		b.ReportMetric(time.Since(began).Seconds(), "s-to-start")
		runtime.GC()
		b.ReportMetric(resident(b)-before, "MiB-started")
		if n := s.Show().Keys; n != keys {
			b.Fatalf("%d keys", n)
		}
		require.NoError(b, s.Close())
	}
}

// cpuTime returns the CPU time that this process has taken.
func cpuTime(b *testing.B) time.Duration {
	var u syscall.Rusage
	require.NoError(b, syscall.Getrusage(syscall.RUSAGE_SELF, &u))
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}

// puts has 64 clients put for a while, each through one of the endpoints, and returns how many a
// second were acknowledged, and the microseconds of CPU time that each took, clients
// included.
func puts(b *testing.B, endpoints []string, d time.Duration) (rate, cost float64) {
	const clients = 64
	var wait sync.WaitGroup
	ctx, cancel := context.WithTimeout(context.Background(), d)
	defer cancel()
	counts := make([]int, clients)
	before := cpuTime(b)
	for i := range clients {
		k, err := clientv3.New(clientv3.Config{Endpoints: endpoints[i%len(endpoints) : i%len(endpoints)+1], Logger: zap.NewNop()})
		require.NoError(b, err)
		defer k.Close()
		wait.Go(func() {
			rng := rand.New(rand.NewPCG(uint64(i), 1))
			for ctx.Err() == nil {
				if _, err := k.Put(ctx, fmt.Sprint("key-", rng.IntN(10_000)), "a value of some thirty bytes ..."); err == nil {
					counts[i]++
				}
			}
		})
	}
	wait.Wait()
	total := 0
	for _, n := range counts {
		total += n
	}
	return float64(total) / d.Seconds(), float64((cpuTime(b) - before).Microseconds()) / float64(total)
}

// nothing is a store that answers puts, and does nothing else.
type nothing struct{ pb.UnimplementedKVServer }

func (nothing) Put(context.Context, *pb.PutRequest) (*pb.PutResponse, error) {
	return &pb.PutResponse{Header: &pb.ResponseHeader{Revision: 1}}, nil
}

// nothingPuts returns what gRPC and the clients take by themselves: no store can be quicker.
func nothingPuts(b *testing.B, span time.Duration) (rate, cost float64) {
	var endpoints []string
	for range 3 {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		require.NoError(b, err)
		g := grpc.NewServer()
		pb.RegisterKVServer(g, nothing{})
		go func() { _ = g.Serve(l) }()
		defer g.Stop()
		endpoints = append(endpoints, l.Addr().String())
	}
	return puts(b, endpoints, span)
}

// BenchmarkPuts compares the puts a second of three members, at two levels of acknowledgement, with
// those of a three-member etcd on the same disk, and with those of servers that do nothing, all in
// this process and in one run.
func BenchmarkPuts(b *testing.B) {
	const span = 2 * time.Second
	earlier := goleak.IgnoreCurrent()
	b.Cleanup(func() { // the connections between etcd's members outlast them until a read times out
		eventually(b, "the end of etcd's connections", func() error { return goleak.Find(earlier) })
	})
	for b.Loop() {
		most, floor := nothingPuts(b, span)
		b.ReportMetric(most, "nothing-puts/s")
		b.ReportMetric(floor, "nothing-us/put")
		reference, cost := puts(b, startEtcd(b, 3), span)
		b.ReportMetric(reference, "etcd-puts/s")
		b.ReportMetric(cost, "etcd-us/put")
		for _, ack := range []string{"local", "majority"} {
			rate, cost := gossipPuts(b, ack, span)
			b.ReportMetric(rate, ack+"-puts/s")
			b.ReportMetric(rate/reference, ack+"-ratio")
			b.ReportMetric(cost, ack+"-us/put")
		}
	}
}

func gossipPuts(b *testing.B, ack string, span time.Duration) (rate, cost float64) {
	host := testenv.LoopbackNet(b)
	var list, endpoints []string
	var servers []*Server
	for i := range 3 {
		list = append(list, fmt.Sprintf("n%d=%s%d:2380", i+1, host, i+1))
		endpoints = append(endpoints, fmt.Sprintf("%s%d:2379", host, i+1))
	}
	for i := range 3 {
		s, err := Start(Options{Name: fmt.Sprint("n", i+1), Dir: filepath.Join(b.TempDir(), "data"), Initial: list, Ack: ack,
			ListenPeer: fmt.Sprintf("%s%d:2380", host, i+1), ListenClient: endpoints[i]})
		require.NoError(b, err)
		defer func() {
			if err := s.Close(); err != nil {
				b.Error(err)
			}
		}()
		servers = append(servers, s)
	}
	for _, s := range servers {
		for s.Info().NotReady != nil { // as it waits for etcd
			time.Sleep(time.Millisecond)
		}
	}
	return puts(b, endpoints, span)
}

// startEtcd starts members of etcd in this process, until the test ends, and returns their
// endpoints.
func startEtcd(t testing.TB, n int) (endpoints []string) {
	host := testenv.LoopbackNet(t)
	var initial []string
	for i := range n {
		initial = append(initial, fmt.Sprintf("n%d=http://%s%d:2380", i+1, host, i+1))
		endpoints = append(endpoints, fmt.Sprintf("http://%s%d:2379", host, i+1))
	}
	var members []*embed.Etcd
	for i := range n {
		c := embed.NewConfig()
		c.Name, c.Dir, c.LogLevel, c.InitialCluster = fmt.Sprintf("n%d", i+1), filepath.Join(t.TempDir(), "etcd"), "fatal", strings.Join(initial, ",")
		peer := []url.URL{{Scheme: "http", Host: fmt.Sprintf("%s%d:2380", host, i+1)}}
		client := []url.URL{{Scheme: "http", Host: fmt.Sprintf("%s%d:2379", host, i+1)}}
		c.ListenPeerUrls = peer
		c.AdvertisePeerUrls = peer
		c.ListenClientUrls = client
		c.AdvertiseClientUrls = client
		e, err := embed.StartEtcd(c)
		require.NoError(t, err)
		members = append(members, e)
		t.Cleanup(e.Close)
	}
	for _, e := range members {
		<-e.Server.ReadyNotify()
	}
	return endpoints
}
