// Command client reads and writes rows of PostgreSQL, through the primary.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"net"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/reckon-bench/reckon/examples/stores/program"
)

const (
	// patience is how long a statement may take. Its connection is closed then, so that nobody waits for a
	// primary that is gone.
	patience = time.Second
	// waits is how long an operation waits for a connection.
	waits = 3 * time.Second
	// every is how often each server is asked whether it is the primary.
	every = 100 * time.Millisecond
)

func main() {
	flag.Parse()
	var all servers
	targets := strings.Split(flag.Arg(0), ",")
	for _, target := range targets {
		s, err := all.at(target)
		if err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(2)
		}
		if len(targets) > 1 {
			go s.watch()
		}
	}
	program.Serve(func(ctx context.Context, op program.Op) (*string, string, error) {
		if len(targets) == 1 {
			value, err := all.through(ctx, targets[0], op)
			return value, targets[0], err
		}
		s := all.primary()
		if s == nil {
			return nil, "", program.NoEffect(errors.New("there is no primary"))
		}
		value, err := s.do(ctx, op)
		return value, s.target, err
	})
}

// A server is a member's PostgreSQL.
type server struct {
	target string
	pool   *pgxpool.Pool // for operations
	asks   *pgxpool.Pool // for the question whether it is the primary, which waits for no operation, nor any for it
	since  atomic.Int64  // when it became the primary, by the clock of this process; 0 while it is none
	silent atomic.Bool   // it did not answer when it was last asked
}

// watch asks the server from now on whether it is the primary.
func (s *server) watch() {
	for ; ; time.Sleep(every) {
		ctx, cancel := context.WithTimeout(context.Background(), patience)
		standby := true
		err := s.asks.QueryRow(ctx, "SELECT pg_is_in_recovery()").Scan(&standby)
		cancel()
		s.silent.Store(err != nil)
		if err != nil {
			continue // keep since: if it is still the primary when it answers again, it has been all along
		}
		if standby {
			s.since.Store(0)
		} else if s.since.Load() == 0 {
			s.since.Store(time.Now().UnixNano())
		}
	}
}

func acquire(ctx context.Context, pool *pgxpool.Pool) (*pgxpool.Conn, error) {
	ctx, cancel := context.WithTimeout(ctx, waits)
	defer cancel()
	return pool.Acquire(ctx)
}

func (s *server) do(ctx context.Context, op program.Op) (*string, error) {
	conn, err := acquire(ctx, s.pool)
	if err != nil {
		return nil, program.NoEffect(err)
	}
	defer conn.Release()
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	if op.Kind == program.Write {
		_, err := conn.Exec(ctx, "INSERT INTO kv VALUES ($1, $2) ON CONFLICT (key) DO UPDATE SET value = excluded.value", op.Key, op.Value)
		return nil, outcome(err)
	}
	var value string
	err = conn.QueryRow(ctx, "SELECT value FROM kv WHERE key = $1", op.Key).Scan(&value)
	if errors.Is(err, pgx.ErrNoRows) {
		return nil, nil
	}
	return &value, outcome(err)
}

// outcome marks the errors of statements that were rolled back, and of those that were never sent. A server
// that ends the connection (FATAL) may have committed.
func outcome(err error) error {
	var refused *pgconn.PgError
	if errors.As(err, &refused) && refused.SeverityUnlocalized == "ERROR" || pgconn.SafeToRetry(err) {
		return program.NoEffect(err)
	}
	return err
}

// servers are those that are known. The zero value knows none.
type servers struct {
	mu  sync.Mutex
	all map[string]*server
}

func (ss *servers) at(target string) (*server, error) {
	ss.mu.Lock()
	defer ss.mu.Unlock()
	if s := ss.all[target]; s != nil {
		return s, nil
	}
	host, port, err := net.SplitHostPort(target)
	if err != nil {
		return nil, err
	}
	connect := fmt.Sprintf("host=%s port=%s user=postgres dbname=postgres sslmode=disable "+
		"connect_timeout=5 pool_max_conns=8", host, port)
	pool, err := newPool(connect)
	if err != nil {
		return nil, err
	}
	asks, err := newPool(connect)
	if err != nil {
		return nil, err
	}
	if ss.all == nil {
		ss.all = map[string]*server{}
	}
	ss.all[target] = &server{target: target, pool: pool, asks: asks}
	return ss.all[target], nil
}

// newPool returns a pool whose statements are never cancelled. The library sends a cancel request for a statement that
// it gives up, by a second connection, and a commit that waits for a standby then becomes visible without one.
func newPool(connect string) (*pgxpool.Pool, error) {
	config, err := pgxpool.ParseConfig(connect)
	if err != nil {
		return nil, err
	}
	config.BeforeConnect = func(_ context.Context, c *pgx.ConnConfig) error {
		var dialled atomic.Bool
		dial := c.DialFunc
		c.DialFunc = func(ctx context.Context, network, address string) (net.Conn, error) {
			if dialled.Swap(true) {
				return nil, errors.New("statements are not cancelled")
			}
			return dial(ctx, network, address)
		}
		return nil
	}
	return pgxpool.NewWithConfig(context.Background(), config)
}

// primary returns the server that became the primary last: one that was paused may not know yet that it is
// none any more.
func (ss *servers) primary() (found *server) {
	ss.mu.Lock()
	defer ss.mu.Unlock()
	var newest int64
	for _, s := range ss.all {
		if since := s.since.Load(); since > newest && !s.silent.Load() {
			found, newest = s, since
		}
	}
	return found
}

// through carries the operation out at the server itself if it is the primary, and otherwise at the one
// from which it replicates.
func (ss *servers) through(ctx context.Context, target string, op program.Op) (*string, error) {
	s, err := ss.at(target)
	if err != nil {
		return nil, program.NoEffect(err)
	}
	conn, err := acquire(ctx, s.asks)
	if err != nil {
		return nil, program.NoEffect(err)
	}
	asking, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	var standby bool
	var primary *string
	row := conn.QueryRow(asking, "SELECT pg_is_in_recovery(), (SELECT sender_host || ':' || sender_port FROM pg_stat_wal_receiver WHERE status = 'streaming')")
	err = row.Scan(&standby, &primary)
	conn.Release()
	switch {
	case err != nil:
		return nil, program.NoEffect(err)
	case !standby:
		return s.do(ctx, op)
	case primary == nil:
		return nil, program.NoEffect(errors.New("the standby receives nothing from a primary"))
	}
	if s, err = ss.at(*primary); err != nil {
		return nil, program.NoEffect(err)
	}
	return s.do(ctx, op)
}
