package plan

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestAMaskerContinuesTheNumbers(t *testing.T) {
	s := Secrets{"--app=PASSWORD=REDACTED-2 x": "PASSWORD=stored x"}
	masker := s.Masker()
	var got []string
	for _, password := range []string{"a", "b", "stored", "a", "c"} {
		got = append(got, maskPattern.FindString(masker.Mask("app", "PASSWORD="+password+" x")))
	}
	const want = "REDACTED REDACTED-3 REDACTED-2 REDACTED REDACTED-4"
	assert.Equal(t, want, strings.Join(got, " "))
	assert.Len(t, s, 4)
}

func TestAFilterTriesFewOfManyRules(t *testing.T) {
	s := Secrets{}
	masker := s.Masker()
	command := func(i int) string { return fmt.Sprintf("PASSWORD=nightly-token-%03d x", i) }
	for i := range 200 {
		masker.Mask("app", command(i))
	}
	f := NewSecretFilter(s)
	for i := range 200 {
		if got, want := f.Redact(command(i)), masker.Mask("app", command(i)); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
		if n := len(f.namedRules(command(i) + "…")); n > 4 {
			t.Errorf("%s: got %d rules to try, want at most 4", command(i), n)
		}
	}
}

// Leaving rules out must not leave a secret in.
func FuzzCandidateRules(f *testing.F) {
	f.Add("s3cr&t-value", "x=s3cr&amp;t-value")
	f.Add("!!!!????", "!!!!????")
	f.Add("averylongpassword1", "xxaverylongpassword1yy")
	f.Add("pä55wörd99", `p\u00e455w%C3%B6rd99`)
	f.Fuzz(func(t *testing.T, password, text string) {
		s := Secrets{}
		s.Mask("program-set", "password="+password)
		filter := NewSecretFilter(s)
		for _, set := range []ruleSet{filter.named, filter.bare, filter.words} {
			for _, r := range set.rules {
				isTried := false
				for _, candidate := range set.candidates(text) {
					isTried = isTried || candidate == r
				}
				if !isTried && r.pattern.MatchString(text) {
					t.Errorf("%q: %v matches, but is not tried", text, r.pattern)
				}
			}
		}
	})
}
