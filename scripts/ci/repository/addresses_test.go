package repository_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// TestTextsNamePagesByAddress: most people who read a help text or an error have the program without the repository,
// so these name a page of docs by its address (human.ManualPage), and the page is there.
func TestTextsNamePagesByAddress(t *testing.T) {
	page := regexp.MustCompile(`\bdocs/[a-z/-]+\.md`)
	named := 0
	for _, name := range tracked(t) {
		if path.Ext(name) != ".go" || strings.HasSuffix(name, "_test.go") || strings.HasPrefix(name, "scripts/") {
			continue
		}
		f, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.SkipObjectResolution)
		if os.IsNotExist(err) {
			continue // deleted, and not committed yet
		}
		require.NoError(t, err)
		ast.Inspect(f, func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.BasicLit:
				if found := page.FindString(n.Value); found != "" {
					t.Errorf("%s: a text names %s, which only a clone has: use human.ManualPage", name, found)
				}
			case *ast.CallExpr:
				of, ok := n.Fun.(*ast.SelectorExpr)
				if !ok || of.Sel.Name != "ManualPage" || len(n.Args) != 1 {
					break
				}
				if from, ok := of.X.(*ast.Ident); !ok || from.Name != "human" {
					break
				}
				named++
				literal, ok := n.Args[0].(*ast.BasicLit)
				if !ok {
					t.Errorf("%s: human.ManualPage wants the name itself, so that this test sees it", name)
					break
				}
				if title, err := strconv.Unquote(literal.Value); err != nil || !isFile("docs/"+title+".md") {
					t.Errorf("%s names a page that is not there: %s", name, literal.Value)
				}
			}
			return true
		})
	}
	if named < 5 {
		t.Errorf("%d names of pages were found", named)
	}
}

func isFile(name string) bool {
	info, err := os.Stat(name)
	return err == nil && info.Mode().IsRegular()
}
