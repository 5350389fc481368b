package kube

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"golang.org/x/mod/modfile"
	"golang.org/x/mod/semver"

	"github.com/reckon-bench/reckon/reckon/heap"
	"github.com/reckon-bench/reckon/reckon/workshop"
)

const (
	module = "k8s.io/kubernetes"
	// staging is where that module has those that are published by themselves, with the same minor and patch version.
	staging = "./staging/src/"
	// kwokVersion is the module that stands in for kubelets, whatever the version of Kubernetes.
	kwokVersion = "sigs.k8s.io/kwok@v0.8.0"
)

// Tested is the version that reckon's own tests run.
const Tested = "v1.37.3"

// oldest is the first minor that reckon tries to build.
const oldest = "v1.30"

// Build returns the exact version, and the directory with its components, which are built if they are not in the
// user's cache. A build that was interrupted goes on where it was: Go keeps each package that it has compiled.
func Build(ctx context.Context, version string, progress io.Writer) (exact, dir string, err error) {
	p := workshop.Product{
		Name: "Kubernetes", Kind: "kubernetes", Module: module, Program: Kwok,
		Instead: "give the directory of its binaries: --kubernetes DIR",
		Begins:  " (it takes about ten minutes on two cores, 4 GB of memory and 5 GB of disk; interrupted, it goes on from there)",
		Build: func(ctx context.Context, m *workshop.Module, version, dir string) error {
			if err := enough("building Kubernetes", buildMemory, heap.Free(), "--kubernetes DIR"); err != nil {
				return err
			}
			if err := requireKubernetes(ctx, m, version); err != nil {
				return err
			}
			set := "-X k8s.io/component-base/version."
			minor := strings.Split(strings.TrimPrefix(semver.MajorMinor(version), "v"), ".")
			about := []string{set + "gitVersion=" + version, set + "gitMajor=" + minor[0], set + "gitMinor=" + minor[1]}
			for _, name := range []string{APIServer, Controller, Scheduler} {
				if err := compile(ctx, m, module+"/cmd/"+name, name, dir, progress, about...); err != nil {
					return err
				}
			}
			if err := m.Write("go.mod", "module reckon.invalid/kwok\n"); err != nil {
				return err
			}
			if _, err := m.Go(ctx, "get", kwokVersion); err != nil {
				return err
			}
			path, _, _ := strings.Cut(kwokVersion, "@")
			return compile(ctx, m, path+"/cmd/kwok", Kwok, dir, progress)
		},
	}
	return p.Make(ctx, version, progress)
}

// requireKubernetes has the module require that version, with the modules of its staging directory as they were
// published: in its own go.mod they are directories of Kubernetes' repository.
func requireKubernetes(ctx context.Context, m *workshop.Module, version string) error {
	out, err := m.Go(ctx, "mod", "download", "-json", module+"@"+version)
	if err != nil {
		return err
	}
	var got struct{ GoMod string }
	if err := json.Unmarshal([]byte(out), &got); err != nil {
		return fmt.Errorf("find Kubernetes' go.mod: %w", err)
	}
	text, err := os.ReadFile(got.GoMod)
	if err != nil {
		return err
	}
	ours, err := goMod(text, version)
	if err != nil {
		return err
	}
	return m.Write("go.mod", ours)
}

// goMod returns the go.mod of a module that builds Kubernetes in that version, whose own is text.
func goMod(text []byte, version string) (string, error) {
	theirs, err := modfile.Parse("go.mod", text, nil)
	if err != nil {
		return "", fmt.Errorf("read Kubernetes' go.mod: %w", err)
	}
	var b strings.Builder
	fmt.Fprintf(&b, "module reckon.invalid/kubernetes\n\ngo %s\n\nrequire %s %s\n", theirs.Go.Version, module, version)
	for _, g := range theirs.Godebug {
		fmt.Fprintf(&b, "godebug %s=%s\n", g.Key, g.Value)
	}
	published := "v0." + strings.SplitN(version, ".", 2)[1]
	for _, r := range theirs.Replace {
		if path, ok := strings.CutPrefix(r.New.Path, staging); ok {
			fmt.Fprintf(&b, "replace %s => %s %s\n", r.Old.Path, path, published)
		}
	}
	return b.String(), nil
}

// compile builds one program, unless an earlier build finished it, and says how far it is.
func compile(ctx context.Context, m *workshop.Module, what, name, dir string, progress io.Writer, about ...string) error {
	if _, err := os.Stat(filepath.Join(dir, name)); err == nil {
		return nil
	}
	// What an earlier program, or an interrupted build, has compiled is not stale.
	stale, err := m.Go(ctx, "list", "-trimpath", "-buildvcs=false", "-deps",
		"-f", "{{if .Stale}}{{.ImportPath}}{{end}}", what)
	if err != nil {
		return err
	}
	packages, done, said := max(1, len(strings.Fields(stale))), 0, 0
	fmt.Fprintf(progress, "%s: %d packages to compile\n", name, packages)
	m.Compiled = func(string) {
		if done++; 10*done/packages > said {
			said = 10 * done / packages
			fmt.Fprintf(progress, "%s: %d of %d packages compiled\n", name, done, packages)
		}
	}
	defer func() { m.Compiled = nil }()
	if err := m.Build(ctx, what, name, about...); err != nil {
		return err
	}
	return m.Keep(name, dir)
}
