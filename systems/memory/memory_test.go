package memory

import (
	"context"
	"fmt"
	"io"
	"net"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/systems/internal/connection"
	"github.com/reckon-bench/reckon/systems/internal/systemtest"
)

func TestMemoryIsOnOneNode(t *testing.T) {
	for _, name := range []string{"memory", "memory-liar"} {
		if got := systemtest.New(t, name).(reckon.Placer).Place([]string{"n1", "n2", "n3"}); !slices.Equal(got, []string{"n1"}) {
			t.Errorf("%s is placed on %v", name, got)
		}
	}
}

// TestMemoryForgets: a restart loses what was acknowledged, and the client connects again.
func TestMemoryForgets(t *testing.T) {
	t.Parallel()
	c := systemtest.Start(t, systemtest.New(t, "memory"), 1)
	client := c.Dial(c.Members...)
	c.Write(client, "k", "v")
	c.Kill(c.Members[0])
	c.Run(c.Members[0])
	c.Ready(c.Members...)
	c.Eventually("the client is connected again", func() error {
		if op := client.Do(c.Ctx(), reckon.Op{Kind: history.Read, Key: "k"}); op.Outcome != history.OK || op.Version != 0 {
			return fmt.Errorf("%v", op)
		}
		return nil
	})
}

// TestMemoryGivesUpAConnection: one over which no answer comes is dropped, however little patience
// each operation has.
func TestMemoryGivesUpAConnection(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var dialled []time.Duration
		began := time.Now()
		c := &memoryClient{dial: func(context.Context, string, string) (net.Conn, error) {
			dialled = append(dialled, time.Since(began))
			here, there := net.Pipe()
			go io.Copy(io.Discard, there)
			return here, nil
		}}
		for range 8 {
			ctx, cancel := context.WithTimeout(t.Context(), time.Second)
			c.Do(ctx, reckon.Op{Kind: history.Read, Key: "k"})
			cancel()
		}
		c.Close()
		if want := []time.Duration{0, connection.KeepaliveTimeout, 2 * connection.KeepaliveTimeout}; !slices.Equal(dialled, want) {
			t.Errorf("dialled after %v, want %v", dialled, want)
		}
	})
}

// lied is what a liar did in a number of operations: which of the writes it dropped, and which
// reads were stale.
type lied struct{ dropped, stale []int }

// askLiar writes a key and reads it, over and over, and compares with what the server then says
// that it stored.
func askLiar(t *testing.T, flags ...string) (l lied) {
	c := systemtest.Start(t, systemtest.New(t, "memory-liar", flags...), 1)
	client := c.Dial(c.Members...)
	var truth []string
	var written, read []reckon.Op
	for i := range 400 {
		written = append(written, c.Write(client, "k", fmt.Sprint("v", i)))
		read = append(read, c.Read(client, "k"))
	}
	for change, err := range c.System.(reckon.Historian).Changes(c.Ctx(), c.Members[0], systemtest.Direct) {
		require.NoError(t, err)
		truth = append(truth, change.Value)
	}
	stored := "" // the newest value that was stored when the i-th read was asked
	for i := range written {
		if slices.Contains(truth, written[i].Value) {
			stored = written[i].Value
		} else {
			l.dropped = append(l.dropped, i)
		}
		if read[i].Value != stored {
			l.stale = append(l.stale, i)
		}
	}
	return l
}

func TestLiarLies(t *testing.T) {
	t.Parallel()
	one := askLiar(t, "--seed=1", "--lie-rate=5")
	d, s := len(one.dropped), len(one.stale)
	assert.GreaterOrEqual(t, d, 5, "at 5 %% of 400 it dropped %d and answered %d stale", d, s)
	assert.LessOrEqual(t, d, 50, "at 5 %% of 400 it dropped %d and answered %d stale", d, s)
	assert.GreaterOrEqual(t, s, 5, "at 5 %% of 400 it dropped %d and answered %d stale", d, s)
	assert.LessOrEqual(t, s, 50, "at 5 %% of 400 it dropped %d and answered %d stale", d, s)
	if again := askLiar(t, "--seed=1", "--lie-rate=5"); fmt.Sprint(again) != fmt.Sprint(one) {
		t.Errorf("with the same seed it lied\n%v, then\n%v", one, again)
	}
	if other := askLiar(t, "--seed=2", "--lie-rate=5"); fmt.Sprint(other) == fmt.Sprint(one) {
		t.Errorf("with another seed it lied the same: %v", other)
	}
	if honest := askLiar(t, "--lie-rate=0"); len(honest.dropped)+len(honest.stale) > 0 {
		t.Errorf("at rate 0 it lied: %v", honest)
	}
}
