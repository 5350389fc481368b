package testbed

import (
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/machine/resources"
	"github.com/reckon-bench/reckon/reckon/machine/testenv"
)

const smallBuffer = 128 << 10

func setSmallBuffers() error { return resources.SetTCPBuffers(smallBuffer, smallBuffer) }

func TestHostsGetTheLargestBuffersOnlyUnderNetem(t *testing.T) {
	bed := twoNodes(t, "userspace", link.CongestionHost)
	n1 := bed.Hosts["n1"]
	for fabric, want := range map[string]int{"userspace": smallBuffer, "netem": resources.MaxBuffer} {
		named := &Testbed{Hosts: bed.Hosts, Fabric: Fabric{Name: fabric}} // bed's own fabric is in use
		require.NoError(t, errors.Join(n1.Do(setSmallBuffers), named.setTCPBuffers()))
		for _, name := range []string{"tcp_rmem", "tcp_wmem"} {
			var got []byte
			err := n1.Do(func() (err error) { got, err = os.ReadFile("/proc/sys/net/ipv4/" + name); return err })
			assert.NoError(t, err, "%s under %s", name, fabric)
			assert.True(t, strings.HasSuffix(string(got), fmt.Sprintf("\t%d\n", want)),
				"%s under %s: got %q, %v, want a limit of %d", name, fabric, got, err, want)
		}
	}
}

func TestSocketSampleShowsAFullSendBuffer(t *testing.T) {
	bed := twoNodes(t, "userspace", link.CongestionHost)
	path := link.Path{From: "n1", To: "n2"}
	bed.sendBuffer = smallBuffer
	sampler, err := bed.newSocketSampler()
	if err != nil {
		testenv.SkipIfRefused(t, err)
	}
	defer sampler.close()
	var listener net.Listener
	err = errors.Join(
		bed.Fabric.Apply(t.Context(), link.Matrix{path: {Delay: 10 * time.Millisecond}, path.Back(): {}}),
		bed.Hosts["n1"].Do(setSmallBuffers),
		bed.Hosts["n2"].Do(func() (err error) { listener, err = net.Listen("tcp", ":80"); return err }),
	)
	require.NoError(t, err)
	defer listener.Close()
	go func() {
		if conn, err := listener.Accept(); err == nil {
			defer conn.Close()
			_, _ = io.Copy(io.Discard, conn) // until the sender closes
		}
	}()
	conn, err := bed.Hosts["n1"].Dial(t.Context(), "tcp", "10.1.0.2:80")
	require.NoError(t, err)
	defer conn.Close()
	sampleAfter := func(bytes int) link.Sockets {
		_, err := conn.Write(make([]byte, bytes))
		paths, sampleErr := sampler.sample()
		require.NoError(t, errors.Join(err, sampleErr))
		return paths[path]
	}
	if got := sampleAfter(1000); got.FullBuffer != 0 {
		t.Errorf("after a small write: got %+v, want no full buffer", got)
	}
	for deadline := time.Now().Add(30 * time.Second); sampleAfter(1<<20).FullBuffer != smallBuffer; {
		if time.Now().After(deadline) {
			t.Fatalf("after large writes: got no full buffer of %d bytes", smallBuffer)
		}
	}
}
