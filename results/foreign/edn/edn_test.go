package edn

import (
	"fmt"
	"io"
	"reflect"
	"strings"
	"testing"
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
		{`92233720368547758070`, Word("92233720368547758070")},
		{`1/3`, Word("1/3")},
		{`1.5e-3M`, Word("1.5e-3M")},
		{`0x1F`, Word("0x1F")},
		{`##Inf`, Word("##Inf")},
		{`:a.b/c`, Keyword("a.b/c")},
		{`::c`, Keyword("c")},
		{`clojure.lang/x`, Word("clojure.lang/x")},
		{`"a \"b\" \\ \n \u00e9 \ud83d\ude00 é"`, "a \"b\" \\ \n é 😀 é"},
		{"\"two\nlines\"", "two\nlines"},
		{`\a`, Word(`\a`)},
		{`\newline`, Word(`\newline`)},
		{`[\( \{ \;]`, []any{Word(`\(`), Word(`\{`), Word(`\;`)}},
		{`[1, 2 3]`, []any{int64(1), int64(2), int64(3)}},
		{`(1 [])`, []any{int64(1), []any{}}},
		{`#{"n1" "n2"}`, Set{"n1", "n2"}},
		{`{:a 1, [2] #{}}`, Map{{Keyword("a"), int64(1)}, {[]any{int64(2)}, Set{}}}},
		{`#inst "2026-01-01T00:00:00.000-00:00"`, Tagged{"inst", "2026-01-01T00:00:00.000-00:00"}},
		{`#jepsen.history.Op{:f :read}`, Tagged{"jepsen.history.Op", Map{{Keyword("f"), Keyword("read")}}}},
		{`#:db{:a 1}`, Tagged{":db", Map{{Keyword("a"), int64(1)}}}},
		{`#object[a.B$c 0x5f "a.B"]`, Tagged{"object", []any{Word("a.B$c"), Word("0x5f"), "a.B"}}},
		{`#<E a.E: throw+: {:type <x>}>`, Word("#<E a.E: throw+: {:type <x>}>")},
		{`#"\d+"`, Word(`#"\\d+"`)},
		{`#'a/b`, Word("#'a/b")},
		{`^{:line 1} [2]`, []any{int64(2)}},
		{"; first\n[1 #_ [2 3] ; more\n 4 #_5]", []any{int64(1), int64(4)}},
	} {
		got, err := Parse(c.given)
		if err != nil || !reflect.DeepEqual(got, c.want) {
			t.Errorf("%s: got %#v, %v; want %#v", c.given, got, err, c.want)
		}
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
		if v, err := Parse(given); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%.20s: got %v, %v; want an error with %q", given, v, err, want)
		}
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
		r := NewReader(strings.NewReader(given))
		var got []string
		last := 0
		for {
			v, err := r.Next()
			if err == io.EOF {
				break
			}
			if err != nil {
				t.Fatalf("%s: %v", given, err)
			}
			got, last = append(got, Text(v)), r.Line()
		}
		if fmt.Sprint(got) != "[{:a 1} {:a 2} {:a 3}]" || last != line {
			t.Errorf("%s: got %v, the last on line %d; want line %d", given, got, last, line)
		}
	}
}

func TestJSONIsRead(t *testing.T) {
	v, err := NewJSONReader(strings.NewReader(`{"a" :null,"b":[-1, 2.5,"c:\/"], "d":{"e":true}}`)).Next()
	want := Map{{"a", nil}, {"b", []any{int64(-1), Word("2.5"), "c:/"}}, {"d", Map{{"e", true}}}}
	if err != nil || !reflect.DeepEqual(v, want) {
		t.Errorf("got %#v, %v; want %#v", v, err, want)
	}
}

func TestEqualValuesHaveEqualTexts(t *testing.T) {
	for _, c := range [][2]string{{`#{1 2}`, `#{2 1}`}, {`{:a 1 "b" 2}`, `{"b" 2, :a 1}`}, {`(1 2)`, `[1,2]`}, {`"é"`, `"\u00e9"`}} {
		a, errA := Parse(c[0])
		b, errB := Parse(c[1])
		if errA != nil || errB != nil || Text(a) != Text(b) {
			t.Errorf("%s and %s: %s and %s; %v, %v", c[0], c[1], Text(a), Text(b), errA, errB)
		}
	}
}

// FuzzParse: whatever is read has a text, which is read as the same.
func FuzzParse(f *testing.F) {
	f.Add(`{:process 0, :value #{"n1" 1/2 \a}, :error #inst "x", :time 5N} #_ [1] #<a b> #"\d" ^{:a 1} [##Inf]`)
	f.Fuzz(func(t *testing.T, s string) {
		all, err := ParseAll(s)
		if err != nil {
			return
		}
		for _, v := range all {
			text := Text(v)
			again, err := Parse(text)
			if err != nil || Text(again) != text {
				t.Errorf("%q was read as %q, and that as %q; %v", s, text, Text(again), err)
			}
		}
	})
}
