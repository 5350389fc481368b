package etcdapi

import (
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/machine/testenv"
)

func TestADeviationIsAvoidedOnTheVersionsThatHaveIt(t *testing.T) {
	for _, tc := range []struct{ versions, sent, want []string }{
		{[]string{"3.6.16"}, nil, []string{UnorderedLimit, NegativeRevision, PastReadInWrite}},
		{[]string{"3.7.0-rc.1"}, nil, []string{KeysOnlyLease, UnorderedLimit, NegativeRevision}},
		{[]string{"3.7.5"}, []string{UnorderedLimit}, []string{KeysOnlyLease, NegativeRevision}},
		{[]string{"3.7.5", "3.6.16"}, nil, []string{KeysOnlyLease, UnorderedLimit, NegativeRevision, PastReadInWrite}},
	} {
		if got := Avoided(tc.versions, tc.sent); !slices.Equal(got, tc.want) {
			t.Errorf("versions %v, sending %v: got %v, want %v", tc.versions, tc.sent, got, tc.want)
		}
	}
}

func TestABackportMendsOnlyItsMinorVersion(t *testing.T) {
	for version, want := range map[string]bool{"3.4.24": true, "3.4.25": false, "3.5.7": true, "3.5.8": false} {
		if got := slices.Contains(Avoided([]string{version}, nil), EarlyProgress); got != want {
			t.Errorf("%s avoids %s: got %t, want %t", version, EarlyProgress, got, want)
		}
	}
}

func TestTheManualListsEveryDeviation(t *testing.T) {
	page, err := os.ReadFile(testenv.Path("docs/tasks/load.md"))
	require.NoError(t, err)
	for _, d := range Deviations {
		if row := "\n| `" + d.Name + "` |"; !strings.Contains(string(page), row) {
			t.Errorf("docs/tasks/load.md has no row for %s", d.Name)
		}
	}
}
