package results

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/machine/testenv"
)

func TestWarningsAreDocumented(t *testing.T) {
	page, err := os.ReadFile(testenv.Path("docs/concepts/scorecard.md"))
	require.NoError(t, err)
	for _, w := range warningTexts {
		if !strings.Contains(string(page), "`"+string(w.WarningKind)+"`") {
			t.Errorf("the table of warnings in docs/concepts/scorecard.md lacks %s", w.WarningKind)
		}
	}
}

// The manual names the versions that this reckon writes.
func TestVersionsAreDocumented(t *testing.T) {
	for page, want := range map[string][]string{
		"compatibility.md": {fmt.Sprintf("`format`: %d |", CurrentFormat), fmt.Sprintf("`definitions`: %d |", DefinitionsVersion)},
	} {
		text, err := os.ReadFile(testenv.Path("docs/reference", page))
		require.NoError(t, err)
		for _, w := range want {
			if !strings.Contains(string(text), w) {
				t.Errorf("docs/reference/%s does not say %q", page, w)
			}
		}
	}
}
