package lab

import (
	"strings"
	"testing"
)

// Whatever a shell could take for its own passes through the question as it was typed.
func TestQuestionsAreQuoted(t *testing.T) {
	if q := new(inspector).shellScript("n1", `echo 'a b' "$HOME"`); !strings.HasSuffix(q, `on n1 'echo '\''a b'\'' "$HOME"'`) {
		t.Error(q)
	}
}
