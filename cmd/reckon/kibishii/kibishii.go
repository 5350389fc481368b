// Package kibishii holds the command "reckon kibishii": it generates and verifies trees of files, on this
// machine or with workers on several that get their commands through etcd.
//
// # What to read first
//
// docs/tasks/kibishii.md has what users see. Then worker.go here, and workloads/kibishii/fleet, which has
// the protocol between callers and workers.
//
// # Where things are
//
//	workloads/kibishii        the format of a file, and how a tree is written and verified
//	workloads/kibishii/fleet  workers, their operations in etcd, and a caller
//	workloads/kibishii_linux.go        the workload of the same name
//
// # How to test only this
//
//	go test -short ./cmd/reckon/kibishii ./workloads/kibishii/...
//	make test-kibishii                 # workers in containers
//
// # What may change freely
//
// All but the bytes of files and the keys in etcd: they are those of the original Kibishii, whose verifier and
// callers must go on working.
package kibishii

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"slices"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
	"github.com/reckon-bench/reckon/reckon/flags"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/machine/capture"
	"github.com/reckon-bench/reckon/reckon/machine/proc"
	"github.com/reckon-bench/reckon/workloads/kibishii"
)

const exitStatusHelp = `
Exit status: 0 success, 1 something failed or is damaged, 64 wrong usage (2 means something else in "kibishii run").`

// New returns the command "reckon kibishii", as a member of the given help group.
func New(group string) *cobra.Command {
	parent := &cobra.Command{
		Use: "kibishii", Short: "Generate and verify trees of self-verifying files, in Kibishii's format", GroupID: group,
		Long: `Generate trees of files whose every block says where it belongs and carries a checksum, and verify them:
in the format of Kibishii, so that either verifies what the other generated.
` + exitStatusHelp,
	}
	parent.SetFlagErrorFunc(flagError)
	cli.NewSuite(parent, newTreeCommand(kibishii.CmdGenerate), newTreeCommand(kibishii.CmdVerify), newWorkerCommand(),
		newRunCommand())
	run := parent.RunE
	parent.RunE = func(cmd *cobra.Command, args []string) error { return cli.UsageError(run(cmd, args)) }
	return parent
}

// flagError turns a flag error into a usage error. For an unknown flag, it suggests the closest and lists all known
// ones.
func flagError(cmd *cobra.Command, err error) error {
	var unknown *pflag.NotExistError
	if !errors.As(err, &unknown) || len(unknown.GetSpecifiedName()) < 2 {
		return cli.UsageError(cmd.Root().FlagErrorFunc()(cmd, err))
	}
	var known []string
	cmd.Flags().VisitAll(func(f *pflag.Flag) { known = append(known, "--"+f.Name) })
	return cli.UsageError(flags.Suggest("flag", "--"+unknown.GetSpecifiedName(), known))
}

// bindSpec declares the flags that describe a tree. Their defaults are those of Velero's tests.
func bindSpec(fs *pflag.FlagSet, s *kibishii.Spec) {
	fs.IntVar(&s.Levels, "levels", 2, "levels of directories, the root's among them")
	fs.IntVar(&s.Dirs, "dirs", 10, "directories in each directory above the last level")
	fs.IntVar(&s.Files, "files", 10, "files in each directory")
	flags.BytesVar(fs, &s.Length, "length", 1<<10,
		"length of each file, a multiple of the block size; a bare number is bytes")
	flags.BytesVar(fs, &s.BlockSize, "block-size", 1<<10, "size of a block, at least 40 bytes; a bare number is bytes")
	fs.Int32Var(&s.Pass, "pass", 0, "number of the pass, which is written into every block")
}

const cachedUsage = "read through the page cache, which can hide damage on the device"

