package cli_test

import (
	"errors"
	"fmt"
	"syscall"
	"testing"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
)

func TestCode(t *testing.T) {
	plain := errors.New("plain")
	for _, c := range []struct {
		err    error
		status int
		unsaid bool
	}{
		{nil, 0, false},
		{plain, 2, true},
		{fmt.Errorf("write plan.json: %w", syscall.ENOSPC), 3, true},
		{cli.ExitStatus(4), 4, false},
		{fmt.Errorf("run: %w", cli.ExitStatus(1)), 1, false},
		{cli.HarnessError(plain), 3, true},
		{fmt.Errorf("run: %w", cli.HarnessError(plain)), 3, true},
		{cli.UsageError(plain), 64, true},
		{cli.HarnessError(nil), 0, false},
		{cli.HarnessError(cli.ExitStatus(1)), 1, false}, // everything has been said
	} {
		if status, unsaid := cli.ExitCode(c.err); status != c.status || unsaid != c.unsaid {
			t.Errorf("%v: status %d, unsaid %t; want %d, %t", c.err, status, unsaid, c.status, c.unsaid)
		}
	}
	if err := cli.UsageError(plain); !errors.Is(err, plain) || err.Error() != "plain" {
		t.Errorf("the error itself is lost: %v", err)
	}
}
