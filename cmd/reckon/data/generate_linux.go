package data

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon/flags"
	"github.com/reckon-bench/reckon/workloads/data/disk"
	"github.com/reckon-bench/reckon/workloads/data/tree"
)

// bindOptions declares the flags for the disk options.
func bindOptions(fs *pflag.FlagSet, o *disk.Options) {
	flags.CountVar(fs, &o.Workers, "workers", 1000, "files at a time (default twice the number of cores)")
	fs.BoolVar(&o.NoOwners, "no-owners", os.Geteuid() != 0,
		"leave owners alone, which only root can set (default true, except for root)")
	fs.Lookup("no-owners").DefValue = "false" // so that the help is the same for every user
	fs.BoolVar(&o.NoXattrs, "no-xattrs", false, "leave out extended attributes")
	fs.BoolVar(&o.NoHoles, "no-holes", false, "write or accept zeros in place of holes")
}

func newGenerate() *cobra.Command {
	var s treeSource
	var o disk.Options
	var generation int
	cmd := &cobra.Command{
		Use: "generate DIR", Short: "Write file systems into a directory, which may be absent or empty",
		Long: `Write file systems into a directory, which may be absent or empty: one into DIR itself, several into DIR/host1 and so
on. At the end all of it is on the disk. The same command goes on with what an interrupted one has left.
` + exitStatusHelp,
		Args: requireOneDirectory,
		RunE: func(cmd *cobra.Command, args []string) error {
			places, err := s.configuredDirs(args[0])
			if err != nil {
				return err
			}
			if len(places) > 1 {
				o.Hosts = len(places)
			}
			for i, p := range places { // check all before writing any
				places[i].Spec = p.specToContinue()
				if err := checkGeneration(places[i], generation, o); err != nil {
					return err
				}
			}
			ctx, stop := interruptContext(cmd)
			defer stop()
			for _, p := range places {
				if p.dir != args[0] {
					o.Host = p.Name
				}
				if err := generate(ctx, cmd, p, generation, o); err != nil {
					return fmt.Errorf("%s: %w", p.dir, err)
				}
			}
			return nil
		},
	}
	fs := cmd.Flags()
	s.bind(fs)
	bindOptions(fs, &o)
	fs.IntVar(&generation, "generation", 0, "the generation to write")
	return cmd
}

// checkGeneration returns an error if the generation cannot be generated into p.
func checkGeneration(p treeDir, generation int, o disk.Options) error {
	if _, err := tree.New(p.Spec, generation); err != nil {
		return err
	}
	if _, err := os.Stat(p.dir); err != nil {
		return nil // it will be made
	}
	_, err := disk.Prepare(p.dir, p.Spec, generation, o)
	return err
}

func viewAt(s tree.Spec, generation int) (*tree.View, error) {
	t, err := tree.New(s, generation)
	if err != nil {
		return nil, err
	}
	return t.At(generation)
}

func generate(ctx context.Context, cmd *cobra.Command, p treeDir, generation int, o disk.Options) error {
	v, err := viewAt(p.Spec, generation)
	if err != nil {
		return err
	}
	begin := time.Now()
	o.Progress = new(disk.Progress)
	hide := showProgress(os.Stderr, "generate "+p.Name, o.Progress)
	err = disk.Generate(ctx, p.dir, v, o)
	hide()
	if err == nil {
		fmt.Fprintf(cmd.OutOrStdout(), "%s: generation %d: %s; %s\n",
			p.dir, generation, showTotals(v.Totals()), showTook(begin, v.Totals().Bytes))
	}
	return err
}

func newAdvance() *cobra.Command {
	var s treeSource
	var o disk.Options
	var h snapshotHooks
	to := -1
	cmd := &cobra.Command{
		Use: "advance DIR", Short: "Take the file systems in a directory to their next generation",
		Long: `Take the file systems in a directory to their next generation, in place: only what changes is touched. The same command
goes on with what an interrupted one has left.
` + exitStatusHelp,
		Args: requireOneDirectory,
		RunE: func(cmd *cobra.Command, args []string) error {
			places, labels, err := s.labelledDirs(args[0])
			if err != nil {
				return err
			}
			if o.Snapshot, err = h.snapshotFunc(places); err != nil {
				return err
			}
			ctx, stop := interruptContext(cmd)
			defer stop()
			for i, p := range places {
				target := labels[i].Generation + 1
				if cmd.Flags().Changed("to") {
					target = to
					if to < labels[i].Generation {
						return fmt.Errorf("--to %d: %s is already at generation %d, and cannot go back",
							to, p.dir, labels[i].Generation)
					}
				}
				for at := labels[i].Generation; at < target; at++ {
					if err := advance(ctx, cmd, p, o); err != nil {
						return fmt.Errorf("%s: %w", p.dir, err)
					}
				}
			}
			return nil
		},
	}
	fs := cmd.Flags()
	fs.StringVar(&s.host, "host", "", "only this of several file systems, e.g. host3")
	flags.CountVar(fs, &o.Workers, "workers", 1000, "files at a time (default twice the number of cores)")
	fs.IntVar(&to, "to", 0, "the generation to go to (default the next)")
	h.bind(fs)
	return cmd
}

