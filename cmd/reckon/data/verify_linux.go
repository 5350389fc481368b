package data

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/reckon-bench/reckon/results/show/figure"
	"github.com/reckon-bench/reckon/workloads/data/damage"
	"github.com/reckon-bench/reckon/workloads/data/disk"
	"github.com/reckon-bench/reckon/workloads/data/tree"
)

// A verification holds the flags and the findings of one run of "reckon data verify".
type verification struct {
	source     treeSource
	options    disk.Options
	generation int
	json       bool
	snapshotOf string
	plot       string
	damaged    []figure.DamagedFile  // of all trees
	kinds      map[damage.Kind]int64 // of all trees
	lost       map[string]string     // by host: why it has no tree to verify
	// heldText has the reports of damaged trees by their worst finding, so that the worst can be printed first.
	heldText    [damage.Lost + 1]bytes.Buffer
	flagChanged func(flag string) bool
}

func newVerify() *cobra.Command {
	v := verification{kinds: map[damage.Kind]int64{}, lost: map[string]string{}}
	cmd := &cobra.Command{
		Use: "verify DIR", Short: "Compare the file systems in a directory with what their generation holds",
		Long: `Compare the file systems in a directory with what their generation holds: names, types, sizes, every byte, holes, links,
modes, owners, times and extended attributes, and that there is nothing else. Of wrong bytes it says which file,
generation and offset they come from. What they are is read from their labels, which a backup keeps too;
without one, --config says it, or flags.
` + exitStatusHelp,
		Args: requireOneDirectory,
		RunE: func(cmd *cobra.Command, args []string) error {
			v.flagChanged = cmd.Flags().Changed
			ok, err := v.run(cmd, args[0])
			for _, text := range slices.Backward(v.heldText[:]) {
				fmt.Fprint(cmd.OutOrStdout(), text.String())
			}
			if err == nil && v.plot != "" && len(v.damaged) > 0 {
				err = showFindings(v.plot, v.damaged, v.kinds)
			} else if err == nil && v.plot != "" && !ok {
				fmt.Fprintln(os.Stderr, "note: no plot was drawn, as no file has wrong bytes")
			}
			if err == nil && !ok {
				err = exitDamaged
			}
			return err
		},
	}
	fs := cmd.Flags()
	v.source.bind(fs)
	bindOptions(fs, &v.options)
	fs.IntVar(&v.generation, "generation", 0, "the generation that should be there (default the newest label's)")
	fs.BoolVar(&v.options.AllowExtra, "allow-extra", false,
		"files and directories that no generation has are no damage")
	fs.BoolVar(&v.options.Cached, "cached", false, "read through the page cache, which can hide damage on the device")
	fs.StringVar(&v.snapshotOf, "snapshot-of", "",
		"DIR is a snapshot that advance --snapshot-cmd took of the tree in this directory")
	fs.StringVar(&v.plot, "plot", "", "draw wrong bytes by origin as SVG into this file, if there are any")
	fs.BoolVar(&v.json, "json", false, "print one JSON object for each file system")
	return cmd
}

// run verifies all file systems in dir, and reports whether nothing is damaged.
func (v *verification) run(cmd *cobra.Command, dir string) (bool, error) {
	ctx, stop := interruptContext(cmd)
	defer stop()
	places, labels, err := v.expectedTrees(ctx, dir)
	if err != nil {
		return false, err
	}
	if v.snapshotOf != "" {
		return v.verifySnapshot(cmd, places, labels)
	}
	trees := make([]*tree.Tree, len(places))
	generation := v.generation
	if !v.flagChanged("generation") {
		if generation, err = newestGeneration(places, labels); err != nil {
			return false, err
		}
	}
	ok := len(v.lost) == 0
	for i, l := range labels {
		if trees[i], err = tree.New(l.Spec, max(generation, l.Generation, 0)); err != nil {
			return false, fmt.Errorf("verify %s: %w", places[i].dir, err)
		}
		if l.Generation < generation && !v.flagChanged("generation") {
			ok = false
			fmt.Fprintf(cmd.ErrOrStderr(), "%s: its label has generation %d, but another host has %d; "+
				"to verify it alone, give --host\n", damage.Printable(places[i].Name), l.Generation, generation)
		}
	}
	for _, name := range slices.SortedFunc(maps.Keys(v.lost), compareHosts) {
		if err := v.printLost(cmd.OutOrStdout(), filepath.Join(dir, name), v.lost[name], generation); err != nil {
			return false, err
		}
	}
	for i, p := range places {
		view, err := trees[i].At(generation)
		if err != nil {
			return false, err
		}
		others := append(append([]*tree.Tree{}, trees[:i]...), trees[i+1:]...)
		r, err := v.verifyTree(ctx, cmd.OutOrStdout(), p, labels[i], view, others)
		if err != nil {
			return false, fmt.Errorf("verify %s: %w", p.dir, err)
		}
		ok = ok && r.OK()
	}
	return ok, nil
}

