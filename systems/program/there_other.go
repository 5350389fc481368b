//go:build !linux

package program

import (
	"context"
	"os/exec"

	"github.com/reckon-bench/reckon/reckon"
)

// startOnHost starts the command on this host, since only Linux has others.
func startOnHost(_ context.Context, cmd *exec.Cmd, _ string, _ reckon.Dial) error { return cmd.Start() }
