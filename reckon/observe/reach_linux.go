package observe

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"strings"
	"syscall"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/admin"
	"github.com/reckon-bench/reckon/reckon/external"
)

// vitals asks the member how it is, with a connection first, whose error is plainer than gRPC's.
func (s *Session) vitals(ctx context.Context, m reckon.Member) (external.Vitals, error) {
	ctx, cancel := context.WithTimeout(ctx, s.Patience)
	defer cancel()
	conn, err := s.dial(http2)(ctx, "tcp", m.Addr.String()+":0")
	if err != nil {
		return external.Vitals{}, s.reason(ctx, err)
	}
	conn.Close()
	v, err := s.guest.Vitals(ctx, m, s.dial(http2))
	if err != nil {
		if err := s.checkForTLS(ctx, m); err != nil {
			return v, err
		}
		if err := s.alert(ctx, m); err != nil {
			return v, err
		}
		return v, s.reason(ctx, err)
	}
	if x, ok := s.guest.(admin.MetricQuerier); ok && v.Quota == 0 {
		if quota, err := x.Measure(ctx, m, "etcd_server_quota_backend_bytes", s.dial(http1)); err == nil {
			v.Quota = int64(quota)
		}
	}
	return v, nil
}

// alert returns why the server ended a connection with TLS after its handshake, as it does where it does not
// like the client's certificate; nil where it did not. Whoever writes at once may only see a broken pipe.
func (s *Session) alert(ctx context.Context, m reckon.Member) error {
	conn, err := s.dial(http2)(ctx, "tcp", m.Addr.String()+":0")
	if err != nil {
		return nil // the first error says more, as that time was up
	}
	defer conn.Close()
	_ = conn.SetReadDeadline(time.Now().Add(alertWithin)) // it has one
	if _, err = conn.Read(make([]byte, 1)); err == nil || !strings.Contains(err.Error(), "remote error") {
		return nil
	}
	return fmt.Errorf("it refuses the client's certificate, or the lack of one: %w", err)
}

// alertWithin is how long an alert may take to come.
const alertWithin = time.Second

// checkForTLS returns an error where a server that was asked in plaintext wants TLS. Its certificate does not matter
// here: nothing is sent.
func (s *Session) checkForTLS(ctx context.Context, m reckon.Member) error {
	e, err := s.endpoint(m.Addr.String() + ":0")
	if err != nil || e.TLS != nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, alertWithin)
	defer cancel()
	raw, err := new(net.Dialer).DialContext(ctx, "tcp", e.Address)
	if err != nil {
		return nil
	}
	defer raw.Close()
	err = tls.Client(raw, &tls.Config{InsecureSkipVerify: true}).HandshakeContext(ctx)
	if err == nil || strings.Contains(err.Error(), "remote error: tls") { // it answers in TLS that it wants something else
		return fmt.Errorf("it wants TLS: give https://%s, and --cacert, --cert and --key as etcdctl needs them", e.Address)
	}
	return nil
}

func (s *Session) reason(ctx context.Context, err error) error {
	if errors.Is(ctx.Err(), context.DeadlineExceeded) {
		return fmt.Errorf("no answer within %v: %w", s.Patience, context.DeadlineExceeded)
	}
	return err
}

// isUnreachable reports whether the error says that nobody answers there, as where a member is down, and not that
// somebody refuses to.
func isUnreachable(err error) bool {
	var timeout interface{ Timeout() bool }
	var name *net.DNSError
	if errors.As(err, &timeout) && timeout.Timeout() || errors.As(err, &name) {
		return true
	}
	for _, gone := range []error{syscall.ECONNREFUSED, syscall.ECONNRESET, syscall.EHOSTUNREACH, syscall.ENETUNREACH, syscall.EPIPE, io.EOF} {
		if errors.Is(err, gone) {
			return true
		}
	}
	return false
}
