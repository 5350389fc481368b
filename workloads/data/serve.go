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

	"github.com/reckon-bench/reckon/workloads/data/damage"
	"github.com/reckon-bench/reckon/workloads/data/disk"
	"github.com/reckon-bench/reckon/workloads/data/expect"
	"github.com/reckon-bench/reckon/workloads/data/show"
	"github.com/reckon-bench/reckon/workloads/data/tree"
	"github.com/reckon-bench/reckon/workloads/internal/data/config"
	"github.com/reckon-bench/reckon/workloads/internal/data/remote"
	"github.com/reckon-bench/reckon/workloads/internal/data/serve"
)

func newServe() *cobra.Command {
	var s served
	var o expect.Options
	var listen, grpcAt, thriftAt string
	var restores []string
	cmd := &cobra.Command{
		Use: "serve", Short: "Serve generations over HTTP, ranges of bytes too",
		Long: `Serve generations over HTTP, ranges of bytes too, until interrupted: generation G of the only tree is at /gen0, of several at
/host1/gen0. Nothing is kept. With --grpc or --thrift also by remote calls, whose interfaces are workloads/internal/data/remote/data.proto
and data.thrift; --restore G then serves /restoreG to write into, compared with generation G as --help of mount says.
` + exits,
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) > 0 {
				return fmt.Errorf("data serve: wants no argument, and got %q", args[0])
			}
			trees, expected, err := s.trees()
			if err != nil {
				return err
			}
			if grpcAt+thriftAt == "" {
				if len(restores) > 0 {
					return errors.New("--restore: wants --grpc or --thrift, by which to write; HTTP only reads")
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
			calls, all := &remote.Server{}, []restoring{}
			h := serve.New()
			if err := addViews(trees, h, calls); err != nil {
				return err
			}
			for _, e := range expected {
				r, err := expectation(trees, e, o)
				if err != nil {
					return err
				}
				if err := calls.AddRestore("/"+e.Restore, r); err != nil {
					return fmt.Errorf("expect at %s: %w", e.Restore, err)
				}
				all = append(all, restoring{e.Restore, r})
			}
			l, err := net.Listen("tcp", listen)
			if err != nil {
				return fmt.Errorf("serve: %w", err)
			}
			fmt.Fprintf(cmd.OutOrStdout(), "serving at http://%s/\n", l.Addr())
			stopCalls, err := serveCalls(cmd.OutOrStdout(), calls, grpcAt, thriftAt)
			if err != nil {
				return err
			}
			defer stopCalls()
			ctx, stop := interruptible(cmd)
			defer stop()
			if err := until(ctx, &http.Server{Handler: h, ReadHeaderTimeout: 10 * time.Second}, l); err != nil {
				return err
			}
			stopCalls() // before it is said what came of restores
			return printRestores(cmd.OutOrStdout(), all)
		},
	}
	fs := cmd.Flags()
	s.bind(fs)
	bindExpect(fs, &o)
	fs.StringArrayVar(&restores, "restore", nil, "expect a restore of this generation by remote calls, e.g. 2; repeatable")
	fs.StringVar(&grpcAt, "grpc", "", "address at which to serve gRPC too")
	fs.StringVar(&thriftAt, "thrift", "", "address at which to serve Thrift too: framed transport, binary protocol")
	fs.StringVar(&listen, "listen", "127.0.0.1:8080", "address to listen at; port 0 takes any that is free")
	return cmd
}

// addViews has both servers serve every generation of the trees.
func addViews(trees []shown, h *serve.Handler, calls *remote.Server) error {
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
			calls.AddView(path, v)
		}
	}
	return nil
}

// serveCalls serves remote calls at the addresses that are not empty, until stop, which may be
// called again.
func serveCalls(out io.Writer, s *remote.Server, grpcAt, thriftAt string) (stop func(), err error) {
	var stops []func()
	stop = sync.OnceFunc(func() {
		for _, f := range stops {
			f()
		}
	})
	if grpcAt != "" {
		l, err := net.Listen("tcp", grpcAt)
		if err != nil {
			return nil, fmt.Errorf("serve gRPC: %w", err)
		}
		g := remote.NewGRPC(s)
		go func() { _ = g.Serve(l) }() // it ends by Stop
		stops = append(stops, g.Stop)
		fmt.Fprintf(out, "serving gRPC at %s\n", l.Addr())
	}
	if thriftAt != "" {
		t, socket, err := remote.NewThrift(thriftAt, s)
		if err == nil {
			err = t.Listen()
		}
		if err != nil {
			stop()
			return nil, fmt.Errorf("serve Thrift: %w", err)
		}
		go func() { _ = t.AcceptLoop() }() // it ends by Stop
		stops = append(stops, func() { _ = t.Stop() })
		fmt.Fprintf(out, "serving Thrift at %s\n", socket.Addr())
	}
	return stop, nil
}

