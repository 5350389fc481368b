package etcd

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.etcd.io/bbolt"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"go.etcd.io/etcd/server/v3/lease/leasepb"
	"google.golang.org/protobuf/proto"
)

// An entry is a key and its value in a bucket.
type entry struct{ bucket, key, value string }

// database returns a filled database that also has the entries.
func database(t *testing.T, size int64, entries ...entry) string {
	path := filepath.Join(t.TempDir(), "db")
	require.NoError(t, fillDatabase(t.Context(), path, size, func(int64) {}))
	db, err := bbolt.Open(path, 0o600, &bbolt.Options{NoSync: true})
	require.NoError(t, err)
	for _, e := range entries {
		require.NoError(t, db.Update(func(tx *bbolt.Tx) error {
			b, err := tx.CreateBucketIfNotExists([]byte(e.bucket))
			require.NoError(t, err)
			return b.Put([]byte(e.key), []byte(e.value))
		}))
	}
	require.NoError(t, db.Close())
	return path
}

func revisionKey(revision uint64) string {
	return string(binary.BigEndian.AppendUint64(nil, revision)) + "_" + strings.Repeat("\x00", 8)
}

func encoded(t *testing.T, m proto.Message) string {
	b, err := proto.Marshal(m)
	require.NoError(t, err)
	return string(b)
}

func TestFillMakesTheSizeAndRevisionThatItAnnounces(t *testing.T) {
	const size = 20 << 20
	s, err := inspectDatabase(t.Context(), database(t, size))
	require.NoError(t, err)
	assert.Equal(t, summaryOfFilled(size).Revision, s.Revision)
	assert.GreaterOrEqual(t, s.Bytes, int64(size))
	assert.LessOrEqual(t, s.Bytes, int64(size*103/100))
}

func TestInspect(t *testing.T) {
	s, err := inspectDatabase(t.Context(), database(t, 1<<16,
		entry{"key", revisionKey(100), encoded(t, &mvccpb.KeyValue{Key: []byte("/reckon/a")})},
		entry{"meta", "finishedCompactRev", revisionKey(120)},
		entry{"meta", "storageVersion", "3.6.0"}, entry{"cluster", "clusterVersion", "3.10.0"},
	))
	assert.NoError(t, err)
	assert.Equal(t, int64(120), s.Revision)
	assert.Equal(t, "3.10", s.Version)
	assert.Equal(t, "/reckon-2/", s.Prefix)
}

func TestDamageIsRefusedWithoutQuotingData(t *testing.T) {
	path := database(t, 1<<18)
	s, err := inspectDatabase(t.Context(), path)
	require.NoError(t, err)
	whole, err := os.ReadFile(path)
	require.NoError(t, err)
	whole = whole[:s.Bytes]
	sum := sha256.Sum256(whole)
	inspect := func(file []byte) error {
		require.NoError(t, os.WriteFile(path, file, 0o600))
		_, err := inspectDatabase(t.Context(), path)
		if err != nil && strings.Contains(err.Error(), "filler") {
			t.Errorf("the error has a key: %v", err)
		}
		return err
	}
	require.NoError(t, inspect(slices.Concat(whole, sum[:])))

	flipped := slices.Concat(whole, sum[:])
	flipped[len(whole)/2] ^= 1
	zeroed := bytes.Clone(whole)
	clear(zeroed[len(whole)/3 : len(whole)/2])
	for name, file := range map[string][]byte{
		"a bit of a snapshot": flipped, "pages of a db file": zeroed, "cut short": whole[:len(whole)/2],
		"empty": nil, "text": bytes.Repeat([]byte("text"), 9000),
	} {
		if inspect(file) == nil {
			t.Errorf("%s: accepted", name)
		}
	}

	// Damage to the header of any page is refused or harmless, and never ends the process.
	random := rand.New(rand.NewPCG(1, 1))
	for range 200 {
		file := bytes.Clone(whole)
		file[random.IntN(len(file)/pageBytes)*pageBytes+random.IntN(48)] ^= 1 << random.IntN(8)
		_ = inspect(file)
	}
}

func TestFileOfARunningMemberIsRefused(t *testing.T) {
	path := database(t, 1<<16)
	db, err := bbolt.Open(path, 0o600, nil)
	require.NoError(t, err)
	defer db.Close()
	_, err = inspectDatabase(t.Context(), path)
	assert.ErrorContains(t, err, "a running etcd")
}

func TestCopy(t *testing.T) {
	from := database(t, 1<<16, entry{"auth", "authEnabled", "\x01"}, entry{"alarm", "NOSPACE", ""},
		entry{"lease", "1", encoded(t, &leasepb.Lease{ID: 1, TTL: 5, RemainingTTL: 2})},
		entry{"lease", "2", encoded(t, &leasepb.Lease{ID: 2, TTL: 5})})
	before, err := inspectDatabase(t.Context(), from)
	require.NoError(t, err)
	to := filepath.Join(t.TempDir(), "copy")
	require.NoError(t, copySnapshot(t.Context(), to, from, before.SHA256, func(int64) {}))
	after, err := inspectDatabase(t.Context(), from)
	assert.NoError(t, err, "the original has changed")
	assert.Equal(t, before, after, "the original has changed")
	if copySnapshot(t.Context(), to+"2", from, "another", func(int64) {}) == nil {
		t.Error("a file that has changed was copied")
	}

	db, err := bbolt.Open(to, 0o600, nil)
	require.NoError(t, err)
	defer db.Close()
	require.NoError(t, db.View(func(tx *bbolt.Tx) error {
		if tx.Bucket([]byte("auth")) != nil || tx.Bucket([]byte("alarm")) != nil {
			return errors.New("users or alarms are left")
		}
		for id, key := range map[int64]string{1: "1", 2: "2"} {
			if string(tx.Bucket(leaseBucket).Get([]byte(key))) != encoded(t, &leasepb.Lease{ID: id, TTL: leaseSeconds}) {
				return errors.New("a lease would expire")
			}
		}
		return nil
	}))
}

func BenchmarkFill(b *testing.B) {
	const size = 512 << 20
	b.SetBytes(size)
	for b.Loop() {
		path := filepath.Join(b.TempDir(), "db")
		require.NoError(b, fillDatabase(b.Context(), path, size, func(int64) {}))
		require.NoError(b, os.Remove(path))
	}
}

func TestAnotherFileIsRefusedBeforeItIsHashed(t *testing.T) {
	path := filepath.Join(t.TempDir(), "backup.tar")
	require.NoError(t, os.WriteFile(path, make([]byte, 1<<20), 0o600))
	var hashed bytes.Buffer
	if _, err := copyDatabase(t.Context(), &hashed, path); err == nil || hashed.Len() > 0 {
		t.Errorf("%d bytes were hashed, and then %v", hashed.Len(), err)
	}
}
