package repository_test

import (
	"go/scanner"
	"go/token"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
)

var (
	pathWord = regexp.MustCompile(`[\w./*@:<>{}-]+`)
	// ownPath matches a path that begins with one of the repository's folders, or a Go file without a folder. Other
	// paths may be another project's.
	ownPath = regexp.MustCompile(`^((internal|testdata|cmd/reckon|docs|scripts|deploy|examples|faults|reckon|results|` +
		`systems|topologies|workloads)/[a-z][\w./-]*|\w+\.go)$`)
)

// foreignFiles are files of etcd that comments name without their folder.
var foreignFiles = []string{"v3_server.go"}

func TestCommentsNamePathsThatExist(t *testing.T) {
	t.Parallel()
	files := tracked(t)
	known := partialPaths(files)
	for _, file := range files {
		if !strings.HasSuffix(file, ".go") || strings.Contains(file, "testdata/") {
			continue
		}
		source, err := os.ReadFile(file)
		if err != nil && !os.IsNotExist(err) { // it may be deleted, and not committed yet
			t.Fatal(err)
		}
		for _, name := range unknownPaths(source, known) {
			t.Errorf("%s: a comment names %s, which does not exist", file, name)
		}
	}
}

func TestStalePathsInCommentsAreFound(t *testing.T) {
	const source = `// See gone.go, plan.go, reckon/plan and ./reckon/plan/..., and embed/config.go of etcd.
package p // internal/gone.
const s = "// docs/text.md"`
	got := unknownPaths([]byte(source), partialPaths([]string{"reckon/plan/plan.go"}))
	if want := []string{"gone.go", "internal/gone"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// partialPaths returns every file and folder, by its path from the root and from each folder above it.
func partialPaths(files []string) map[string]bool {
	all := map[string]bool{}
	for _, file := range files {
		parts := strings.Split(file, "/")
		for end := range parts {
			for start := range end + 1 {
				all[strings.Join(parts[start:end+1], "/")] = true
			}
		}
	}
	return all
}

// unknownPaths returns the paths in the comments of a Go file that are not known.
func unknownPaths(source []byte, known map[string]bool) (unknown []string) {
	var s scanner.Scanner
	s.Init(token.NewFileSet().AddFile("", -1, len(source)), source, nil, scanner.ScanComments)
	for _, kind, text := s.Scan(); kind != token.EOF; _, kind, text = s.Scan() {
		if kind != token.COMMENT {
			continue
		}
		for word := range strings.FieldsSeq(text) {
			if !strings.Contains(word, "/") && !strings.Contains(word, ".go") {
				continue
			}
			name := strings.TrimPrefix(strings.TrimRight(pathWord.FindString(word), ".:/"), "./")
			if ownPath.MatchString(name) && !known[name] && !slices.Contains(foreignFiles, name) {
				unknown = append(unknown, name)
			}
		}
	}
	return unknown
}
