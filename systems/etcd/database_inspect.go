package etcd

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"regexp"
	"runtime/debug"
	"strconv"
	"time"

	"go.etcd.io/bbolt"
	bolterrors "go.etcd.io/bbolt/errors"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"golang.org/x/mod/semver"
	"golang.org/x/sys/unix"
	"google.golang.org/protobuf/proto"
)

// The code in database*.go works on etcd's database files while no member runs: it checks a user's snapshot, makes a
// copy of it that suits a test cluster, or fills a new database. No error of this package quotes a key or a value,
// since snapshots hold secrets. Memory does not grow with the database.

// The buckets of a database (server/storage/schema/bucket.go).
var (
	keyBucket     = []byte("key")
	metaBucket    = []byte("meta")
	leaseBucket   = []byte("lease")
	clusterBucket = []byte("cluster")
)

// revisionBytes is the length of a key in the bucket "key": a revision, "_", and a number within the revision.
// A deletion has a "t" after that.
const revisionBytes = 8 + 1 + 8

// A databaseSummary describes a database without any of its keys or values.
type databaseSummary struct {
	Bytes    int64  // as etcd counts them against its quota
	Revision int64  // at which a member starts with it
	Version  string // the minor version of the etcd that wrote it, "3.6"; "" if it does not say
	SHA256   string // of the database, without the checksum that a snapshot ends with
	Prefix   string // with which none of its keys begins
}

var errDamaged = errors.New("the database is damaged")

// inspectDatabase reads a whole file of "etcdctl snapshot save", or a member's db file, and returns an error if it is damaged.
// A db file has no checksum, so only damage to its structure is found. The file is opened for reading only.
func inspectDatabase(ctx context.Context, path string) (databaseSummary, error) {
	sum, err := copyDatabase(ctx, io.Discard, path)
	if err != nil {
		return databaseSummary{}, err
	}
	s, err := readDatabase(ctx, path, func(storedChange) {})
	s.SHA256 = sum
	return s, err
}

// A storedChange is an entry of the bucket "key".
type storedChange struct {
	revision   int64
	isDeletion bool
	kv         *mvccpb.KeyValue // the next entry overwrites it
}

// readDatabase is inspectDatabase without the checksum. It passes the changes to visit, oldest first.
func readDatabase(ctx context.Context, path string, visit func(storedChange)) (s databaseSummary, err error) {
	// bbolt panics on a damaged page, and a page beyond the end of the file is a memory fault.
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	defer func() {
		if recover() != nil {
			err = fmt.Errorf("%w: a page cannot be read", errDamaged)
		}
	}()
	db, err := bbolt.Open(path, 0, &bbolt.Options{ReadOnly: true, Timeout: time.Millisecond})
	switch {
	case errors.Is(err, bolterrors.ErrTimeout):
		return s, errors.New("a running etcd uses it; take a snapshot with etcdctl snapshot save")
	case err != nil:
		return s, notDatabaseError(err)
	}
	defer db.Close()
	err = db.View(func(tx *bbolt.Tx) error { return s.read(ctx, tx, visit) })
	return s, err
}

func notDatabaseError(cause error) error {
	return fmt.Errorf("not a database of etcd (%w); want a file of etcdctl snapshot save, "+
		"or a member's snap/db, uncompressed", cause)
}

// checkHeader returns an error unless one of the first two pages has bbolt's magic number. bbolt needs only one of
// them, and its pages have from 4 to 64 KiB.
func checkHeader(f io.ReaderAt) error {
	const magic, pageHeaderBytes = 0xED0CDAED, 16
	var b [4]byte
	for page := int64(0); page <= 64<<10; page = max(4<<10, 2*page) {
		if _, err := f.ReadAt(b[:], page+pageHeaderBytes); err == nil && binary.NativeEndian.Uint32(b[:]) == magic {
			return nil
		}
	}
	return notDatabaseError(bolterrors.ErrInvalid)
}

// copyDatabase writes the database in a file to w, and returns its SHA-256. It verifies the checksum of a snapshot.
func copyDatabase(ctx context.Context, w io.Writer, path string) (string, error) {
	f, err := os.OpenFile(path, os.O_RDONLY|unix.O_NONBLOCK, 0) // a FIFO must not block
	if pathErr, ok := errors.AsType[*fs.PathError](err); ok {
		return "", pathErr.Err // the caller names the file
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		return "", err
	}
	if !info.Mode().IsRegular() || info.Size() == 0 {
		return "", errors.New("want a file of etcdctl snapshot save, or a member's snap/db; " +
			"this is empty, a directory or a pipe")
	}
	if err := checkHeader(f); err != nil { // before gigabytes of another file are hashed
		return "", err
	}
	size := info.Size()
	if size%512 == sha256.Size { // as etcdutl tells a snapshot from a db file
		size -= sha256.Size
	}
	hash := sha256.New()
	buffer := make([]byte, 1<<20)
	for at := int64(0); at < size; at += int64(len(buffer)) {
		if _, err := io.CopyBuffer(io.MultiWriter(hash, w), io.LimitReader(f, min(size-at, 1<<20)), buffer); err != nil {
			return "", err
		}
		if err := ctx.Err(); err != nil {
			return "", err
		}
	}
	checksum, err := io.ReadAll(io.LimitReader(f, info.Size()-size))
	if err == nil && len(checksum) > 0 && !bytes.Equal(checksum, hash.Sum(nil)) {
		err = fmt.Errorf("%w: the snapshot's checksum does not match", errDamaged)
	}
	return hex.EncodeToString(hash.Sum(nil)), err
}

