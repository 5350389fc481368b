package compose

import (
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/compose-spec/compose-go/v2/interpolation"
	"github.com/compose-spec/compose-go/v2/tree"

	"github.com/reckon-bench/reckon/reckon/flags"
)

// maxFileBytes limits a Compose file, and each file that it names for the parser to read.
const maxFileBytes = 1 << 20

// The settings that name other Compose files or their directories, and those that name files of variables or labels.
var (
	projectReferences = strings.Fields(`include.[] include.[].path include.[].path.[] include.[].project_directory
		services.*.extends.file`)
	variableReferences = strings.Fields(`include.[].env_file include.[].env_file.[] services.*.env_file
		services.*.env_file.[] services.*.env_file.[].path services.*.label_file services.*.label_file.[]`)
)

// A sizeGuard checks files before the parser reads them, which it does without a limit. The parser's only hook for all
// of them is the conversion of interpolated values. That does not say which file a value is in, so a relative path is
// checked in the directories of all Compose files that were named so far.
type sizeGuard struct {
	dirs []string
	err  error // the first refusal
}

// install adds the guard to the parser's conversions.
func (g *sizeGuard) install(options *interpolation.Options) {
	options.TypeCastMapping = maps.Clone(options.TypeCastMapping)
	for _, setting := range slices.Concat(projectReferences, variableReferences) {
		options.TypeCastMapping[tree.Path(setting)] = func(name string) (any, error) {
			g.checkReference(name, slices.Contains(projectReferences, setting))
			return name, g.err
		}
	}
}

func (g *sizeGuard) checkReference(name string, isProject bool) {
	dirs := g.dirs
	if home, err := os.UserHomeDir(); err == nil && strings.HasPrefix(name, "~") {
		dirs = []string{home}
		name = name[1:]
	} else if filepath.IsAbs(name) {
		dirs = []string{""}
	}
	for _, dir := range dirs {
		path := filepath.Join(dir, name)
		info, err := os.Stat(path)
		if err != nil {
			continue // the parser reports it, if it needs the file
		}
		if !isProject {
			flags.NoteSecret(path)
		}
		if !info.IsDir() {
			g.checkFile(path, info)
			path = filepath.Dir(path)
		}
		if isProject {
			g.addProjectDir(path)
		}
	}
}

// addProjectDir checks the directory's .env. That may be a pipe, as password managers provide it.
func (g *sizeGuard) addProjectDir(dir string) {
	if slices.Contains(g.dirs, dir) {
		return
	}
	g.dirs = append(g.dirs, dir)
	path := filepath.Join(dir, ".env")
	if info, err := os.Stat(path); err == nil && info.Mode()&(fs.ModeDir|fs.ModeNamedPipe) == 0 {
		flags.NoteSecret(path)
		g.checkFile(path, info)
	}
}

func (g *sizeGuard) checkFile(path string, info fs.FileInfo) {
	flags.NoteOpened(path)
	if path != os.DevNull && (!info.Mode().IsRegular() || info.Size() > maxFileBytes) {
		if g.err == nil {
			g.err = fmt.Errorf("read %s: want a regular file of at most %d bytes", path, maxFileBytes)
		}
	}
}
