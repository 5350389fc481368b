package server

import (
	"context"
	crand "crypto/rand"
	"encoding/binary"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"net/http"
	"runtime/debug"
	"sync"
	"time"

	"github.com/soheilhy/cmux"
	"google.golang.org/grpc"

	"github.com/reckon-bench/reckon/systems/gossip/internal/core"
)

// Server is a running member.
type Server struct {
	o     Options
	began time.Time
	log   *wal
	hub   *APIHub

	mu            sync.Mutex // guards the core, and keeps its effects in order
	core          *core.Node
	peers         *peerTransport
	waiting       map[uint64]chan core.Answer
	ticket        uint64
	recordsLoaded int
	ended         bool

	listener net.Listener
	grpc     *grpc.Server
	http     *http.Server
	done     chan struct{} // closed when the disk's loop has ended
	err      error         // why it has
}

// Start starts a member from the data in its directory. The member serves clients once it is part of a cluster.
func Start(o Options) (*Server, error) {
	if err := o.Fill(); err != nil {
		return nil, err
	}
	s := &Server{o: o, began: time.Now(), waiting: map[uint64]chan core.Answer{}, done: make(chan struct{})}
	config, err := o.config()
	if err != nil {
		return nil, err
	}
	if s.core, err = core.New(config, rand.New(rand.NewPCG(random(), random()))); err != nil {
		return nil, err
	}
	// What is loaded stays live, so collecting garbage meanwhile would only scan it again and again.
	percent := debug.SetGCPercent(loadingGCPercent)
	s.log, err = openWAL(walOptions{
		Dir: o.Dir, Cluster: clusterID(o.Cluster), Durability: WALDurability(o.Durability), Compact: o.CompactSize,
		Logf: o.Logf,
	}, s.load)
	debug.SetGCPercent(percent)
	if err != nil {
		return nil, err
	}
	if s.peers, err = listenForPeers(peerOptions{Listen: o.ListenPeer, Receive: s.receive, Logf: o.Logf}); err != nil {
		return nil, err
	}
	if s.listener, err = net.Listen("tcp", o.ListenClient); err != nil {
		s.peers.Close()
		return nil, fmt.Errorf("listen for clients: %w", err)
	}
	s.mu.Lock()
	seq, _ := s.core.Seq()
	s.hub = newAPIHub(seq)
	s.dispatch(s.core.Start(s.now()))
	s.mu.Unlock()
	go s.runLog()
	go s.serve()
	o.warnUnreachable()
	o.Logf("%s serves clients on %s and peers on %s, with %d records from %s, loaded in %v",
		o.Name, s.listener.Addr(), s.peers.Addr(), s.recordsLoaded, o.Dir, time.Since(s.began).Round(time.Millisecond))
	return s, nil
}

// loadingGCPercent is the GC percentage while a member loads its disk.
const loadingGCPercent = 400

func random() uint64 {
	var b [8]byte
	_, _ = crand.Read(b[:]) // it never fails (crypto/rand)
	return binary.LittleEndian.Uint64(b[:])
}

func (s *Server) load(record []byte) error {
	s.recordsLoaded++
	return s.core.Load(record)
}

// now returns the present readings of the clocks.
func (s *Server) now() core.Time {
	t := time.Now()
	return core.Time{Wall: uint64(max(t.UnixMilli(), 0)), Mono: t.Sub(s.began)}
}

// dispatch carries out the core's effects. The lock is held, so that records and changes keep their
// order.
func (s *Server) dispatch(e core.Effects) {
	for _, w := range e.Writes {
		s.log.Submit(w.ID, w.Record)
	}
	for _, m := range e.Sends {
		s.peers.Send(m.To, m.Bytes)
	}
	s.hub.Publish(e.Changes)
	for _, a := range e.Answers {
		if c := s.waiting[a.Ticket]; c != nil {
			c <- a
			delete(s.waiting, a.Ticket)
		}
	}
	for _, note := range e.Notes {
		s.o.Logf("%s", note)
	}
	for _, t := range e.Timers {
		time.AfterFunc(t.After, func() {
			s.mu.Lock()
			defer s.mu.Unlock()
			if !s.ended {
				s.dispatch(s.core.Timer(s.now(), t.ID))
			}
		})
	}
}

// receive passes a message to the core.
func (s *Server) receive(b []byte) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.ended || s.hub == nil {
		return nil
	}
	e, err := s.core.Message(s.now(), b)
	s.dispatch(e)
	return err
}

func (s *Server) runLog() {
	defer close(s.done)
	s.err = s.log.Run(walEvents{
		Written: func(id uint64) {
			s.mu.Lock()
			defer s.mu.Unlock()
			s.dispatch(s.core.Written(s.now(), id))
		},
		Failed: func(err error) {
			s.o.Logf("write to disk: %v; reads go on, writes fail", err)
			s.mu.Lock()
			defer s.mu.Unlock()
			s.log.Discard()
			s.dispatch(s.core.Failed(s.now(), err))
		},
		Snapshot: func() func(yield func([]byte) bool) {
			s.mu.Lock()
			defer s.mu.Unlock()
			return s.core.Snapshot()
		},
	})
}

