package etcd

import (
	"context"
	"io"
	"path/filepath"

	"github.com/reckon-bench/reckon/reckon/machine/gobuild"
)

// etcdModule is the module of etcd's server.
const etcdModule = "go.etcd.io/etcd/server/v3"

// etcdSource is the program that is built. It does what etcd's main package does, which is not part
// of the server's module.
const etcdSource = `package main

import (
	"os"

	"go.etcd.io/etcd/server/v3/etcdmain"
)

func main() { etcdmain.Main(os.Args) }
`

// builtEtcd is an etcd that is built from its module.
var builtEtcd = gobuild.Product{
	Name: "etcd", Kind: "etcd", Module: etcdModule, Program: "etcd",
	Instead: "give the path of a binary, as in etcd@/usr/bin/etcd",
	Build: func(ctx context.Context, m *gobuild.Module, version, dir string) error {
		if err := m.Write("main.go", etcdSource); err != nil {
			return err
		}
		if _, err := m.Go(ctx, "mod", "edit", "-require="+etcdModule+"@"+version); err != nil {
			return err
		}
		if err := m.UseDefaultsOf(ctx, etcdModule+"/etcdmain"); err != nil {
			return err
		}
		if err := m.Build(ctx, ".", "etcd"); err != nil {
			return err
		}
		return m.Keep("etcd", dir)
	},
}

// buildEtcd returns the exact version, and the path of a server of that version, which is built if it is not in the
// user's cache.
func buildEtcd(ctx context.Context, version string, progress io.Writer) (exact, path string, err error) {
	exact, dir, err := builtEtcd.Make(ctx, version, progress)
	return exact, filepath.Join(dir, "etcd"), err
}
