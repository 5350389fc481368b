package program

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon"
)

// FuzzProgram reads what is not reckon's own of a store that a file describes: the description, a
// member's status, and the lines of its client program. A description that is taken is recorded so
// that it reads as the same.
func FuzzProgram(f *testing.F) {
	f.Add([]byte(described))
	f.Add([]byte(`{"role":"primary","epoch":1e400}`))
	f.Add([]byte(`{"a":{"ready":true},"role":"x","l":[{"name":"n1"},{"name":"0"}]}`))
	f.Add([]byte("role:primary\r\nepoch 4"))
	f.Add([]byte(`{"id":1,"outcome":"ok","value":"x"}` + "\n" + `{"id":-1}`))
	path := filepath.Join(f.TempDir(), "store.yaml")
	f.Fuzz(func(t *testing.T, text []byte) {
		require.NoError(t, os.WriteFile(path, text, 0o600))
		var d, again description
		if d.Set(path) == nil {
			if err := again.Set(d.String()); err != nil || again.String() != d.String() {
				t.Fatalf("%q is recorded as %s, which reads as %s, %v", text, d.String(), again.String(), err)
			}
		}
		p := &program{description: description{Status: statusFields{Ready: "a.ready", Leader: "role=primary", Term: "epoch"}}}
		if s, err := p.parseStatus(text, reckon.Member{Name: "n1"}); err != nil && s != (reckon.Status{}) {
			t.Fatalf("%q is %+v, %v", text, s, err)
		}
		if a, err := parseAnswer(text); err == nil {
			for _, path := range fieldsOf(a)[:min(100, len(fieldsOf(a)))] {
				if _, there := lookUpField(a, path); !there {
					t.Fatalf("%q has %q, which is not found", text, path)
				}
			}
		}
		answer := make(chan programAnswer, 1)
		c := &programClient{waiting: map[uint64]chan programAnswer{1: answer}}
		c.listen(strings.NewReader(string(text)))
		require.Error(t, c.ended, "after %q somebody still waits", text)
		require.Empty(t, c.waiting, "after %q somebody still waits", text)
	})
}
