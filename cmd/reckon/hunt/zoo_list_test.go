package hunt

import (
	"regexp"
	"strings"
	"testing"
)

func TestControlDiffersFromAffected(t *testing.T) {
	var out strings.Builder
	printBugs(&out)
	for line := range strings.Lines(out.String()) {
		if cells := regexp.MustCompile(`  +`).Split(line, -1); cells[1] == cells[3] {
			t.Errorf("affected and control look the same: %s", line)
		}
	}
}
