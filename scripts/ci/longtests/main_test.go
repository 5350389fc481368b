package main

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/machine/testenv"
)

func TestSelectsTheTestsThatReachShort(t *testing.T) {
	files := map[string]string{
		"browser/browser.go": `package browser
			func Start() { testing.Short() }
			func Windows() {}`,
		"a/a_test.go": `package a
			var tries = func() int { return fewer(100) }
			func fewer(n int) int { testing.Short(); return fewer(n) }
			func (c cluster) start() { fewer(1) }
			func TestDirect(t *testing.T) { testing.Short() }
			func TestVariable(t *testing.T) { tries() }
			func TestMethod(t *testing.T) { cluster{}.start() }
			func FuzzOtherPackage(f *testing.F) { browser.Start() }
			func TestQuick(t *testing.T) { browser.Windows() }
			func BenchmarkLong(b *testing.B) { fewer(1) }`,
		"b/b_test.go":          `package b; func fewer() {}; func TestSameName(t *testing.T) { fewer() }`,
		"a/testdata/c_test.go": `package c; func TestInTestdata(t *testing.T) { testing.Short() }`,
		"tree/random.go":       "\xff",
		"x/runs/e_test.go":     `package e; func TestInRuns(t *testing.T) { testing.Short() }`,
		"other/go.mod":         `module other`,
		"other/d_test.go":      `package d; func TestInOtherModule(t *testing.T) { testing.Short() }`,
	}
	repository := fstest.MapFS{}
	for name, text := range files {
		repository[name] = &fstest.MapFile{Data: []byte(text)}
	}
	all, err := readDeclarations(repository)
	require.NoError(t, err)
	var got []string
	for _, d := range longTests(all) {
		got = append(got, d.dir+"."+d.name)
	}
	slices.Sort(got)
	want := []string{"a.FuzzOtherPackage", "a.TestDirect", "a.TestMethod", "a.TestVariable", "x/runs.TestInRuns"}
	if !slices.Equal(got, want) {
		t.Errorf("long tests: got %v, want %v", got, want)
	}
}

// make test-real skips the faults, the integrations and the surface in every package, but their own tiers name their
// packages.
func TestNoLongTestIsLeftOut(t *testing.T) {
	all, err := readDeclarations(os.DirFS(testenv.Path()))
	require.NoError(t, err)
	targets, err := os.ReadFile(testenv.Path("scripts/make/tests.mk"))
	require.NoError(t, err)
	definitions := regexp.MustCompile(`(?m)^(?:FAULTS|INTEGRATIONS) = (.+)$`).FindAllSubmatch(targets, -1)
	if len(definitions) != 2 {
		t.Fatalf("got the definitions %q, want FAULTS and INTEGRATIONS", definitions)
	}
	realRuns := regexp.MustCompile(string(definitions[0][1]) + "|" + string(definitions[1][1]))
	for _, d := range longTests(all) {
		strayRun := realRuns.MatchString(d.name) && d.dir != "cmd/reckon/e2e"
		straySurface := strings.HasPrefix(d.name, "TestSurface") && d.dir != "cmd/reckon/command"
		assert.False(t, strayRun, "%s, %s; want another name", d.name, d.dir)
		assert.False(t, straySurface, "%s, %s; want another name", d.name, d.dir)
	}
}

// One -run flag selects the long tests of all packages, so a quick test of the same name would run a second time.
func TestNoQuickTestIsRepeated(t *testing.T) {
	all, err := readDeclarations(os.DirFS(testenv.Path()))
	require.NoError(t, err)
	isLong := map[string]bool{}
	hasLong := map[string]bool{}
	dirOf := map[string]string{}
	for _, d := range longTests(all) {
		isLong[d.dir+"."+d.name] = true
		hasLong[d.dir] = true
		dirOf[d.name] = d.dir
	}
	if !hasLong["cmd/reckon/e2e"] {
		t.Errorf("packages with long tests: got %v, want cmd/reckon/e2e among them", hasLong)
	}
	for _, d := range all {
		if d.isTest() && hasLong[d.dir] && dirOf[d.name] != "" && !isLong[d.dir+"."+d.name] {
			t.Errorf("%s is quick in %s and long in %s; want two names", d.name, d.dir, dirOf[d.name])
		}
	}
}
