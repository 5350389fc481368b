package command

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/netip"
	"os"
	"os/signal"
	"strings"

	"github.com/moby/sys/reexec"

	"github.com/reckon-bench/reckon/cmd/reckon/cli/launch"
	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/machine/host"
	"github.com/reckon-bench/reckon/reckon/machine/proc"
	"github.com/reckon-bench/reckon/reckon/runner"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/systems"
)

// role is the name under which reckon's binary tries a description: reckon-try DIR.
const role = "reckon-try"

func init() { reexec.Register(role, tryMain) }

// tryMain is the first process of the private tree.
func tryMain() {
	ctx, stop := signal.NotifyContext(context.Background(), proc.Interrupts()...)
	defer stop()
	err := host.Settle()
	if err == nil {
		err = try(ctx, os.Args[1])
	}
	if err == nil {
		return
	}
	fmt.Fprintln(os.Stderr, "reckon: "+history.Printable(err.Error()))
	if launch.Forbidden(err) {
		os.Exit(launch.NotPermitted)
	}
	os.Exit(1)
}

// try starts the nodes of the plan in path, and checks that they report their state and serve a write and reads.
func try(ctx context.Context, path string) error {
	dir, err := results.Open(path)
	if err != nil {
		return err
	}
	defer dir.Close()
	p, _, err := dir.PlanWithSecrets()
	if err != nil {
		return err
	}
	// Clients print a lot, which helps only if they fail.
	stderr := os.Stderr
	defer func() { os.Stderr = stderr }()
	if os.Stderr, err = os.Create(dir.Path("client.log")); err != nil {
		return err
	}
	tryErr := errors.New("interrupted")
	err = runner.Attempt(ctx, p, launch.Packets{Dir: dir}, func(runner.Progress) {}, func(ctx context.Context, s *runner.Session) {
		fmt.Printf("command: started %d members\n", len(s.Members()))
		tryErr = systems.Try(ctx, p.System, systems.Trial{
			Members: s.Members(), Client: p.Setting.Clients[0],
			Dial: func(name string) reckon.Dial { return s.Host(name).Dial },
			Listens: func(name string) []netip.AddrPort {
				all, _ := s.Host(name).Listening() // it only helps to explain
				return all
			},
			Say: func(line string) { fmt.Println(line) },
		})
	})
	if err != nil { // such as a member that ended by itself
		return err
	}
	text, _ := os.ReadFile(dir.Path("client.log")) // whatever there is of it
	if tryErr != nil && strings.HasPrefix(tryErr.Error(), "client: ") && len(text) > 0 {
		last := proc.NewLastWords(io.Discard)
		_, _ = last.Write(text)
		return fmt.Errorf("%w%s", tryErr, last.Quote())
	}
	return tryErr
}
