package command

import (
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/cmd/reckon/cli/clitest"
)

// ownInput matches a line that gives a script's commands a variable or an input, which only a new process would get.
var ownInput = regexp.MustCompile(`(?m)^(\[.*\] )?(env|stdin) `)

// splitScripts returns the scripts of TestScripts whose commands can run in this process, and the others.
func splitScripts(t *testing.T) (inProcess, others []string) {
	files, err := filepath.Glob("testdata/script/*.txtar")
	require.NoError(t, err)
	for _, file := range files {
		text, err := os.ReadFile(file)
		require.NoError(t, err)
		if ownInput.Match(text) {
			others = append(others, file)
		} else {
			inProcess = append(inProcess, file)
		}
	}
	return inProcess, others
}

// TestScriptsInProcess runs each line "exits STATUS reckon ..." in this process, since starting another costs more than
// most commands. A line with exec still gets a process. No other script or test runs meanwhile, because a process has
// only one working directory, environment and standard output.
func TestScriptsInProcess(t *testing.T) {
	p := scriptParams(t)
	p.Files, _ = splitScripts(t)
	var variables []string
	setUp := p.Setup
	p.Setup = func(e *testscript.Env) error {
		err := setUp(e)
		variables = e.Vars
		return err
	}
	inOwnProcess := p.Cmds["exits"]
	p.Cmds["exits"] = func(ts *testscript.TestScript, neg bool, args []string) {
		if neg || len(args) < 3 || args[1] != "reckon" {
			inOwnProcess(ts, neg, args)
			return
		}
		clitest.WantStatus(ts, args[0], executeInScript(ts, variables, args[2:]))
	}
	testscript.RunT(serialT{t}, p)
}

// executeInScript runs the command line with the script's directory, variables and outputs, and returns its status.
func executeInScript(ts *testscript.TestScript, variables, args []string) int {
	dir, err := os.Getwd()
	ts.Check(err)
	defer func() { ts.Check(os.Chdir(dir)) }()
	ts.Check(os.Chdir(ts.MkAbs(".")))
	defer setEnvironment(ts, os.Environ())
	setEnvironment(ts, variables)
	defer redirect(ts, &os.Stdout, ts.Stdout())()
	defer redirect(ts, &os.Stderr, ts.Stderr())()
	return execute(args)
}

func setEnvironment(ts *testscript.TestScript, variables []string) {
	os.Clearenv()
	for _, variable := range variables {
		name, value, _ := strings.Cut(variable, "=")
		ts.Check(os.Setenv(name, value))
	}
}

// redirect passes what is written to the stream on to w, until restore is called.
func redirect(ts *testscript.TestScript, stream **os.File, w io.Writer) (restore func()) {
	out, in, err := os.Pipe()
	ts.Check(err)
	copied := make(chan error)
	go func() {
		_, err := io.Copy(w, out)
		copied <- err
	}()
	former := *stream
	*stream = in
	return func() {
		*stream = former
		ts.Check(in.Close())
		ts.Check(<-copied)
		ts.Check(out.Close())
	}
}

// serialT keeps testscript from running scripts in parallel.
type serialT struct{ *testing.T }

var _ testscript.T = serialT{}

func (serialT) Parallel()     {}
func (serialT) Verbose() bool { return testing.Verbose() }

func (t serialT) Run(name string, f func(testscript.T)) {
	t.T.Run(name, func(t *testing.T) { f(serialT{t}) })
}
