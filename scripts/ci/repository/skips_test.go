package repository_test

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// skipOnError matches a call that skips a test because of an error.
var skipOnError = regexp.MustCompile(`(?m)^\s*(\w+\.)*(t|b|tb)\.Skipf?\((.*, )?err(\.Error\(\))?\)`)

// maySkip lists the files that may skip on an error in CI too, each with its reason.
var maySkip = map[string]string{
	"reckon/reckontest/reckontest.go":                "it fails in CI by itself, and runs in other modules",
	"reckon/link/netem/fabric_linux_test.go":         "it fails in the lab, whose kernel has netem",
	"reckon/machine/gobuild/workshop_test.go":        "the tests also run as an ordinary user",
	"reckon/machine/testenv/foreign_home.go":         "the tests also run in a user namespace with one user",
	"workloads/data/disk/damage_names_linux_test.go": "it runs on several file systems, and not all have holes",
}

// A test that skips because of an error looks like one that passed. testenv.Skip fails it in CI.
func TestErrorsDoNotSkipSilently(t *testing.T) {
	for _, name := range tracked(t) {
		if !strings.HasSuffix(name, ".go") {
			continue
		}
		text, err := os.ReadFile(name)
		require.NoError(t, err)
		call := strings.TrimSpace(string(skipOnError.Find(text)))
		switch allowed := maySkip[name] != ""; {
		case call != "" && !allowed:
			t.Errorf("%s: %s: use testenv.Skip", name, call)
		case call == "" && allowed:
			t.Errorf("%s no longer skips on an error: remove it from maySkip", name)
		}
	}
}
