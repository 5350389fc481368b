package repository_test

import (
	"go/ast"
	"go/parser"
	"go/types"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// maxTuplesPer1000Lines leaves room for the statements in which a later operand reads an earlier target.
const maxTuplesPer1000Lines = 1.5

func TestStyleOfReceivers(t *testing.T) {
	t.Parallel()
	for _, file := range goFiles(t) {
		for _, method := range methodsWithForeignLetters(file.syntax) {
			t.Errorf("%s: the receiver of %s is one letter that is no initial of its type", file.path, method)
		}
	}
}

func TestStyleOfAssignments(t *testing.T) {
	t.Parallel()
	var tuples, lines int
	for _, file := range goFiles(t) {
		if !file.isTest() {
			tuples += countTupleAssignments(file.syntax)
			lines += positions.Position(file.syntax.End()).Line
		}
	}
	assert.LessOrEqual(t, 1000*float64(tuples)/float64(lines), maxTuplesPer1000Lines,
		"statements like a, b = x, y in 1,000 lines; assign one variable on a line")
}

func TestStyleFaultsAreFound(t *testing.T) {
	const source = `package p
func (r *validator) wrong() {}
func (v *validator) initial() {}
func (c linkChecker[T]) lastInitial() {}
func (srv *Server) short() {
	a, b := 1, 2
	a, b = b, a
	a, b = pair()
	s.a, s.b = a, b
}`
	syntax, err := parser.ParseFile(positions, "", source, 0)
	require.NoError(t, err)
	assert.Equal(t, []string{"validator.wrong"}, methodsWithForeignLetters(syntax))
	assert.Equal(t, 2, countTupleAssignments(syntax))
}

// initial matches the first letter of each word of a name in mixed caps.
var initial = regexp.MustCompile(`^[a-z]|[A-Z]`)

// methodsWithForeignLetters returns the methods whose receiver is one letter that is no initial of its type.
func methodsWithForeignLetters(file *ast.File) (methods []string) {
	for _, declaration := range file.Decls {
		f, ok := declaration.(*ast.FuncDecl)
		if !ok || f.Recv == nil || len(f.Recv.List[0].Names) == 0 {
			continue
		}
		receiver := f.Recv.List[0].Names[0].Name
		isInitial := slices.ContainsFunc(initial.FindAllString(receiverType(f), -1), func(letter string) bool {
			return strings.EqualFold(letter, receiver)
		})
		if len(receiver) == 1 && receiver != "_" && !isInitial {
			methods = append(methods, receiverType(f)+"."+f.Name.Name)
		}
	}
	return methods
}

// countTupleAssignments counts the statements like a, b = x, y, other than swaps.
func countTupleAssignments(file *ast.File) (count int) {
	for n := range ast.Preorder(file) {
		a, ok := n.(*ast.AssignStmt)
		if !ok || len(a.Rhs) < 2 {
			continue
		}
		if isSwap := types.ExprString(a.Lhs[0]) == types.ExprString(a.Rhs[1]); !isSwap {
			count++
		}
	}
	return count
}
