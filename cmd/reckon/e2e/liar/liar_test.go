package liar

import (
	"context"
	"flag"
	"fmt"
	"net"
	"net/netip"
	"net/url"
	"os"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/spf13/pflag"
	"github.com/stretchr/testify/require"
	"go.etcd.io/etcd/server/v3/embed"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/clock"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/lib/seed"
	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/reckon/runner/load"
	_ "github.com/reckon-bench/reckon/systems"
	_ "github.com/reckon-bench/reckon/workloads"
)

var runs = flag.Int("runs", 10, "runs for each kind of lie and rate")

const (
	lasts = 2 * time.Second // each load
	// tries is how many runs a lie has to be caught in: on a slow machine a run may answer so little
	// that none is told, or that nothing proves it.
	tries = uint64(10)
)

var tableFile = testenv.Path("docs/studies/evidence.md")

// TestEveryLieIsCaught: no check calls the history of a liar valid, and all do that of an honest
// store. With -short there is one lie.
func TestEveryLieIsCaught(t *testing.T) {
	t.Parallel()
	lies := testenv.Sized(Lies, []Lie{DropWrite})
	for _, lie := range append([]Lie{Honest}, lies...) {
		t.Run(cmpName(lie), func(t *testing.T) {
			t.Parallel()
			for number := range tries {
				told, verdicts := try(t, lie, 0.5, number)
				t.Log(told, verdicts)
				caught := !valid(verdicts)
				if caught && told == 0 {
					t.Errorf("a false alarm: %v", verdicts)
				}
				if caught || lie == Honest {
					return
				}
			}
			t.Errorf("not caught in %d runs", tries)
		})
	}
}

func cmpName(lie Lie) string {
	if lie == Honest {
		return "honest"
	}
	return string(lie)
}

func valid(verdicts []check.Result) bool {
	return !slices.ContainsFunc(verdicts, func(r check.Result) bool { return r.Verdict == check.Invalid })
}

// try lets clients work through a proxy that lies, and returns how often it did, and the verdicts.
func try(t *testing.T, lie Lie, rate float64, number uint64) (told int, verdicts []check.Result) {
	t.Helper()
	host := testenv.LoopbackNet(t)
	store := reckon.Member{Name: "n1", Addr: netip.MustParseAddr(host + "2")}
	proxied := reckon.Member{Name: "n1", Addr: netip.MustParseAddr(host + "1")}
	startEtcd(t, store.Addr.String())
	conn, err := grpc.NewClient(store.Addr.String()+":2379", grpc.WithTransportCredentials(insecure.NewCredentials()))
	require.NoError(t, err)
	defer conn.Close()
	l, err := net.Listen("tcp", proxied.Addr.String()+":2379")
	require.NoError(t, err)
	p := New(conn, lie, rate, number)
	defer p.Serve(l).Stop()

	w, err := reckon.Systems.Lookup("etcd")
	require.NoError(t, err)
	system := w.New(pflag.NewFlagSet("etcd", pflag.ContinueOnError))
	dial := new(net.Dialer).DialContext
	client, err := system.Dial(t.Context(), []reckon.Member{proxied}, dial)
	require.NoError(t, err)
	defer client.Close()

	h := offer(t, client, number)
	var newest int64
	for c, err := range system.(reckon.Historian).Changes(t.Context(), store, dial) {
		require.NoError(t, err)
		h.Changes = append(h.Changes, c)
		newest = c.Revision
	}
	h.Events = []history.Event{history.NewCollected("n1", len(h.Changes), newest), history.NewPhase("done")}
	return p.Told(), []check.Result{check.Revisions(h), check.Watch(h), check.Lease(h, time.Second), check.Lock(h)}
}

// offer offers the load of the workloads watch, lease and lock, and records it.
func offer(t *testing.T, client reckon.Client, number uint64) *history.History {
	t.Helper()
	h := &history.History{}
	var mu sync.Mutex
	c := clock.NewMonotonic(clock.Epoch())
	s := reckon.Setting{
		Seed: number, Duration: lasts, OpTimeout: 5 * time.Second, ElectionTimeout: time.Second,
		Nodes: []string{"n1"}, Clients: []string{"c1"}, Revisions: reckon.GlobalRevisions,
	}
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	var running, streams sync.WaitGroup
	var processes load.Processes
	for _, name := range []string{"watch", "lease", "lock"} {
		w, err := reckon.Workloads.Lookup(name)
		require.NoError(t, err)
		fs := pflag.NewFlagSet(name, pflag.ContinueOnError)
		workload := w.New(fs)
		require.NoError(t, fs.Parse(map[string][]string{"watch": {"--rate=300", "--max-key=19", "--watchers=3"}, "lease": {"--leases=10", "--lease-ttl=2"}, "lock": {"--lock-rate=100", "--locks=5"}}[name]))
		starter, _ := workload.(reckon.WatchStarter)
		for i := 0; starter != nil && i < len(starter.Watches(s, 0)); i++ {
			x := starter.Watches(s, 0)[i]
			streams.Go(func() {
				if clock.WaitUntil(ctx, c, x.Open/4) != nil {
					return
				}
				client.(reckon.Watcher).Watch(ctx, x, func(n history.Notice) {
					mu.Lock()
					defer mu.Unlock()
					n.Stream = fmt.Sprintf("%s/%d", name, i)
					n.At = c.Now()
					h.Notices = append(h.Notices, n)
				})
			})
		}
		g := load.NewGenerator(load.Config{
			Name: "c1", Client: client, Clock: c, Wait: clock.Waiter(c), Timeout: s.OpTimeout, InFlight: 10_000, Clients: 1, Processes: &processes,
			Record: func(o reckon.Op) {
				mu.Lock()
				defer mu.Unlock()
				h.Ops = append(h.Ops, o)
			},
		})
		running.Go(func() {
			ops := workload.Ops(s, 0, seed.Stream(number, name))
			if name == "lease" { // whose leases would end after the load
				ops = hasty(ops)
			}
			if _, _, err := g.Send(ctx, ops, 0, lasts); err != nil {
				t.Error(err)
			}
		})
	}
	running.Wait()
	cancel()
	streams.Wait()
	return h
}

