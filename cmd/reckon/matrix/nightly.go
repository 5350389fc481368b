package matrix

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/matrix"
	"github.com/reckon-bench/reckon/results/study/matrix/campaign"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
	"github.com/reckon-bench/reckon/results/study/site"
)

// A nightly is what matrix and merge do around the comparison of a night. The zero value does nothing.
type nightly struct {
	keep int    // the value of --keep, or 0
	site string // the absolute path of --site, or ""
	// copies is set if a night outside the history is copied into it.
	copies bool
}

// beginNightly checks --keep and --site, and removes the former site unless isDryRun is set. Call it before any other
// check, so that a night that cannot start leaves no stale site. used has the other paths that the command names.
func (b *baselineFlags) beginNightly(isDryRun bool, used ...string) (n nightly, err error) {
	switch {
	case b.dir == "" && (b.keep != nil || b.site != ""):
		return n, errors.New("--keep and --site need --baseline DIR")
	case b.site != "":
		if n.site, err = beginSite(b.site, isDryRun, append([]string{b.dir}, used...)); err != nil {
			return n, fmt.Errorf("--site %s: %w", b.site, err)
		}
	}
	if b.keep == nil {
		return n, nil
	}
	if *b.keep < 1 {
		return n, fmt.Errorf("--keep %d: must be at least 1", *b.keep)
	}
	n.keep = *b.keep
	n.copies = true
	return n, nil
}

// beginSite returns the absolute path of the site, after it has checked and cleared it.
func beginSite(out string, isDryRun bool, used []string) (string, error) {
	for _, path := range used {
		if path != "" && (isInside(path, out) || isInside(out, path)) {
			return "", fmt.Errorf("it overlaps %s, and is replaced every night; name a directory of its own", path)
		}
	}
	out, err := filepath.Abs(out)
	if err != nil {
		return "", err
	}
	if isDryRun {
		return out, site.CheckReplaceable(out)
	}
	return out, site.Clear(out)
}

// isInside reports whether the path is the directory, or lies below it. Neither needs to exist.
func isInside(path, dir string) bool {
	_, ok := pathBelow(path, dir)
	return ok
}

// pathBelow returns the path relative to the directory, with the links in both resolved. ok is false if it is outside.
func pathBelow(path, dir string) (relative string, ok bool) {
	relative, err := filepath.Rel(resolve(dir), resolve(path))
	return relative, err == nil && filepath.IsLocal(relative)
}

// resolve returns the absolute path, without links in the part of it that exists.
func resolve(path string) string {
	path, _ = filepath.Abs(path) // without a working directory, every later use of the path fails
	if resolved, err := filepath.EvalSymlinks(path); err == nil || filepath.Dir(path) == path {
		return resolved
	}
	return filepath.Join(resolve(filepath.Dir(path)), filepath.Base(path))
}

// stores reports whether a night at the path gets into the history.
func (n nightly) stores(path string, b *index.Baseline) bool {
	return n.copies || isInside(path, b.Dir)
}

// checkStored returns an error if the site would lack the night at the path, and so show an earlier one as the latest.
func (n nightly) checkStored(path string, b *index.Baseline) error {
	if n.site == "" || n.stores(path, b) {
		return nil
	}
	return fmt.Errorf("--site shows the nights in --baseline, and %s lies elsewhere; add --keep 30 to copy it", path)
}

// isGated reports whether a regression fails the matrix. A drill measures no times, so its gate is off by default.
func isGated(b *index.Baseline, x *index.Index) bool {
	if b == nil || !b.Gate {
		return false
	}
	return !b.GateByDefault || campaign.ExtensionOf(x) == nil
}

// checkRepeats returns an error if a gate would test one run of each configuration, only because that is the default.
func checkRepeats(b *index.Baseline, f *matrix.File, x *index.Index) error {
	if f.StatesRepeats || !isGated(b, x) || campaign.ExtensionOf(x) != nil {
		return nil
	}
	return fmt.Errorf("%s has no repeats, and with one run a night the gate misses most regressions; "+
		"add the line \"repeats: 5\"", f.Name)
}

// announceLostHistory says at the start of a night that it cannot pass.
func announceLostHistory(b *index.Baseline, x *index.Index) {
	if isGated(b, x) && b.Lost && !b.Accept {
		cli.Line(os.Stderr, "warning: ", "the history is lost, as "+b.Dir+" does not exist, so this night cannot pass "+
			"(exit status 4). For a first night, create that directory or add --accept.")
	}
}

// conclude stores and publishes the compared night, and prints its result. A night that does not pass keeps its status,
// even if it cannot be stored.
func (n nightly) conclude(dir *campaign.Dir) error {
	err := n.publish(dir)
	status := Print(os.Stdout, dir)
	switch {
	case err == nil && n.site != "":
		fmt.Fprintf(cli.Printable(os.Stdout), "site: %s\n", filepath.Join(n.site, index.PageFile))
	case err != nil && status == nil:
		return cli.HarnessError(err)
	case err != nil:
		cli.Line(os.Stderr, "reckon: ", err.Error())
	}
	return status
}

// publish puts the night into the history, deletes old nights, and writes the site.
func (n nightly) publish(dir *campaign.Dir) (err error) {
	b := dir.Index.Baseline
	if b == nil {
		return nil
	}
	stored := dir.Path()
	if n.copies && !isInside(stored, b.Dir) {
		if stored, err = copyNight(b.Dir, dir); err != nil {
			return fmt.Errorf("copy the night into --baseline: %w", err)
		}
	}
	if n.keep > 0 {
		if err := deleteOldNights(b.Dir, dir.Index, n.keep); err != nil { // they only take space
			cli.Line(os.Stderr, "warning: ", "delete old nights: "+err.Error())
		}
	}
	if n.site == "" {
		return nil
	}
	defer cli.Announce(os.Stderr, cli.Patience, "writing the site")()
	s, err := site.New(b.Dir)
	if err == nil {
		path, _ := pathBelow(stored, b.Dir)
		err = s.Replace(n.site, site.Night{Dir: dir.Path(), Path: path})
	}
	if err != nil {
		return fmt.Errorf("--site %s: %w", n.site, err)
	}
	return nil
}

// extendAcceptCommand lets the command that accepts the night write the site again.
func (n nightly) extendAcceptCommand(b *index.Baseline) {
	if b.AcceptCommand != "" && n.site != "" {
		b.AcceptCommand += " --site " + results.Quote(n.site)
	}
}
