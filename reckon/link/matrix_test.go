package link

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestHostOrder(t *testing.T) {
	want := []string{"9", "10", "c2", "n", "n0", "n8", "n9", "n10", "n19", "n20", "n100"}
	got := slices.Clone(want)
	slices.Reverse(got)
	slices.SortFunc(got, CompareHosts)
	if !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestHostRange(t *testing.T) {
	for hosts, want := range map[string]string{
		"n1":                   "n1",
		"n1 n2":                "n1,n2",
		"n1 n2 n3":             "n1-n3",
		"c8 c9 c10 n11 n12":    "c8-c10,n11,n12",
		"c1 c3 c4 c5 c7 c8 n1": "c1,c3-c5,c7,c8,n1",
		"n n1 n2":              "n,n1,n2",
	} {
		if got := hostRange(strings.Fields(hosts)); got != want {
			t.Errorf("%s: got %s, want %s", hosts, got, want)
		}
	}
}

// mesh returns n hosts that are all 1 ms apart, except on the slow paths.
func mesh(n int, slow ...Path) Matrix {
	m := Matrix{}
	for i := range n {
		for j := range n {
			if i != j {
				m[Path{fmt.Sprint("n", i+1), fmt.Sprint("n", j+1)}] = Shape{Delay: time.Millisecond}
			}
		}
	}
	for _, p := range slow {
		m[p] = Shape{Delay: time.Second}
	}
	return m
}

func TestTable(t *testing.T) {
	for _, tc := range []struct {
		m    Matrix
		want string
	}{
		{mesh(2, Path{"n1", "n2"}), `from\to n1 n2; n1 - 1s; n2 1ms -`},
		{mesh(13), `from\to n1-n13; n1-n13 1ms`},
		{mesh(13, Path{"n1", "n2"}), `from\to n1 n2 n3-n13; n1 - 1s 1ms; n2 1ms - 1ms; n3-n13 1ms 1ms 1ms`},
		{mesh(13, Path{"n1", "n2"}, Path{"n2", "n1"}), `from\to n1,n2 n3-n13; n1,n2 1s 1ms; n3-n13 1ms 1ms`},
	} {
		text := strings.ReplaceAll(strings.TrimSpace(tc.m.Table()), "\n", "; ")
		if got := strings.Join(strings.Fields(text), " "); got != tc.want {
			t.Errorf("got %s, want %s", got, tc.want)
		}
	}
	if got := len(mesh(12).groups()); got != 12 {
		t.Errorf("12 hosts: got %d rows, want one each", got)
	}
}

func TestValidateNamesTheFirstWrongPath(t *testing.T) {
	m := mesh(12)
	require.NoError(t, m.Validate())
	m[Path{"n11", "n11"}] = m[Path{"n1", "n2"}]
	err := m.Validate()
	assert.ErrorContains(t, err, "n11>n11: a host has no path to itself", "want an error about n11")
	for _, from := range []string{"n10", "n2", "n3"} {
		m[Path{from, "n1"}] = Shape{Loss: 2}
	}
	for range 20 { // each time the map has another order
		err := m.Validate()
		require.Error(t, err, "want an error about n2>n1")
		require.True(t, strings.HasPrefix(err.Error(), "path n2>n1:"), "got %v, want an error about n2>n1", err)
	}
}

func TestPerfectAndLossy(t *testing.T) {
	for _, tc := range []struct {
		s              Shape
		perfect, lossy bool
	}{
		{Shape{}, true, false},
		{Shape{Delay: 1}, false, false},
		{Shape{Loss: 0.1}, false, true},
		{Shape{Burst: Burst{P: 0.1, R: 0.1, Bad: 1}}, false, true},
	} {
		m := Matrix{{"a", "b"}: tc.s}
		perfect, lossy := m.Perfect(), m.Layers()[0].Lossy
		assert.Equal(t, tc.perfect, perfect, "%v", tc.s)
		assert.Equal(t, tc.lossy, lossy, "%v", tc.s)
	}
}

type fabricFunc struct {
	Fabric
	apply func(context.Context) error
}

func (f *fabricFunc) Apply(ctx context.Context, _ Matrix) error { return f.apply(ctx) }

func TestUndoingAFailedChangeHasItsOwnTimeout(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := &fabricFunc{apply: context.Context.Err}
		n, err := NewNet(t.Context(), f, Matrix{})
		require.NoError(t, err)
		f.apply = func(ctx context.Context) error { <-ctx.Done(); return ctx.Err() }
		ctx, cancel := context.WithCancel(t.Context())
		cancel()
		start := time.Now()
		_, err = n.Degrade(ctx, CutPaths(Path{"a", "b"}))
		took := time.Since(start)
		assert.Equal(t, 2*time.Second, took, "want a timeout after 2s")
		assert.ErrorIs(t, err, context.DeadlineExceeded, "want a timeout after 2s")
	})
}
