package fleet

import (
	"compress/flate"
	"context"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"
)

// rosterDigest identifies a sorted list of names. A node whose tree already records that list need not fetch it.
func rosterDigest(names []string) string {
	sum := sha256.Sum256([]byte(strings.Join(names, ",")))
	return fmt.Sprintf("%x", sum[:16])
}

// encodeRoster returns the value of rosterKey. Numbered names shrink to about three bytes each.
func encodeRoster(names []string) string {
	var packed strings.Builder
	w, _ := flate.NewWriter(&packed, flate.DefaultCompression) // neither the level nor a Builder can fail
	_, _ = io.WriteString(w, strings.Join(names, ","))
	_ = w.Close()
	return base64.StdEncoding.EncodeToString([]byte(packed.String()))
}

// decodeRoster returns the names in a value of rosterKey, or nil if it is malformed.
func decodeRoster(value string) []string {
	const maxBytes = 4 << 20 // more than the starting key can hold
	r := flate.NewReader(base64.NewDecoder(base64.StdEncoding, strings.NewReader(value)))
	text, err := io.ReadAll(io.LimitReader(r, maxBytes))
	if err != nil {
		return nil
	}
	return splitNames(string(text))
}

// startingNodes returns the sorted names of the nodes with which the operation started.
func (o *operation) startingNodes(ctx context.Context) (names []string, err error) {
	resp, err := o.store.get(ctx, rosterKey)
	if err != nil {
		return nil, err
	}
	for _, kv := range resp.Kvs {
		if names := decodeRoster(string(kv.Value)); rosterDigest(names) == o.rosterDigest {
			return names, nil
		}
	}
	// A later operation has other nodes, or a worker of an earlier release created this one.
	if resp, err = o.store.get(ctx, startingPrefix+o.OpID); err != nil {
		return nil, err
	}
	var s startRecord
	if len(resp.Kvs) == 0 || json.Unmarshal(resp.Kvs[0].Value, &s) != nil {
		return nil, fmt.Errorf("read the nodes of operation %s: it no longer runs", o.OpID)
	}
	for _, m := range s.Members {
		names = append(names, m.Name)
	}
	slices.Sort(names)
	return names, nil
}
