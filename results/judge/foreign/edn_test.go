package foreign

import (
	"fmt"
	"io"
	"reflect"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestValuesAreReadAsClojurePrintsThem(t *testing.T) {
	for _, c := range []struct {
		given string
		want  any
	}{
		{`nil`, nil},
		{`true`, true},
		{`-17`, int64(-17)},
		{`17N`, int64(17)},
		{`92233720368547758070`, ednWord("92233720368547758070")},
		{`1/3`, ednWord("1/3")},
		{`1.5e-3M`, ednWord("1.5e-3M")},
		{`0x1F`, ednWord("0x1F")},
		{`##Inf`, ednWord("##Inf")},
		{`:a.b/c`, ednKeyword("a.b/c")},
		{`::c`, ednKeyword("c")},
		{`clojure.lang/x`, ednWord("clojure.lang/x")},
		{`"a \"b\" \\ \n \u00e9 \ud83d\ude00 é"`, "a \"b\" \\ \n é 😀 é"},
		{"\"two\nlines\"", "two\nlines"},
		{`\a`, ednWord(`\a`)},
		{`\newline`, ednWord(`\newline`)},
		{`[\( \{ \;]`, []any{ednWord(`\(`), ednWord(`\{`), ednWord(`\;`)}},
		{`[1, 2 3]`, []any{int64(1), int64(2), int64(3)}},
		{`(1 [])`, []any{int64(1), []any{}}},
		{`#{"n1" "n2"}`, ednSet{"n1", "n2"}},
		{`{:a 1, [2] #{}}`, ednMap{{ednKeyword("a"), int64(1)}, {[]any{int64(2)}, ednSet{}}}},
		{`#inst "2026-01-01T00:00:00.000-00:00"`, ednTagged{"inst", "2026-01-01T00:00:00.000-00:00"}},
		{`#jepsen.history.Op{:f :read}`, ednTagged{"jepsen.history.Op", ednMap{{ednKeyword("f"), ednKeyword("read")}}}},
		{`#:db{:a 1}`, ednTagged{":db", ednMap{{ednKeyword("a"), int64(1)}}}},
		{`#object[a.B$c 0x5f "a.B"]`, ednTagged{"object", []any{ednWord("a.B$c"), ednWord("0x5f"), "a.B"}}},
		{`#<E a.E: throw+: {:type <x>}>`, ednWord("#<E a.E: throw+: {:type <x>}>")},
		{`#"\d+"`, ednWord(`#"\\d+"`)},
		{`#'a/b`, ednWord("#'a/b")},
		{`^{:line 1} [2]`, []any{int64(2)}},
		{"; first\n[1 #_ [2 3] ; more\n 4 #_5]", []any{int64(1), int64(4)}},
	} {
		got, err := parseEDN(c.given)
		assert.NoError(t, err, c.given)
		assert.Equal(t, c.want, got, c.given)
	}
}

func TestWhatIsNoValueIsRefusedWithItsCause(t *testing.T) {
	for given, want := range map[string]string{
		`{:a`:                       "ends in the middle",
		`[1 2`:                      "ends in the middle",
		`{:a 1 :b}`:                 "a key without a value",
		`[1}`:                       `did not expect '}'`,
		`"abc`:                      "a string has no end",
		`"\u12"`:                    "four hexadecimal digits",
		`12abc`:                     "is not a number",
		`:`:                         "a colon without a name",
		`#`:                         "ends in the middle",
		`1 2`:                       "has 2 values",
		strings.Repeat("[", 100000): "collections in each other",
	} {
		v, err := parseEDN(given)
		assert.ErrorContains(t, err, want, "%.20s: %v", given, v)
	}
}

func TestNextPassesOverTheListAroundAllValues(t *testing.T) {
	for given, line := range map[string]int{
		"{:a 1} {:a 2}\n{:a\n3}":          2,
		"[{:a 1}\n\n {:a 2}, {:a 3}]\n":   3,
		"(({:a 1} {:a 2}) {:a 3}":         1,
		"[{:a 1}{:a 2};{:a 9}\n{:a 3}]":   2,
		"[{:a 1} #_ {:a 8} {:a 2} {:a 3}": 1,
	} {
		r := newEDNReader(strings.NewReader(given))
		var got []string
		last := 0
		for {
			v, err := r.Next()
			if err == io.EOF {
				break
			}
			require.NoError(t, err, given)
			got = append(got, ednText(v))
			last = r.Line()
		}
		assert.Equal(t, "[{:a 1} {:a 2} {:a 3}]", fmt.Sprint(got), given)
		assert.Equal(t, line, last, given)
	}
}

func TestJSONIsRead(t *testing.T) {
	v, err := newEDNJSONReader(strings.NewReader(`{"a" :null,"b":[-1, 2.5,"c:\/"], "d":{"e":true}}`)).Next()
	want := ednMap{{"a", nil}, {"b", []any{int64(-1), ednWord("2.5"), "c:/"}}, {"d", ednMap{{"e", true}}}}
	assert.NoError(t, err)
	assert.True(t, reflect.DeepEqual(v, want), "got %#v, %v; want %#v", v, err, want)
}

func TestEqualValuesHaveEqualTexts(t *testing.T) {
	for _, c := range [][2]string{{`#{1 2}`, `#{2 1}`}, {`{:a 1 "b" 2}`, `{"b" 2, :a 1}`}, {`(1 2)`, `[1,2]`}, {`"é"`, `"\u00e9"`}} {
		a, errA := parseEDN(c[0])
		b, errB := parseEDN(c[1])
		assert.NoError(t, errA, "%s and %s", c[0], c[1])
		assert.NoError(t, errB, "%s and %s", c[0], c[1])
		assert.Equal(t, ednText(b), ednText(a), "%s and %s", c[0], c[1])
	}
}

// FuzzParse: whatever is read has a text, which is read as the same.
func FuzzParse(f *testing.F) {
	f.Add(`{:process 0, :value #{"n1" 1/2 \a}, :error #inst "x", :time 5N} #_ [1] #<a b> #"\d" ^{:a 1} [##Inf]`)
	f.Fuzz(func(t *testing.T, s string) {
		all, err := parseEDNAll(s)
		if err != nil {
			return
		}
		for _, v := range all {
			text := ednText(v)
			again, err := parseEDN(text)
			if err != nil || ednText(again) != text {
				t.Errorf("%q was read as %q, and that as %q; %v", s, text, ednText(again), err)
			}
		}
	})
}
