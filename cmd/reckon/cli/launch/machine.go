package launch

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"syscall"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/plan"
)

// asRootVariable names the environment variable that holds a program which runs its arguments as root. It is used when
// the run of an ordinary user needs root. scripts/run sets it.
const asRootVariable = "RECKON_AS_ROOT"

// Allowed returns an error if this machine lacks something that the plan requires. If the user is not root and
// [asRootVariable] is set, it re-executes the command as root instead.
func Allowed(p *plan.Plan) error {
	if err := CheckPlacement(p, 1); err != nil {
		return err
	}
	if err := CheckCongestionControl(p); err != nil {
		return err
	}
	wanted := p.Requires()
	if len(wanted) == 0 {
		return nil
	}
	var names []string
	for _, w := range wanted {
		names = append(names, w.Name)
	}
	found, err := ProbeCapabilities(names...)
	if err != nil {
		return err
	}
	if err = checkRequirements(wanted, found); err != nil && os.Geteuid() != 0 {
		reexecAsRoot(err)
	}
	return err
}

// CheckCongestionControl returns an error if the user asked for a congestion control that the kernel lacks. A kernel
// without the default only gets a warning in the result.
func CheckCongestionControl(p *plan.Plan) error {
	name := p.Options.CongestionControl
	if !slices.Contains(p.Given, link.CongestionFlag) || !link.MissingCongestion(name) {
		return nil
	}
	return fmt.Errorf("--%s %s: the kernel does not have it; use one of %s, or load it with sudo modprobe tcp_%[2]s",
		link.CongestionFlag, name, strings.Join(append(link.LoadedCongestion(), link.CongestionHost), ", "))
}

// reexecAsRoot prints the reason and replaces this process by the same command, run as root. It returns only on failure.
func reexecAsRoot(why error) {
	program := os.Getenv(asRootVariable)
	binary, err := os.Executable()
	if program == "" || err != nil {
		return
	}
	fmt.Fprintf(os.Stderr, "%s\nStarting again as root.\n", history.Printable(why.Error()))
	if err := syscall.Exec(program, append([]string{program, binary}, os.Args[1:]...), os.Environ()); err != nil {
		fmt.Fprintf(os.Stderr, "%s: %v\n", history.Printable(program), err)
	}
}

// checkRequirements returns an error if something that is required, or that every run needs, was not found.
func checkRequirements(wanted []reckon.Requirement, found []Finding) error {
	for _, f := range found {
		if f.OK {
			continue
		}
		for _, w := range wanted {
			if w.Name == f.What {
				return fmt.Errorf("%s: %s", w.By, f.Detail)
			}
		}
		if f.Needed {
			return fmt.Errorf("%s: %s", f.What, f.Detail)
		}
	}
	return nil
}

// Possible returns an error that wraps [ErrLacking] if this machine lacks something that every run needs.
func Possible() error {
	found, err := ProbeCapabilities("hosts")
	if err != nil {
		return err
	}
	for _, f := range found {
		if f.Needed && !f.OK {
			return fmt.Errorf("%w: %s: %s", ErrLacking, f.What, f.Detail)
		}
	}
	return nil
}
