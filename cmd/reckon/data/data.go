// Package data holds the command "reckon data": it generates file systems from a seed, takes them through
// generations of changes, verifies them without a copy, and says where bytes come from.
//
// # What to read first
//
// docs/tools/data.md is the user's guide. generate_linux.go is the shortest path through all layers.
//
// # Where things are
//
// Commands have their own files: stat.go, for example, has the columns of "reckon data stat".
// The files show_*.go format and plot their results.
// The packages in workloads/data are a library. Each imports only those before it:
//
//	stream    the bytes of a file, at any offset
//	tree      names, directories, links and attributes, at any generation
//	damage    what is wrong with a file system, and where its wrong bytes come from
//	disk      writes, advances and verifies a directory
//	expect    compares what is written to a mount with what a restore should write
//	config    what --config reads, and how well bytes compress
//	remote    the same trees over HTTP, gRPC and Thrift
//	mount     the same trees through FUSE
//
// # How to test only this
//
//	go test -short ./cmd/reckon/data ./workloads/data/...
//
// # What may change freely
//
// Everything but the bytes: the golden files of stream and tree pin what a seed generates. Trees that
// users generated must verify with every later version (format in .reckon-data.json).
package data

import (
	"context"
	"fmt"
	"os/signal"

	"github.com/spf13/cobra"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
	"github.com/reckon-bench/reckon/reckon/machine/proc"
)

// exitStatusHelp ends the long help of each command.
const exitStatusHelp = `
Exit status: 0 success, 1 something is damaged, 2 wrong usage or it could not be done.`

// exitDamaged is the exit status when a verification finds damage.
const exitDamaged cli.ExitStatus = 1

// New returns the command "reckon data", as a member of the given help group.
func New(group string) *cobra.Command {
	parent := &cobra.Command{
		Use: "data", Short: "Generate and verify file systems whose every byte names its origin", GroupID: group,
		Long: `Generate file systems: directories, files, symbolic and hard links, holes and attributes, all from a seed; take them
through generations of changes; verify them without a copy; and say of any bytes which file, generation and
offset they come from.
` + exitStatusHelp,
	}
	return cli.NewSuite(parent, newGenerate(), newAdvance(), newVerify(),
		newIdentify(), newStat(), newMount(), newServe(), newExpect())
}

// interruptContext returns a context that is cancelled by an interrupt signal.
func interruptContext(cmd *cobra.Command) (context.Context, context.CancelFunc) {
	return signal.NotifyContext(cmd.Context(), proc.Interrupts()...)
}

// requireOneDirectory accepts exactly one argument.
func requireOneDirectory(cmd *cobra.Command, args []string) error {
	if len(args) != 1 {
		return fmt.Errorf("data %s: want one directory, and got %d", cmd.Name(), len(args))
	}
	return nil
}
