package main

import (
	"context"
	"errors"
	"net"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgproto3"
	"github.com/jackc/pgx/v5/pgtype"

	"github.com/reckon-bench/reckon/examples/stores/program"
)

// primary returns the address of a server that answers every statement with one row, false, and COMMIT never. It counts
// the requests to cancel one.
func primary(t *testing.T, cancels *atomic.Int32) string {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { listener.Close() })
	go func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			go answer(conn, cancels)
		}
	}()
	return listener.Addr().String()
}

// answer speaks PostgreSQL's protocol with a client.
func answer(conn net.Conn, cancels *atomic.Int32) {
	defer conn.Close()
	b := pgproto3.NewBackend(conn, conn)
	first, err := b.ReceiveStartupMessage()
	if _, is := first.(*pgproto3.CancelRequest); is {
		cancels.Add(1)
		return
	}
	if err != nil {
		return
	}
	b.Send(&pgproto3.AuthenticationOk{})
	b.Send(&pgproto3.BackendKeyData{ProcessID: 1, SecretKey: []byte("four")})
	b.Send(&pgproto3.ReadyForQuery{TxStatus: 'I'})
	for b.Flush() == nil {
		m, err := b.Receive()
		if err != nil {
			return
		}
		switch m := m.(type) {
		case *pgproto3.Parse:
			b.Send(&pgproto3.ParseComplete{})
		case *pgproto3.Describe:
			if m.ObjectType == 'S' {
				b.Send(&pgproto3.ParameterDescription{})
			}
			b.Send(&pgproto3.RowDescription{Fields: []pgproto3.FieldDescription{{Name: []byte("standby"), DataTypeOID: pgtype.BoolOID, DataTypeSize: 1, TypeModifier: -1}}})
		case *pgproto3.Bind:
			b.Send(&pgproto3.BindComplete{})
		case *pgproto3.Execute:
			b.Send(&pgproto3.DataRow{Values: [][]byte{[]byte("f")}}) // false in text, and in binary
			b.Send(&pgproto3.CommandComplete{CommandTag: []byte("SELECT 1")})
		case *pgproto3.Query: // a ping
			if strings.HasPrefix(m.String, "COMMIT") {
				continue
			}
			b.Send(&pgproto3.EmptyQueryResponse{})
			b.Send(&pgproto3.ReadyForQuery{TxStatus: 'I'})
		case *pgproto3.Sync:
			b.Send(&pgproto3.ReadyForQuery{TxStatus: 'I'})
		}
	}
}

// The primary is known while operations take all connections that they may have.
func TestBusyPrimaryIsFound(t *testing.T) {
	var all servers
	s, err := all.at(primary(t, new(atomic.Int32)))
	if err != nil {
		t.Fatal(err)
	}
	for range s.pool.Config().MaxConns {
		if _, err := s.pool.Acquire(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
	go s.watch()
	for begun := time.Now(); all.primary() != s; time.Sleep(time.Millisecond) {
		if time.Since(begun) > time.Minute {
			t.Fatal("there is no primary")
		}
	}
}

// A commit that waits for a standby would become visible without one if it were cancelled.
func TestStatementThatIsGivenUpIsNotCancelled(t *testing.T) {
	var all servers
	var cancels atomic.Int32
	s, err := all.at(primary(t, &cancels))
	if err != nil {
		t.Fatal(err)
	}
	conn, err := s.pool.Acquire(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Release()
	ctx, giveUp := context.WithCancel(t.Context())
	sent := conn.Conn().PgConn().Exec(ctx, "COMMIT")
	giveUp()
	if err := sent.Close(); !errors.Is(err, context.Canceled) {
		t.Fatalf("the statement ended with %v", err)
	}
	<-conn.Conn().PgConn().CleanupDone() // which includes the answer to a cancel request
	if n := cancels.Load(); n != 0 {
		t.Errorf("%d requests to cancel it", n)
	}
}

// A server names the severity in its own language too.
func TestErrorsInAnyLanguage(t *testing.T) {
	for _, c := range []struct {
		said, severity string
		noEffect       bool
	}{{"FEHLER", "ERROR", true}, {"ВАЖНО", "FATAL", false}} {
		err := &pgconn.PgError{Severity: c.said, SeverityUnlocalized: c.severity}
		if got := errors.Is(outcome(err), program.ErrNoEffect); got != c.noEffect {
			t.Errorf("%s had no effect: %t", c.said, got)
		}
	}
}
