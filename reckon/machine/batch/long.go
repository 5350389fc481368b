package batch

import (
	"bytes"
	"encoding/gob"
	"fmt"
	"os"
	"os/exec"

	"github.com/reckon-bench/reckon/reckon/machine/proc"
)

// LongRole is the name under which reckon calls ServeLong.
const LongRole = "reckon-long"

// LongCommand returns a command that gets its arguments on standard input. Linux limits an argument to 128 KiB, and a
// flag may have the content of a larger file.
func LongCommand(args []string) *exec.Cmd {
	var input bytes.Buffer
	_ = gob.NewEncoder(&input).Encode(args) // a buffer takes any strings
	cmd := proc.Command(LongRole)
	cmd.Stdin = &input
	return cmd
}

// ServeLong calls run with the arguments of a LongCommand, and returns its exit status.
func ServeLong(run func(args []string) int) int {
	var args []string
	if err := gob.NewDecoder(os.Stdin).Decode(&args); err != nil {
		fmt.Fprintln(os.Stderr, "reckon: read the arguments:", err)
		return 2
	}
	return run(args)
}