// ownPrefix matches the prefixes that Inspect chooses from: /reckon/, /reckon-2/, and so on.
var ownPrefix = regexp.MustCompile(`^/reckon(?:-(\d{1,9}))?/`)

func (s *databaseSummary) read(ctx context.Context, tx *bbolt.Tx, visit func(storedChange)) error {
	s.Bytes = tx.Size()
	if info, err := os.Stat(tx.DB().Path()); err != nil || info.Size() < s.Bytes {
		return fmt.Errorf("%w: the file is cut short of its %d bytes", errDamaged, s.Bytes)
	}
	meta := tx.Bucket(metaBucket)
	if meta == nil || tx.Bucket(keyBucket) == nil {
		return errors.New("it is a bbolt database, but not one of etcd")
	}
	s.Version = versionOf(tx)
	// A compaction may have removed the newest changes (restore in server/storage/mvcc/kvstore.go).
	s.Revision = max(1, revisionOfKey(meta.Get([]byte("finishedCompactRev"))),
		revisionOfKey(meta.Get([]byte("scheduledCompactRev"))))
	highestPrefix := 0 // the highest number of a prefix that has keys
	var change mvccpb.KeyValue
	err := walk(ctx, tx, func(bucket, key, value []byte) error {
		if !bytes.Equal(bucket, keyBucket) {
			return nil
		}
		if revisionOfKey(key) < 1 || proto.Unmarshal(value, &change) != nil {
			return fmt.Errorf("%w: a change cannot be decoded", errDamaged)
		}
		s.Revision = max(s.Revision, revisionOfKey(key))
		if len(change.Key) > 0 { // a bump of the revision leaves an entry without a key
			visit(storedChange{revision: revisionOfKey(key), isDeletion: len(key) > revisionBytes, kv: &change})
		}
		if m := ownPrefix.FindSubmatch(change.Key); m != nil {
			number, _ := strconv.Atoi(string(m[1])) // 0 without one
			highestPrefix = max(highestPrefix, number, 1)
		}
		return nil
	})
	s.Prefix = "/reckon/"
	if highestPrefix > 0 {
		s.Prefix = fmt.Sprintf("/reckon-%d/", highestPrefix+1)
	}
	return err
}

// walk visits every entry of every bucket, and checks that they are in order.
func walk(ctx context.Context, tx *bbolt.Tx, visit func(bucket, key, value []byte) error) error {
	const releaseEvery = 8 << 20 // bytes
	read := 0
	return tx.ForEach(func(name []byte, b *bbolt.Bucket) error {
		if b == nil {
			return fmt.Errorf("%w: a bucket is missing", errDamaged)
		}
		var previous []byte
		return b.ForEach(func(key, value []byte) error {
			if bytes.Compare(previous, key) >= 0 {
				return fmt.Errorf("%w: its entries are out of order", errDamaged)
			}
			previous = key
			if read += len(key) + len(value); read > releaseEvery {
				read = 0
				releasePages(tx)
				if err := ctx.Err(); err != nil {
					return err
				}
			}
			return visit(name, key, value)
		})
	})
}

// releasePages drops the mapped pages from this process's resident memory. They remain readable.
func releasePages(tx *bbolt.Tx) {
	_, _, _ = unix.Syscall(unix.SYS_MADVISE, tx.DB().Info().Data, uintptr(tx.Size()), unix.MADV_DONTNEED) // only advice
}

// revisionOfKey returns the revision of a key of the bucket "key", or 0 for anything else.
func revisionOfKey(key []byte) int64 {
	if len(key) < revisionBytes || len(key) > revisionBytes+1 || key[8] != '_' {
		return 0
	}
	return int64(binary.BigEndian.Uint64(key))
}

// versionOf returns the newer of the versions of the storage and of the cluster, as "3.6".
func versionOf(tx *bbolt.Tx) string {
	versions := []string{"v" + string(tx.Bucket(metaBucket).Get([]byte("storageVersion")))}
	if cluster := tx.Bucket(clusterBucket); cluster != nil {
		versions = append(versions, "v"+string(cluster.Get([]byte("clusterVersion"))))
	}
	semver.Sort(versions) // invalid ones come first
	if newest := semver.MajorMinor(versions[len(versions)-1]); newest != "" {
		return newest[1:]
	}
	return ""
}
