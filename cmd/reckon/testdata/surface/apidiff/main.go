// Apidiff prints what became incompatible in the Go packages that users can import: one line for each
// identifier, its package's path, a tab, and what changed.
//
//	go run . RECORD          compare the working tree's packages with the record
//	go run . -write RECORD   record the packages of the working tree
//	go run . -write RECORD PACKAGE...   record only these, and keep the rest of the record
//
// It is a module of its own, so that reckon does not depend on what it needs.
package main

import (
	"archive/zip"
	"bytes"
	"errors"
	"flag"
	"fmt"
	"go/token"
	"go/types"
	"maps"
	"os"
	"slices"
	"strings"

	"golang.org/x/exp/apidiff"
	"golang.org/x/tools/go/gcexportdata"
	"golang.org/x/tools/go/packages"
)

const module = "github.com/reckon-bench/reckon/"

// programDirs hold programs and their parts, which are not offered for import.
var programDirs = []string{"cmd", "scripts", "examples", "deploy"}

func main() {
	write := flag.Bool("write", false, "record the packages instead")
	root := flag.String("C", "../../../../..", "reckon's source")
	flag.Parse()
	if err := run(*root, flag.Arg(0), *write, flag.Args()[min(1, flag.NArg()):]); err != nil {
		fmt.Fprintln(os.Stderr, "apidiff:", err)
		os.Exit(1)
	}
}

func run(root, record string, write bool, only []string) error {
	fset := token.NewFileSet()
	now, err := load(fset, root)
	if err != nil {
		return err
	}
	if write && len(only) > 0 {
		return update(record, fset, now, only)
	}
	if write {
		return save(record, fset, now)
	}
	old, err := open(record)
	if err != nil {
		return err
	}
	if len(old) == 0 {
		return fmt.Errorf("%s has no packages", record)
	}
	for _, was := range old {
		is := now[was.Path()]
		if is == nil {
			fmt.Printf("%s\tremoved\n", strings.TrimPrefix(was.Path(), module))
			continue
		}
		for _, c := range apidiff.Changes(was, is).Changes {
			if name, what, _ := strings.Cut(c.Message, ": "); !c.Compatible {
				fmt.Printf("%s.%s\t%s\n", strings.TrimPrefix(was.Path(), module), name, strings.Join(strings.Fields(what), " "))
			}
		}
	}
	return nil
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
func load(fset *token.FileSet, root string) (map[string]*types.Package, error) {
	paths, err := importablePaths(root)
	if err != nil {
		return nil, err
	}
	all, err := packages.Load(&packages.Config{Fset: fset, Dir: root, Mode: packages.NeedName | packages.NeedTypes}, paths...)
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

// save writes a zip archive with the export data of each package.
func save(record string, fset *token.FileSet, all map[string]*types.Package) error {
	f, err := os.Create(record)
	if err != nil {
		return err
	}
	z := zip.NewWriter(f)
	for _, p := range slices.Sorted(maps.Keys(all)) {
		w, err := z.Create(strings.TrimPrefix(p, module))
		if err != nil {
			return err
		}
		if err := gcexportdata.Write(w, fset, all[p]); err != nil {
			return fmt.Errorf("record %s: %w", p, err)
		}
	}
	return errors.Join(z.Close(), f.Close())
}

// update replaces or adds the named packages in the record, and copies the others.
func update(record string, fset *token.FileSet, all map[string]*types.Package, names []string) error {
	old, err := zip.OpenReader(record)
	if err != nil {
		return err
	}
	defer old.Close()
	var b bytes.Buffer
	z := zip.NewWriter(&b)
	for _, entry := range old.File {
		if slices.Contains(names, entry.Name) {
			continue
		}
		if err := z.Copy(entry); err != nil {
			return err
		}
	}
	for _, name := range names {
		if all[module+name] == nil {
			return fmt.Errorf("%s is not an importable package", name)
		}
		w, err := z.Create(name)
		if err != nil {
			return err
		}
		if err := gcexportdata.Write(w, fset, all[module+name]); err != nil {
			return fmt.Errorf("record %s: %w", name, err)
		}
	}
	if err := z.Close(); err != nil {
		return err
	}
	return os.WriteFile(record, b.Bytes(), 0o666)
}

func open(record string) (all []*types.Package, err error) {
	z, err := zip.OpenReader(record)
	if err != nil {
		return nil, err
	}
	defer z.Close()
	for _, entry := range z.File {
		r, err := entry.Open()
		if err != nil {
			return nil, err
		}
		p, err := gcexportdata.Read(r, token.NewFileSet(), map[string]*types.Package{}, module+entry.Name)
		if err != nil {
			return nil, fmt.Errorf("read %s of %s: %w", entry.Name, record, err)
		}
		all = append(all, p)
	}
	return all, nil
}
