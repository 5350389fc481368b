package site

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"

	"github.com/reckon-bench/reckon/reckon/machine/files"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/archive"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
)

// A nightly replaces its site every night. The directory itself stays, as it may be a mount point. The manifest
// shows what reckon wrote there, so it is the first file to come and the last to go. The first page is the last
// to come and the first to go. So a killed process leaves no stale verdict, and nothing that the next night refuses.

// draftPrefix begins the name of the directory in which a site is written, inside the one that it replaces.
const draftPrefix = ".new-site-"

var draftName = regexp.MustCompile(`^` + regexp.QuoteMeta(draftPrefix) + `\d+$`)

// CheckReplaceable returns an error unless the directory is missing, is empty, or holds only what reckon wrote
// into a site.
func CheckReplaceable(out string) error {
	_, err := siteEntries(out)
	return err
}

// Clear removes the site in the directory. It removes nothing if CheckReplaceable would return an error.
func Clear(out string) error {
	names, err := siteEntries(out)
	if err != nil {
		return err
	}
	for _, name := range slices.Backward(names) {
		if err := os.RemoveAll(filepath.Join(out, name)); err != nil {
			return err
		}
	}
	return nil
}

// siteEntries returns the names in the directory of a site, in the order in which they are published.
func siteEntries(out string) (names []string, _ error) {
	if _, err := os.Lstat(out); errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	entries, err := os.ReadDir(out)
	if err != nil {
		return nil, err
	}
	if err := checkManifest(out); err != nil {
		return nil, err
	}
	for _, e := range entries {
		names = append(names, e.Name())
	}
	rank := map[string]int{manifestFile: -1, index.JUnitFile: 1, linksOf(true).Runs: 2}
	slices.SortStableFunc(names, func(a, b string) int { return rank[a] - rank[b] })
	return names, nil
}

// A Night is the matrix that a nightly has just finished.
type Night struct {
	Dir  string // has all its files
	Path string // of the night or its copy, below the site's root
}

// Replace writes the site and the night's junit.xml into the directory, in place of an earlier site.
func (s *Site) Replace(out string, night Night) error {
	if err := Clear(out); err != nil {
		return err
	}
	if err := results.MkdirAll(out); err != nil {
		return err
	}
	scratch, err := os.MkdirTemp(out, draftPrefix)
	if err != nil {
		return err
	}
	defer os.RemoveAll(scratch)
	draft := filepath.Join(scratch, "site")
	if err := s.exportWithNight(draft, night); err != nil {
		return err
	}
	if err := files.GiveToOwner(draft, out); err != nil {
		return err
	}
	names, err := siteEntries(draft)
	if err != nil {
		return err
	}
	for _, name := range names {
		if err := os.Rename(filepath.Join(draft, name), filepath.Join(out, name)); err != nil {
			return err
		}
	}
	return nil
}

// exportWithNight is Export with the night's junit.xml. If the root has only a copy of the night, it also publishes
// the reports and figures of the original.
func (s *Site) exportWithNight(out string, night Night) error {
	if err := s.exportFiles(out, false); err != nil {
		return err
	}
	published := filepath.Join(out, runsDir, night.Path)
	if _, err := os.Stat(filepath.Join(s.index.Root, night.Path, index.PageFile)); err != nil {
		x, err := archive.Open(night.Dir)
		if err != nil {
			return err
		}
		if err := copyResults(x, newPublisher(x, new(publisher)), published, false); err != nil {
			return err
		}
	}
	junit, err := results.ReadRegular(filepath.Join(published, index.JUnitFile))
	if err != nil {
		return err
	}
	if err := os.WriteFile(filepath.Join(out, index.JUnitFile), junit, 0o666); err != nil {
		return err
	}
	return writeManifest(out)
}
