package etcd

import (
	"context"
	"fmt"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/systems/internal/systemtest"
)

// TestLockedEndsInTime: who waits for a lock as the store stops ends with its own time-out, and was never served.
// etcd's recipes would wait for the store, to take the waiter's key back.
func TestLockedEndsInTime(t *testing.T) {
	t.Parallel()
	for _, name := range []string{history.LockPrefix + "m", history.ElectionPrefix + "e"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := systemtest.Start(t, systemtest.New(t, "etcd"), 1)
			ops := make(chan reckon.Op, 2)
			ends := []context.CancelFunc{}
			for n := range 2 { // the first holds the lock, the second waits for it
				client := c.Dial(c.Members...)
				ctx, end := context.WithCancel(c.Ctx())
				defer end()
				ends = append(ends, end)
				go func() {
					ops <- client.Do(ctx, reckon.Op{Kind: history.Write, Key: "k", Value: fmt.Sprint(n), Lock: name, Paused: time.Hour})
				}()
				c.Eventually("its key is there", func() error {
					r, err := client.(*etcdClient).kv.Get(c.Ctx(), name, clientv3.WithPrefix(), clientv3.WithCountOnly())
					if err == nil && r.Count != int64(n+1) {
						err = fmt.Errorf("%d keys", r.Count)
					}
					return err
				})
			}
			require.NoError(t, c.Running["n1"].Process.Signal(syscall.SIGSTOP))
			for i := range ends {
				ends[len(ends)-1-i]()
				select {
				case op := <-ops:
					if op.Outcome != history.Failed {
						t.Errorf("%v", op)
					}
				case <-c.Ctx().Done():
					t.Fatal("it waits for the store")
				}
			}
		})
	}
}

// TestOnlyATakenLockIsWaitedFor: the time that the store takes to hand out a free lock is the store's.
func TestOnlyATakenLockIsWaitedFor(t *testing.T) {
	t.Parallel()
	s := systemtest.New(t, "etcd").(*etcd)
	c := systemtest.Start(t, s, 1)
	for _, name := range []string{history.LockPrefix + "m", history.ElectionPrefix + "e"} {
		// The holder lets go once the next one watches its key.
		holder := name + "/holder"
		kv := c.Dial(c.Members...).(*etcdClient).kv
		watches := grpc.WithChainStreamInterceptor(func(
			ctx context.Context, d *grpc.StreamDesc, cc *grpc.ClientConn, method string, open grpc.Streamer,
			options ...grpc.CallOption,
		) (grpc.ClientStream, error) {
			if strings.HasSuffix(method, "/Watch") {
				if _, err := kv.Delete(ctx, holder); err != nil {
					return nil, err
				}
			}
			return open(ctx, d, cc, method, options...)
		})
		client, err := s.client(c.Members, systemtest.Direct, watches)
		require.NoError(t, err)
		defer client.Close()
		if op := client.Do(c.Ctx(), reckon.Op{Kind: history.Write, Key: "k", Value: "v", Lock: name + "-free"}); op.Waited != 0 {
			t.Errorf("%s is free, and was waited for: %v", name, op.Waited)
		}
		_, err = kv.Put(c.Ctx(), holder, "")
		require.NoError(t, err)
		op := client.Do(c.Ctx(), reckon.Op{Kind: history.Write, Key: "k", Value: "w", Lock: name})
		c.OK(op)
		assert.NotZero(t, op.Waited, "%s was taken, and was not waited for", name)
		assert.NotZero(t, op.Queued, "%s was taken, and was not waited for", name)
	}
}

// TestLockedEndsBeforeItsRelease: an operation has ended when its outcome is known, and giving the lock back comes
// after that.
func TestLockedEndsBeforeItsRelease(t *testing.T) {
	t.Parallel()
	s := systemtest.New(t, "etcd").(*etcd)
	c := systemtest.Start(t, s, 1)
	ended := make(chan struct{})
	gaveUp := make(chan error, 1)
	unlocks := grpc.WithChainUnaryInterceptor(func(
		ctx context.Context, method string, req, reply any, cc *grpc.ClientConn, invoke grpc.UnaryInvoker,
		options ...grpc.CallOption,
	) error {
		if strings.HasSuffix(method, "/DeleteRange") {
			select {
			case <-ended:
				gaveUp <- nil
			case <-ctx.Done():
				gaveUp <- ctx.Err()
			}
		}
		return invoke(ctx, method, req, reply, cc, options...)
	})
	client, err := s.client(c.Members, systemtest.Direct, unlocks)
	require.NoError(t, err)
	defer client.Close()
	c.OK(client.Do(c.Ctx(), reckon.Op{Kind: history.Write, Key: "k", Value: "v", Lock: history.LockPrefix + "m"}))
	close(ended)
	if err := <-gaveUp; err != nil {
		t.Errorf("the operation waited for its lock to be released: %v", err)
	}
	kv := client.(*etcdClient).kv
	c.Eventually("the lock is free", func() error {
		r, err := kv.Get(c.Ctx(), history.LockPrefix, clientv3.WithPrefix(), clientv3.WithCountOnly())
		if err == nil && r.Count > 0 {
			err = fmt.Errorf("%d keys", r.Count)
		}
		return err
	})
}
