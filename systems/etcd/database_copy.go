package etcd

import (
	"bytes"
	"context"
	"errors"
	"io"
	"os"

	"go.etcd.io/bbolt"
	bolterrors "go.etcd.io/bbolt/errors"
	"go.etcd.io/etcd/server/v3/lease/leasepb"
	"google.golang.org/protobuf/proto"
)

// copySnapshot writes the database of a file that Inspect has accepted, with the given SHA-256, to a new file. The copy has
// all keys and their history. It has no users, roles or alarms, and its leases do not expire: otherwise the cluster
// would refuse clients, or change by itself during a run. progress is called with the bytes written so far.
func copySnapshot(ctx context.Context, to, from, sha256 string, progress func(bytes int64)) error {
	f, err := os.OpenFile(to, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	sum, err := copyDatabase(ctx, &countingWriter{Writer: f, progress: progress}, from)
	if err := errors.Join(err, f.Close()); err != nil {
		return err
	}
	if sum != sha256 {
		return errors.New("the file has changed since it was checked")
	}
	db, err := bbolt.Open(to, 0o600, &bbolt.Options{NoSync: true, NoFreelistSync: true})
	if err != nil {
		return err
	}
	err = db.Update(func(tx *bbolt.Tx) error { return errors.Join(dropAdministration(tx), extendLeases(tx)) })
	return errors.Join(err, db.Close())
}

type countingWriter struct {
	io.Writer
	written  int64
	progress func(bytes int64)
}

func (w *countingWriter) Write(b []byte) (int, error) {
	n, err := w.Writer.Write(b)
	w.written += int64(n)
	w.progress(w.written)
	return n, err
}

// dropAdministration removes users, roles, alarms and a downgrade that is in progress. etcd makes the buckets again.
func dropAdministration(tx *bbolt.Tx) error {
	for _, name := range []string{"auth", "authUsers", "authRoles", "alarm"} {
		if err := tx.DeleteBucket([]byte(name)); err != nil && !errors.Is(err, bolterrors.ErrBucketNotFound) {
			return err
		}
	}
	if cluster := tx.Bucket(clusterBucket); cluster != nil {
		return cluster.Delete([]byte("downgrade"))
	}
	return nil
}

// leaseSeconds is a year, far longer than any run.
const leaseSeconds = 365 * 24 * 60 * 60

func extendLeases(tx *bbolt.Tx) error {
	leases := tx.Bucket(leaseBucket)
	if leases == nil {
		return nil
	}
	c := leases.Cursor()
	for key, value := c.First(); key != nil; key, value = c.Next() {
		var lease leasepb.Lease
		if proto.Unmarshal(value, &lease) != nil {
			return errDamaged
		}
		extended, err := proto.Marshal(&leasepb.Lease{ID: lease.ID, TTL: leaseSeconds})
		if err != nil {
			return err
		}
		key = bytes.Clone(key)
		if err := leases.Put(key, extended); err != nil {
			return err
		}
		c.Seek(key) // a write invalidates the cursor
	}
	return nil
}
