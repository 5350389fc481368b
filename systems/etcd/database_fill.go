package etcd

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"math/rand/v2"

	"go.etcd.io/bbolt"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"google.golang.org/protobuf/proto"
)

const (
	// valueBytes is about the size of a Kubernetes object. With its key and headers, it fills a page of pageBytes.
	valueBytes = 4000
	pageBytes  = 4096
	// keysPerCommit bounds the memory of one transaction to about 8 MiB of values.
	keysPerCommit = 2048
)

// summaryOfFilled returns the summary of the database that Fill makes for a size.
func summaryOfFilled(bytes int64) databaseSummary {
	return databaseSummary{Bytes: bytes, Revision: 1 + (bytes+pageBytes-1)/pageBytes}
}

// fillDatabase makes a database of about that size. Its keys begin with /filler/, each has one revision, and the values are
// random, so that no disk compresses them. progress is called with the bytes written so far.
func fillDatabase(ctx context.Context, path string, bytes int64, progress func(bytes int64)) error {
	db, err := bbolt.Open(path, 0o600, &bbolt.Options{
		NoSync: true, NoGrowSync: true, PageSize: pageBytes, InitialMmapSize: int(bytes + bytes/8),
	})
	if err != nil {
		return err
	}
	random := rand.NewChaCha8([32]byte{})
	last := summaryOfFilled(bytes).Revision
	for first := int64(2); first <= last && err == nil; first += keysPerCommit {
		progress((first - 2) * pageBytes)
		err = db.Update(func(tx *bbolt.Tx) error {
			releasePages(tx)
			return errors.Join(ctx.Err(), addKeys(tx, first, min(last, first+keysPerCommit-1), random))
		})
	}
	return errors.Join(err, db.Close())
}

// addKeys adds a key for each revision from first to last.
func addKeys(tx *bbolt.Tx, first, last int64, random *rand.ChaCha8) error {
	if _, err := tx.CreateBucketIfNotExists(metaBucket); err != nil {
		return err
	}
	changes, err := tx.CreateBucketIfNotExists(keyBucket)
	if err != nil {
		return err
	}
	changes.FillPercent = 1
	value := make([]byte, valueBytes)
	for revision := first; revision <= last; revision++ {
		_, _ = random.Read(value) // it never fails
		change, err := proto.Marshal(&mvccpb.KeyValue{
			Key: fmt.Appendf(nil, "/filler/%09d", revision), Value: value,
			CreateRevision: revision, ModRevision: revision, Version: 1,
		})
		if err != nil {
			return err
		}
		key := make([]byte, revisionBytes)
		binary.BigEndian.PutUint64(key, uint64(revision))
		key[8] = '_'
		if err := changes.Put(key, change); err != nil {
			return err
		}
	}
	return nil
}
