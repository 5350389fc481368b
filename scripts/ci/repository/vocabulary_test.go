package repository_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// formerTerms has the words that Go names must avoid, with the manual's term for each. Stored keys keep these words.
var formerTerms = map[string]string{
	"strike": "injection", "struck": "injected",
	"deed": "action",
	"harm": "node fault", "harmed": "impaired", "suffer": "inject", "mischief": "impairment",
	"trouble": "disk fault or failure", "troubled": "impaired",
	"doubt": "warning", "doubtful": "warning",
	"premise": "validity check",
	"face":    "hook",
	"harness": "inconclusive",
	"word":    "argument or registration",
	"good":    "within SLO",
}

// everydayWords are the former terms that unexported names and tests may have in their everyday meaning.
var everydayWords = []string{"word", "good", "harness"}

// keptNames matches the declarations, as "FOLDER NAME", that may have a former term.
var keptNames = regexp.MustCompile(`^(` + strings.Join([]string{
	`reckon (Strike|Word|Strikes)`,                // promised to users
	`\S+ Strikes\(\)`,                             // implements reckon.Fault
	`cmd/reckon/cli (HarnessError|HarnessStatus)`, // the harness itself
	`reckon/machine/proc (New)?LastWords`,         // words of text
	`reckon/link Good`,                            // a state of the Gilbert-Elliott model
	`results/show/canvas \w*[fF]ace`,              // of a font
}, "|") + `)(\(\))?$`)

func TestGoNamesUseTheManualsTerms(t *testing.T) {
	t.Parallel()
	for _, file := range tracked(t) {
		if !strings.HasSuffix(file, ".go") {
			continue
		}
		source, err := os.ReadFile(file)
		if os.IsNotExist(err) { // it is deleted, and that is not committed yet
			continue
		} else if err != nil {
			t.Fatal(err)
		}
		for _, problem := range formerTermsIn(t, file, source) {
			t.Errorf("%s: %s", file, problem)
		}
	}
}

func TestFormerTermsAreFound(t *testing.T) {
	for _, tc := range []struct{ name, file, code, want string }{
		{"type", "results/x.go", "type Strike int", "Strike: say injection"},
		{"promised type", "reckon/x.go", "type Strike int", ""},
		{"field", "results/x.go", "type T struct{ Strikes int }", "Strikes: say injection"},
		{"method of a fault", "faults/x.go", "func (f) Strikes() []reckon.Strike", ""},
		{"after an acronym", "results/x.go", "const SLODoubt = 1", "SLODoubt: say warning"},
		{"local variable", "faults/x.go", "func f() { hasDeed := true }", "hasDeed: say action"},
		{"variable of a loop", "faults/x.go", "func f() { for harm := range x {} }", "harm: say node fault"},
		{"part of a word", "faults/x.go", "var surface, Password, harmless int", ""},
		{"exported word", "faults/x.go", "func AllWords()", "AllWords: say argument or registration"},
		{"word of a text", "faults/x.go", "func split(words string)", ""},
		{"stored key", "results/x.go", "type T struct{ A int `json:\"strike\"` }", ""},
	} {
		t.Run(tc.name, func(t *testing.T) {
			got := strings.Join(formerTermsIn(t, tc.file, []byte("package x\n"+tc.code)), "; ")
			if got != tc.want {
				t.Errorf("%s: got %q, want %q", tc.code, got, tc.want)
			}
		})
	}
}

// namePart matches one word of a name in mixed caps, other than an acronym.
var namePart = regexp.MustCompile(`[A-Z]?[a-z]+`)

// formerTermsIn returns a line for each name that the Go file declares with a former term.
func formerTermsIn(t *testing.T, file string, source []byte) (problems []string) {
	t.Helper()
	parsed, err := parser.ParseFile(token.NewFileSet(), file, source, parser.SkipObjectResolution)
	require.NoError(t, err)
	for n := range ast.Preorder(parsed) {
		for _, id := range namesDeclaredBy(n) {
			use := preferredTerm(id.Name)
			if use == "" {
				continue
			}
			declaration := path.Dir(file) + " " + id.Name
			if _, isFunc := n.(*ast.FuncDecl); isFunc {
				declaration += "()"
			}
			if !keptNames.MatchString(declaration) {
				problems = append(problems, id.Name+": say "+use)
			}
		}
	}
	return problems
}

// preferredTerm returns what to say in place of the name's former term, or "" if it has none.
func preferredTerm(name string) string {
	isExported := token.IsExported(name) && !strings.HasPrefix(name, "Test")
	for _, part := range namePart.FindAllString(name, -1) {
		word := strings.ToLower(part)
		if !strings.HasSuffix(word, "ss") {
			word = strings.TrimSuffix(word, "s")
		}
		if use, ok := formerTerms[word]; ok && (isExported || !slices.Contains(everydayWords, word)) {
			return use
		}
	}
	return ""
}

func namesDeclaredBy(n ast.Node) []*ast.Ident {
	var targets []ast.Expr
	switch n := n.(type) {
	case *ast.FuncDecl:
		return []*ast.Ident{n.Name}
	case *ast.TypeSpec:
		return []*ast.Ident{n.Name}
	case *ast.ValueSpec:
		return n.Names
	case *ast.Field:
		return n.Names
	case *ast.AssignStmt:
		if n.Tok == token.DEFINE {
			targets = n.Lhs
		}
	case *ast.RangeStmt:
		targets = []ast.Expr{n.Key, n.Value}
	}
	var names []*ast.Ident
	for _, target := range targets {
		if id, ok := target.(*ast.Ident); ok {
			names = append(names, id)
		}
	}
	return names
}
