package overhead

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/moby/sys/reexec"
	"github.com/spf13/pflag"
	"github.com/stretchr/testify/require"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"golang.org/x/sys/unix"

	"github.com/reckon-bench/reckon/reckon"
	_ "github.com/reckon-bench/reckon/systems"
	_ "github.com/reckon-bench/reckon/systems/etcdserver"
)

// clientRole is the name under which this test's binary is the plain client.
const clientRole = "plain-client"

func init() { reexec.Register(clientRole, plainClient) }

// A plainJob is the load of the plain client.
type plainJob struct {
	Endpoints []string
	Load      load
}

// An offered is what became of a load.
type offered struct {
	Start     time.Time       // of the load, after its warm-up
	Latencies []time.Duration // of what was acknowledged, from when it was due
	Offered   int
	warming   int // operations of the warm-up
	packets   float64
	lag       float64 // 99th percentile, in milliseconds
	late      lateness
}

// A cluster is members on loopback addresses.
type cluster struct {
	dir       string
	members   []reckon.Member
	endpoints []string
	processes []*exec.Cmd
}

// start starts a cluster of so many members.
func start(b *testing.B, n int) *cluster {
	reg, err := reckon.Systems.Lookup("etcd")
	require.NoError(b, err)
	system := reg.New(pflag.NewFlagSet("", pflag.ContinueOnError))
	dir := b.TempDir()
	log, err := os.Create(filepath.Join(dir, "log"))
	require.NoError(b, err)
	defer log.Close() // the members have it too
	var all []reckon.Member
	for i := 1; i <= n; i++ {
		all = append(all, reckon.Member{
			Name: fmt.Sprintf("n%d", i), Dir: filepath.Join(dir, strconv.Itoa(i)),
			Addr: netip.AddrFrom4([4]byte{127, 1, 0, byte(i)}),
		})
	}
	cluster := &cluster{dir: dir, members: all}
	for _, m := range all {
		c := system.Command(m, all)
		p := exec.Command(binary(b))
		p.Args = c.Args
		p.Stderr = log
		p.SysProcAttr = &unix.SysProcAttr{Pdeathsig: unix.SIGKILL}
		require.NoError(b, p.Start())
		cluster.processes = append(cluster.processes, p)
		cluster.endpoints = append(cluster.endpoints, "http://"+m.Addr.String()+":2379")
	}
	return cluster
}

// said returns what the members logged.
func (c *cluster) said() string {
	log, _ := os.ReadFile(filepath.Join(c.dir, "log")) // which only explains an error
	return string(log)
}

// stop ends the members, and removes their data.
func (c *cluster) stop() {
	for _, p := range c.processes {
		_ = p.Process.Kill()
		_ = p.Wait()
	}
	_ = os.RemoveAll(c.dir) // or with the benchmark's own directory
}

// loopback offers the load to members on loopback addresses.
func loopback(b *testing.B, l load) result {
	members := start(b, l.nodes)
	defer members.stop()
	client := exec.Command("/proc/self/exe")
	client.Args = []string{clientRole}
	client.Stderr = os.Stderr
	in, inErr := client.StdinPipe()
	out, outErr := client.StdoutPipe()
	require.NoError(b, errors.Join(inErr, outErr))
	meter := startMeter()
	require.NoError(b, client.Start())
	var o offered
	sendErr := json.NewEncoder(in).Encode(plainJob{Load: l, Endpoints: members.endpoints})
	readErr := json.NewDecoder(out).Decode(&o)
	meter.end() // while the client can still be sampled
	if err := errors.Join(sendErr, readErr, in.Close(), client.Wait()); err != nil {
		b.Fatalf("the plain client: %v\n%s", err, members.said())
	}
	return newResult(o, meter, l)
}

// preload writes every key, as soon as there is a leader.
func preload(kv clientv3.KV) {
	for key := range keys {
		for {
			ctx, cancel := context.WithTimeout(context.Background(), time.Second)
			_, err := kv.Put(ctx, strconv.Itoa(key), "0000000000")
			cancel()
			if err == nil {
				break
			}
		}
	}
}

// plainClient offers a load as a few lines around etcd's client library do.
func plainClient() {
	var job plainJob
	if err := json.NewDecoder(os.Stdin).Decode(&job); err != nil {
		panic(err)
	}
	kv, err := clientv3.New(clientv3.Config{Endpoints: job.Endpoints, Logger: zap.NewNop()})
	if err != nil {
		panic(err)
	}
	preload(kv)
	var (
		mu   sync.Mutex
		done sync.WaitGroup
		o    = offered{Start: time.Now().Add(job.Load.Warmup)}
	)
	for n := 0; ; n++ {
		due := time.Duration(float64(n)/job.Load.Rate*float64(time.Second)) - job.Load.Warmup
		if due >= job.Load.duration() {
			break
		}
		if due >= 0 {
			o.Offered++
		}
		time.Sleep(time.Until(o.Start.Add(due)))
		key := strconv.Itoa(n * 7 % keys)
		value := fmt.Sprintf("%010d", n)
		done.Go(func() {
			ctx, cancel := context.WithTimeout(context.Background(), opTimeout)
			defer cancel()
			var err error
			if job.Load.Reads {
				_, err = kv.Get(ctx, key)
			} else {
				_, err = kv.Put(ctx, key, value)
			}
			took := time.Since(o.Start) - due
			if err == nil && due >= 0 {
				mu.Lock()
				o.Latencies = append(o.Latencies, took)
				mu.Unlock()
			}
		})
	}
	done.Wait()
	if err := json.NewEncoder(os.Stdout).Encode(o); err != nil {
		panic(err)
	}
	_, _ = io.Copy(io.Discard, os.Stdin) // which ends after the meter's last sample
}
