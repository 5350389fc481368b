package remote

import (
	"bytes"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/workloads/data/stream"
	"github.com/reckon-bench/reckon/workloads/data/tree"
)

func TestRangesAreTheFiles(t *testing.T) {
	tr, err := tree.New(tree.Spec{Seed: 5, Size: 1 << 20, Files: 40, Directories: 5, Fanout: 3, Change: stream.DrawRateOf(0.1), Start: time.Unix(0, 0), Period: time.Hour}, 2)
	require.NoError(t, err)
	h := NewHandler()
	var views []*tree.View
	for g := range 3 {
		v, err := tr.At(g)
		require.NoError(t, err)
		views = append(views, v)
		h.Add(fmt.Sprintf("/gen%d", g), v)
	}
	s := httptest.NewServer(h)
	defer s.Close()
	get := func(path, span string) (int, []byte) {
		t.Helper()
		r, err := http.NewRequest(http.MethodGet, s.URL+path, nil)
		require.NoError(t, err)
		if span != "" {
			r.Header.Set("Range", span)
		}
		resp, err := s.Client().Do(r)
		require.NoError(t, err)
		defer resp.Body.Close()
		b, err := io.ReadAll(resp.Body)
		require.NoError(t, err)
		return resp.StatusCode, b
	}
	for g, v := range views {
		files := 0
		for e := range v.Entries(1) {
			if e.Kind != tree.File || v.Size(e) < 100 {
				continue
			}
			files++
			f, err := v.File(e)
			require.NoError(t, err)
			want := make([]byte, f.Size())
			_, err = f.ReadAt(want, 0)
			require.NoError(t, err)
			path := fmt.Sprintf("/gen%d/%s", g, v.Path(e))
			code, got := get(path, "")
			assert.Equal(t, http.StatusOK, code, path)
			assert.True(t, bytes.Equal(got, want), "%s: %d, %d bytes of %d", path, code, len(got), len(want))
			code, got = get(path, "bytes=33-99")
			assert.Equal(t, http.StatusPartialContent, code, path)
			assert.True(t, bytes.Equal(got, want[33:100]), "%s: %d, %d bytes of 67", path, code, len(got))
		}
		if files == 0 {
			t.Errorf("generation %d has no file in the first directory", g)
		}
	}
	code, got := get("/", "")
	assert.Equal(t, http.StatusOK, code)
	assert.Equal(t, 3, strings.Count(string(got), "href"))
	if code, _ := get("/gen0/absent", ""); code != http.StatusNotFound {
		t.Errorf("what is not there: %d", code)
	}
	if code, _ := get("/gen0/../../etc/passwd", ""); code == http.StatusOK {
		t.Errorf("outside of the tree: %d", code)
	}
}