// optionsFor returns the options for one tree. They skip what its label says was never written.
func (v *verification) optionsFor(l disk.Label) disk.Options {
	o := v.options
	o.NoOwners = o.NoOwners || !l.Owners
	o.NoXattrs = o.NoXattrs || !l.Xattrs
	o.NoHoles = o.NoHoles || !l.Holes
	o.Progress = new(disk.Progress)
	return o
}

// verifyTree verifies one file system and prints the result.
func (v *verification) verifyTree(
	ctx context.Context, out io.Writer, p treeDir, l disk.Label, view *tree.View, others []*tree.Tree,
) (*damage.Report, error) {
	o := v.optionsFor(l)
	begin := time.Now()
	hide := showProgress(os.Stderr, "verify "+p.Name, o.Progress)
	r, err := disk.Verify(ctx, p.dir, view, o, others...)
	hide()
	if err != nil {
		return nil, err
	}
	return r, v.printReport(out, p, r, view, begin)
}

// unverifiedNote ends a tree's last line. The root is often a mount point, so no generation sets its attributes.
const unverifiedNote = "directories' times, added extended attributes, " +
	"and the root directory's owner, mode and times were not verified"

// acceptingFlags has a hint for each kind of damage that a flag can accept.
var acceptingFlags = map[damage.Kind]string{
	damage.Extra: "; --allow-extra accepts names that no generation has",
	damage.Hole:  "; --no-holes accepts filled holes",
	damage.Owner: "; --no-owners accepts other owners",
	damage.Xattr: "; --no-xattrs accepts wrong extended attributes",
}

// printReport prints the report of one file system, or adds it to heldText. It collects the findings for --plot.
func (v *verification) printReport(out io.Writer, p treeDir, r *damage.Report, view *tree.View, begin time.Time) error {
	v.damaged = append(v.damaged, showDamagedFiles(p.Name, r, view)...)
	var hints strings.Builder
	for _, kind := range slices.Sorted(maps.Keys(r.Kinds)) {
		v.kinds[kind] += r.Kinds[kind]
		hints.WriteString(acceptingFlags[kind])
	}
	if v.json {
		return printJSON(out, p.dir, r)
	}
	if !r.OK() {
		out = &v.heldText[r.Damage[0].Kind.Severity()]
	}
	result := showDamage(out, p.Name, r)
	t := view.Totals()
	if !r.OK() && r.Damage[0].Kind.Severity() < damage.WrongContent {
		fmt.Fprintf(out, "%s: all content is right%s\n", p.dir, hints.String())
	}
	fmt.Fprintf(out, "%s: generation %d: %s: %d of %d names and %d of %d directories are right; %s; %s\n",
		p.dir, r.Generation, result, r.Files, t.Files, r.Directories, t.Directories,
		showTook(begin, r.Bytes), unverifiedNote)
	return nil
}

// printLost prints the report of a host that has no tree.
func (v *verification) printLost(out io.Writer, dir, what string, generation int) error {
	v.kinds[damage.Missing]++
	if v.json {
		r := &damage.Report{Generation: generation, Skipped: []string{}}
		r.Add(damage.Damage{Path: ".", Kind: damage.Missing, What: what})
		return printJSON(out, dir, r)
	}
	fmt.Fprintf(out, "%s: missing: DAMAGED: %s\n", dir, what)
	return nil
}

func printJSON(out io.Writer, dir string, r *damage.Report) error {
	return json.NewEncoder(out).Encode(struct {
		Directory string `json:"directory"`
		OK        bool   `json:"ok"`
		*damage.Report
	}{dir, r.OK(), r})
}
