package data

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/workloads/data/config"
	"github.com/reckon-bench/reckon/workloads/data/damage"
	"github.com/reckon-bench/reckon/workloads/data/disk"
	"github.com/reckon-bench/reckon/workloads/data/expect"
	"github.com/reckon-bench/reckon/workloads/data/remote"
	"github.com/reckon-bench/reckon/workloads/data/tree"
)

func newServe() *cobra.Command {
	var s serveSelection
	var o expect.Options
	var listen, grpcAddr, thriftAddr string
	var restores []string
	cmd := &cobra.Command{
		Use: "serve", Short: "Serve generations over HTTP, ranges of bytes too",
		Long: `Serve generations over HTTP, ranges of bytes too, until interrupted: generation G of the only tree is at /gen0, of several at
/host1/gen0. Nothing is kept. With --grpc or --thrift also by remote calls, whose interfaces are workloads/data/remote/data.proto
and data.thrift; --restore G then serves /restoreG to write into, compared with generation G as --help of mount says.
` + exitStatusHelp,
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) > 0 {
				return fmt.Errorf("data serve: wants no argument, and got %q", args[0])
			}
			trees, expected, err := s.trees()
			if err != nil {
				return err
			}
			if grpcAddr == "" && thriftAddr == "" {
				if len(restores) > 0 {
					return errors.New("--restore: needs --grpc or --thrift, because HTTP is read-only")
				}
				expected = nil
			}
			for _, text := range restores {
				e, err := parseRestore(text, trees)
				if err != nil {
					return err
				}
				expected = append(expected, e)
			}
			rpc := &remote.Server{}
			all := []namedRestore{}
			h := remote.NewHandler()
			if err := addViews(trees, h, rpc); err != nil {
				return err
			}
			for _, e := range expected {
				r, err := newRestore(trees, e, o)
				if err != nil {
					return err
				}
				if err := rpc.AddRestore("/"+e.Restore, r); err != nil {
					return fmt.Errorf("expect at %s: %w", e.Restore, err)
				}
				all = append(all, namedRestore{e.Restore, r})
			}
			l, err := net.Listen("tcp", listen)
			if err != nil {
				return fmt.Errorf("serve: %w", err)
			}
			fmt.Fprintf(cmd.OutOrStdout(), "serving at http://%s/\n", l.Addr())
			stopRPC, err := startRPC(cmd.OutOrStdout(), rpc, grpcAddr, thriftAddr)
			if err != nil {
				return err
			}
			defer stopRPC()
			ctx, stop := interruptContext(cmd)
			defer stop()
			if err := serveHTTP(ctx, &http.Server{Handler: h, ReadHeaderTimeout: 10 * time.Second}, l); err != nil {
				return err
			}
			stopRPC() // so that no write arrives during the reports
			return printRestores(cmd.OutOrStdout(), all)
		},
	}
	fs := cmd.Flags()
	s.bind(fs)
	bindExpect(fs, &o)
	fs.StringArrayVar(&restores, "restore", nil,
		"expect a restore of this generation by remote calls, e.g. 2; repeatable")
	fs.StringVar(&grpcAddr, "grpc", "", "address at which to serve gRPC too")
	fs.StringVar(&thriftAddr, "thrift", "", "address at which to serve Thrift too: framed transport, binary protocol")
	fs.StringVar(&listen, "listen", "127.0.0.1:8080", "address to listen at; port 0 takes any that is free")
	return cmd
}

// addViews registers every generation of the trees with the HTTP handler and the RPC server.
func addViews(trees []servedTree, h *remote.Handler, rpc *remote.Server) error {
	for _, t := range trees {
		for g := range t.tree.Last() + 1 {
			v, err := t.tree.At(g)
			if err != nil {
				return err
			}
			path := fmt.Sprintf("/gen%d", g)
			if len(trees) > 1 {
				path = "/" + t.name + path
			}
			h.Add(path, v)
			rpc.AddView(path, v)
		}
	}
	return nil
}

// startRPC serves gRPC and Thrift, each if its address is not empty, until stop is called. Calling stop again
// does nothing.
func startRPC(out io.Writer, s *remote.Server, grpcAddr, thriftAddr string) (stop func(), err error) {
	var stops []func()
	stop = sync.OnceFunc(func() {
		for _, f := range stops {
			f()
		}
	})
	if grpcAddr != "" {
		l, err := net.Listen("tcp", grpcAddr)
		if err != nil {
			return nil, fmt.Errorf("serve gRPC: %w", err)
		}
		g := remote.NewGRPC(s)
		go func() { _ = g.Serve(l) }() // returns after Stop
		stops = append(stops, g.Stop)
		fmt.Fprintf(out, "serving gRPC at %s\n", l.Addr())
	}
	if thriftAddr != "" {
		t, socket, err := remote.NewThrift(thriftAddr, s)
		if err == nil {
			err = t.Listen()
		}
		if err != nil {
			stop()
			return nil, fmt.Errorf("serve Thrift: %w", err)
		}
		go func() { _ = t.AcceptLoop() }() // returns after Stop
		stops = append(stops, func() { _ = t.Stop() })
		fmt.Fprintf(out, "serving Thrift at %s\n", socket.Addr())
	}
	return stop, nil
}

// serveHTTP serves until ctx is done, and then gives open requests a few seconds to finish.
func serveHTTP(ctx context.Context, s *http.Server, l net.Listener) error {
	serveErr := make(chan error, 1)
	go func() { serveErr <- s.Serve(l) }()
	select {
	case err := <-serveErr:
		return fmt.Errorf("serve: %w", err)
	case <-ctx.Done():
	}
	shutdownCtx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 5*time.Second)
	defer cancel()
	if err := s.Shutdown(shutdownCtx); err != nil && !errors.Is(err, context.DeadlineExceeded) {
		return fmt.Errorf("serve: %w", err)
	}
	return nil
}

