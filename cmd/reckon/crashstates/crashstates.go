// Package crashstates implements reckon crash-states, which restarts a store from disk states that a power cut can leave.
package crashstates

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/moby/sys/reexec"
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/flags"
	"github.com/reckon-bench/reckon/reckon/machine/host"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/series"
)

// options are the flags of the command.
type options struct {
	images, only, jobs int
	seed               uint64
	duration           time.Duration
	location           string
}

// New returns the command.
func New(group string) *cobra.Command {
	var o options
	cmd := &cobra.Command{
		Use:     "crash-states <system> <workload> [-- FLAG...]",
		Short:   "Restart a store from the disk states that a power cut can leave, and look for lost data",
		GroupID: group,
		Long: `Records what a store of one member writes to its disk under load, and every flush. Then makes images of the disk as a
power cut may leave it: all that was written before a flush, and of what was written after it, up to the next, any part. On
each of them the store is started, and must have every write that it had acknowledged.

  reckon crash-states etcd uniform                        record, and try 300 images
  reckon crash-states etcd uniform -- --rate 500          with flags of the run
  reckon crash-states DIR --images 1000                   more images of what was recorded
  reckon crash-states DIR --only 137                      one of them again; its image and log are kept

The exit status is 1 if a write is missing or the store does not start.`,
		Args: cobra.ArbitraryArgs,
		RunE: o.run,
	}
	fs := cmd.Flags()
	fs.IntVar(&o.images, "images", 300, "how many images are tried")
	fs.IntVar(&o.only, "only", 0, "try the image of this number alone, and keep it")
	fs.IntVar(&o.jobs, "jobs", 2, "how many images are tried at a time")
	fs.Uint64Var(&o.seed, "seed", 1, "what the load and the images are derived from")
	flags.SecondsVar(fs, &o.duration, "duration", 10*time.Second, "how long the load lasts")
	fs.StringVar(&o.location, "result-location", "", "the run's directory, which must not exist (default runs/TIME-crash-states)")
	return cmd
}

// maxImages bounds --images and --only.
const maxImages = 1_000_000

func (o *options) run(cmd *cobra.Command, args []string) error {
	var runFlags []string
	if at := cmd.ArgsLenAtDash(); at >= 0 {
		args, runFlags = args[:at], args[at:]
	}
	setsNodes := func(f string) bool { return f == "--number-nodes" || strings.HasPrefix(f, "--number-nodes=") }
	switch {
	case o.images < 1 || o.images > maxImages:
		return fmt.Errorf("--images %d: want 1 to %d", o.images, maxImages)
	case o.only < 0 || o.only > maxImages:
		return fmt.Errorf("--only %d: want the number of an image, from 1 on", o.only)
	case o.jobs < 1 || o.jobs > 64:
		return fmt.Errorf("--jobs %d: want 1 to 64", o.jobs)
	case len(args) == 1 && len(runFlags) == 0:
		dir, err := results.Open(args[0])
		if err != nil {
			return err
		}
		return o.judge(dir.Path())
	case slices.ContainsFunc(runFlags, setsNodes):
		return errors.New("--number-nodes: crash-states always runs one node, " +
			"so that no replica can hide lost writes; leave it out")
	case len(args) != 2:
		return errors.New("want a system and a workload, or the directory of an earlier run; for example: reckon crash-states etcd uniform")
	}
	if err := checkKeepsHistory(args[0]); err != nil {
		return err
	}
	if o.location == "" {
		o.location = filepath.Join("runs", time.Now().Format("20060102-150405")+"-crash-states")
	}
	if err := o.record(args[0], args[1], runFlags); err != nil {
		return err
	}
	return o.judge(o.location)
}

// checkKeepsHistory returns an error if the system's nodes cannot list the writes that they have.
func checkKeepsHistory(system string) error {
	reg, err := reckon.Systems.Lookup(system)
	if err != nil {
		return err
	}
	if _, ok := reg.New(pflag.NewFlagSet(system, pflag.ContinueOnError)).(reckon.Historian); !ok {
		return fmt.Errorf("system %s has no change history to compare acknowledged writes with; use etcd", system)
	}
	return nil
}

// record runs the store under load, and records its disk. Links have no delay, so that a premature acknowledgement
// reaches the client before the write reaches the disk.
func (o *options) record(system, workload string, runFlags []string) error {
	args := append([]string{
		"run", system, "simple", workload, "none", "--number-nodes", "1", "--record-disks", "--keep-data",
		"--failure-timeout", "200ms", "--link-latency", "0",
		"--duration", o.duration.String(), "--seed", strconv.FormatUint(o.seed, 10), "--result-location", o.location,
	}, runFlags...)
	cmd := exec.Command(reexec.Self(), args...)
	cmd.Args[0] = "reckon" // a test binary acts as reckon under this name
	cmd.Stdin = os.Stdin
	cmd.Stderr = os.Stderr
	err := cmd.Run()
	if ended, ok := errors.AsType[*exec.ExitError](err); ok {
		switch ended.ExitCode() {
		case cli.HarnessStatus: // an inconclusive run, such as one whose generator lagged, is still usable
			return nil
		case results.StatusUnknown.Exit(): // so is one that was too short to decide a check
			if s, err := series.Summary(o.location); err == nil && !s.Interrupted {
				return nil
			}
		}
		return cli.ExitStatus(max(1, ended.ExitCode())) // the child has printed the reason
	}
	return err
}

// judge tests the images in an isolated process tree, which prints the results.
func (o *options) judge(dir string) error {
	cmd := reexec.Command(role, dir, strconv.Itoa(o.images), strconv.Itoa(o.only), strconv.Itoa(o.jobs), strconv.FormatUint(o.seed, 10))
	cmd.Stdout = os.Stdout
	cmd.Stderr = os.Stderr
	err := host.RunIsolated(cmd)
	if ended, ok := errors.AsType[*exec.ExitError](err); ok {
		return cli.ExitStatus(max(1, ended.ExitCode()))
	}
	return err
}
