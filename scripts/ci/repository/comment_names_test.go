package repository_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
	"unicode"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// goName matches what can only be a Go name: a word in mixed caps, or an exported name after its package or type.
var goName = regexp.MustCompile(`\b(\w\w+\.[A-Z][a-z]\w*|[A-Za-z][a-z]+([A-Z][a-z]+)+)\b`)

func isNoLetter(r rune) bool { return !unicode.IsLetter(r) }

// foreignNames are products, and names of other programs, that comments mention and our code does not use.
var foreignNames = strings.Fields(`
	AlarmMember Client.KeepAlive DefaultMaxRequestBytes DefaultQuotaBytes ErrLeaderChanged ErrLeadershipLost
	ErrNoSpace ErrStopped HealthInterval HyStart InReceives JavaScript LeaseRenew NumPy OpenType Proto.Actor SciPy
	ShareByPhase WebSocket chanBufLen
	applyEntryNormal arXiv checkTxn defaultExpiredleaseRetryInterval defaultMaxCallSendMsgSize
	delayMs ensureLeadership isMemberBootstrapped leaseRevokeRate linearizableReadLoop livenessProbe maxElectionMs
	parquet.Group pdf.Draw quotaApplierV3.Put rafthttp.ConnReadTimeout startupProbe stopServers streamBufSize
	toString unaryClientInterceptor watchBatchMaxRevs xdraw.Transformer`)

func TestCommentsNameIdentifiersThatExist(t *testing.T) {
	t.Parallel()
	files := goFiles(t)
	known := map[string]bool{}
	for _, file := range files {
		addNames(known, file.syntax)
	}
	for _, file := range files {
		for _, name := range unknownNames(file.syntax, known) {
			if !slices.Contains(foreignNames, name) {
				t.Errorf("%s: a comment names %s, which does not exist; add another program's name to foreignNames",
					file.path, name)
			}
		}
	}
}

func TestStaleNamesInCommentsAreFound(t *testing.T) {
	const source = `// See oldName, newName, pkg.Gone, pkg.Kept, Tree.Field, Tree.Method, Tree.Other, other.Used,
// other.Kept and fs.Any.
package pkg
import "io/fs"
type Tree struct{ Field int }
func (Tree) Method() {}
func Kept(newName int) { other.Used() }`
	syntax, err := parser.ParseFile(token.NewFileSet(), "", source, parser.ParseComments)
	require.NoError(t, err)
	known := map[string]bool{}
	addNames(known, syntax)
	assert.Equal(t, []string{"Tree.Other", "oldName", "other.Kept", "pkg.Gone"}, unknownNames(syntax, known))
}

// addNames adds the file's names, also those in strings. A declared name is added after its package or type too.
// All names of an imported library count as known.
func addNames(known map[string]bool, file *ast.File) {
	for n := range ast.Preorder(file) {
		for _, id := range namesDeclaredBy(n) {
			known[file.Name.Name+"."+id.Name] = true
		}
		switch n := n.(type) {
		case *ast.Ident:
			known[n.Name] = true
		case *ast.BasicLit:
			for word := range strings.FieldsFuncSeq(n.Value, isNoLetter) {
				known[word] = true
			}
		case *ast.SelectorExpr:
			operand := types.ExprString(n.X)
			known[operand[strings.LastIndex(operand, ".")+1:]+"."+n.Sel.Name] = true
		case *ast.ImportSpec:
			if imported := strings.Trim(n.Path.Value, `"`); !strings.HasPrefix(imported, module) {
				known[path.Base(imported)+".*"] = true
			}
		case *ast.FuncDecl:
			known[receiverType(n)+"."+n.Name.Name] = true
		case *ast.TypeSpec:
			for part := range ast.Preorder(n.Type) {
				for _, id := range namesDeclaredBy(part) {
					known[n.Name.Name+"."+id.Name] = true
				}
			}
		}
	}
}

// unknownNames returns the Go names in the file's comments that are not known, in order.
func unknownNames(file *ast.File, known map[string]bool) []string {
	unknown := map[string]bool{}
	for _, comment := range file.Comments {
		for word := range strings.FieldsSeq(comment.Text()) {
			if !strings.ContainsFunc(word[1:], unicode.IsUpper) { // most words; the pattern is slow
				continue
			}
			for _, name := range goName.FindAllString(word, -1) {
				qualifier, _, _ := strings.Cut(name, ".")
				if !known[name] && !known[qualifier+".*"] {
					unknown[name] = true
				}
			}
		}
	}
	return slices.Sorted(maps.Keys(unknown))
}
