package site

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/reckon-bench/reckon/results"
)

// manifestFile lists what reckon wrote into a site, so that a nightly deletes nothing else. It is not hidden, because
// tools that copy a site often skip hidden files.
const manifestFile = "reckon-files.txt"

const manifestHeader = "# reckon wrote these files, and --site replaces them.\n"

// manifestLine returns the line for an entry at that path below the site. It has the entry's type, as ls shows it.
func manifestLine(path string, e fs.DirEntry) string {
	return e.Type().String()[:1] + " " + strconv.Quote(path) + "\n"
}

// walkSite calls visit for everything below the directory, except drafts. It follows no link inside it.
func walkSite(out string, visit func(path string, e fs.DirEntry) error) error {
	return fs.WalkDir(os.DirFS(out), ".", func(path string, e fs.DirEntry, err error) error {
		switch {
		case err != nil || path == ".":
			return err
		case e.IsDir() && draftName.MatchString(path):
			return fs.SkipDir
		}
		return visit(path, e)
	})
}

// writeManifest lists everything in the directory, which reckon has just written.
func writeManifest(out string) error {
	var text strings.Builder
	text.WriteString(manifestHeader)
	err := walkSite(out, func(path string, e fs.DirEntry) error {
		text.WriteString(manifestLine(path, e))
		return nil
	})
	if err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(out, manifestFile), []byte(text.String()), 0o666)
}

// checkManifest returns an error if the directory has anything that its manifest does not list.
func checkManifest(out string) error {
	content, _ := results.ReadRegular(filepath.Join(out, manifestFile)) // without it, reckon wrote nothing here
	lines, isSite := strings.CutPrefix(string(content), manifestHeader)
	listed := map[string]bool{}
	for line := range strings.Lines(lines) {
		listed[line] = true
	}
	return walkSite(out, func(path string, e fs.DirEntry) error {
		isListed := path == manifestFile || listed[manifestLine(path, e)]
		if isSite && isListed {
			return nil
		}
		return fmt.Errorf("it has %s, which is no part of a site of this reckon; move that away, "+
			"or name a new or empty directory", results.Quote(path))
	})
}
