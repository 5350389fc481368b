package userspace

import (
	"bytes"
	"encoding/json"
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/link"
)

// FuzzProtocol reads what the runner and the switch tell each other: what one of them has read is
// what it would write, and a matrix that is taken has shapes that a path can have.
func FuzzProtocol(f *testing.F) {
	path := link.Path{From: "n1", To: "n2"}
	for _, v := range []any{
		request{ID: 1, Apply: link.Matrix{path: {Delay: 20e6, Jitter: 1e6, Loss: 0.01}, {From: "n2", To: "n1"}: {Cut: true}}}, request{ID: 2, Counters: true},
		reply{ID: 3, Error: "no host n7", Counters: map[link.Path]link.Counters{path: {Packets: 7, Cut: 2}}, Lateness: &link.Lateness{P50: 1.5}},
		reply{ID: 4, Drops: []link.Drop{{Path: path, Packet: 1 << 63, Lost: 1, Of: 45}}, Omitted: 9},
	} {
		b, err := json.Marshal(v)
		require.NoError(f, err)
		f.Add(b)
	}
	f.Add([]byte(`{"id":5,"apply":{">":{}}}`))
	f.Add([]byte(`{"id":6,"attach":[{"Name":"n1","Addr":"10.1.0.1","MAC":"AgBlY2tv"}]}`))
	f.Fuzz(func(t *testing.T, text []byte) {
		require.NoError(t, again[request](text))
		require.NoError(t, again[reply](text))
		var q request
		if json.Unmarshal(text, &q) != nil || q.Apply.Validate() != nil {
			return
		}
		for name, shape := range q.Apply {
			err := shape.Validate()
			require.NoError(t, err, "%s", name)
			_ = shape.String()
		}
	})
}

// again returns an error where a message, once read, is not written and read as itself.
func again[T any](text []byte) error {
	var first, second T
	if json.Unmarshal(text, &first) != nil {
		return nil
	}
	once, err := json.Marshal(first)
	if err != nil {
		return fmt.Errorf("write %+v: %w", first, err)
	}
	if err := json.Unmarshal(once, &second); err != nil {
		return fmt.Errorf("read %s: %w", once, err)
	}
	if twice, err := json.Marshal(second); err != nil || !bytes.Equal(once, twice) {
		return fmt.Errorf("%s is written as %s, %w", once, twice, err)
	}
	return nil
}
