// Package lab is the command that runs plans in a virtual machine whose clock counts instructions
// (package reckon/lab), so that the same seed gives the same directory, byte for byte.
package lab

import (
	"fmt"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
	"github.com/reckon-bench/reckon/cmd/reckon/simulate"
	"github.com/reckon-bench/reckon/reckon/flags"
)

// Options are the flags of lab that are no part of a run.
type Options struct {
	Verbose  bool   // print all rows of the scorecard
	Suite    string // the Debian release whose kernel the machine has
	Memory   int    // MiB
	Location string // the run's directory; default runs/TIME-ARGUMENTS
	KeepData bool
	BreakAt  string // the breakpoint at which to show a prompt, if any
}

// The range of --memory. Three nodes do not fit in less than the minimum.
const minMemoryMiB, maxMemoryMiB = 1024, 65536

// Bind declares the flags.
func (o *Options) Bind(fs *pflag.FlagSet) {
	fs.StringVar(&o.Suite, "kernel", "trixie", "the Debian release whose kernel the machine has: trixie (6.12) or bookworm (6.1)")
	fs.IntVar(&o.Memory, "memory", 2048, "the machine's memory in MiB; all its files are in it, the data of the members too")
	flags.AllowSizeUnits(fs, "memory", 1<<20)
	o.BindBreak(fs)
	for _, name := range []string{"kernel", "memory", "break-at"} {
		_ = fs.SetAnnotation(name, simulate.NotOfTheRun, []string{}) // the flag is there
	}
}

// BindBreak declares --break-at, which also applies to replays.
func (o *Options) BindBreak(fs *pflag.FlagSet) {
	fs.StringVar(&o.BreakAt, "break-at", "", "replay the run, stop it at a time of the load (2.5s), "+
		"at an event (fault, leads:2) or where a check became invalid (invalid), and show a prompt")
}

func (o Options) check() error {
	if o.Memory < minMemoryMiB || o.Memory > maxMemoryMiB {
		return fmt.Errorf("--memory %d: want from %d to %d (MiB)", o.Memory, minMemoryMiB, maxMemoryMiB)
	}
	if o.BreakAt != "" {
		_, err := cli.ParseBreakpoint(o.BreakAt)
		return err
	}
	return nil
}
