package app

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/worker"
)

func TestALeadingReferenceTakesItsValueFromTheEnvironment(t *testing.T) {
	const secret = `a "b" {host} $HOME`
	t.Setenv("user", secret)
	t.Setenv("EMPTY", "")
	for variable, want := range map[string]string{
		`A=$user`:           "A=" + secret,
		`A="$user"`:         "A=" + secret,
		`A=${user}`:         "A=" + secret,
		`A=$EMPTY`:          "A=",
		`A='$user'`:         "A=$user",
		`A=\$user`:          "A=$user",
		`A=x$user`:          "A=x$user",
		`A='B=$user'`:       "A=B=$user",
		`A=$2y$10$x`:        "A=$2y$10$x",
		`A=$user/in-{host}`: "A=$user/in-c1",
	} {
		parsed, err := ParseCommand(variable + " ./server B=$user")
		require.NoError(t, err, variable)
		c := resolveReferences(parametersOf(worker.Env{}, "c1").expandPlaceholders(parsed))
		if !slices.Equal(c.Env, []string{want}) {
			t.Errorf("%s: got the environment %q, want %q", variable, c.Env, want)
		}
		if want := []string{"./server", "B=$user"}; !slices.Equal(c.Args, want) {
			t.Errorf("%s: got the arguments %q, want %q", variable, c.Args, want)
		}
		if strings.Contains(parsed.Env[0], secret) {
			t.Errorf("%s: the parsed command has the value", variable)
		}
	}
}

func TestAReferenceToAnUnsetVariableIsRefused(t *testing.T) {
	const line = "A=1 B=$RECKON_TEST_UNSET ./server"
	const want = "B=$RECKON_TEST_UNSET: RECKON_TEST_UNSET is not set in reckon's environment; export it, " +
		"or write B='$RECKON_TEST_UNSET' to pass that text"
	_, ofCommand := ParseCommand(line)
	_, ofProbe := ParseProbe(line)
	for _, err := range []error{ofCommand, ofProbe} {
		assert.EqualError(t, err, want, "%v", err)
	}
}
