package fleet

import (
	"context"
	"errors"
	"fmt"

	clientv3 "go.etcd.io/etcd/client/v3"
)

var errWithdrawn = errors.New("its caller gave up before it started")

// withdraw fails the operation unless it has started, and adds to the error what became of the command. Otherwise the
// next worker would run it, however much later. A generate would then refill a volume that has lost its data.
func (o *Operation) withdraw(ctx context.Context, s store, cause error) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), maxAttemptTimeout)
	defer cancel()
	key := opsPrefix + o.OpID
	value := encode(rejectedStanding(errWithdrawn))
	command := commandsPrefix + o.OpID
	// A put of the command that was not answered may still arrive, and fails once the operation has a key. But the ID
	// may also be another caller's.
	for _, own := range []clientv3.Cmp{createdAt(command, 0), clientv3.Compare(clientv3.Value(command), "=", o.record)} {
		resp, err := s.txn(ctx, "withdraw the command", []clientv3.Cmp{own, createdAt(key, 0)},
			[]clientv3.Op{clientv3.OpPut(key, value)}, clientv3.OpGet(key))
		switch {
		case err != nil:
			return fmt.Errorf("%w; the command could not be withdrawn, so a later worker may run it", cause)
		case resp.Succeeded, valueAt(resp, 0) == value: // the answer to an earlier attempt may have been lost
			return fmt.Errorf("%w; the command had not started, and was withdrawn", cause)
		}
	}
	return cause
}
