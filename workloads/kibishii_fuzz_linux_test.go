package workloads

import (
	"bytes"
	"io"
	"strings"
	"testing"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/worker"
)

// FuzzWorkerLines reads what a Kibishii worker prints: whatever it is, it is read to its end, and a
// worker is only said to have worked on what a line names.
func FuzzWorkerLines(f *testing.F) {
	f.Add([]byte(`{"time":"2026-01-01T00:00:00Z","level":"INFO","msg":"registered","node":"c1"}
{"level":"INFO","msg":"begins","op":"1796008893","cmd":"generate","pass":1}
{"level":"INFO","msg":"ended","op":"1796008893"}
{"level":"WARN","msg":"ended","op":"1796008894","error":"the lease is lost","lease_lost":true}
`))
	f.Add([]byte("panic: runtime error\n\n{\"msg\":\"ended\",\"error\":5}\n{\"msg\":null}\n[]\n{\"msg\":\"begins\""))
	f.Fuzz(func(t *testing.T, text []byte) {
		events := 0
		h := newWorkerHandle(&workerGroup{env: worker.Env{Event: func(e history.Event) {
			if events++; e.Kind != history.Worked || e.Subject != "c1" {
				t.Fatalf("%+v", e)
			}
		}}}, "c1")
		silent := make(chan struct{})
		h.readOutput(io.NopCloser(bytes.NewReader(text)), silent)
		<-silent
		if lines := 1 + strings.Count(string(text), "\n"); events > lines || !h.exited {
			t.Fatalf("%d events of %d lines; it is gone: %v", events, lines, h.exited)
		}
		if h.currentOp != "" && !bytes.Contains(text, []byte("begins")) && !bytes.Contains(text, []byte(`\u`)) {
			t.Fatalf("it is said to do %q", h.currentOp)
		}
	})
}
