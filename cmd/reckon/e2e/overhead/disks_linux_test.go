package overhead

import (
	"context"
	"fmt"
	"io"
	"net/netip"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/spf13/pflag"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/stats"
	"github.com/reckon-bench/reckon/reckon/machine/host"
	"github.com/reckon-bench/reckon/reckon/machine/hosttest"
	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/reckon/machine/volume"
)

// BenchmarkDisks measures what the kinds of disk cost: the puts a second of one etcd with 64 clients, for five
// seconds on each kind, three times in turn. At most 15 % less are wanted on a block device of reckon's own
// than on a file system on a loop device.
func BenchmarkDisks(b *testing.B) {
	hosttest.Need(b)
	if err := volume.BlockAvailable(); err != nil {
		testenv.Skip(b, err)
	}
	reg, err := reckon.Systems.Lookup("etcd")
	require.NoError(b, err)
	system := reg.New(pflag.NewFlagSet("etcd", pflag.ContinueOnError))
	h, err := host.New("n1")
	require.NoError(b, err)
	defer h.Close()
	for range b.N {
		rates := map[string][]float64{}
		for i := range testenv.Sized(9, 3) {
			kind := []string{"dir", "fs", "block"}[i%3]
			rates[kind] = append(rates[kind], puts(b, system, h, kind))
		}
		for kind, all := range rates {
			b.ReportMetric(stats.Median(all), kind+"-puts/s")
		}
		b.ReportMetric(100*(1-stats.Median(rates["block"])/stats.Median(rates["fs"])), "%-less-than-fs")
	}
}

// puts returns how many puts a second 64 clients get acknowledged.
func puts(b *testing.B, system reckon.System, h *host.Host, kind string) float64 {
	dir := b.TempDir()
	m := reckon.Member{Name: "n1", Addr: netip.MustParseAddr("127.0.0.1"), Dir: dir}
	if kind != "dir" {
		c := volume.Config{Image: filepath.Join(dir, "image"), At: filepath.Join(dir, "at"), Log: os.Stderr}
		if kind == "block" {
			c.Device = filepath.Join(dir, "device")
		}
		for _, d := range []string{c.At, c.Device} {
			if d != "" {
				require.NoError(b, os.Mkdir(d, 0o755))
			}
		}
		v, err := volume.New(c)
		require.NoError(b, err)
		defer v.Close()
		m.Dir = v.Dir()
	}
	c := system.Command(m, []reckon.Member{m})
	p, err := h.Start(host.Command{Path: c.Path, Args: c.Args, Env: c.Env, Stdout: io.Discard, Stderr: io.Discard})
	require.NoError(b, err)
	defer p.Kill()
	ctx, cancel := context.WithTimeout(b.Context(), 30*time.Second)
	defer cancel()
	for {
		if st, err := system.Status(ctx, m, h.Dial); err == nil && st.Ready {
			break
		}
		require.NoError(b, ctx.Err(), "etcd does not start")
	}
	client, err := system.Dial(ctx, []reckon.Member{m}, h.Dial)
	require.NoError(b, err)
	defer client.Close()
	var done atomic.Int64
	var all sync.WaitGroup
	begun := time.Now()
	for i := range 64 {
		all.Go(func() {
			for time.Since(begun) < testenv.Sized(5*time.Second, time.Second/4) {
				if o := client.Do(ctx, reckon.Op{Kind: history.Write, Key: fmt.Sprint(i), Value: "0123456789"}); o.Outcome == history.OK {
					done.Add(1)
				}
			}
		})
	}
	all.Wait()
	return float64(done.Load()) / time.Since(begun).Seconds()
}
