package fleet

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"

	clientv3 "go.etcd.io/etcd/client/v3"
)

// keptPasses is how many passes of one GeneratePasses keep their keys in etcd.
const keptPasses = 10

// A seriesRecord is the value of a key below seriesPrefix: consecutive passes that the same nodes completed.
type seriesRecord struct {
	First int32    `json:"first"`
	Last  int32    `json:"last"`
	Nodes []string `json:"nodes"`
}

// A series deletes the keys of a caller's own old passes. Every node has completed a later pass by then, so none can
// take a deleted operation for one that is still to be done.
type series struct {
	store   store
	kept    []Operation
	key     string // of deleted
	deleted seriesRecord
}

// add notes a successful pass, and makes room for the next.
func (s *series) add(ctx context.Context, op Operation) error {
	if s.kept = append(s.kept, op); len(s.kept) < keptPasses {
		return nil
	}
	old := s.kept[0]
	s.kept = s.kept[1:]
	if nodes := old.NodeNames(); !slices.Equal(nodes, s.deleted.Nodes) {
		s.key = seriesPrefix + old.OpID
		s.deleted = seriesRecord{First: old.Spec.Pass, Nodes: nodes}
	}
	s.deleted.Last = old.Spec.Pass
	generated := generatedPrefix + strconv.Itoa(int(old.Spec.Pass))
	stillOurs := clientv3.Compare(clientv3.ModRevision(generated), "=", old.EndRev)
	own := []clientv3.Op{
		clientv3.OpDelete(statusPrefix+old.OpID+"/", clientv3.WithPrefix()),
		clientv3.OpDelete(resultsPrefix+old.OpID+"/", clientv3.WithPrefix()),
		clientv3.OpDelete(opsPrefix + old.OpID), clientv3.OpDelete(commandsPrefix + old.OpID),
		clientv3.OpPut(s.key, encode(s.deleted)),
	}
	_, err := s.store.txn(ctx, "delete operation "+old.OpID,
		[]clientv3.Cmp{stillOurs}, append(own, clientv3.OpDelete(generated)), own...)
	return err
}

// generatedInSeries is Generated for a pass whose keys were deleted. The Generation has no OpID.
func (c *Caller) generatedInSeries(ctx context.Context, pass int32) (g Generation, found bool, err error) {
	newestFirst := clientv3.WithSort(clientv3.SortByModRevision, clientv3.SortDescend)
	resp, err := c.store.get(ctx, seriesPrefix, clientv3.WithPrefix(), newestFirst)
	if err != nil {
		return g, false, err
	}
	for _, kv := range resp.Kvs {
		var r seriesRecord
		if err := json.Unmarshal(kv.Value, &r); err != nil {
			return g, false, fmt.Errorf("read %s: %w", kv.Key, err)
		}
		if r.First <= pass && pass <= r.Last {
			return Generation{Status: Success, Nodes: r.Nodes}, true, nil
		}
	}
	return g, false, nil
}
