package human

import (
	"math/rand/v2"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/stretchr/testify/require"
)

func within(runes int) func(string) bool {
	return func(s string) bool { return utf8.RuneCountInString(s) <= runes }
}

func TestLabelKeepsWhatDiffers(t *testing.T) {
	for _, tc := range []struct{ label, peer, want string }{
		{"", "a", ""},
		{"it fits as it is", "it fits", "it fits as it is"},
		{"aa bb cc dd ee ff gg", "aa bb cc dd ee ff hh", "aa bb … ff gg"},
		{"aa bb cc dd ee ff gg", "aa bb cc xx ee ff gg", "aa … dd … gg"},
		{"home/user/v1/bin/etcd", "home/user/v2/bin/etcd", "home/…/v1/…/etcd"},
		{"ääääääääää1ääääääääää", "ääääääääää2ääääääääää", "äää…ää1ää…äää"},
	} {
		if got := Elide(tc.label, []string{tc.label, tc.peer}, within(16)); got != tc.want {
			t.Errorf("%q beside %q: got %q, want %q", tc.label, tc.peer, got, tc.want)
		}
	}
}

func TestDistinctLabelsStayDistinct(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	for range 100 {
		var labels []string
		for range 5 {
			words := strings.Fields(strings.Repeat("leader at=1s for=2s; ", 8+rng.IntN(2)))
			words[rng.IntN(len(words))] += []string{"", "0", "5"}[rng.IntN(3)]
			labels = append(labels, strings.Join(words, " "))
		}
		fits := within(30 + rng.IntN(100))
		originals := map[string]string{}
		for _, label := range labels {
			short := Elide(label, labels, fits)
			other, seen := originals[short]
			require.False(t, seen && other != label,
				"%q became %q, want a label that fits and differs from that of %q", label, short, other)
			require.True(t, fits(short),
				"%q became %q, want a label that fits and differs from that of %q", label, short, other)
			originals[short] = label
		}
	}
}
