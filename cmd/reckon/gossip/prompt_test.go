package gossip

import (
	"context"
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/systems/gossip/server"
)

// member runs one that is alone.
func member(t *testing.T, i int) server.Options {
	t.Helper()
	host := testenv.LoopbackNet(t)
	o := server.Options{Name: fmt.Sprint("m", i), Dir: filepath.Join(t.TempDir(), "data"), Interval: 50 * time.Millisecond,
		ListenPeer: fmt.Sprintf("%s%d:2380", host, i), ListenClient: fmt.Sprintf("%s%d:2379", host, i)}
	s, err := server.Start(o)
	require.NoError(t, err)
	t.Cleanup(func() {
		if err := s.Close(); err != nil {
			t.Error(err)
		}
	})
	return o
}

// at does commands at the prompt of a member.
func at(t *testing.T, o server.Options, lines ...string) string {
	t.Helper()
	var out strings.Builder
	c, err := newClient([]string{o.ListenClient}, &out)
	require.NoError(t, err)
	defer c.close()
	for _, line := range lines {
		ctx, cancel := context.WithTimeout(t.Context(), 4*commandTimeout)
		if err := c.prompt().Do(ctx, line); err != nil {
			fmt.Fprintln(&out, "error:", err)
		}
		cancel()
	}
	return out.String()
}

// TestDemonstration is the original's, at the prompt: three members join, put on one, get on
// another, show, leave.
func TestDemonstration(t *testing.T) {
	a := member(t, 1)
	b := member(t, 2)
	c := member(t, 3)
	if out := at(t, a, `put greeting "hello, a+b"`, "get greeting"); out != "ok\nhello, a+b\n" {
		t.Errorf("%q", out)
	}
	if out := at(t, b, "put mine 1", "join "+a.ListenPeer, "get greeting", "get mine"); out != "ok\nok\nhello, a+b\n1\n" {
		t.Errorf("%q", out)
	}
	peers := b.ListenClient + " " + c.ListenPeer + "," + strings.TrimSuffix(b.ListenPeer, ":2380") // only the last is right
	if out := at(t, c, "join "+peers, "get greeting", "get mine", "del greeting", "get greeting"); out != "ok\nhello, a+b\n1\nok, 1 deleted\n(none)\n" {
		t.Errorf("%q", out)
	}
	deadline := time.Now().Add(20 * time.Second)
	for {
		out := at(t, a, "get greeting", "show")
		if strings.HasPrefix(out, "(none)\nm1 of cluster gossip serves\nkeys 1, deletions not collected yet 0") && strings.Count(out, ":23") >= 6 {
			break
		}
		if time.Now().After(deadline) {
			t.Fatalf("%s", out)
		}
	}
	if out := at(t, c, "leave"); out != "ok\n" {
		t.Errorf("leave: %q", out)
	}
	if out := at(t, c, "put late 1"); !strings.Contains(out, "leaving") {
		t.Errorf("a member that has left took a write: %q", out)
	}
}

// TestWrongCommands: each gets one line that says what is wanted.
func TestWrongCommands(t *testing.T) {
	o := member(t, 4)
	for line, want := range map[string]string{
		"putt a b": `did you mean "put"`, "put a": "want put KEY VALUE", `get "a`: "quote", "join 5001": "HOST:PORT", "forget x": "no such", `put "" x`: "key is not provided",
	} {
		out := at(t, o, line)
		assert.Contains(t, out, want, "%s: want %q in it", line, want)
		assert.Equal(t, 1, strings.Count(out, "\n"), "%s: want %q in it", line, want)
	}
	if out := at(t, o, "join "+o.ListenPeer, "show"); !strings.Contains(out, "own address\nm4 of cluster gossip serves\n") {
		t.Errorf("to join itself: %q", out)
	}
}
