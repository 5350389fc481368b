package gobuild

import (
	"context"
	"fmt"
	"go/version"
	"os"
	"strings"

	"golang.org/x/mod/modfile"
)

// Recipe is part of the cache's key for a published release. Change it when the same release and toolchain give a
// program that behaves differently, so that the cached ones are built again.
const Recipe = "r2"

// UseDefaultsOf makes later builds behave as under the Go that the package's own module asks for, which built its
// published binary. The compiler and the runtime remain those of the local toolchain.
func (m *Module) UseDefaultsOf(ctx context.Context, pkg string) error {
	out, err := m.Go(ctx, "list", "-find", "-f", "{{.Module.GoMod}}", pkg)
	if err != nil {
		return err
	}
	text, err := os.ReadFile(strings.TrimSpace(out))
	if err != nil {
		return fmt.Errorf("read the go.mod of %s: %w", pkg, err)
	}
	godebug, tags, err := releaseDefaults(text)
	if err != nil {
		return fmt.Errorf("read the go.mod of %s: %w", pkg, err)
	}
	args := []string{"mod", "edit"}
	for _, setting := range godebug {
		args = append(args, "-godebug="+setting)
	}
	m.tags = tags
	_, err = m.Go(ctx, args...)
	return err
}

// releaseDefaults returns the GODEBUG settings and the build tags that stand for the Go of a go.mod. Later settings
// override earlier ones.
func releaseDefaults(goMod []byte) (godebug []string, tags string, err error) {
	file, err := modfile.Parse("go.mod", goMod, nil)
	if err != nil {
		return nil, "", err
	}
	language := "go1.20" // the oldest defaults that Go keeps
	if file.Go != nil && version.Compare("go"+file.Go.Version, language) > 0 {
		language = version.Lang("go" + file.Go.Version)
	}
	godebug = []string{"default=" + language}
	for _, g := range file.Godebug {
		godebug = append(godebug, g.Key+"="+g.Value)
	}
	// From Go 1.27 on, golang.org/x/net/http2 only wraps net/http, unless this tag is set. Through that wrapper, etcd 3.5
	// and 3.6 allow only 250 requests on a TLS connection, and some versions of gRPC do not compile.
	if version.Compare(language, "go1.27") < 0 {
		tags = "http2legacy"
	}
	return godebug, tags, nil
}