// A servedTree is a tree that is served up to its last generation.
type servedTree struct {
	name string
	tree *tree.Tree
	// former is the tree that earlier releases generated from the same parameters, or nil if it is the same.
	former *tree.Tree
	// Set if the directory of --tree was generated without these, so that no backup of it can have them.
	noOwners, noXattrs bool
}

// A serveSelection holds the flags that select the trees to serve.
type serveSelection struct {
	source      treeSource
	tree        string
	generations int
	flags       *pflag.FlagSet
}

func (s *serveSelection) bind(fs *pflag.FlagSet) {
	s.flags = fs
	s.source.bind(fs)
	fs.StringVar(&s.tree, "tree", "", "a directory whose label says which trees these are")
	fs.IntVar(&s.generations, "generations", defaultLastServed, "the last generation to serve")
}

const defaultLastServed = 4 // the last generation to serve by default

// trees returns the trees to serve, and the expectations of a configuration file.
func (s *serveSelection) trees() (all []servedTree, expected []config.Expectation, err error) {
	var hosts []config.Host
	var labels []disk.Label
	if s.tree != "" {
		var places []treeDir
		if places, labels, err = s.source.labelledDirs(s.tree); err != nil {
			return nil, nil, err
		}
		for i, p := range places {
			if p.Name == "." {
				p.Name = fmt.Sprintf("host%d", i+1)
			}
			hosts = append(hosts, p.Host)
		}
	} else {
		f, err := s.source.read()
		if err != nil {
			return nil, nil, err
		}
		hosts = f.Hosts
		expected = f.Expectations
	}
	for i, h := range hosts {
		last := s.generations
		for _, e := range expected {
			if e.Host == h.Name {
				last = max(last, e.Generation)
			}
		}
		t, err := tree.New(h.Spec, last)
		if err != nil {
			return nil, nil, err
		}
		entry := servedTree{name: h.Name, tree: t}
		if h.FormerSpec() != h.Spec {
			if entry.former, err = tree.New(h.FormerSpec(), last); err != nil {
				return nil, nil, err
			}
		}
		if labels != nil {
			entry.noOwners = !labels[i].Owners && !s.flags.Changed("no-owners")
			entry.noXattrs = !labels[i].Xattrs && !s.flags.Changed("no-xattrs")
		}
		all = append(all, entry)
	}
	return all, expected, nil
}

// bindExpect declares the flags that say how strict expectations are.
func bindExpect(fs *pflag.FlagSet, o *expect.Options) {
	fs.BoolVar(&o.RecordOnly, "record-only", false, "let wrong writes succeed, and report them in the end")
	fs.BoolVar(&o.NoOwners, "no-owners", false, "expect no owners (with --tree, the default comes from its label)")
	fs.BoolVar(&o.NoXattrs, "no-xattrs", false,
		"expect no extended attributes (with --tree, the default comes from its label)")
	fs.StringVar(&o.Spool, "spool", "",
		"directory for bytes under names that are not expected (default the usual for temporary files)")
}

// A namedRestore is an expected restore with the name under which it is served.
type namedRestore struct {
	name    string
	restore *expect.Restore
}

// parseRestore parses a value of --restore: [HOST:]GENERATION[:SOURCE].
func parseRestore(text string, trees []servedTree) (e config.Expectation, err error) {
	host := trees[0].name
	rest := text
	if before, after, ok := strings.Cut(text, ":"); ok && strings.HasPrefix(before, "host") {
		host = before
		rest = after
	}
	generation, source, _ := strings.Cut(rest, ":")
	n, err := strconv.Atoi(generation)
	if err != nil || n < 0 {
		return e, fmt.Errorf("--restore %s: want a generation such as 2, 2:docs or host3:2:docs", text)
	}
	e = config.Expectation{
		Host: host, Generation: n, Source: strings.Trim(source, "/"), Restore: fmt.Sprintf("restore%d", n),
	}
	if len(trees) > 1 {
		e.Restore = host + "/" + e.Restore
	}
	return e, nil
}

// newRestore returns the Restore for an expectation. It traces wrong bytes to all served trees.
func newRestore(trees []servedTree, e config.Expectation, o expect.Options) (*expect.Restore, error) {
	var target servedTree
	var others []*tree.Tree
	for _, t := range trees {
		if t.name == e.Host {
			target = t
		} else {
			others = append(others, t.tree)
		}
	}
	if target.tree == nil {
		return nil, fmt.Errorf("expect %s: there is no such tree", e.Host)
	}
	v, err := target.tree.At(e.Generation)
	if err != nil {
		return nil, fmt.Errorf("expect: %w (--generations says up to which)", err)
	}
	o.NoOwners = o.NoOwners || target.noOwners
	o.NoXattrs = o.NoXattrs || target.noXattrs
	o.Alternative = target.former
	return expect.New(v, e.Source, o, others...)
}

// printRestores prints the results of the restores, and returns exitDamaged if any is damaged.
func printRestores(out io.Writer, all []namedRestore) error {
	ok := true
	for _, r := range all {
		ok = printRestore(out, r) && ok
	}
	if !ok {
		return exitDamaged
	}
	return nil
}

// printRestore prints the result of one restore, and reports whether it is undamaged.
func printRestore(out io.Writer, r namedRestore) bool {
	report := r.restore.Report()
	result := showDamage(out, ".", report)
	fmt.Fprintf(out, "%s: generation %d: %s: %d names and %d directories are right, %s\n",
		damage.Printable(r.name), report.Generation, result, report.Files, report.Directories, showSize(report.Bytes))
	return report.OK()
}
