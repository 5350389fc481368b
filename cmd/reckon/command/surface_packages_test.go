package command

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/machine/testenv"
)

// surfaceOfPackages has the exported names of the packages that docs/reference/compatibility.md lists. The manual shows a field
// or a method if it has that word, and names its type.
func surfaceOfPackages(t *testing.T) surface {
	_, section, _ := strings.Cut(manual(t)["docs/reference/compatibility.md"], "## Go packages")
	section, _, _ = strings.Cut(section, "\n## ")
	s := surface{}
	for _, m := range regexp.MustCompile("`([a-z/]+)`").FindAllStringSubmatch(section, -1) {
		files, _ := filepath.Glob(testenv.Path(m[1], "*.go")) // the pattern is well-formed
		for _, name := range files {
			if strings.HasSuffix(name, "_test.go") {
				continue
			}
			file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.SkipObjectResolution)
			require.NoError(t, err)
			s["package: "+m[1]] = nil
			s.addDeclarations(m[1], file)
		}
	}
	return s
}

func (s surface) addDeclarations(dir string, file *ast.File) {
	add := func(name *ast.Ident, members ...*ast.Ident) {
		if !name.IsExported() {
			return
		}
		qualified := path.Base(dir) + "." + name.Name
		s[dir+": "+name.Name] = []string{qualified}
		for _, m := range members {
			if m.IsExported() {
				s[dir+": "+name.Name+"."+m.Name] = []string{qualified, m.Name}
			}
		}
	}
	ast.Inspect(file, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.File, *ast.GenDecl:
			return true
		case *ast.ValueSpec:
			for _, name := range n.Names {
				add(name)
			}
		case *ast.TypeSpec:
			add(n.Name, membersOf(n.Type)...)
		case *ast.FuncDecl:
			if n.Recv == nil {
				add(n.Name)
			} else {
				add(firstIdent(n.Recv.List[0].Type), n.Name)
			}
		}
		return false
	})
}

// membersOf returns the fields of a struct, or the methods of an interface.
func membersOf(typ ast.Expr) (names []*ast.Ident) {
	var fields []*ast.Field
	switch typ := typ.(type) {
	case *ast.StructType:
		fields = typ.Fields.List
	case *ast.InterfaceType:
		fields = typ.Methods.List
	}
	for _, f := range fields {
		names = append(names, f.Names...)
	}
	return names
}

// firstIdent returns the name of a receiver's type.
func firstIdent(typ ast.Expr) *ast.Ident {
	for n := range ast.Preorder(typ) {
		if name, ok := n.(*ast.Ident); ok {
			return name
		}
	}
	return nil
}