// serve serves clients on one listener: etcd's API over gRPC, and the store's own endpoints over HTTP.
func (s *Server) serve() {
	mux := cmux.New(s.listener)
	httpListener := mux.Match(cmux.HTTP1Fast())
	grpcListener := mux.Match(cmux.Any())
	s.mu.Lock()
	s.grpc = apiServer(s)
	s.http = &http.Server{Handler: s.handler(), ReadHeaderTimeout: 10 * time.Second}
	if s.ended {
		s.listener.Close()
	}
	grpcServer := s.grpc
	httpServer := s.http
	s.mu.Unlock()
	go func() { _ = httpServer.Serve(httpListener) }()
	go func() { _ = grpcServer.Serve(grpcListener) }()
	_ = mux.Serve() // until the listener is closed
}

// Wait blocks until the member has stopped. If it stopped because of a failure, Wait returns the error.
func (s *Server) Wait() error {
	<-s.done
	return s.err
}

// Close stops the member cleanly. When it returns, everything that the member acknowledged or received is on disk.
func (s *Server) Close() error {
	s.mu.Lock()
	s.ended = true
	grpcServer := s.grpc
	httpServer := s.http
	s.mu.Unlock()
	if grpcServer != nil {
		stopped := make(chan struct{})
		go func() {
			grpcServer.GracefulStop()
			close(stopped)
		}()
		select {
		case <-stopped:
		case <-time.After(500 * time.Millisecond): // watches have no end
		}
		grpcServer.Stop()
		httpServer.Close()
	}
	s.listener.Close()
	s.peers.Close()
	s.log.Close()
	return s.Wait()
}

// callCore passes a request to the core and waits for its answer.
func (s *Server) callCore(ctx context.Context, do func(t core.Time, ticket uint64) core.Effects) (core.Answer, error) {
	c := make(chan core.Answer, 1)
	s.mu.Lock()
	if s.ended {
		s.mu.Unlock()
		return core.Answer{}, core.ErrLeaving
	}
	s.ticket++
	ticket := s.ticket
	s.waiting[ticket] = c
	s.dispatch(do(s.now(), ticket))
	s.mu.Unlock()
	select {
	case a := <-c:
		return a, a.Err
	case <-ctx.Done():
	case <-s.done:
	}
	s.mu.Lock()
	delete(s.waiting, ticket)
	s.mu.Unlock()
	if ctx.Err() != nil {
		return core.Answer{}, ctx.Err()
	}
	return core.Answer{}, errors.New("the member has ended")
}

// Write implements [apiStore].
func (s *Server) Write(ctx context.Context, ops []core.Op) (core.Answer, error) {
	return s.callCore(ctx, func(t core.Time, ticket uint64) core.Effects { return s.core.Write(t, ticket, "", ops) })
}

// Forget implements [apiStore].
func (s *Server) Forget(ctx context.Context, id uint64) error {
	_, err := s.callCore(ctx, func(t core.Time, ticket uint64) core.Effects { return s.core.Forget(t, ticket, id) })
	return err
}

// Invite implements [apiStore].
func (s *Server) Invite(ctx context.Context, addr string) error {
	_, err := s.callCore(ctx, func(t core.Time, ticket uint64) core.Effects { return s.core.Invite(t, ticket, addr) })
	return err
}

// Join has the member join the cluster of the first address to answer.
func (s *Server) Join(ctx context.Context, addrs ...string) error {
	_, err := s.callCore(ctx, func(t core.Time, ticket uint64) core.Effects { return s.core.Join(t, ticket, addrs...) })
	return err
}

// Leave has the member leave its cluster, once another member holds everything that it holds.
func (s *Server) Leave(ctx context.Context) error {
	_, err := s.callCore(ctx, s.core.Leave)
	return err
}

// View implements [apiStore].
func (s *Server) View() (APIView, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if err := s.core.Readable(); err != nil {
		return APIView{}, err
	}
	seq, index := s.core.Seq()
	return APIView{State: s.core.Data().Snapshot(), Seq: seq, Index: index, Root: s.core.Data().Root()}, nil
}

// Info implements [apiStore].
func (s *Server) Info() APIInfo {
	s.mu.Lock()
	defer s.mu.Unlock()
	seq, index := s.core.Seq()
	return APIInfo{
		Cluster: s.core.ClusterID(), ID: s.core.ID(), Seq: seq, Index: index, NotReady: s.core.Ready(),
		Bytes: int64(s.core.Data().Bytes()),
	}
}

// Members implements [apiStore].
func (s *Server) Members() []core.View {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.core.Members(s.now())
}

// Hub implements [apiStore].
func (s *Server) Hub() *APIHub { return s.hub }
