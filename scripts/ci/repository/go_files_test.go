package repository_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"
)

// A goFile is a parsed Go file of the repository.
type goFile struct {
	path   string
	syntax *ast.File
}

func (f goFile) isTest() bool { return strings.HasSuffix(f.path, "_test.go") }

var (
	positions   = token.NewFileSet()
	parseOnce   sync.Once
	parsedFiles []goFile
)

// goFiles returns the Go files that are neither generated nor test data. All tests share them.
func goFiles(t *testing.T) []goFile {
	t.Helper()
	parseOnce.Do(func() {
		for _, path := range tracked(t) {
			if !strings.HasSuffix(path, ".go") || strings.Contains(path, "testdata/") {
				continue
			}
			syntax, err := parser.ParseFile(positions, path, nil, parser.ParseComments|parser.SkipObjectResolution)
			if os.IsNotExist(err) { // it is deleted, and that is not committed yet
				continue
			}
			require.NoError(t, err)
			if !ast.IsGenerated(syntax) {
				parsedFiles = append(parsedFiles, goFile{path: path, syntax: syntax})
			}
		}
	})
	require.NotEmpty(t, parsedFiles)
	return parsedFiles
}

// receiverType returns the name of a method's type, or "" for a function.
func receiverType(f *ast.FuncDecl) string {
	if f.Recv == nil {
		return ""
	}
	name, _, _ := strings.Cut(strings.TrimPrefix(types.ExprString(f.Recv.List[0].Type), "*"), "[")
	return name
}
