package etcd

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/systems/internal/systemtest"
)

func TestIgnored(t *testing.T) {
	for line, want := range map[string]string{
		`{"level":"warn","ts":"2026-01-01T00:00:00Z","caller":"embed/etcd.go:661","msg":"scheme is http or unix while key and cert files are present; ignoring key and cert files"}`: "etcd ignored a part of its configuration: scheme is http or unix while key and cert files are present; ignoring key and cert files",
		`{"level":"warn","caller":"rafthttp/http.go:12","msg":"ignored streaming request"}`:                                                                                          "",
		`{"level":"info","caller":"embed/etcd.go:1","msg":"ignoring"}`:                                                                                                               "",
		"panic: no JSON": "",
	} {
		got, last := new(etcd).Ignored([]byte(line))
		assert.Equal(t, want, got, line)
		assert.False(t, last, line)
	}
	if _, last := new(etcd).Ignored([]byte(`{"level":"info","caller":"embed/serve.go:1","msg":"ready to serve client requests"}`)); !last {
		t.Error("it goes on after it serves")
	}
}

// The largest request follows --etcd-flag, up to what clients send.
func TestLargestRequest(t *testing.T) {
	for flag, want := range map[string]int{"--reads=linearizable": 1572864, "--etcd-flag=max-request-bytes=5000": 5000, "--etcd-flag=max-request-bytes=90000000": 2097152} {
		if got := reckon.SystemInfoOf(systemtest.New(t, "etcd", flag)).MaxRequestBytes; got != want {
			t.Errorf("%s: %d, want %d", flag, got, want)
		}
	}
}
