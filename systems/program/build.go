package program

import (
	"context"
	"crypto/sha256"
	"fmt"
	"go/build"
	"io"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"golang.org/x/mod/modfile"
	"golang.org/x/mod/semver"
	"golang.org/x/mod/sumdb/dirhash"

	"github.com/reckon-bench/reckon/reckon/machine/gobuild"
)

// buildPrograms returns the directory with the Go programs of these names. Where the user's cache does not have
// them, they are built with the local Go toolchain. A source is the directory of a main package, in any module, or
// MODULE/PACKAGE@VERSION.
func buildPrograms(ctx context.Context, sources map[string]string, progress io.Writer) (dir string, err error) {
	if len(sources) == 0 {
		return "", nil
	}
	names := slices.Sorted(maps.Keys(sources))
	sum := sha256.New()
	fmt.Fprintln(sum, runtime.GOOS, runtime.GOARCH)
	for _, name := range names {
		contents, err := sourceFingerprint(sources[name])
		if err != nil {
			return "", fmt.Errorf("--program: build.%s: %w", name, err)
		}
		fmt.Fprintf(sum, "%q %q\n", name, contents)
	}
	cache, err := gobuild.Open("programs")
	if err != nil {
		return "", err
	}
	dir = filepath.Join(cache.Dir, fmt.Sprintf("%x", sum.Sum(nil))[:16])
	unlock, err := cache.Lock(ctx, dir+".lock")
	if err != nil {
		return "", err
	}
	defer unlock()
	if _, err := os.Stat(dir); err == nil {
		return dir, cache.MarkUsed(dir)
	}
	if _, err := exec.LookPath("go"); err != nil {
		return "", fmt.Errorf("building %s needs a Go toolchain, and there is no go on the PATH", strings.Join(names, ", "))
	}
	cache.RemoveUnused() // an edited client leaves a program behind for each edit
	fmt.Fprintf(progress, "building %s, once; kept in %s\n", strings.Join(names, ", "), dir)
	m, err := cache.Module(ctx, "programs")
	if err != nil {
		return "", err
	}
	defer m.Close()
	built := filepath.Join(m.Dir, "bin")
	if err := cache.Mkdir(built); err != nil {
		return "", fmt.Errorf("keep what is built: %w", err)
	}
	for _, name := range names {
		if err := buildProgram(ctx, m, sources[name], filepath.Join(built, name)); err != nil {
			return "", fmt.Errorf("--program: build.%s: %w", name, err)
		}
	}
	if err := os.Rename(built, dir); err != nil {
		return "", fmt.Errorf("keep what was built: %w", err)
	}
	return dir, nil
}

// sourceFingerprint returns a string that changes with the source: its version, or a hash of the files that its build
// reads.
func sourceFingerprint(source string) (string, error) {
	if filepath.IsAbs(source) {
		source = filepath.Clean(source)
		files, err := sourceFiles(source)
		if err != nil {
			return "", err
		}
		sum, err := dirhash.Hash1(files, func(name string) (io.ReadCloser, error) { return os.Open(name) })
		return source + " " + sum, err
	}
	if _, version, _ := strings.Cut(source, "@"); !semver.IsValid(version) || semver.Canonical(version) != version {
		return "", fmt.Errorf("%s: want {here}/DIRECTORY, or MODULE/PACKAGE@VERSION with a full version, "+
			"such as @v1.2.3", source)
	}
	return source + " " + gobuild.Recipe, nil
}

// sourceFiles returns the files that a build of the program in the directory reads.
func sourceFiles(program string) ([]string, error) {
	for module := program; ; module = filepath.Dir(module) {
		if _, err := os.Stat(filepath.Join(module, "go.mod")); err == nil {
			return buildInputs(program, module)
		}
		if module == filepath.Dir(module) {
			return nil, fmt.Errorf("%s: want the directory of a program in a Go module, or MODULE/PACKAGE@VERSION",
				program)
		}
	}
}

// buildInputs returns the files that a build of the program reads: those of its packages in its own module, in local
// replacements, and in vendor. Downloaded modules change only with go.mod. It does not ask the go command, which need
// not be installed if the program is cached.
func buildInputs(program, module string) (files []string, err error) {
	definition := filepath.Join(module, "go.mod")
	text, err := os.ReadFile(definition)
	if err != nil {
		return nil, err
	}
	parsed, err := modfile.Parse(definition, text, nil)
	if err != nil {
		return nil, err
	}
	// Local directories, by import path prefix.
	local := map[string]string{"": filepath.Join(module, "vendor"), modfile.ModulePath(text): module}
	for _, r := range parsed.Replace {
		switch dir := r.New.Path; {
		case r.New.Version != "": // another module
		case filepath.IsAbs(dir):
			local[r.Old.Path] = dir
		default:
			local[r.Old.Path] = filepath.Join(module, dir)
		}
	}
	for _, dir := range local {
		files = append(files, matchingFiles(dir, "go.mod", "go.sum")...)
	}
	buildContext := build.Default
	buildContext.CgoEnabled = false
	buildContext.UseAllFiles = true // include files that build constraints exclude
	packages := []string{program}
	for i := 0; i < len(packages); i++ {
		dir := packages[i]
		p, _ := buildContext.ImportDir(dir, 0) // the build reports any error
		read := slices.Concat(p.GoFiles, p.SFiles, p.HFiles, p.SysoFiles, p.EmbedPatterns, []string{"default.pgo"})
		files = append(files, matchingFiles(dir, read...)...)
		for _, path := range p.Imports {
			for prefix, root := range local {
				rest, ok := strings.CutPrefix(path, prefix)
				if next := filepath.Join(root, rest); ok && !slices.Contains(packages, next) {
					packages = append(packages, next)
				}
			}
		}
	}
	return files, nil
}

// matchingFiles returns the files in dir that match the go:embed patterns. A directory matches all files in it.
func matchingFiles(dir string, patterns ...string) (files []string) {
	inside := os.DirFS(dir)
	for _, pattern := range patterns {
		names, _ := fs.Glob(inside, strings.TrimPrefix(pattern, "all:")) // the build refuses a malformed one
		for _, name := range names {
			_ = fs.WalkDir(inside, name, func(name string, entry fs.DirEntry, err error) error {
				if err == nil && entry.Type().IsRegular() {
					files = append(files, filepath.Join(dir, name))
				}
				return nil // the build cannot read it either
			})
		}
	}
	return files
}

// buildProgram builds the program of one source at the path.
func buildProgram(ctx context.Context, m *gobuild.Module, source, path string) error {
	if filepath.IsAbs(source) {
		own := *m
		own.Dir = source
		own.Whole = true
		return own.Build(ctx, ".", path)
	}
	if err := m.Reset(); err != nil {
		return err
	}
	if _, err := m.Go(ctx, "get", source); err != nil {
		return err
	}
	what, _, _ := strings.Cut(source, "@")
	if err := m.UseDefaultsOf(ctx, what); err != nil {
		return err
	}
	return m.Build(ctx, what, path)
}
