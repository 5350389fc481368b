// Mutate writes mutants into the Go files that are its arguments, and lists them. Package mutant switches one on.
//
// A mutant negates the condition of an if, moves the boundary of a comparison by one, or drops a statement.
package main

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io"
	"log"
	"os"
	"regexp"
	"strings"
)

const switchImport = `; import "go.etcd.io/etcd/server/v3/mutant"`

var (
	skippedFile = regexp.MustCompile(`_test|metrics|testing|testutil|/util\.go`)
	// skippedCode matches logs, metrics, traces, mutexes and the handling of errors. They say nothing about the answers
	// of a working store.
	skippedCode = regexp.MustCompile(
		`(?i)\berr\b|lg\.|zap\.|trace|lock\(|gauge|counter|observe|\.inc\(|\.dec\(|panic|verify|span|total\.|metric`)
	call          = regexp.MustCompile(`\w\(`)
	movedBoundary = map[token.Token]string{token.LSS: "<=", token.LEQ: "<", token.GTR: ">=", token.GEQ: ">"}
)

func main() {
	m := &mutator{list: os.Stdout}
	for _, name := range os.Args[1:] {
		if skippedFile.MatchString(name) {
			continue
		}
		if err := m.rewriteFile(name); err != nil {
			log.Fatal(err)
		}
	}
}

// A mutator numbers the mutants of all files from 1.
type mutator struct {
	list  io.Writer // gets a line for each mutant: its number, place, kind and code
	count int

	// Of the current file.
	source        []byte
	files         *token.FileSet
	before, after map[int]string // the text to insert at each offset
}

func (m *mutator) rewriteFile(name string) error {
	source, err := os.ReadFile(name)
	if err != nil {
		return err
	}
	mutated, err := m.mutate(name, source)
	if err != nil {
		return err
	}
	return os.WriteFile(name, mutated, 0o644)
}

// mutate returns the source with its mutants. Every line keeps its number.
func (m *mutator) mutate(name string, source []byte) ([]byte, error) {
	m.source = source
	m.files = token.NewFileSet()
	m.before = map[int]string{}
	m.after = map[int]string{}
	file, err := parser.ParseFile(m.files, name, source, 0)
	if err != nil {
		return nil, err
	}
	for n := range ast.Preorder(file) {
		m.visit(n)
	}
	if len(m.before) > 0 {
		m.after[m.offset(file.Name.End())] = switchImport
	}
	var mutated []byte
	for i, b := range source {
		mutated = append(append(mutated, m.after[i]+m.before[i]...), b)
	}
	return mutated, nil
}

func (m *mutator) visit(n ast.Node) {
	switch n := n.(type) {
	case *ast.IfStmt:
		m.wrap(n.Cond, "negate", "mutant.Negate(%d, ", ")")
	case *ast.BinaryExpr:
		// The operands are evaluated twice, so they must have no effect.
		hasCall := call.MatchString(strings.ReplaceAll(m.text(n), "len(", ""))
		if other := movedBoundary[n.Op]; other != "" && !hasCall {
			m.wrap(n, "boundary", "mutant.Replace(%d, ", ", "+m.text(n.X)+other+m.text(n.Y)+")")
		}
	case *ast.BlockStmt:
		for _, s := range n.List {
			if isDroppable(s) {
				m.wrap(s, "drop", "if !mutant.On(%d) { ", " }")
			}
		}
	}
}

func isDroppable(s ast.Stmt) bool {
	switch s := s.(type) {
	case *ast.AssignStmt:
		return s.Tok != token.DEFINE
	case *ast.IncDecStmt, *ast.ExprStmt:
		return true
	}
	return false
}

// wrap makes a mutant of the node. left is a format for its number.
func (m *mutator) wrap(n ast.Node, kind, left, right string) {
	code := m.text(n)
	if skippedCode.MatchString(code) || strings.Contains(code, "\n") {
		return
	}
	m.count++
	m.before[m.offset(n.Pos())] += fmt.Sprintf(left, m.count)
	m.after[m.offset(n.End())] = right + m.after[m.offset(n.End())]
	at := m.files.Position(n.Pos())
	fmt.Fprintf(m.list, "%d\t%s:%d\t%s\t%s\n", m.count, at.Filename, at.Line, kind, code)
}

func (m *mutator) offset(p token.Pos) int { return m.files.Position(p).Offset }

func (m *mutator) text(n ast.Node) string {
	return string(m.source[m.offset(n.Pos()):m.offset(n.End())])
}
