package cluster

import (
	"context"
	"errors"
	"io"
	"net"
	"os"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/machine/host"
)

// Packets that a host sent before its power cut arrive. After that it neither closes connections nor refuses new ones
// until the power returns.
func TestSilence(t *testing.T) {
	const address = "10.1.0.1:7000"
	delay := link.Shape{Delay: 100 * millisecond}
	l := newLabOf(t, link.Matrix{{From: "n1", To: "n2"}: delay, {From: "n2", To: "n1"}: delay}, honest)
	var server net.Listener
	require.NoError(t, l.hosts["n1"].Do(func() (err error) { server, err = net.Listen("tcp", address); return err }))
	client, err := l.hosts["n2"].Dial(t.Context(), "tcp", address)
	require.NoError(t, err)
	defer client.Close()
	served, err := server.Accept()
	require.NoError(t, err)
	_, err = served.Write([]byte("ack"))
	require.NoError(t, err)
	speak, err := host.Silence(l.hosts["n1"])
	require.NoError(t, err)
	served.Close()
	server.Close()

	if _, err := io.ReadFull(client, make([]byte, 3)); err != nil {
		t.Errorf("what was sent before: %v", err)
	}
	_ = client.SetReadDeadline(time.Now().Add(300 * millisecond)) // three delays: the end of the connection takes one
	if _, err := client.Read(make([]byte, 1)); !errors.Is(err, os.ErrDeadlineExceeded) {
		t.Errorf("the silent host's connection: %v, want nothing", err)
	}
	dial := func(patience time.Duration) error {
		ctx, cancel := context.WithTimeout(t.Context(), patience)
		defer cancel()
		_, err := l.hosts["n2"].Dial(ctx, "tcp", address)
		return err
	}
	err = dial(300 * millisecond)
	assert.Error(t, err, "a connection to the silent host")
	assert.NotErrorIs(t, err, syscall.ECONNREFUSED, "a connection to the silent host")
	require.NoError(t, speak())
	if err := dial(time.Minute); !errors.Is(err, syscall.ECONNREFUSED) {
		t.Errorf("a connection once it speaks again: %v, want it refused", err)
	}
}