// until serves until the context ends, and lets what has begun come to an end.
func until(ctx context.Context, s *http.Server, l net.Listener) error {
	ended := make(chan error, 1)
	go func() { ended <- s.Serve(l) }()
	select {
	case err := <-ended:
		return fmt.Errorf("serve: %w", err)
	case <-ctx.Done():
	}
	closing, cancel := context.WithTimeout(context.WithoutCancel(ctx), 5*time.Second)
	defer cancel()
	if err := s.Shutdown(closing); err != nil && !errors.Is(err, context.DeadlineExceeded) {
		return fmt.Errorf("serve: %w", err)
	}
	return nil
}

// A shown is a tree that is served, with how many of its generations.
type shown struct {
	name string
	tree *tree.Tree
	// What the directory of --tree was never given, so that no backup of it has it.
	noOwners, noXattrs bool
}

// served is which trees a command serves.
type served struct {
	source      source
	tree        string
	generations int
	flags       *pflag.FlagSet
}

func (s *served) bind(fs *pflag.FlagSet) {
	s.flags = fs
	s.source.bind(fs)
	fs.StringVar(&s.tree, "tree", "", "a directory whose label says which trees these are")
	fs.IntVar(&s.generations, "generations", usualServed, "the last generation to serve")
}

const usualServed = 4 // the last generation to serve by default

// trees returns the trees to serve, and the expectations of a configuration file.
func (s *served) trees() (all []shown, expected []config.Expectation, err error) {
	var hosts []config.Host
	var labels []disk.Label
	if s.tree != "" {
		var places []place
		if places, labels, err = s.source.labelled(s.tree); err != nil {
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
		hosts, expected = f.Hosts, f.Expectations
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
		x := shown{name: h.Name, tree: t}
		if labels != nil {
			x.noOwners = !labels[i].Owners && !s.flags.Changed("no-owners")
			x.noXattrs = !labels[i].Xattrs && !s.flags.Changed("no-xattrs")
		}
		all = append(all, x)
	}
	return all, expected, nil
}

// bindExpect declares the flags that say how strict expectations are.
func bindExpect(fs *pflag.FlagSet, o *expect.Options) {
	fs.BoolVar(&o.RecordOnly, "record-only", false, "let wrong writes succeed, and report them in the end")
	fs.BoolVar(&o.NoOwners, "no-owners", false, "expect no owners (with --tree, the default comes from its label)")
	fs.BoolVar(&o.NoXattrs, "no-xattrs", false,
		"expect no extended attributes (with --tree, the default comes from its label)")
	fs.StringVar(&o.Spool, "spool", "", "directory for bytes under names that are not expected (default the usual for temporary files)")
}

// A restoring is a restore that is expected under a name.
type restoring struct {
	name string
	r    *expect.Restore
}

// parseRestore reads [HOST:]GENERATION[:SOURCE].
func parseRestore(text string, trees []shown) (e config.Expectation, err error) {
	host, rest := trees[0].name, text
	if before, after, ok := strings.Cut(text, ":"); ok && strings.HasPrefix(before, "host") {
		host, rest = before, after
	}
	generation, source, _ := strings.Cut(rest, ":")
	n, err := strconv.Atoi(generation)
	if err != nil || n < 0 {
		return e, fmt.Errorf("--restore %s: want a generation such as 2, 2:docs or host3:2:docs", text)
	}
	e = config.Expectation{Host: host, Generation: n, Source: strings.Trim(source, "/"), Restore: fmt.Sprintf("restore%d", n)}
	if len(trees) > 1 {
		e.Restore = host + "/" + e.Restore
	}
	return e, nil
}

// expectation returns the restore that is expected; trees are all that are served.
func expectation(trees []shown, e config.Expectation, o expect.Options) (*expect.Restore, error) {
	var of shown
	var others []*tree.Tree
	for _, t := range trees {
		if t.name == e.Host {
			of = t
		} else {
			others = append(others, t.tree)
		}
	}
	if of.tree == nil {
		return nil, fmt.Errorf("expect %s: there is no such tree", e.Host)
	}
	v, err := of.tree.At(e.Generation)
	if err != nil {
		return nil, fmt.Errorf("expect: %w (--generations says up to which)", err)
	}
	o.NoOwners, o.NoXattrs = o.NoOwners || of.noOwners, o.NoXattrs || of.noXattrs
	return expect.New(v, e.Source, o, others...)
}

// printRestores prints what came of restores, and returns the exit status that says so.
func printRestores(out io.Writer, all []restoring) error {
	ok := true
	for _, r := range all {
		ok = printRestore(out, r) && ok
	}
	if !ok {
		return damaged
	}
	return nil
}

func printRestore(out io.Writer, r restoring) bool {
	report := r.r.Report()
	result := show.Damage(out, ".", report)
	fmt.Fprintf(out, "%s: generation %d: %s: %d names and %d directories are right, %s\n", damage.Printable(r.name), report.Generation, result, report.Files, report.Directories, show.Size(report.Bytes))
	return report.OK()
}
