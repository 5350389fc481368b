package batch

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestMain(m *testing.M) {
	if os.Args[0] == Role {
		os.Exit(Serve(testCommand))
	}
	os.Exit(m.Run())
}

// testCommand prints its process ID, and then does what its argument says.
func testCommand(args []string) int {
	fmt.Println(os.Getpid())
	switch args[0] {
	case "fail":
		return 3
	case "panic":
		panic("planted")
	case "hang":
		_, _ = os.Stdin.Read(make([]byte, 1))
	}
	fmt.Fprint(os.Stderr, args[0])
	return 0
}

func run(p *Pool, command string, kill bool) (pid, output string, status int) {
	var out strings.Builder
	err := p.Run([]string{command}, &out, func(p *os.Process, ended <-chan struct{}) bool {
		if command != "hang" {
			<-ended
		}
		return kill && p.Kill() == nil
	})
	if exit := new(exec.ExitError); errors.As(err, &exit) {
		status = exit.ExitCode()
	}
	pid, output, _ = strings.Cut(out.String(), "\n")
	return pid, output, status
}

func TestOnlyAnUndisturbedProcessIsUsedAgain(t *testing.T) {
	for _, c := range []struct {
		command string
		kill    bool
		output  string
		status  int
		reused  bool
	}{
		{"no newline", false, "no newline", 0, true},
		{"two\nlines\n", false, "two\nlines\n", 0, true},
		{"fail", false, "", 3, false},
		{"panic", false, "panic: planted", 2, false},
		{"hang", true, "", -1, false},
		{"killed too late", true, "killed too late", 0, false},
	} {
		var pool Pool
		before, _, _ := run(&pool, "first", false)
		_, output, status := run(&pool, c.command, c.kill)
		output, _, _ = strings.Cut(output, "\n\ngoroutine")
		assert.Equal(t, c.output, output, "%q", c.command)
		assert.Equal(t, c.status, status, "%q", c.command)
		after, output, status := run(&pool, "last", false)
		reused := after == before
		assert.Equal(t, c.reused, reused, "after %q", c.command)
		assert.Equal(t, "last", output, "after %q", c.command)
		assert.Zero(t, status, "after %q", c.command)
		pool.Close()
	}
}

func TestConcurrentCommandsKeepTheirOutput(t *testing.T) {
	const jobs = 3
	var pool Pool
	var all sync.WaitGroup
	for job := range jobs {
		all.Go(func() {
			for i := range 20 {
				want := fmt.Sprint(job, i)
				_, got, status := run(&pool, want, false)
				assert.Equal(t, want, got)
				assert.Zero(t, status)
			}
		})
	}
	all.Wait()
	idle := pool.idle
	pool.Close()
	assert.NotEmpty(t, idle)
	assert.LessOrEqual(t, len(idle), jobs)
	for _, c := range idle {
		if err := c.Kill(); !errors.Is(err, os.ErrProcessDone) {
			t.Errorf("after Close: got %v, want a process that has ended", err)
		}
	}
}
