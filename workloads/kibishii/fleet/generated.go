package fleet

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"time"
)

// A Generation is the operation that generated a pass, as it ended.
type Generation struct {
	OpID   string   `json:"op"`
	Status string   `json:"status"`
	Nodes  []string `json:"nodes"`          // that succeeded
	Failed []string `json:"failed"`         // that did not
	Lost   []string `json:"lost,omitempty"` // those of Failed whose lease expired during the operation
	Error  string   `json:"error,omitempty"`
}

func (s Standing) generation(opID string) Generation {
	return Generation{
		OpID:   opID,
		Status: s.Status,
		Nodes:  splitNames(s.NodesSuccessful),
		Failed: splitNames(s.NodesFailed),
		Lost:   splitNames(s.NodesLost),
		Error:  s.Error,
	}
}

// Generated returns the last operation that generated the pass; false if none of our workers did.
func (c *Caller) Generated(ctx context.Context, pass int32) (g Generation, found bool, err error) {
	resp, err := c.store.get(ctx, generatedPrefix+strconv.Itoa(int(pass)))
	if err != nil {
		return g, false, err
	}
	if len(resp.Kvs) == 0 {
		return c.generatedInSeries(ctx, pass)
	}
	if err := json.Unmarshal(resp.Kvs[0].Value, &g); err != nil {
		return g, false, fmt.Errorf("read who generated pass %d: %w", pass, err)
	}
	return g, true, nil
}

// When returns the time at which the operation was called, from its number; see opIDLag. It returns zero if the number
// stands for no time within years of now.
func (g Generation) When(now time.Time) time.Time {
	id, _ := strconv.ParseInt(g.OpID, 10, 64)
	for _, seconds := range []int64{id, id + opIDLag} {
		if age := now.Unix() - seconds; -opIDLag/2 < age && age < opIDLag/2 {
			return time.Unix(seconds, 0)
		}
	}
	return time.Time{}
}

// Compare compares the nodes that generated the pass with those of a later operation. It returns the nodes that are
// missing from the later one, and those that are new in it.
func (g Generation) Compare(later []string) (gone, added []string) {
	for _, n := range slices.Concat(g.Nodes, g.Failed) {
		if !slices.Contains(later, n) {
			gone = append(gone, n)
		}
	}
	for _, n := range later {
		if !slices.Contains(g.Nodes, n) && !slices.Contains(g.Failed, n) {
			added = append(added, n)
		}
	}
	return gone, added
}
