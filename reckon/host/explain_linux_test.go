package host

import (
	"errors"
	"fmt"
	"regexp"
	"testing"

	"golang.org/x/sys/unix"
)

func TestRefusalBeginsWithTheRemedy(t *testing.T) {
	remedy := regexp.MustCompile(`^(run as root|start the container with --privileged)`)
	denied := fmt.Errorf("start a process: %w", unix.EPERM)
	for _, err := range []error{explain(denied), explain(unix.ENOSPC), explainProc(denied)} {
		if !errors.Is(err, ErrNotPermitted) || !remedy.MatchString(err.Error()) {
			t.Errorf("got %q, want ErrNotPermitted with the remedy first", err)
		}
	}
}
