package kibishii

import (
	"strings"
	"testing"

	"github.com/reckon-bench/reckon/workloads/kibishii"
)

func TestDamageIsPrintedWithWhatWasFound(t *testing.T) {
	for damage, want := range map[*kibishii.Damage]string{
		{Path: "file0", What: "missing"}:                          "  file0: missing\n",
		{Path: "file1", What: "corrupt", Found: "block 2: zeros"}: "  file1: corrupt\n      block 2: zeros\n",
	} {
		var got strings.Builder
		printDamage(&got, "  ", *damage)
		if got.String() != want {
			t.Errorf("got %q, want %q", got.String(), want)
		}
	}
}
