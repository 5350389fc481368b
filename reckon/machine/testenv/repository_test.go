package testenv

import (
	"os"
	"testing"
)

func TestPathHoldsInAnyDirectory(t *testing.T) {
	t.Chdir(t.TempDir())
	if _, err := os.Stat(Path("reckon/machine", "testenv/repository.go")); err != nil {
		t.Error(err)
	}
}
