package main

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestEachKindOfMutantIsWrittenAndListed(t *testing.T) {
	const source = `package p

func f(n int) {
	if n < 2 {
		n++
	}
	if err := g(); err != nil {
		mu.Lock()
	}
}
`
	var list strings.Builder
	got, err := (&mutator{list: &list}).mutate("p.go", []byte(source))
	require.NoError(t, err)
	want := strings.NewReplacer(
		"package p", "package p"+switchImport,
		"n < 2", "mutant.Negate(1, mutant.Replace(2, n < 2, n<=2))",
		"n++", "if !mutant.On(3) { n++ }",
	).Replace(source)
	if string(got) != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
	const wantList = "1\tp.go:4\tnegate\tn < 2\n2\tp.go:4\tboundary\tn < 2\n3\tp.go:5\tdrop\tn++\n"
	if list.String() != wantList {
		t.Errorf("got the list %q, want %q", list.String(), wantList)
	}
}