// hasty plays the operations eight times as fast.
func hasty(ops func(func(reckon.Op) bool)) func(func(reckon.Op) bool) {
	return func(yield func(reckon.Op) bool) {
		for op := range ops {
			op.Due /= 8
			if !yield(op) {
				return
			}
		}
	}
}

func startEtcd(t *testing.T, address string) {
	t.Helper()
	c := embed.NewConfig()
	c.Dir = t.TempDir()
	c.LogLevel = "fatal"
	c.UnsafeNoFsync = true
	endpoint := func(port int) []url.URL {
		return []url.URL{{Scheme: "http", Host: fmt.Sprintf("%s:%d", address, port)}}
	}
	c.ListenClientUrls, c.AdvertiseClientUrls = endpoint(2379), endpoint(2379)
	c.ListenPeerUrls, c.AdvertisePeerUrls = endpoint(2380), endpoint(2380)
	c.InitialCluster = c.InitialClusterFromName(c.Name)
	e, err := embed.StartEtcd(c)
	require.NoError(t, err)
	t.Cleanup(e.Close)
	select {
	case <-e.Server.ReadyNotify():
	case <-time.After(time.Minute):
		t.Fatal("etcd is not ready after a minute")
	}
}

// TestTable measures how often each lie is caught, by how often it is told. It writes the table into
// docs/studies/evidence.md.
func TestTable(t *testing.T) {
	testenv.NeedExhaustive(t, "liars")
	rates := []float64{0.001, 0.01, 0.1}
	type cell struct {
		lie  Lie
		rate float64
	}
	var mu sync.Mutex
	lied := map[cell]int{}
	caught := map[cell]int{}
	t.Run("runs", func(t *testing.T) {
		one := func(c cell, number int) {
			t.Run(fmt.Sprintf("%s/%v/%d", cmpName(c.lie), c.rate, number), func(t *testing.T) {
				t.Parallel()
				told, verdicts := try(t, c.lie, c.rate, uint64(number))
				mu.Lock()
				defer mu.Unlock()
				switch {
				case told == 0 && !valid(verdicts):
					t.Errorf("a false alarm: %v", verdicts)
				case told > 0 && valid(verdicts):
					t.Logf("told %d times, and not caught: %v", told, verdicts)
				case told > 0:
					caught[c]++
				}
				if told > 0 {
					lied[c]++
				}
			})
		}
		for i := range *runs {
			for _, rate := range rates {
				one(cell{Honest, 0}, i+int(rate*1e6))
				for _, lie := range Lies {
					one(cell{lie, rate}, i)
				}
			}
		}
	})
	if t.Failed() {
		return
	}
	table := human.NewMarkdownTable("the store", "0.1 %", "1 %", "10 %")
	for _, lie := range Lies {
		row := []string{fmt.Sprint(lie)}
		for _, rate := range rates {
			row = append(row, fmt.Sprintf("%d of %d", caught[cell{lie, rate}], lied[cell{lie, rate}]))
		}
		table.AddRow(row...)
	}
	var b strings.Builder
	b.WriteString(table.String())
	fmt.Fprintf(&b, "\n%d runs a cell. None of %d runs without a lie was called invalid. Measured on %d cores.\n",
		*runs, *runs*len(rates), runtime.NumCPU())
	page, err := os.ReadFile(tableFile)
	require.NoError(t, err)
	before, rest, found := strings.Cut(string(page), "<!-- liars -->\n")
	_, after, ended := strings.Cut(rest, "<!-- liars end -->\n")
	require.True(t, found, "%s has no place for the table", tableFile)
	require.True(t, ended, "%s has no place for the table", tableFile)
	require.NoError(t, os.WriteFile(tableFile, []byte(before+"<!-- liars -->\n"+b.String()+"<!-- liars end -->\n"+after), 0o666))
}