func advance(ctx context.Context, cmd *cobra.Command, p treeDir, o disk.Options) error {
	begin := time.Now()
	o.Progress = new(disk.Progress)
	hide := showProgress(os.Stderr, "advance "+p.Name, o.Progress)
	g, err := disk.Advance(ctx, p.dir, o)
	hide()
	if err != nil {
		return err
	}
	v, err := viewAt(p.Spec, g)
	if err != nil {
		return err
	}
	fmt.Fprintf(cmd.OutOrStdout(), "%s: generation %d: %s; %s\n",
		p.dir, g, showTotals(v.Totals()), showTook(begin, 0))
	return nil
}

// snapshotHooks are the shell commands that take a snapshot.
type snapshotHooks struct{ quiesce, take, release string }

func (h *snapshotHooks) bind(fs *pflag.FlagSet) {
	fs.StringVar(&h.take, "snapshot-cmd", "",
		"shell command that takes a snapshot of the tree, in $TREE, when half of the changes are written")
	fs.StringVar(&h.quiesce, "quiesce-cmd", "", "shell command to run before that, e.g. fsfreeze -f")
	fs.StringVar(&h.release, "release-cmd", "",
		"shell command to run after that, whatever became of it, e.g. fsfreeze -u")
}

// snapshotFunc returns the function that takes a snapshot, or nil if none was requested.
func (h *snapshotHooks) snapshotFunc(places []treeDir) (func(context.Context) error, error) {
	switch {
	case h.take == "" && h.quiesce == "" && h.release == "":
		return nil, nil
	case h.take == "":
		return nil, errors.New("--quiesce-cmd and --release-cmd only apply with --snapshot-cmd")
	case len(places) > 1:
		return nil, fmt.Errorf("--snapshot-cmd: needs exactly one tree, and there are %d; select one with --host",
			len(places))
	}
	dir := places[0].dir
	return func(ctx context.Context) (err error) {
		if h.release != "" {
			defer func() { // also after an interrupt, or the file system would stay frozen
				err = errors.Join(err, runHook(context.WithoutCancel(ctx), "--release-cmd", h.release, dir))
			}()
		}
		if h.quiesce != "" {
			if err := runHook(ctx, "--quiesce-cmd", h.quiesce, dir); err != nil {
				return err
			}
		}
		return runHook(ctx, "--snapshot-cmd", h.take, dir)
	}, nil
}

func runHook(ctx context.Context, flag, command, dir string) error {
	cmd := exec.CommandContext(ctx, "sh", "-c", command)
	cmd.Env = append(os.Environ(), "TREE="+dir)
	out, err := cmd.CombinedOutput()
	switch out = bytes.TrimSpace(out); {
	case err == nil:
		return nil
	case len(out) == 0:
		return fmt.Errorf("%s %q: %w", flag, command, err)
	}
	return fmt.Errorf("%s %q: %w: %s", flag, command, err, bytes.ReplaceAll(out, []byte("\n"), []byte(" ")))
}

// verifySnapshot verifies a snapshot against what its tree had written when it was taken. It reports whether
// nothing is damaged.
func (v *verification) verifySnapshot(cmd *cobra.Command, places []treeDir, labels []disk.Label) (bool, error) {
	if len(places) != 1 || v.flagChanged("generation") {
		return false, errors.New("--snapshot-of: needs exactly one tree, and cannot be combined with --generation")
	}
	p := places[0]
	l := labels[0]
	live, err := disk.ReadLabel(v.snapshotOf)
	if err != nil {
		return false, err
	}
	cut, err := disk.ReadCut(v.snapshotOf)
	if err != nil {
		return false, err
	}
	if live.Spec != l.Spec {
		return false, fmt.Errorf("verify %s: its tree (seed %d) is not a snapshot of %s (seed %d)",
			p.dir, l.Spec.Seed, v.snapshotOf, live.Spec.Seed)
	}
	if l.Writing != cut.Generation {
		return false, fmt.Errorf("verify %s: was not taken while the tree was advanced to generation %d, "+
			"as the last snapshot of %s was", p.dir, cut.Generation, v.snapshotOf)
	}
	after, err := viewAt(p.Spec, cut.Generation)
	if err != nil {
		return false, err
	}
	o := v.optionsFor(l)
	ctx, stop := interruptContext(cmd)
	defer stop()
	begin := time.Now()
	hide := showProgress(os.Stderr, "verify", o.Progress)
	r, err := disk.VerifySnapshot(ctx, p.dir, after.Tree(), cut, o)
	hide()
	if err != nil {
		return false, fmt.Errorf("verify %s: %w", p.dir, err)
	}
	return r.OK(), v.printReport(cmd.OutOrStdout(), p, r, after, begin)
}
