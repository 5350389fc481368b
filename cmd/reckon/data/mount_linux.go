package data

import (
	"context"
	"fmt"
	"os"
	"strings"
	"sync"
	"time"

	"github.com/hanwen/go-fuse/v2/fuse"
	"github.com/spf13/cobra"

	"github.com/reckon-bench/reckon/workloads/data/config"
	"github.com/reckon-bench/reckon/workloads/data/expect"
	"github.com/reckon-bench/reckon/workloads/data/mount"
)

func newMount() *cobra.Command {
	var s serveSelection
	var o expect.Options
	var restores []string
	cmd := &cobra.Command{
		Use: "mount DIR", Short: "Serve generations as directories to read, and directories to restore into",
		Long: `Serve generations through FUSE as directories to read (gen0, gen1 and so on; of several trees in host1, host2 ...), until
interrupted or unmounted. With --restore G there is also restoreG: what is written there is compared with generation G as
it arrives, wrong writes fail, and restoreG.report.json says at any time what is missing, extra or wrong.
` + exitStatusHelp,
		Args: requireOneDirectory,
		RunE: func(cmd *cobra.Command, args []string) error {
			trees, expected, err := s.trees()
			if err != nil {
				return err
			}
			for _, text := range restores {
				e, err := parseRestore(text, trees)
				if err != nil {
					return err
				}
				expected = append(expected, e)
			}
			folders, all, err := mountLayout(trees, expected, o)
			if err != nil {
				return err
			}
			return serveUntilUnmounted(cmd, args[0], folders, all)
		},
	}
	fs := cmd.Flags()
	s.bind(fs)
	bindExpect(fs, &o)
	fs.StringArrayVar(&restores, "restore", nil,
		"expect a restore of this generation, e.g. 2, or 2:docs for a directory of it, or host3:2:docs; repeatable")
	return cmd
}

// mountLayout returns the folders to mount, and the restores among them.
func mountLayout(
	trees []servedTree, expected []config.Expectation, o expect.Options,
) (folders []mount.Folder, restores []namedRestore, err error) {
	for _, t := range trees {
		var generations []mount.Folder
		for g := range t.tree.Last() + 1 {
			v, err := t.tree.At(g)
			if err != nil {
				return nil, nil, err
			}
			generations = append(generations, mount.Folder{Name: fmt.Sprintf("gen%d", g), View: v})
		}
		if len(trees) > 1 {
			generations = []mount.Folder{{Name: t.name, Folders: generations}}
		}
		folders = append(folders, generations...)
	}
	for _, e := range expected {
		r, err := newRestore(trees, e, o)
		if err != nil {
			return nil, nil, err
		}
		if folders, err = insertRestore(folders, strings.Split(e.Restore, "/"), r); err != nil {
			return nil, nil, fmt.Errorf("expect at %s: %w", e.Restore, err)
		}
		restores = append(restores, namedRestore{e.Restore, r})
	}
	return folders, restores, nil
}

// insertRestore adds a restore to the folders at a path, and creates the folders on the way.
func insertRestore(folders []mount.Folder, path []string, r *expect.Restore) ([]mount.Folder, error) {
	for i, f := range folders {
		if f.Name != path[0] {
			continue
		}
		if len(path) == 1 || f.View != nil || f.Restore != nil {
			return nil, fmt.Errorf("%s is served already", path[0])
		}
		below, err := insertRestore(f.Folders, path[1:], r)
		folders[i].Folders = below
		return folders, err
	}
	if len(path) == 1 {
		return append(folders, mount.Folder{Name: path[0], Restore: r}), nil
	}
	below, err := insertRestore(nil, path[1:], r)
	return append(folders, mount.Folder{Name: path[0], Folders: below}), err
}

func newExpect() *cobra.Command {
	var s serveSelection
	var o expect.Options
	var generation int
	var from, to string
	cmd := &cobra.Command{
		Use: "expect --generation G --to DIR", Short: "Compare a restore with a generation while it is written",
		Long: `Mount an empty file system at DIR through FUSE, to restore into: what is written there is compared with the generation as
it arrives, in any order and under temporary names too; wrong writes fail, and say where their bytes come from. When it
is interrupted or unmounted, it says what is missing or extra.
` + exitStatusHelp,
		RunE: func(cmd *cobra.Command, args []string) error {
			switch {
			case len(args) > 0:
				return fmt.Errorf("data expect: wants no argument, and got %q", args[0])
			case to == "":
				return fmt.Errorf("data expect: want --to, the directory into which to restore")
			case !cmd.Flags().Changed("generation"):
				return fmt.Errorf("data expect: want --generation")
			}
			s.generations = generation
			trees, _, err := s.trees()
			if err != nil {
				return err
			}
			if len(trees) > 1 {
				return fmt.Errorf("data expect: %d trees are selected; select one with --host", len(trees))
			}
			e := config.Expectation{Host: trees[0].name, Generation: generation, Source: strings.Trim(from, "/")}
			r, err := newRestore(trees, e, o)
			if err != nil {
				return err
			}
			return serveUntilUnmounted(cmd, to, []mount.Folder{{Restore: r}}, []namedRestore{{to, r}})
		},
	}
	fs := cmd.Flags()
	s.bind(fs)
	bindExpect(fs, &o)
	fs.IntVar(&generation, "generation", 0, "the generation that is restored")
	fs.StringVar(&from, "from", "", "directory of the tree that is restored (default all)")
	fs.StringVar(&to, "to", "", "directory into which it is restored")
	_ = fs.MarkHidden("generations")
	return cmd
}

// serveUntilUnmounted serves the folders until it is interrupted or unmounted, and then prints the results of
// the restores.
func serveUntilUnmounted(cmd *cobra.Command, dir string, folders []mount.Folder, restores []namedRestore) error {
	mount.DoubleMaxProcs()
	server, err := mount.Mount(dir, folders)
	if err != nil {
		return err
	}
	ctx, stop := interruptContext(cmd)
	defer stop()
	fmt.Fprintf(cmd.OutOrStdout(), "mounted at %s, until interrupted or unmounted\n", dir)
	unmounted := make(chan struct{})
	var wg sync.WaitGroup
	wg.Go(func() { unmountOnCancel(ctx, server, dir, unmounted) })
	server.Wait()
	close(unmounted)
	wg.Wait()
	return printRestores(cmd.OutOrStdout(), restores)
}

// unmountOnCancel unmounts once ctx is done, and retries while the mount is busy. It stops when unmounted is
// closed, so that it never removes a later mount at the same directory.
func unmountOnCancel(ctx context.Context, server *fuse.Server, dir string, unmounted <-chan struct{}) {
	select {
	case <-ctx.Done():
	case <-unmounted:
		return
	}
	for warned := false; ; warned = true {
		err := server.Unmount()
		if err == nil {
			return
		}
		if !warned {
			fmt.Fprintf(os.Stderr, "reckon: unmount %s: %v; waiting until nobody uses it\n", dir, err)
		}
		select {
		case <-unmounted:
			return
		case <-time.After(200 * time.Millisecond):
		}
	}
}
