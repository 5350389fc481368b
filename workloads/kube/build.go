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

	"github.com/reckon-bench/reckon/reckon/machine/gobuild"
	"github.com/reckon-bench/reckon/reckon/machine/proc"
)

const (
	module = "k8s.io/kubernetes"
	// stagingDir holds the modules that are also published separately, with the same minor and patch version.
	stagingDir = "./staging/src/"
	// kwokVersion is the module that stands in for kubelets, whatever the version of Kubernetes.
	kwokVersion = "sigs.k8s.io/kwok@v0.8.0"
)

// Tested is the version that reckon's own tests run.
const Tested = "v1.38.0"

// minVersion is the oldest minor version that reckon tries to build.
const minVersion = "v1.30"

// Build returns the exact version, and the directory with its components, which are built if they are not in the
// user's cache. A build that was interrupted resumes: Go keeps each package that it has compiled.
func Build(ctx context.Context, version string, progress io.Writer) (exact, dir string, err error) {
	p := gobuild.Product{
		Name: "Kubernetes", Kind: "kubernetes", Module: module, Program: kwok,
		Instead: "give the directory of its binaries: --kubernetes DIR",
		Begins: " (it takes about ten minutes on two cores, 4 GB of memory and 5 GB of disk; interrupted, it " +
			"goes on from there)",
		Build: func(ctx context.Context, m *gobuild.Module, version, dir string) error {
			if err := checkMemory("building Kubernetes", buildMemory, proc.FreeHeap(), "--kubernetes DIR"); err != nil {
				return err
			}
			if err := requireKubernetes(ctx, m, version); err != nil {
				return err
			}
			versionFlag := "-X k8s.io/component-base/version."
			parts := strings.Split(strings.TrimPrefix(semver.MajorMinor(version), "v"), ".")
			ldflags := []string{
				versionFlag + "gitVersion=" + version,
				versionFlag + "gitMajor=" + parts[0],
				versionFlag + "gitMinor=" + parts[1],
			}
			for _, name := range []string{APIServer, controller, scheduler} {
				if err := compile(ctx, m, module+"/cmd/"+name, name, dir, progress, ldflags...); err != nil {
					return err
				}
			}
			if err := m.Reset(); err != nil {
				return err
			}
			if _, err := m.Go(ctx, "get", kwokVersion); err != nil {
				return err
			}
			path, _, _ := strings.Cut(kwokVersion, "@")
			return compile(ctx, m, path+"/cmd/kwok", kwok, dir, progress)
		},
	}
	return p.Make(ctx, version, progress)
}

// requireKubernetes makes the module require that version of Kubernetes, and the published versions of its staging
// modules. Kubernetes' own go.mod replaces those with directories of its repository.
func requireKubernetes(ctx context.Context, m *gobuild.Module, version string) error {
	out, err := m.Go(ctx, "mod", "download", "-json", module+"@"+version)
	if err != nil {
		return err
	}
	var download struct{ GoMod string }
	if err := json.Unmarshal([]byte(out), &download); err != nil {
		return fmt.Errorf("find Kubernetes' go.mod: %w", err)
	}
	text, err := os.ReadFile(download.GoMod)
	if err != nil {
		return err
	}
	ours, err := goMod(text, version)
	if err != nil {
		return err
	}
	return m.Write("go.mod", ours)
}

// goMod returns the go.mod of a module that builds that version of Kubernetes. text is Kubernetes' own go.mod.
func goMod(text []byte, version string) (string, error) {
	theirs, err := modfile.Parse("go.mod", text, nil)
	if err != nil {
		return "", fmt.Errorf("read Kubernetes' go.mod: %w", err)
	}
	var b strings.Builder
	fmt.Fprintf(&b, "module reckon.invalid/kubernetes\n\ngo %s\n\nrequire %s %s\n", theirs.Go.Version, module, version)
	published := "v0." + strings.SplitN(version, ".", 2)[1]
	for _, r := range theirs.Replace {
		if path, ok := strings.CutPrefix(r.New.Path, stagingDir); ok {
			fmt.Fprintf(&b, "replace %s => %s %s\n", r.Old.Path, path, published)
		}
	}
	return b.String(), nil
}

// compile builds one program, unless an earlier build finished it, and reports its progress.
func compile(
	ctx context.Context, m *gobuild.Module, pkg, name, dir string, progress io.Writer, ldflags ...string,
) error {
	if _, err := os.Stat(filepath.Join(dir, name)); err == nil {
		return nil
	}
	if err := m.UseDefaultsOf(ctx, pkg); err != nil {
		return err
	}
	// What an earlier program, or an interrupted build, has compiled is not stale.
	stale, err := m.Go(ctx, "list", "-trimpath", "-buildvcs=false", "-deps",
		"-f", "{{if .Stale}}{{.ImportPath}}{{end}}", pkg)
	if err != nil {
		return err
	}
	packages := max(1, len(strings.Fields(stale)))
	done := 0
	tenthsReported := 0
	fmt.Fprintf(progress, "%s: %d packages to compile\n", name, packages)
	m.Compiled = func(string) {
		if done++; 10*done/packages > tenthsReported {
			tenthsReported = 10 * done / packages
			fmt.Fprintf(progress, "%s: %d of %d packages compiled\n", name, done, packages)
		}
	}
	defer func() { m.Compiled = nil }()
	if err := m.Build(ctx, pkg, name, ldflags...); err != nil {
		return err
	}
	return m.Keep(name, dir)
}
