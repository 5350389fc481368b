package plan

import (
	"maps"
	"reflect"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestWhatARunMaskedStaysMasked(t *testing.T) {
	const masked, plain = "TOKEN=REDACTED ./x --shard-key REDACTED", "TOKEN=a ./x --shard-key user"
	masks := MaskedArguments(RecordedFlags{"app": {masked}})
	if got := WithMaskNumbers(masks, RecordedFlags{"app": {plain}}).Mask("app", plain); got != masked {
		t.Errorf("a later run of the cell: got %s, want %s", got, masked)
	}
	if _, err := (Secrets{}).Reveal(RecordedFlags{"app": {"./x --shard-key REDACTED"}}); err == nil {
		t.Error("without the private file: got no error, want one for the missing value")
	}
}

func TestEachValueOfAFlagKeepsItsMask(t *testing.T) {
	plain := RecordedFlags{"program-set": {"token=a", "token=b"}}
	want := Secrets{}.MaskFlags(plain)
	if got := WithMaskNumbers(MaskedArguments(want), plain).MaskFlags(plain); !reflect.DeepEqual(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// An earlier release did not know DB_PASS, so reading its run masks the command once more.
func TestACommandThatWasMaskedInPartIsRevealedWhole(t *testing.T) {
	const stored, plain = "DB_PASS=a TOKEN=REDACTED ./x", "DB_PASS=a TOKEN=b ./x"
	secrets := Secrets{}
	today := Secrets{}
	flags := secrets.MaskFlags(RecordedFlags{"app": {stored}})
	if _, err := secrets.Reveal(flags); err == nil {
		t.Error("without the private file: got no error, want one for the missing token")
	}
	maps.Copy(secrets, Secrets{"--app=" + stored: plain})
	got, err := secrets.Reveal(flags)
	assert.Equal(t, plain, got["app"][0])
	assert.NoError(t, err)
	today.Mask("app", plain)
	if got := today.Changed(secrets); got != nil {
		t.Errorf("got a changed secret in %q, want none", got)
	}
}

func TestFilterKeepsReckonsOwnWords(t *testing.T) {
	s := Secrets{}
	s.Mask("client-cmd", "A_TOKEN=election B_TOKEN=12345678 C_TOKEN=made-up-4712 mysql -u me -pshort")
	for text, want := range map[string]string{
		`"election_ms": 12345678, "election": "no election"`: "",
		"A_TOKEN=election mysql -pshort":                     "A_TOKEN=REDACTED mysql -pREDACTED",
		"an election with made-up-4712":                      "an election with REDACTED",
	} {
		if want == "" {
			want = text
		}
		if got := NewSecretFilter(s).RedactResult(text); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestAProgramsTextLosesAPlainWord(t *testing.T) {
	s := Secrets{}
	s.Mask("client-cmd", "A_TOKEN=election ./client")
	for _, text := range []string{
		"bad «election»", `its answer is "«election»": want JSON`, `"a\n«election»\x00«election»" elections`,
		"«election» «election» reelection",
	} {
		plain, want := plainAndMasked(" " + text)
		if got := NewSecretFilter(s).Redact(plain); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestInheritedVariablesAreHidden(t *testing.T) {
	secrets := InheritedSecrets([]string{
		"DB_PASS=made up 4712", "DATABASE_URL=postgres://me:made-up-url@db", "API_KEY=short", "PWD=/my work/here",
		"TLS_KEY=/etc/my.key", "HOME=/home/somebody", "SORT_KEY=lastname",
	})
	const kept = " /my work/here /etc/my.key /home/somebody lastname short"
	got := string(NewSecretFilter(secrets).Hide([]byte("made up 4712 made-up-url API_KEY=short" + kept)))
	if want := strings.Repeat("*", 12) + " *********** API_KEY=*****" + kept; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
