package etcd

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"iter"
	"os"
	"strconv"

	"go.etcd.io/bbolt"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"google.golang.org/protobuf/proto"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
)

// AwaitCatchUp makes a linearizable read through the member.
func (e *etcd) AwaitCatchUp(ctx context.Context, m reckon.Member, dial reckon.Dial) error {
	c, err := e.conn(m, dial)
	if err == nil {
		_, err = pb.NewKVClient(c).Range(ctx, &pb.RangeRequest{Key: []byte(history.ServingKey), CountOnly: true})
	}
	return err
}

// Save writes a snapshot to the file, as etcdctl snapshot save does, and returns its revision.
func (e *etcd) Save(ctx context.Context, m reckon.Member, file string, dial reckon.Dial) (revision int64, err error) {
	c, err := e.conn(m, dial)
	if err != nil {
		return 0, err
	}
	stream, err := pb.NewMaintenanceClient(c).Snapshot(ctx, &pb.SnapshotRequest{})
	if err != nil {
		return 0, err
	}
	f, err := os.Create(file)
	if err != nil {
		return 0, err
	}
	for err == nil {
		var part *pb.SnapshotResponse
		if part, err = stream.Recv(); err == nil {
			_, err = f.Write(part.Blob)
		}
	}
	if err = errors.Join(ignoreEOF(err), f.Close()); err != nil {
		return 0, err
	}
	revision, err = revisionOf(file)
	return max(revision, e.dataset().Revision), err
}

func ignoreEOF(err error) error {
	if err == io.EOF {
		return nil
	}
	return err
}

// viewChanges calls view with a cursor on the bucket "key" of an etcd database, which holds changes in revision order.
func viewChanges(file string, view func(*bbolt.Cursor) error) error {
	db, err := bbolt.Open(file, 0o400, &bbolt.Options{ReadOnly: true})
	if err != nil {
		return err
	}
	defer db.Close()
	return db.View(func(tx *bbolt.Tx) error {
		keys := tx.Bucket([]byte("key"))
		if keys == nil {
			return errors.New("the snapshot is no database of etcd")
		}
		return view(keys.Cursor())
	})
}

// revisionOf returns the newest revision in a database of etcd.
func revisionOf(file string) (revision int64, err error) {
	err = viewChanges(file, func(c *bbolt.Cursor) error {
		last, _ := c.Last()
		revision, _ = parseRevisionKey(last)
		return nil
	})
	return max(revision, reckon.FirstRevision), err
}

// parseRevisionKey parses a key of the bucket "key": the revision, "_", a sub-revision, and "t" for a deletion
// (server/storage/mvcc/revision.go). The revision is 0 for anything else.
func parseRevisionKey(key []byte) (revision int64, deleted bool) {
	const size = 8 + 1 + 8
	if len(key) < size {
		return 0, false
	}
	return int64(binary.BigEndian.Uint64(key)), string(key[size:]) == "t"
}

// Saved reads the changes from the snapshot's file.
func (e *etcd) Saved(file string) iter.Seq2[history.Change, error] {
	return func(yield func(history.Change, error) bool) {
		err := viewChanges(file, func(c *bbolt.Cursor) error {
			for key, value := c.First(); key != nil; key, value = c.Next() {
				kv := &mvccpb.KeyValue{}
				if err := proto.Unmarshal(value, kv); err != nil {
					return err
				}
				changed := changeFromEvent(&mvccpb.Event{Kv: kv})
				changed.Revision, changed.Deleted = parseRevisionKey(key)
				ours := len(kv.Key) > 0 // an earlier bump left an entry without a key
				if ours {
					changed, ours = e.ownChange(changed, string(kv.Value))
				}
				if ours && !yield(changed, nil) {
					break
				}
			}
			return nil
		})
		if err != nil {
			yield(history.Change{}, fmt.Errorf("read the changes of the snapshot: %w", err))
		}
	}
}

// Bumped adds --bump-revision and --mark-compacted to the restore command. etcdutl accepts neither without the other.
func (*etcd) Bumped(restore reckon.Command, by int64) reckon.Command {
	restore.Args = append(restore.Args, "--bump-revision", strconv.FormatInt(by, 10), "--mark-compacted")
	return restore
}

// Restored returns the command etcdutl snapshot restore. It uses a new cluster token, so that no surviving member of
// the old cluster can join.
func (e *etcd) Restored(file string, m reckon.Member, peers []reckon.Member) reckon.Command {
	return e.restoreCommand(file, m, peers, "reckon-restored")
}

func (e *etcd) restoreCommand(file string, m reckon.Member, peers []reckon.Member, token string) reckon.Command {
	return reckon.Command{Args: []string{
		UtlRole, "snapshot", "restore", file, "--name", m.Name, "--data-dir", m.Dir,
		"--initial-cluster", e.initialCluster(peers),
		"--initial-cluster-token", token, "--initial-advertise-peer-urls", e.peerURL(m),
	}}
}
