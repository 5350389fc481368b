package etcd

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/cespare/xxhash/v2"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/admin"
	"github.com/reckon-bench/reckon/reckon/history"
)

// A datasetIndex holds hashes of the dataset's keys and values.
type datasetIndex struct {
	etcd   *etcd
	ranges []datasetRange // in order
}

// A datasetRange has the keys that one request reads. A request with a limit would not do, because etcd counts all
// remaining keys for each.
type datasetRange struct {
	from, to string            // to is excluded
	hashes   map[uint64]uint64 // of each entry, by the hash of its key
	bytes    int
}

// maxRangeBytes is the size at which a range ends.
const maxRangeBytes = 4 << 20

// IndexDataset implements admin.Prefiller.
func (e *etcd) IndexDataset(ctx context.Context, file string) (admin.DatasetIndex, error) {
	type entry struct {
		hash  uint64
		bytes int
	}
	live := map[string]entry{}
	_, err := readDatabase(ctx, file, func(c storedChange) {
		if c.isDeletion {
			delete(live, string(c.kv.Key))
		} else {
			live[string(c.kv.Key)] = entry{hashEntry(c.kv), len(c.kv.Key) + len(c.kv.Value)}
		}
	})
	if err != nil {
		return nil, err
	}
	index := &datasetIndex{etcd: e}
	for _, key := range slices.Sorted(maps.Keys(live)) {
		r := index.rangeFor(key)
		r.to = key + "\x00"
		r.hashes[xxhash.Sum64String(key)] = live[key].hash
		r.bytes += live[key].bytes
	}
	return index, nil
}

// rangeFor returns the range that takes the next key. The ranges leave no gap, except where the load has its keys.
func (i *datasetIndex) rangeFor(key string) *datasetRange {
	from := key
	if len(i.ranges) > 0 {
		last := &i.ranges[len(i.ranges)-1]
		prefix := i.etcd.dataset().Prefix
		switch {
		case last.to <= prefix && prefix <= key:
		case last.bytes < maxRangeBytes:
			return last
		default:
			from = last.to
		}
	}
	i.ranges = append(i.ranges, datasetRange{from: from, hashes: map[uint64]uint64{}})
	return &i.ranges[len(i.ranges)-1]
}

func hashEntry(kv *mvccpb.KeyValue) uint64 {
	value := xxhash.Sum64(kv.Value)
	return xxhash.Sum64(fmt.Appendln(nil, value, kv.CreateRevision, kv.ModRevision, kv.Version, kv.Lease))
}

// Compare implements admin.DatasetIndex.
func (i *datasetIndex) Compare(ctx context.Context, m reckon.Member, dial reckon.Dial) (history.InitialData, error) {
	var d history.InitialData
	c, err := i.etcd.conn(m, dial)
	if err != nil {
		return d, err
	}
	for _, r := range i.ranges {
		request := &pb.RangeRequest{Key: []byte(r.from), RangeEnd: []byte(r.to), Serializable: true}
		resp, err := pb.NewKVClient(c).Range(ctx, request)
		if err != nil {
			return d, err
		}
		r.compare(resp.Kvs, i.etcd.dataset().Revision, &d)
	}
	return d, nil
}

// compare adds to d how a member's entries differ from the range. Other keys count only if they claim to be as old as
// the dataset, which has the given revision.
func (r datasetRange) compare(entries []*mvccpb.KeyValue, revision int64, d *history.InitialData) {
	missing := maps.Clone(r.hashes)
	for _, kv := range entries {
		key := xxhash.Sum64(kv.Key)
		want, isInitial := missing[key]
		delete(missing, key)
		differs := isInitial && hashEntry(kv) != want
		isRevived := !isInitial && kv.ModRevision <= revision
		if differs || isRevived {
			d.Changed++
		}
	}
	d.Keys += len(r.hashes)
	d.Missing += len(missing)
}
