// Apidiff prints what became incompatible in the Go packages that users can import: one line for each
// identifier, its package's path, a tab, and what changed.
//
//	go run . COMMIT   compare the working tree's packages with those of the commit
//
// It is a module of its own, so that reckon does not depend on what it needs.
package main

import (
	"errors"
	"flag"
	"fmt"
	"go/types"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/exp/apidiff"
	"golang.org/x/tools/go/packages"
)

const module = "github.com/reckon-bench/reckon/"

// programDirs hold programs and their parts, which are not offered for import.
var programDirs = []string{"cmd", "scripts", "examples", "deploy"}

func main() {
	root := flag.String("C", "../../../../..", "reckon's source")
	flag.Parse()
	if err := run(*root, flag.Arg(0)); err != nil {
		fmt.Fprintln(os.Stderr, "apidiff:", err)
		os.Exit(1)
	}
}

func run(root, commit string) error {
	old, err := loadCommit(root, commit)
	if err != nil {
		return err
	}
	now, err := load(root)
	if err != nil {
		return err
	}
	for _, path := range slices.Sorted(maps.Keys(old)) {
		short := strings.TrimPrefix(path, module)
		if now[path] == nil {
			fmt.Printf("%s\tremoved\n", short)
			continue
		}
		for _, c := range apidiff.Changes(old[path], now[path]).Changes {
			if name, what, _ := strings.Cut(c.Message, ": "); !c.Compatible {
				fmt.Printf("%s.%s\t%s\n", short, name, strings.Join(strings.Fields(what), " "))
			}
		}
	}
	return nil
}

// loadCommit returns the importable packages of a commit of the repository in root.
func loadCommit(root, commit string) (map[string]*types.Package, error) {
	dir, err := os.MkdirTemp("", "apidiff")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	archive := filepath.Join(dir, "source.tar")
	if out, err := exec.Command("git", "-C", root, "archive", "-o", archive, commit).CombinedOutput(); err != nil {
		return nil, fmt.Errorf("read %q (a shallow clone needs git fetch --unshallow): %w: %s", commit, err, out)
	}
	if out, err := exec.Command("tar", "-xf", archive, "-C", dir).CombinedOutput(); err != nil {
		return nil, fmt.Errorf("unpack %s: %w: %s", commit, err, out)
	}
	return load(dir)
}

// importablePaths returns the paths of the packages in root that another module can import.
func importablePaths(root string) ([]string, error) {
	all, err := packages.Load(&packages.Config{Dir: root, Mode: packages.NeedName | packages.NeedFiles}, "./...")
	if err != nil {
		return nil, err
	}
	var paths []string
	for _, p := range all {
		dirs := strings.Split(strings.TrimPrefix(p.PkgPath, module), "/")
		private := slices.Contains(programDirs, dirs[0]) || slices.Contains(dirs, "internal")
		if !private && p.Name != "main" && len(p.GoFiles) > 0 {
			paths = append(paths, p.PkgPath)
		}
	}
	return paths, nil
}

// load returns the importable packages of the source in root, by their paths.
func load(root string) (map[string]*types.Package, error) {
	paths, err := importablePaths(root)
	if err != nil {
		return nil, err
	}
	if len(paths) == 0 {
		return nil, errors.New("no importable packages in " + root)
	}
	// With NeedDeps, types come from the source, which is quicker than compiling it.
	const mode = packages.NeedName | packages.NeedTypes | packages.NeedImports | packages.NeedDeps
	all, err := packages.Load(&packages.Config{Dir: root, Mode: mode}, paths...)
	if err != nil {
		return nil, err
	}
	found := map[string]*types.Package{}
	for _, p := range all {
		if len(p.Errors) > 0 {
			return nil, fmt.Errorf("load %s: %w", p.PkgPath, p.Errors[0])
		}
		found[p.PkgPath] = p.Types
	}
	return found, nil
}
