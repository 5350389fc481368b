package fleet

import (
	"context"

	clientv3 "go.etcd.io/etcd/client/v3"
)

// ListKeys reads the names and revisions of all keys of the protocol, and discards them. It is for a caller that
// records etcd's answers through DialOptions: workers never read a deleted key again, so they would not see it return.
func (e Etcd) ListKeys(ctx context.Context) error {
	s, err := e.connect(ctx)
	if err != nil {
		return err
	}
	defer s.close()
	_, err = s.get(ctx, root, clientv3.WithPrefix(), clientv3.WithKeysOnly())
	return err
}
