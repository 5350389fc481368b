package host

import (
	"fmt"
	"regexp"
	"testing"

	"github.com/stretchr/testify/assert"
	"golang.org/x/sys/unix"
)

func TestRefusalBeginsWithTheRemedy(t *testing.T) {
	remedy := regexp.MustCompile(`^(run as root|start the container with --privileged)`)
	denied := fmt.Errorf("start a process: %w", unix.EPERM)
	for _, err := range []error{explain(denied), explain(unix.ENOSPC), explainProc(denied)} {
		assert.ErrorIs(t, err, ErrNotPermitted, "%q; want ErrNotPermitted with the remedy first", err)
		assert.Regexp(t, remedy, err.Error(), "%q; want ErrNotPermitted with the remedy first", err)
	}
}

func TestOnlyAContainersProfileIsToBeUnconfined(t *testing.T) {
	for label, want := range map[string]bool{
		"docker-default (enforce)": true, "cri-containerd.apparmor.d (enforce)": true,
		"docker-default (complain)": false, "unprivileged_userns (enforce)": false, "unconfined": false, "": false,
		"system_u:system_r:container_t:s0": false,
	} {
		if got := isContainerProfile(label); got != want {
			t.Errorf("%q: got %v, want %v", label, got, want)
		}
	}
}
