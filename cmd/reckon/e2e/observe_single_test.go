package e2e_test

import (
	"bytes"
	"crypto/tls"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/systems"
)

// A singleNode is a staging of one member on loopback, which a test may restore from a backup.
type singleNode struct {
	*staging
	host   string
	flags  []string // of etcd
	member *exec.Cmd
}

func newSingleNode(t *testing.T, flags ...string) *singleNode {
	t.Helper()
	needCluster(t)
	n := &singleNode{staging: &staging{t: t}, host: testenv.LoopbackNet(t) + "10", flags: flags}
	n.endpoints = []string{"http://" + n.host + ":23790"}
	n.start(t.TempDir())
	n.settle(clientv3.Config{})
	return n
}

// identity returns the flags that etcd and etcdutl share.
func (n *singleNode) identity(dataDir string) []string {
	peer := "http://" + n.host + ":23800"
	return []string{
		"--name=m0", "--data-dir", dataDir, "--initial-cluster=m0=" + peer, "--initial-advertise-peer-urls", peer,
	}
}

func (n *singleNode) start(dataDir string) {
	n.t.Helper()
	member := exec.Command(systems.EtcdRole, append(n.identity(dataDir), n.flags...)...)
	member.Args = append(member.Args, "--unsafe-no-fsync", "--listen-peer-urls", "http://"+n.host+":23800",
		"--listen-client-urls", n.endpoints[0], "--advertise-client-urls", n.endpoints[0])
	member.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	require.NoError(n.t, member.Start())
	n.member = member
	n.t.Cleanup(func() { killProcess(member) })
}

// killProcess ends the process, unless it has ended already.
func killProcess(cmd *exec.Cmd) {
	_ = cmd.Process.Kill()
	_ = cmd.Wait()
}

// backup saves a snapshot, and returns a data directory that is restored from it.
func (n *singleNode) backup() (dataDir string) {
	n.t.Helper()
	dir := n.t.TempDir()
	stream, err := n.owner.Snapshot(n.soon())
	require.NoError(n.t, err)
	defer stream.Close()
	snapshot, err := io.ReadAll(stream)
	if err == nil {
		err = os.WriteFile(filepath.Join(dir, "db"), snapshot, 0o600)
	}
	require.NoError(n.t, err)
	dataDir = filepath.Join(dir, "data")
	restore := exec.Command(commandLink(n.t), "snapshot", "restore", filepath.Join(dir, "db"))
	restore.Args[0] = "etcdutl"
	restore.Args = append(restore.Args, n.identity(dataDir)...)
	out, err := restore.CombinedOutput()
	require.NoError(n.t, err, "restore: %v\n%s", err, out)
	return dataDir
}

// restore replaces the member by one with the data of a backup.
func (n *singleNode) restore(dataDir string) {
	killProcess(n.member)
	n.start(dataDir)
}

// A relay passes TLS connections on to a member in plaintext. It delays what clients send.
type relay struct {
	delay atomic.Int64
	// Once the file holdWithout is gone, what clients send waits until release is closed.
	holdWithout atomic.Pointer[string]
	release     chan struct{}
}

// behindRelay makes a new relay the endpoint of runs. The owner still connects directly.
func (n *singleNode) behindRelay(pki *authority, delay time.Duration) *relay {
	n.t.Helper()
	pki.issue("relay", "", time.Hour, n.host)
	certificate, err := tls.LoadX509KeyPair(pki.file("relay.crt"), pki.file("relay.key"))
	require.NoError(n.t, err)
	secure := &tls.Config{Certificates: []tls.Certificate{certificate}, NextProtos: []string{"h2", "http/1.1"}}
	listener, err := tls.Listen("tcp", n.host+":23791", secure)
	require.NoError(n.t, err)
	r := &relay{release: make(chan struct{})}
	r.delay.Store(int64(delay))
	member := strings.TrimPrefix(n.endpoints[0], "http://")
	var accepting sync.WaitGroup
	accepting.Go(func() {
		for client, err := listener.Accept(); err == nil; client, err = listener.Accept() {
			go r.forward(n.t.Context().Done(), client, member)
		}
	})
	n.t.Cleanup(func() { listener.Close(); accepting.Wait() })
	n.endpoints = []string{"https://" + listener.Addr().String()}
	return r
}

// forward serves one connection until either side closes it.
func (r *relay) forward(stop <-chan struct{}, client net.Conn, address string) {
	defer client.Close()
	member, err := net.Dial("tcp", address)
	if err != nil {
		return
	}
	go func() {
		_, _ = io.Copy(client, member)
		client.Close()
	}()
	type chunk struct {
		data []byte
		due  time.Time
	}
	queue := make(chan chunk, 1<<14)
	defer close(queue)
	go func() {
		defer member.Close()
		for c := range queue {
			time.Sleep(time.Until(c.due))
			if r.isHolding() {
				select {
				case <-r.release:
				case <-stop:
				}
			}
			_, _ = member.Write(c.data) // if that fails, the copy above ends too
		}
	}()
	for buffer := make([]byte, 1<<16); ; {
		size, err := client.Read(buffer)
		if err != nil {
			return
		}
		queue <- chunk{bytes.Clone(buffer[:size]), time.Now().Add(time.Duration(r.delay.Load()))}
	}
}

// holdCleanup makes the requests wait with which the run removes its keys. Just before those, it closes its socket.
func (r *relay) holdCleanup(run string) { r.holdWithout.Store(new(filepath.Join(run, "marks.socket"))) }

func (r *relay) isHolding() bool {
	path := r.holdWithout.Load()
	if path == nil {
		return false
	}
	_, err := os.Stat(*path)
	return err != nil
}
