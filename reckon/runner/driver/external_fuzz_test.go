package driver

import (
	"bytes"
	"net/netip"
	"testing"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
)

// FuzzFrames reads what a client program prints: whatever it is, it is refused, or gives each
// operation a result with times in order.
func FuzzFrames(f *testing.F) {
	frame := func(texts ...string) (b []byte) {
		for _, s := range texts {
			b = append(append(b, byte(len(s)), byte(len(s)>>8), 0, 0), s...)
		}
		return b
	}
	const start = `{"kind":"result","op_kind":"`
	f.Add(frame(`{"kind":"ready"}`))
	f.Add(frame(start+`write","t_submitted":1.5,"t_result":1.6,"result":"Success","other":{"target":"http://10.1.0.1:2379","expected_start":1.5,"revision":3}}`,
		start+`read","t_submitted":2.5,"t_result":2.6,"result":"Success","other":{"expected_start":2.5,"value":null}}`))
	f.Add(frame(start + `read","t_submitted":-1e308,"t_result":1e308,"result":"late","other":{"expected_start":0}}`))
	f.Add([]byte("hello world, this is no frame"))
	members := []reckon.Member{{Name: "n1", Addr: netip.MustParseAddr("10.1.0.1")}}
	f.Fuzz(func(t *testing.T, out []byte) {
		schedule := []reckon.Op{{Kind: history.Write, Key: "1", Value: "a"}, {Kind: history.Read, Key: "1", Due: time.Second}}
		var results []result
		for r := bytes.NewReader(out); ; {
			m, err := readFrame(r)
			if err != nil {
				break
			}
			if m.Kind == "result" {
				results = append(results, m)
			}
		}
		if len(results) == 0 || match(schedule[:min(len(results), 2)], results) != nil {
			return
		}
		for i, r := range results {
			op := schedule[i]
			r.applyTo(&op, 0, members)
			if op.Return < op.Call {
				t.Fatalf("%+v returned before it was called", op)
			}
		}
	})
}
