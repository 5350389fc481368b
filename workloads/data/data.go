// Package data holds the command "reckon data": it generates file systems from a seed, takes them through
// generations of changes, verifies them without a copy, and says where bytes come from.
//
// # What to read first
//
// docs/data.md has what users see. generate_linux.go is the shortest way through all layers.
//
// # Where things are
//
// One file for each command, such as stat.go with the columns of "reckon data stat"; show prints and draws.
// The packages below this one are a library. Each uses only those before it:
//
//	draw      random choices without state
//	stream    the bytes of a file, at any offset
//	tree      names, directories, links and attributes, at any generation
//	trace     which file, generation and offset bytes come from
//	damage    what is wrong with a file system, in words
//	disk      writes, advances and verifies a directory
//	expect    compares what is written to a mount with what a restore should write
//
// The rest is in workloads/internal/data:
//
//	codec     how well bytes compress
//	config    what --config reads
//	serve     the same trees over HTTP, remote over gRPC and Thrift, mount through FUSE
//
// # How to test only this
//
//	go test -short ./workloads/data/... ./workloads/internal/data/...
//
// # What may change freely
//
// Everything but the bytes: the golden files of draw, stream and tree hold what a seed gives, and trees that
// users generated must verify with every later version (format in .reckon-data.json).
package data

import (
	"context"
	"fmt"
	"os/signal"

	"github.com/spf13/cobra"

	"github.com/reckon-bench/reckon/internal/command/exit"
	"github.com/reckon-bench/reckon/internal/command/suite"
	"github.com/reckon-bench/reckon/reckon/child"
)

const exits = `
Exit status: 0 success, 1 something is damaged, 2 wrong usage or it could not be done.`

// damaged is the exit status of a verify that found something.
const damaged exit.Status = 1

// New returns the command, in the group of commands.
func New(group string) *cobra.Command {
	parent := &cobra.Command{
		Use: "data", Short: "Generate and verify file systems whose every byte names its origin", GroupID: group,
		Long: `Generate file systems: directories, files, symbolic and hard links, holes and attributes, all from a seed; take them
through generations of changes; verify them without a copy; and say of any bytes which file, generation and
offset they come from.
` + exits,
	}
	return suite.New(parent, newGenerate(), newAdvance(), newVerify(), newIdentify(), newStat(), newMount(), newServe(), newExpect())
}

// interruptible returns a context that an interrupt ends.
func interruptible(cmd *cobra.Command) (context.Context, context.CancelFunc) {
	return signal.NotifyContext(cmd.Context(), child.Interrupts()...)
}

// oneDirectory refuses any arguments but one.
func oneDirectory(cmd *cobra.Command, args []string) error {
	if len(args) != 1 {
		return fmt.Errorf("data %s: want one directory, and got %d", cmd.Name(), len(args))
	}
	return nil
}
