// Package gossip holds the command "reckon gossip": it runs a member of the gossip store by hand, and gives a
// prompt on a cluster of it.
//
// # What to read first
//
// docs/tools/gossip.md has what users see. The store is systems/gossip/server, whose package comment lists its
// parts; core is a whole member as a state machine without clock, disk or network.
//
// # How to test only this
//
//	go test -short ./cmd/reckon/gossip ./systems/gossip/server/...
//
// # What may change freely
//
// Everything but what is on disks: logs and snapshots that a member wrote must open with every later version
// (systems/gossip/server). What members send each other may change as long as all run one version.
package gossip

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
	"github.com/reckon-bench/reckon/systems/gossip/server"
)

// exitFailed is the exit status of a member that could not start, or ended by itself, and of a script
// of which a command failed.
const exitFailed cli.ExitStatus = 1

// New returns the command, in the group of commands.
func New(group string) *cobra.Command {
	parent := &cobra.Command{
		Use: "gossip", Short: "Run a member of the gossip store that comes with reckon, or talk to one", GroupID: group,
		Long: `Run a member of the gossip key-value store, which has no leader, or open a prompt on a cluster of it.
Members speak etcd's v3 API, as far as its semantics go: etcdctl put, get, del and watch work.`,
		Example: `  reckon gossip serve --name a --listen-peer 127.0.0.1:5001 --listen-client 127.0.0.1:6001
  reckon gossip serve --name b --listen-peer 127.0.0.1:5002 --listen-client 127.0.0.1:6002 --join 127.0.0.1:5001
  reckon gossip cli --endpoints 127.0.0.1:6001`,
	}
	return cli.NewSuite(parent, newServe(), newCLI())
}

func newServe() *cobra.Command {
	cmd := &cobra.Command{Use: "serve", Short: "Run a member until it is stopped (SIGINT or SIGTERM)", Args: cobra.NoArgs}
	options := server.Flags(cmd.Flags())
	cmd.RunE = func(*cobra.Command, []string) error {
		o, err := options()
		if err != nil {
			return err
		}
		if err := server.Serve(o, os.Stderr); err != nil {
			fmt.Fprintln(os.Stderr, "reckon gossip serve:", err)
			return exitFailed
		}
		return nil
	}
	return cmd
}

func newCLI() *cobra.Command {
	cmd := &cobra.Command{
		Use: "cli", Short: "Open a prompt: put, get, del, join, leave, forget, show, exit (help there lists them)",
		Args: cobra.NoArgs,
	}
	endpoints := cmd.Flags().StringSlice("endpoints", []string{"127.0.0.1:2379"},
		"client addresses of members, comma-separated; the first is the one that show and join are about")
	cmd.RunE = func(*cobra.Command, []string) error {
		for i, e := range *endpoints {
			(*endpoints)[i] = strings.TrimPrefix(e, "http://")
		}
		c, err := newClient(*endpoints, cli.Data(os.Stdout))
		if err != nil {
			return err
		}
		defer c.close()
		p := c.prompt()
		failed, err := p.Serve(cmd.Context(), func(ctx context.Context, line string) error {
			ctx, cancel := context.WithTimeout(ctx, commandTimeout)
			defer cancel()
			return p.Do(ctx, line)
		})
		if err := errors.Join(err, p.Close()); err != nil {
			return cli.HarnessError(err)
		}
		if failed {
			return exitFailed
		}
		return nil
	}
	return cmd
}
