// Package trace runs inside the built-in etcd, and writes the trace of its clients' requests that package apprecord
// reads. It is a gRPC stats handler, so it also sees requests through the JSON gateway, and those that etcd's
// interceptors refuse. A proxy would change what a dead node looks like to a client.
//
// In a run with faults on single requests, it also intercepts each request, and asks the run whether to fail it.
package trace

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"time"
	_ "unsafe" // for go:linkname

	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/peer"
	"google.golang.org/grpc/stats"

	"github.com/reckon-bench/reckon/reckon/apprecord"
)

const (
	// OwnUserAgent marks reckon's own clients, which share their hosts with the application.
	OwnUserAgent = "reckon"
	// FileVariable names the file to which the built-in etcd appends its trace.
	FileVariable = "RECKON_TRACE_FILE"
)

// addGlobalServerOptions is gRPC's hook for its own observability packages. etcd's main function takes no server
// options, and gRPC's public binary log lacks the client's address when etcd serves TLS.
//
//go:linkname addGlobalServerOptions google.golang.org/grpc/internal.AddGlobalServerOptions
var addGlobalServerOptions any

// Start begins the trace if the environment asks for one. It must be called before etcd starts.
func Start() error {
	path := os.Getenv(FileVariable)
	if path == "" {
		return nil
	}
	addOptions, ok := addGlobalServerOptions.(func(...grpc.ServerOption))
	if !ok {
		return errors.New("trace requests: this version of gRPC has no global server options")
	}
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o600)
	if err != nil {
		return fmt.Errorf("trace requests: %w", err)
	}
	h := &handler{out: file}
	h.write(netip.AddrPort{}, []apprecord.Entry{{Kind: apprecord.MemberStarted}})
	addOptions(grpc.StatsHandler(h))
	if os.Getenv(InterceptVariable) == "" {
		return nil
	}
	dir, err := os.Open(filepath.Dir(path))
	if err != nil {
		return fmt.Errorf("intercept requests: %w", err)
	}
	i := interceptor{h, func(q apprecord.Question) apprecord.Answer {
		q.Node = filepath.Base(path)
		return askRun(dir, q)
	}}
	addOptions(grpc.ChainUnaryInterceptor(i.unary), grpc.ChainStreamInterceptor(i.stream))
	return nil
}

// A handler writes entries without buffering, so that they survive SIGKILL.
type handler struct {
	calls atomic.Uint64

	mu  sync.Mutex // also guards the calls
	out io.Writer
}

type callKey struct{}

func (*handler) TagConn(ctx context.Context, _ *stats.ConnTagInfo) context.Context { return ctx }
func (*handler) HandleConn(context.Context, stats.ConnStats)                       {}

func (h *handler) TagRPC(ctx context.Context, _ *stats.RPCTagInfo) context.Context {
	if strings.HasPrefix(lastHeader(ctx, "user-agent"), OwnUserAgent+" ") {
		return ctx
	}
	return context.WithValue(ctx, callKey{}, &call{id: h.calls.Add(1), from: clientAddress(ctx)})
}

func (h *handler) HandleRPC(ctx context.Context, s stats.RPCStats) {
	c, ok := ctx.Value(callKey{}).(*call)
	if !ok {
		return
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	switch s := s.(type) {
	case *stats.InPayload:
		c.cannotTimeOut = cannotTimeOut(ctx, s.Payload)
		h.write(c.from, c.onRequest(s.Payload))
	case *stats.OutPayload:
		h.write(c.from, c.onServed(s.Payload))
	case *stats.End:
		h.write(c.from, c.onEnd(s.Error))
	}
}

// write begins with a line break, which ends any line that a killed process left incomplete.
func (h *handler) write(from netip.AddrPort, entries []apprecord.Entry) {
	if len(entries) == 0 {
		return
	}
	lines := []byte{'\n'}
	for _, e := range entries {
		e.From = from.Addr()
		e.Time = time.Now()
		line, _ := json.Marshal(e) // no field can fail
		lines = append(append(lines, line...), '\n')
	}
	if _, err := h.out.Write(lines); err != nil { // an incomplete trace would accuse the application
		fmt.Fprintln(os.Stderr, "trace requests:", err)
		os.Exit(1)
	}
}

// clientAddress returns where a call comes from, or the zero address.
func clientAddress(ctx context.Context) netip.AddrPort {
	if hops := lastHeader(ctx, "x-forwarded-for"); hops != "" { // the gateway appends its client
		from, _ := netip.ParseAddr(strings.TrimSpace(hops[strings.LastIndexByte(hops, ',')+1:]))
		return netip.AddrPortFrom(from, 0)
	}
	var from netip.AddrPort
	if p, ok := peer.FromContext(ctx); ok {
		from, _ = netip.ParseAddrPort(p.Addr.String())
	}
	return from
}

func lastHeader(ctx context.Context, name string) string {
	values := metadata.ValueFromIncomingContext(ctx, name)
	if len(values) == 0 {
		return ""
	}
	return values[len(values)-1]
}
