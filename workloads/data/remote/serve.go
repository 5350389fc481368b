package remote

import (
	"fmt"
	"html"
	"net/http"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/workloads/data/tree"
)

// This file serves trees read-only over HTTP: files with range requests, and directory listings as HTML. Between
// machines that both have reckon, send the seed instead.

// A Handler serves views below paths. Add all views before serving.
type Handler struct {
	mux   *http.ServeMux
	paths []string
}

// NewHandler returns a handler without views.
func NewHandler() *Handler {
	h := &Handler{mux: http.NewServeMux()}
	h.mux.HandleFunc("GET /{$}", h.index)
	return h
}

// Add serves the view below the path, which begins with a slash and does not end with one.
func (h *Handler) Add(path string, v *tree.View) {
	h.paths = append(h.paths, path)
	h.mux.Handle("GET "+path+"/", http.StripPrefix(path, http.FileServerFS(v.FS())))
}

func (h *Handler) ServeHTTP(w http.ResponseWriter, r *http.Request) { h.mux.ServeHTTP(w, r) }

// index lists the paths.
func (h *Handler) index(w http.ResponseWriter, _ *http.Request) {
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	var b strings.Builder
	for _, p := range slices.Sorted(slices.Values(h.paths)) {
		fmt.Fprintf(&b, "<a href=\"%s/\">%s</a><br>\n", html.EscapeString(p), html.EscapeString(p))
	}
	_, _ = w.Write([]byte(b.String())) // fails only if the client is gone
}
