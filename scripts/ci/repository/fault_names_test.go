package repository_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	_ "github.com/reckon-bench/reckon/faults"
	"github.com/reckon-bench/reckon/reckon/plan/trait"
)

// namesFaults matches the code that may name faults: it defines or plans them, lists those of earlier releases, or makes
// up runs for tests.
var namesFaults = regexp.MustCompile(`^(faults|scripts|examples|reckon/plan/trait|workloads/app/drillcases)/|test/|testdata/|` +
	`_test\.go$|^workloads/app/drill/(scenarios|requests|view)\.go|^reckon/apprecord/request\.go|` +
	`^cmd/reckon/simulate/atlas/|^reckon/sim/(scenario/|world/|cluster_)|^results/study/matrix/basis\.go`)

// Code that decides asks for a fault's trait. A list of names misses the next fault, and soon differs from another list.
func TestNoCodeTestsTheNameOfAFault(t *testing.T) {
	files := 0
	for _, name := range filesNotIgnored(t, os.DirFS(".")) {
		if !strings.HasSuffix(name, ".go") || namesFaults.MatchString(name) {
			continue
		}
		files++
		for _, fault := range faultNamesIn(t, name, nil) {
			t.Errorf("%s names the fault %s: ask for a reckon.Trait", name, fault)
		}
	}
	if files < 100 {
		t.Errorf("read %d files, want at least 100", files)
	}
}

func TestNamesOfFaultsAreFound(t *testing.T) {
	for code, want := range map[string][]string{
		`_ = k.Fault == "starve"`:                {"starve"},
		`_ = "pause" != e.Subject`:               {"pause"},
		`switch k.Fault { case "leader", "x": }`: {"leader"},
		`_ = []string{"kill-n", "clock-skew"}`:   {"kill-n", "clock-skew"},
		`_ = role == "leader"`:                   nil,
		`_ = c.Args.Fault == "none"`:             nil,
	} {
		if got := faultNamesIn(t, "x.go", "package x\nfunc _() {"+code+"}"); !slices.Equal(got, want) {
			t.Errorf("%s: got %v, want %v", code, got, want)
		}
	}
}

// faultNamesIn returns the names of faults in a Go file. Many are ordinary terms, such as "leader" and "one-way". Those
// count only where they are compared with the fault of an injection or an event.
func faultNamesIn(t *testing.T, path string, source any) (names []string) {
	file, err := parser.ParseFile(token.NewFileSet(), path, source, parser.SkipObjectResolution)
	require.NoError(t, err)
	isOrdinary := func(name string) bool { return !strings.Contains(name, "-") || name == "one-way" }
	compare := func(subject ast.Expr, values ...ast.Expr) {
		for _, v := range values {
			if name := faultName(v); name != "" && isOrdinary(name) && isInjectionsFault(subject) {
				names = append(names, name)
			}
		}
	}
	ast.Inspect(file, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.BasicLit:
			if name := faultName(n); !isOrdinary(name) {
				names = append(names, name)
			}
		case *ast.BinaryExpr:
			compare(n.X, n.Y)
			compare(n.Y, n.X)
		case *ast.SwitchStmt:
			for _, clause := range n.Body.List {
				compare(n.Tag, clause.(*ast.CaseClause).List...)
			}
		}
		return true
	})
	return names
}

// faultName returns the built-in fault that a literal names, or "".
func faultName(e ast.Expr) string {
	if literal, ok := e.(*ast.BasicLit); ok {
		name, _ := strconv.Unquote(literal.Value)
		if trait.IsBuiltIn(name) {
			return name
		}
	}
	return ""
}

// isInjectionsFault reports whether the expression is like k.Fault. The arguments of a command line do not count.
func isInjectionsFault(e ast.Expr) bool {
	field, ok := e.(*ast.SelectorExpr)
	if !ok || !slices.Contains([]string{"Fault", "Subject", "Word"}, field.Sel.Name) {
		return false
	}
	return !regexp.MustCompile(`(?i)args$|^control$`).MatchString(types.ExprString(field.X))
}
