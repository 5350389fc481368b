package workloads

import (
	"bytes"
	"io"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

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
			events++
			require.Equal(t, history.Worked, e.Kind)
			require.Equal(t, "c1", e.Subject)
		}}}, "c1")
		silent := make(chan struct{})
		h.readOutput(io.NopCloser(bytes.NewReader(text)), silent)
		<-silent
		lines := 1 + strings.Count(string(text), "\n")
		require.LessOrEqual(t, events, lines, "%d events of %d lines; it is gone", events, lines)
		require.True(t, h.exited, "%d events of %d lines; it is gone", events, lines)
		if h.currentOp != "" && !bytes.Contains(text, []byte("begins")) {
			require.True(t, bytes.Contains(text, []byte(`\u`)))
		}
	})
}
