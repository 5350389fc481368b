package server

import (
	"context"
	"net"
	"sync"
	"sync/atomic"
	"time"
)

// sender queues and sends the messages for one address.
type sender struct {
	t    *peerTransport
	to   string
	wake chan struct{}

	mu    sync.Mutex
	queue [][]byte
	bytes int
}

// push queues a message; it reports false where there is no room.
func (s *sender) push(b []byte) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.bytes+len(b) > queueBytes {
		return false
	}
	s.queue = append(s.queue, b)
	s.bytes += len(b)
	select {
	case s.wake <- struct{}{}:
	default:
	}
	return true
}

func (s *sender) pop() [][]byte {
	s.mu.Lock()
	defer s.mu.Unlock()
	queue := s.queue
	s.queue = nil
	s.bytes = 0
	return queue
}

// run sends queued messages, and connects when needed. Messages that cannot be sent are dropped, since they would
// become stale.
func (s *sender) run() {
	defer s.t.wait.Done()
	var conn *watchedConn
	var failed time.Time // when the last attempt to connect failed
	defer func() {
		if conn != nil {
			conn.Close()
		}
	}()
	idle := time.NewTimer(idleTimeout)
	defer idle.Stop()
	for {
		idle.Reset(idleTimeout)
		select {
		case <-s.t.ctx.Done():
			return
		case <-s.wake:
		case <-idle.C:
			if conn != nil {
				conn.Close()
				conn = nil
			}
			continue
		}
		batch := s.pop()
		if len(batch) == 0 {
			continue
		}
		if conn != nil && conn.closed.Load() {
			conn.Close()
			conn = nil
		}
		if conn == nil && time.Since(failed) >= redialDelay {
			if conn = s.connect(); conn == nil {
				failed = time.Now()
			}
		}
		if conn == nil || !s.write(conn, batch) {
			s.t.Dropped.Add(uint64(len(batch)))
			if conn != nil {
				conn.Close()
				conn = nil
			}
		}
	}
}

// connect makes one attempt, nil where it fails.
func (s *sender) connect() *watchedConn {
	ctx, cancel := context.WithTimeout(s.t.ctx, dialTimeout)
	defer cancel()
	conn, err := (&net.Dialer{Control: control, KeepAlive: 2 * time.Second}).DialContext(ctx, "tcp", s.to)
	if err != nil {
		return nil
	}
	_ = conn.SetWriteDeadline(time.Now().Add(writeTimeout))
	if _, err := conn.Write([]byte(hello)); err != nil {
		conn.Close()
		return nil
	}
	w := &watchedConn{Conn: conn}
	go s.watch(w)
	return w
}

// watchedConn is a connection that knows whether the other end has closed it.
type watchedConn struct {
	net.Conn
	closed atomic.Bool
}

// watch closes the connection as soon as the peer does. Otherwise the first message after a restart of the peer would
// be lost. No data ever arrives on it.
func (s *sender) watch(conn *watchedConn) {
	stop := context.AfterFunc(s.t.ctx, func() { conn.Close() })
	defer stop()
	var b [1]byte
	_, _ = conn.Read(b[:]) // it ends when either end closes it
	conn.closed.Store(true)
	conn.Close()
}

// write sends the messages, combined into writes of about 1 MiB. It reports whether it succeeded.
func (s *sender) write(conn net.Conn, batch [][]byte) bool {
	var b []byte
	for i, m := range batch {
		b = appendPeerFrame(b, m)
		if i+1 < len(batch) && len(b) < 1<<20 {
			continue
		}
		_ = conn.SetWriteDeadline(time.Now().Add(writeTimeout))
		if _, err := conn.Write(b); err != nil {
			return false
		}
		s.t.SentBytes.Add(uint64(len(b)))
		b = b[:0]
	}
	s.t.SentFrames.Add(uint64(len(batch)))
	return true
}
