package cli_test

import (
	"errors"
	"fmt"
	"syscall"
	"testing"

	"github.com/stretchr/testify/assert"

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
		status, unsaid := cli.ExitCode(c.err)
		assert.Equal(t, c.status, status, "%v", c.err)
		assert.Equal(t, c.unsaid, unsaid, "%v", c.err)
	}
	err := cli.UsageError(plain)
	assert.ErrorIs(t, err, plain, "the error itself is lost")
	assert.EqualError(t, err, "plain", "the error itself is lost")
}