// newTreeCommand returns the command generate or verify.
func newTreeCommand(operation kibishii.Command) *cobra.Command {
	var s kibishii.Spec
	var o kibishii.Options
	var identity string
	var asJSON bool
	cmd := &cobra.Command{
		Use: string(operation) + " ROOT", Short: "Generate a tree of files below ROOT, which must exist",
		Long: "Generate a tree of files below ROOT, which must exist. At the end all of it is on the disk.\n" +
			"It replaces an earlier tree, but no other files.\n" + exitStatusHelp,
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) != 1 {
				return cli.UsageError(fmt.Errorf("kibishii %s: want one root directory, and got %d", operation, len(args)))
			}
			if identity != "" {
				var err error
				if o.Identity, err = kibishii.ParseIdentity(identity); err != nil {
					return cli.UsageError(err)
				}
			}
			if err := o.Validate(s); err != nil {
				return cli.UsageError(err)
			}
			if operation == kibishii.CmdGenerate {
				if err := kibishii.CheckReplaceable(args[0], s); err != nil {
					return cli.UsageError(err)
				}
			}
			return runTree(cmd, operation, args[0], s, o, asJSON)
		},
	}
	fs := cmd.Flags()
	bindSpec(fs, &s)
	fs.StringVar(&identity, "identity", "",
		"NODE/VOLUME that the tree belongs to; every block carries it and the file's path")
	fs.BoolVar(&asJSON, "json", false, "print the result as JSON")
	if operation == kibishii.CmdVerify {
		cmd.Short = "Verify the tree of files below ROOT"
		cmd.Long = "Verify the tree of files below ROOT: each file's type, length, and every block; and that " +
			"there is nothing else.\n" + exitStatusHelp
		fs.BoolVar(&o.AllowExtra, "allow-extra", false, "files and directories that do not belong to the tree are no damage")
		fs.BoolVar(&o.Cached, "cached", false, cachedUsage)
	}
	return cmd
}

// runTree generates or verifies, and prints the result.
func runTree(
	cmd *cobra.Command, operation kibishii.Command, root string, s kibishii.Spec, o kibishii.Options, asJSON bool,
) error {
	ctx, stop := signal.NotifyContext(cmd.Context(), proc.Interrupts()...)
	defer stop()
	execute := kibishii.Generate
	if operation == kibishii.CmdVerify {
		execute = kibishii.Verify
	}
	o.Progress = new(kibishii.Progress)
	hideBar := cli.Bar(os.Stderr, string(operation), func() (done, all cli.Amount) {
		d := o.Progress.Done()
		a := o.Progress.Total()
		return cli.Amount{Files: d.Files, Bytes: d.Bytes}, cli.Amount{Files: a.Files, Bytes: a.Bytes}
	})
	begin := time.Now()
	r, err := execute(ctx, root, s, o)
	took := time.Since(begin)
	hideBar()
	if asJSON {
		if err := json.NewEncoder(cmd.OutOrStdout()).Encode(r); err != nil {
			return fmt.Errorf("print the result: %w", err)
		}
	} else {
		printResult(cmd.OutOrStdout(), r, took)
	}
	switch {
	case err != nil:
		fmt.Fprintf(os.Stderr, "reckon: %s: %s\n", operation, history.Printable(err.Error()))
		return cli.ExitStatus(1)
	case !r.Success():
		return cli.ExitStatus(1)
	}
	return nil
}

// printResult prints the damage, followed by a summary line.
func printResult(w io.Writer, r kibishii.Result, took time.Duration) {
	w = history.PrintableWriter(w) // files may have any name
	for _, d := range r.Damage {
		printDamage(w, "", d)
	}
	if r.MoreDamage > 0 {
		fmt.Fprintf(w, "and %d more\n", r.MoreDamage)
	}
	printLimitations(w, r)
	if hint := otherPassHint(false, r); hint != "" {
		fmt.Fprintln(w, hint)
	}
	verdict := "ok"
	if !r.Success() {
		verdict = "failed"
	}
	rate := ""
	if took > 0 {
		rate = fmt.Sprintf(", %s/s", capture.Size(int64(float64(r.Bytes)/took.Seconds())))
	}
	fmt.Fprintf(w, "%s: %s; %s in %v%s\n", verdict, r, capture.Size(r.Bytes), took.Round(time.Millisecond), rate)
}

// printDamage prints the damage. If d.Found is set, it follows on an indented line.
func printDamage(w io.Writer, indent string, d kibishii.Damage) {
	fmt.Fprintln(w, indent+d.String())
	if d.Found != "" {
		fmt.Fprintln(w, indent+"    "+d.Found)
	}
}

// printLimitations says once what the verifies with these results could not see, and what the generates left.
func printLimitations(w io.Writer, results ...kibishii.Result) {
	var notes []string
	var leftovers int64
	for _, r := range results {
		leftovers += r.LeftoverFiles
		if r.Cmd != kibishii.CmdVerify || !r.Completed || r.Error != "" {
			continue
		}
		if !r.Identity {
			notes = append(notes, "without --identity, swapped volumes and files cannot be seen")
		}
		if r.FromMemory != "" {
			notes = append(notes, "files may have been read from memory: "+r.FromMemory)
		}
	}
	if leftovers > 0 {
		fmt.Fprintf(w, "warning: files or directories that are not part of this tree were left in place (%d); "+
			"remove them, or verify fails without --allow-extra\n", leftovers)
	}
	slices.Sort(notes)
	for _, note := range slices.Compact(notes) {
		fmt.Fprintln(w, "note:", note)
	}
}
