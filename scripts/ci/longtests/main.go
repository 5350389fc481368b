// Longtests prints the arguments of go test that select the tests which -short skips or shortens: a -run flag, and
// their packages. make test has run all other tests in full. Call it from the root of the repository.
package main

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"log"
	"maps"
	"os"
	"path"
	"slices"
	"strings"
)

func main() {
	all, err := readDeclarations(os.DirFS("."))
	if err != nil {
		log.Fatal(err)
	}
	names := map[string]bool{}
	dirs := map[string]bool{}
	for _, t := range longTests(all) {
		names[t.name] = true
		dirs["./"+t.dir] = true
	}
	fmt.Printf("-run=^(%s)$\n", strings.Join(slices.Sorted(maps.Keys(names)), "|"))
	fmt.Println(strings.Join(slices.Sorted(maps.Keys(dirs)), "\n"))
}

// A declaration is a function, a method or a package's variable.
type declaration struct {
	dir, name  string
	inTestFile bool
	uses       []string // the keys of what it may refer to
}

func (d declaration) isTest() bool {
	return d.inTestFile && d.name != "TestMain" && (strings.HasPrefix(d.name, "Test") || strings.HasPrefix(d.name, "Fuzz"))
}

// keys returns the references that lead to d. Only test files can refer to a declaration in a test file.
func (d declaration) keys() []string {
	if d.inTestFile {
		return []string{d.dir + "_test:" + d.name}
	}
	return []string{d.dir + "_test:" + d.name, d.dir + ":" + d.name, path.Base(d.dir) + "." + d.name}
}

// longTests returns the tests that reach testing.Short. References are resolved by name alone, so it may return too
// many. It does not follow calls of another package's methods.
func longTests(all []declaration) []declaration {
	users := map[string][]int{}
	for i, d := range all {
		for _, key := range d.uses {
			users[key] = append(users[key], i)
		}
	}
	var tests []declaration
	reached := map[int]bool{}
	for queue := []string{"testing.Short"}; len(queue) > 0; queue = queue[1:] {
		for _, i := range users[queue[0]] {
			if reached[i] {
				continue
			}
			reached[i] = true
			d := all[i]
			if d.isTest() {
				tests = append(tests, d)
			}
			queue = append(queue, d.keys()...)
		}
	}
	return tests
}

// readDeclarations parses every Go file of the module.
func readDeclarations(repository fs.FS) (all []declaration, err error) {
	err = fs.WalkDir(repository, ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if entry.IsDir() && name != "." {
			_, noModule := fs.Stat(repository, path.Join(name, "go.mod"))
			isIgnored := slices.Contains([]string{".git", "runs", "tree"}, name) // as by go.mod
			if noModule == nil || isIgnored || entry.Name() == "testdata" {
				return fs.SkipDir
			}
		}
		if !strings.HasSuffix(name, ".go") {
			return nil
		}
		text, err := fs.ReadFile(repository, name)
		if err != nil {
			return err
		}
		file, err := parser.ParseFile(token.NewFileSet(), name, text, parser.SkipObjectResolution)
		if err == nil {
			all = append(all, declarationsIn(name, file)...)
		}
		return err
	})
	return all, err
}

func declarationsIn(name string, file *ast.File) (all []declaration) {
	d := declaration{dir: path.Dir(name), inTestFile: strings.HasSuffix(name, "_test.go")}
	scope := d.dir
	if d.inTestFile {
		scope += "_test"
	}
	ast.Inspect(file, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.FuncDecl:
			d.name, d.uses = n.Name.Name, referencesIn(scope, n)
			all = append(all, d)
		case *ast.ValueSpec:
			for _, id := range n.Names {
				d.name, d.uses = id.Name, referencesIn(scope, n)
				all = append(all, d)
			}
		default:
			return true
		}
		return false
	})
	return all
}

// referencesIn returns SCOPE:NAME for each identifier, and PACKAGE.NAME for each selector.
func referencesIn(scope string, node ast.Node) (keys []string) {
	ast.Inspect(node, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.Ident:
			keys = append(keys, scope+":"+n.Name)
		case *ast.SelectorExpr:
			if pkg, ok := n.X.(*ast.Ident); ok {
				keys = append(keys, pkg.Name+"."+n.Sel.Name)
			}
		}
		return true
	})
	return keys
}
